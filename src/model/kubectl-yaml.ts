import { Schema, stringify, type ScalarTag, type Tags } from 'yaml';

/** In no manifest, or a text there. */
const LEFT_OUT = ['timestamp', 'binary', 'omap', 'pairs', 'set'].map((name) => `tag:yaml.org,2002:${name}`);

const OCTAL: ScalarTag = {
  tag: 'tag:yaml.org,2002:int',
  default: true,
  test: /^0o[0-7]+$/,
  resolve: (text) => Number.parseInt(text.slice(2), 8),
};

/** The library takes `e1` and `.` for numbers. kubectl wants a digit before the exponent, so a short hash such as `e12345` is a text. */
function withDigit(tag: Tags[number]): Tags[number] {
  if (typeof tag === 'string' || tag.tag !== 'tag:yaml.org,2002:float' || !tag.test || tag.test.test('.nan'))
    return tag;
  return { ...tag, test: new RegExp(`^(?=[^eE]*\\d)${tag.test.source}`) };
}

/**
 * What kubectl takes plain words for, which is YAML 1.1 but for times: `0400` is 256, and `no` is false (kubernetes-sigs/yaml,
 * goyaml.v2/resolve.go).
 */
export const KUBECTL = new Schema({
  schema: 'yaml-1.1',
  merge: true,
  resolveKnownTags: false,
  customTags: (tags) => [
    OCTAL,
    ...tags
      .filter(
        (tag) =>
          typeof tag === 'string' || (!LEFT_OUT.includes(tag.tag) && !('format' in tag && tag.format === 'TIME')),
      )
      .map(withDigit),
  ],
});

/** As kubectl and drctl both read it: `"no"` and `"0400"` keep their quotes. */
export function yamlOf(value: unknown): string {
  return stringify(value, { lineWidth: 0, compat: 'yaml-1.1' });
}
