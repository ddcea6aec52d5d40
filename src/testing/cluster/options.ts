import { isMastersCount, LOOPS } from "../../cluster/settings/index.ts";
import { findNodeSettingsProblem, findRelease, NODE_SETTINGS, SERVED_RELEASES } from "../../kube/meta/index.ts";
import { encodeJson, nearest } from "../../lib/base/index.ts";
import type { FailoverOptions } from "./types.ts";

// Validates the options that a test passes to `startCluster`.

const OPTIONS = [
  "masters",
  "earlySuspicion",
  "loops",
  "nodes",
  "nodeGroups",
  "kubernetes",
  "stages",
  "apply",
  "from",
  "addresses",
] as const satisfies readonly (keyof FailoverOptions)[];
const VIRTUAL_TIME_OPTIONS = ["time", "seed", "startsAt"];

/** Throws for an invalid value and for an unknown option. */
export function checkOptions(options: Partial<FailoverOptions>): void {
  const { masters, earlySuspicion, loops, nodes, kubernetes, apply, from, addresses } = options;
  if (kubernetes !== undefined && findRelease(kubernetes) === undefined)
    throw new RangeError(
      `kubernetes must be ${SERVED_RELEASES.map(({ name }) => `"${name}"`).join(" or ")}, not ${encodeJson(kubernetes)}`,
    );
  if (addresses !== undefined && addresses !== "per-master")
    throw new RangeError(`addresses must be "per-master", or left out for a shared address, not ${JSON.stringify(addresses)}`);
  if (masters !== undefined && !isMastersCount(masters)) throw new RangeError(`masters must be 1, 3 or 5, not ${encodeJson(masters)}`);
  if (earlySuspicion !== undefined && typeof earlySuspicion !== "boolean")
    throw new TypeError(`earlySuspicion must be true or false, not ${encodeJson(earlySuspicion)}`);
  if (nodes !== undefined && !(Number.isSafeInteger(nodes) && nodes >= 0))
    throw new RangeError(`nodes must be a count, not ${typeof nodes === "number" ? nodes : JSON.stringify(nodes)}`);
  checkNodeGroups(options.nodeGroups ?? []);
  const isListOfLoops = Array.isArray(loops) && loops.every((loop) => LOOPS.includes(loop));
  if (loops && loops !== true && !isListOfLoops)
    throw new RangeError(`loops must be true or a list of ${LOOPS.join(", ")}, not ${JSON.stringify(loops)}`);
  if (apply !== undefined && !Array.isArray(apply))
    throw new TypeError('apply must be a list of files and folders, such as ["config/crd"]');
  if (from !== undefined && (typeof from !== "string" || from === ""))
    throw new TypeError('from must be the path of a backup, such as "prepared.db"');

  if (options.stages?.length && !nodes && !options.nodeGroups?.length)
    process.emitWarning("the option stages has no effect without nodes", "TrimastWarning");
  for (const [name, value] of Object.entries(options))
    if (value !== undefined && !OPTIONS.some((option) => option === name)) throw new TypeError(unknownOptionMessage(name));
}

function checkNodeGroups(groups: NonNullable<FailoverOptions["nodeGroups"]>): void {
  if (!Array.isArray(groups)) throw new TypeError("nodeGroups must be a list, such as [{ count: 2, cpu: 4 }]");
  for (const [i, group] of (groups as NonNullable<FailoverOptions["nodeGroups"]>).entries()) {
    if (!Number.isSafeInteger(group?.count) || group.count < 1) throw new RangeError(`nodeGroups[${i}].count must be 1 or more`);
    const unknown = Object.keys(group).find((name) => name !== "count" && !NODE_SETTINGS.some((setting) => setting === name));
    if (unknown !== undefined)
      throw new TypeError(`nodeGroups[${i}] has no option ${unknown}: there are count, ${NODE_SETTINGS.join(", ")}`);
    const problem = findNodeSettingsProblem(group);
    if (problem !== undefined) throw new RangeError(`nodeGroups[${i}].${problem.setting}: ${problem.why}`);
  }
}

function unknownOptionMessage(name: string): string {
  if (VIRTUAL_TIME_OPTIONS.includes(name))
    return `the option ${name} applies only to startCluster({ time: "virtual" }), not to real-time clusters or clone()`;
  const suggestion = nearest(name, [...OPTIONS, ...VIRTUAL_TIME_OPTIONS]);
  return `a cluster has no option ${name}${suggestion === undefined ? "" : `. Did you mean ${suggestion}?`}`;
}

/** `trimast stop m2` stops one master, so a test that writes the same must not lose its whole cluster. Hooks of test runners pass objects. */
export function refuseName([name]: readonly unknown[]): void {
  if (typeof name === "string") throw new TypeError(`stop() ends the whole cluster, and takes no name: use kill("${name}")`);
}
