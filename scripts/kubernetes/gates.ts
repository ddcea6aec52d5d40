import { GATE_DEFAULTS } from "../../src/kube/meta/release/gen/gates.ts";
import { GATES_OF_FIELDS } from "../../src/kube/schema/gen/gated-fields.ts";
import { assertDefined } from "../../src/lib/base/index.ts";
import { checkout, source } from "./checkout.ts";
import { isStable, openapiName, readText, readYaml } from "./source.ts";
import { describeChanges, formatTable, HEADER, type Output } from "./tables.ts";

const GATE_LIST = "test/compatibility_lifecycle/reference/versioned_feature_list.yaml";
const VERSION_FILE = "staging/src/k8s.io/component-base/version/base.go";

interface ListedGate {
  readonly name: string;
  readonly versionedSpecs: readonly { readonly default: boolean; readonly version: string; readonly minCompatibilityVersion?: string }[];
}
const minorOf = (version: string): number => Number(version.split(".")[1]);
/** By default a release stays compatible with the one before it, so a spec that needs its own minor applies one release later. */
const firstMinorOf = ({ version, minCompatibilityVersion }: ListedGate["versionedSpecs"][number]): number =>
  Math.max(minorOf(version), minCompatibilityVersion === undefined ? 0 : minorOf(minCompatibilityVersion) + 1);

const [, minorText] = /DefaultKubeBinaryVersion = "1\.(\d+)"/.exec(readText(checkout, VERSION_FILE)) ?? [];
export const minor = Number(assertDefined(minorText, `the version in ${VERSION_FILE}`));

const defaults = Object.fromEntries(
  readYaml<readonly ListedGate[]>(checkout, GATE_LIST).map(({ name, versionedSpecs }) => {
    const changes = versionedSpecs.filter((spec, i) => spec.default !== versionedSpecs[i - 1]?.default);
    return [name, changes.map((spec) => [firstMinorOf(spec), spec.default])];
  }),
);
export const gates: Output = {
  file: "src/kube/meta/release/gen/gates.ts",
  text: `${HEADER}
export const LATEST_MINOR = ${minor};
export const GATE_DEFAULTS = ${formatTable(defaults)} satisfies Record<string, readonly (readonly [sinceMinor: number, isOn: boolean])[]>;
`,
  changes: describeChanges("gate", defaults, GATE_DEFAULTS),
};

const gatesOfFields = Object.fromEntries(
  Object.entries(source.fields)
    .filter(([message]) => isStable(message))
    .flatMap(([message, fields]) =>
      Object.entries(fields).flatMap(([name, { json, gates }]) => (gates ? [[`${openapiName(message)}.${json ?? name}`, gates]] : [])),
    ),
);
export const gatedFields: Output = {
  file: "src/kube/schema/gen/gated-fields.ts",
  text: `${HEADER}\nexport const GATES_OF_FIELDS: Readonly<Record<string, readonly string[]>> = ${formatTable(gatesOfFields)};\n`,
  changes: describeChanges("gates of", gatesOfFields, GATES_OF_FIELDS),
};
