import { basename } from "node:path";
import type { NodeSettings } from "../../kube/meta/index.ts";
import { readText } from "../../lib/host/text/index.ts";

/** Hollow nodes node-FIRST .. node-(FIRST+COUNT-1), which one process carries. */
export interface NodeRange {
  readonly first: number;
  readonly count: number;
}
/** A file of declared stages, as it was when the nodes were added: they come back with it, also elsewhere, and after the file is gone. */
export interface StagesFile {
  readonly name: string;
  readonly text: string;
  /** This is absent if a release before 0.5.0 stored the file, which it may have parsed by other rules. */
  readonly isStrict?: true;
}
/** Nodes that were added to a running cluster. */
export interface NodeGroup extends NodeRange, NodeSettings {
  /** The numbers of the nodes in the range that `trimast remove` has removed. This is derived from `removedNodes`, and not stored. */
  readonly removed?: readonly number[];
  readonly stages: readonly StagesFile[];
  /** The nodes' heartbeats are this many times slower than a kubelet's. It is absent if they keep a kubelet's pace. */
  readonly heartbeatFactor?: number;
}

export const readStages = (file: string): StagesFile => ({ name: basename(file), text: readText(file), isStrict: true });

/** The first number behind all that are taken. */
export const nextFirst = (taken: readonly NodeRange[]): number => Math.max(1, ...taken.map((r) => r.first + r.count));

/** The lowest `count` names that are not taken, in as few ranges as can be. Nodes keep their names from start to start: pods are bound to
 *  them. */
export function lowestFree(count: number, taken: readonly NodeRange[]): readonly NodeRange[] {
  const free: NodeRange[] = [];
  let [at, left] = [1, count];
  for (const range of [...taken].sort((a, b) => a.first - b.first)) {
    const fits = Math.min(left, range.first - at);
    if (fits > 0) free.push({ first: at, count: fits });
    left -= Math.max(0, fits);
    at = Math.max(at, range.first + range.count);
  }
  return left > 0 ? [...free, { first: at, count: left }] : free;
}

/** `node-4`, or `node-4 to node-6`. */
export const formatNodeRange = ({ first, count }: NodeRange): string =>
  count === 1 ? `node-${first}` : `node-${first} to node-${first + count - 1}`;
