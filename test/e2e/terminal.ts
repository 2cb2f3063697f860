import { spawnSync } from 'node:child_process';
import { type Child, type Ended, ended, type Place, until } from './program.ts';

/** util-linux: runs a command on a terminal of its own. Where it is missing, the tests on a terminal are left out. */
export const hasScript = spawnSync('script', ['-qec', 'true', '/dev/null']).status === 0;

/** A terminal of 120 columns: what was shown on it, what is typed into it. */
export class Terminal {
  readonly child: Child;
  readonly ended: Promise<Ended>;
  #text = '';
  #seen = 0;

  constructor(place: Place, args: readonly string[], node = process.execPath) {
    const words = [node, place.program.bin, ...place.args(args)].map((word) => `'${word}'`).join(' ');
    this.child = place.program.startCommand(['script', '-qec', `stty cols 120 rows 40; exec ${words}`, '/dev/null']);
    this.child.stdout?.on('data', (chunk: Buffer) => (this.#text += chunk.toString()));
    this.ended = ended(this.child);
  }

  /** Waits for words that were not there at the last `sees`. */
  async sees(words: RegExp): Promise<string> {
    return until(`the terminal to show ${String(words)}`, () => {
      const found = words.exec(this.#text.slice(this.#seen));
      if (!found) return undefined;
      this.#seen += found.index + found[0].length;
      return found[0];
    });
  }

  type(keys: string): void {
    this.child.stdin?.write(keys);
  }
}
