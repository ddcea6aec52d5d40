import type { FaultRecord } from "../../src/faults/chaos/index.ts";
import { EventCounter, type EventsQuery } from "../../src/faults/resumption/index.ts";
import { decide, QUESTIONS } from "../../src/faults/verdict/index.ts";
import { utf8 } from "../../src/lib/base/index.ts";
import { collectEvidence } from "../../src/testing/chaos/index.ts";
import { Judges } from "../../src/testing/chaos/judges.ts";
import { type Judged, MAX_WAIT_MS, type Replay, timeOf } from "./laws.ts";

const POLICY = {
  ...{ isStrict: true, requiresVerdict: true, hasMaxWait: true, endsWhenCovered: true },
  ...{ failOn: [], allow: [], namedFaults: [], groupedFaults: [] },
};

/** The recorded writes stand in for the store's history. */
export const countEventsIn =
  ({ history }: Replay) =>
  async (queries: readonly EventsQuery[]) => {
    if (history === undefined) throw new Error("there is no history");
    return queries.map(({ scope, after, through }) => {
      const counter = new EventCounter(scope);
      for (const { name, revision, isGone } of history.filter(({ revision }) => revision > after && revision <= through))
        counter.add({
          type: isGone ? "delete" : "put",
          kv: { key: utf8(name), value: utf8(""), modRevision: revision, version: 1 },
          prevKv: undefined,
        });
      return counter.result;
    });
  };

/** Shows the judges each fault as far as it had got at that time. */
export function revealFaults(shown: FaultRecord[], all: readonly FaultRecord[], nowMs: number): void {
  for (const [i, fault] of all.entries()) {
    if (fault.startMs > nowMs) return;
    const later = (atMs: number): number => (atMs <= nowMs ? atMs : Number.POSITIVE_INFINITY);
    shown[i] = Object.assign(shown[i] ?? {}, fault, { endMs: later(fault.endMs), healedMs: later(fault.healedMs) });
  }
}

/** The outcome allows what only a check could answer, so that a correct program passes. The cells still show it. */
export async function judgeRecord(record: Replay): Promise<Judged> {
  const faults: FaultRecord[] = [];
  const findMaster = (journal: string): string => record.masters[journal] ?? journal;
  const judges = new Judges({
    instances: record.instances,
    faults,
    maxWaitMs: MAX_WAIT_MS,
    countEvents: countEventsIn(record),
    findMaster,
  });
  let nowMs = 0;
  for (const observation of record.observations) {
    nowMs = Math.max(nowMs, timeOf(observation) ?? 0);
    revealFaults(faults, record.faults, nowMs);
    judges.add(observation);
  }
  const endMs = record.observations.find((observation) => observation.kind === "end")?.atMs ?? nowMs;
  await judges.finishWatches(endMs);
  const audit = { lost: 0, examples: [], uncheckedReasons: [], rounds: Number(record.history !== undefined) };
  const report = { faults, endMs, audit, coverage: {}, ...judges.conclude(endMs) };
  const evidence = collectEvidence(report as never, { code: 0, wasInterrupted: false, isTestSuite: false });
  const { account } = decide(evidence, POLICY);
  const cells = account.flatMap((rows, fault) =>
    Object.entries(rows).flatMap(([service, row]) =>
      QUESTIONS.map((question) => [`${fault + 1} ${service} ${question}`, row[question]] as const),
    ),
  );
  return {
    outcome: decide(evidence, { ...POLICY, allow: ["two holders", "gave up", "deaf"] }).outcome,
    cells: new Map(cells.map(([key, { state }]) => [key, state])),
    asked: new Set(cells.flatMap(([key, cell]) => ("isAsked" in cell ? key : []))),
  };
}
