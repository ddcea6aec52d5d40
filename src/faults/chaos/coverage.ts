import { type ClientId, toClientKey } from "../findings/index.js";
import { FAULT_NAMES, LONG_FAULT_NAMES, toFlagName } from "./catalog.js";
import type { FaultRecord } from "./nemesis.js";

export interface UntriedFault {
  readonly name: string;
  readonly why: string;
  /** If this is set, the fault had its effect on other clients. */
  readonly client?: ClientId;
}

interface Run {
  readonly faults: readonly FaultRecord[];
  readonly faultNames: readonly string[];
  readonly endMs: number;
  /** Each fault was played for as long as it had targets. */
  readonly isCovered: boolean;
}

/** Lists the faults that were not selected, were not played, or had no effect. */
export const listUntriedFaults = (run: Run): readonly UntriedFault[] => [
  ...FAULT_NAMES.filter((name) => run.faultNames.includes(name)).flatMap((name) => findGaps(name, run)),
  ...FAULT_NAMES.filter((name) => !run.faultNames.includes(name)).map((name) => ({ name, why: "--faults all adds them" })),
];

function findGaps(name: string, { faults, endMs, isCovered }: Run): readonly UntriedFault[] {
  // A long fault that the command's exit cut short has not reached the client's timers.
  const played = faults.filter((fault) => toFlagName(fault.name) === name && (fault.endMs < endMs || !LONG_FAULT_NAMES.includes(name)));
  const outcomes = played.flatMap(({ outcome }) => outcome ?? []);
  const why = outcomes[0]?.whyNot ?? (isCovered ? "the command gave them no target" : "the command ended first, or gave them no target");
  if (!outcomes.some(({ hadEffect }) => hadEffect)) return [{ name, why }];

  const targets = outcomes.flatMap((outcome) => outcome.targets);
  const spared = new Map(targets.map(({ client }) => [toClientKey(client), client]));
  for (const { client, hadEffect } of targets) if (hadEffect) spared.delete(toClientKey(client));
  return [...spared.values()].map((client) => ({ name, why, client }));
}
