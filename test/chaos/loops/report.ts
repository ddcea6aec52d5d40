import type { ApiObject } from "../../../src/kube/client/index.ts";
import type { Recording } from "../../guarantees/play/play.ts";
import type { Pod } from "./witness.ts";
import type { Workload } from "./workload.ts";

/** This is twice the longest retry backoff of a controller or an informer. */
export const IDLE_MS = 60_000;

export interface LoopsReport {
  readonly seed: number;
  readonly faults: readonly string[];
  readonly counts: Workload["counts"];
  readonly podsSeen: number;
  readonly settledMs: number;
  /** The remaining differences from the desired state. */
  readonly unsettled: readonly string[];
  /** The objects that `unsettled` is about, and their dependents. */
  readonly stuck: readonly ApiObject[];
  /** For at least so long before the end, the API answered and none of the workload's objects changed. */
  readonly idleMs: number;
  /** The invariants that were violated. */
  readonly broken: readonly string[];
  readonly warnings: ReadonlyMap<string, number>;
  /** The random histories that ran beside the workload. Their faults are among `broken`. */
  readonly histories?: Recording;
  /** The directory in which a failed run of real processes has kept the stuck objects and the logs. */
  readonly kept?: string;
}
export const isGoodLoops = (r: LoopsReport): boolean => r.unsettled.length === 0 && r.broken.length === 0;

/** Returns the failures that a slow machine cannot explain: violated invariants, and a cluster that went idle before it settled. */
export const violationsOf = (r: Pick<LoopsReport, "broken" | "unsettled" | "idleMs">): readonly string[] => [
  ...r.broken,
  ...(r.idleMs >= IDLE_MS ? r.unsettled.map((why) => `stuck: ${why}`) : []),
];

export function loopsReportText(r: LoopsReport): string {
  const { created, scaled, rolled, deleted, harmed } = r.counts;
  const warnings = [...r.warnings].map(([reason, count]) => `${reason} ${count}`).join(", ");
  const end = r.unsettled.length === 0 ? "settled in" : `idle for the last ${r.idleMs} ms of`;
  return [
    `seed ${r.seed}: ${r.faults.length} faults (${r.faults.join(", ")})`,
    `${created} created, ${scaled} scaled, ${rolled} rolled, ${deleted} deleted, ${harmed} harmed; ${r.podsSeen} pods seen; ${end} ${Math.round(r.settledMs)} ms`,
    `warnings: ${warnings === "" ? "none" : warnings}`,
    ...(r.histories === undefined
      ? []
      : [`${Object.keys(r.histories.finals).length} histories settled, ${r.histories.changes.length} changes judged`]),
    ...r.unsettled.map((why) => `NOT SETTLED  ${why}`),
    ...r.stuck.map((object) => `  ${lineOf(object)}`),
    ...r.broken.map((why) => `BROKEN  ${why}`),
    ...(r.kept === undefined ? [] : [`the stuck objects and the logs are kept in ${r.kept}`]),
  ].join("\n");
}

/** Formats the fields that decide whether an object is deleted. The report includes them because CI runners keep no files. */
function lineOf(object: ApiObject): string {
  const { name, resourceVersion, creationTimestamp, deletionTimestamp, finalizers, ownerReferences } = object.metadata;
  const { spec, status } = object as Partial<Pod>;
  const facts = {
    resourceVersion,
    creationTimestamp,
    deletionTimestamp,
    finalizers,
    owners: ownerReferences?.map((owner) => owner.name),
    node: spec?.nodeName,
    status: status?.phase ?? status,
  };
  return `${object.kind} ${name} ${JSON.stringify(facts)}`;
}
