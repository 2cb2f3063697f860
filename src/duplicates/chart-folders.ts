import { normalize } from 'node:path/posix';
import { isJsonObject } from '../model/json.ts';
import { deploymentsOf } from './deployments.ts';
import type { Manifest } from './manifest.ts';
import { parseText } from './parse.ts';
import { takenFrom } from './prune.ts';
import { mapsAt, textOf } from './spelled.ts';

/** Tells whether an Application or a HelmRelease among these manifests installs the chart in a folder. */
export function installedAmong(manifests: readonly Manifest[]): (folder: string) => boolean {
  const named = manifests.flatMap((one) => {
    if (one.kind === 'Application') return deploymentsOf(one).map(({ path }) => path);
    const chart = ['spec', 'chart', 'spec', 'chart'].reduce<unknown>(
      (value, field) => (isJsonObject(value) ? value[field] : undefined),
      one.installs,
    );
    // a bare name is that of a chart in a registry
    return textOf(chart)?.includes('/') ? (textOf(chart) ?? []) : [];
  });
  const paths = [...new Set(named.map((path) => normalize(`/${path}/`)))];
  return (folder) => {
    const whole = normalize(`/${folder}/`);
    return paths.some((path) => (path === '/' ? whole === path : whole.endsWith(path)));
  };
}

/** The kinds with data that a template makes, as far as its text tells without rendering it. */
export function dataKindsIn(template: string): string[] {
  const kinds = template.split(/^---/m).flatMap((text) => {
    const kind = /^kind: *["']?(\w+)/m.exec(text)?.[1] ?? '';
    const group = /^apiVersion: *["']?([\w.-]+)\//m.exec(text)?.[1] ?? '';
    return takenFrom({ kind, group }) !== undefined || OWNERS.has(kind) ? [kind] : [];
  });
  return [...new Set(kinds)];
}

/** Of a `Chart.yaml`, each by the name after which its objects are called. */
export function dependenciesIn(text: string): string[] {
  const chart = parseText(text).documents[0]?.value;
  if (!isJsonObject(chart)) return [];
  return mapsAt(chart, 'dependencies').flatMap(({ alias, name }) => textOf(alias) ?? textOf(name) ?? []);
}

const OWNERS: ReadonlySet<string> = new Set(['StatefulSet', 'Application', 'ApplicationSet', 'HelmRelease']);
