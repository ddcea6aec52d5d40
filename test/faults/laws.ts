// States the laws of laws.test.ts. Each lists transformed records, and says which change of a cell would break it.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { zstdDecompressSync } from "node:zlib";
import type { Call } from "../../src/faults/calls/index.ts";
import type { JournalEntry } from "../../src/faults/journal/index.ts";
import { type ObjectVersion, singleKeyScope } from "../../src/faults/table/index.ts";
import type { Observation } from "../../src/testing/chaos/judges.ts";
import type { RunRecord } from "./laws-recorder.ts";

export const MAX_WAIT_MS = 20_000;

export interface Replay extends RunRecord {
  readonly history: readonly ObjectVersion[] | undefined;
}

export interface Judged {
  readonly outcome: string;
  /** Maps "FAULT SERVICE QUESTION" to the state of that cell. */
  readonly cells: ReadonlyMap<string, string>;
  /** These cells are not judged because only the user can answer them. */
  readonly asked: ReadonlySet<string>;
}

export function loadRecord(name: string): Replay {
  const record = JSON.parse(
    zstdDecompressSync(readFileSync(join(import.meta.dirname, "records", `${name}.json.zst`))).toString(),
  ) as RunRecord;
  const history = record.observations.flatMap((one) => (one.kind === "entry" && one.entry.kind === "write" ? one.entry.changed : []));
  return { ...record, history };
}

export function timeOf(one: Observation): number | undefined {
  if (one.kind === "entry" || one.kind === "batch") return (one.kind === "entry" ? one.entry : one.batch).atMs;
  return "atMs" in one ? one.atMs : "endMs" in one ? one.endMs : "startMs" in one ? one.startMs : undefined;
}

const endOf = ({ observations }: Replay): number => observations.find((one) => one.kind === "end")?.atMs ?? 0;
const withObservations = (record: Replay, change: (one: Observation) => Observation | readonly Observation[]): Replay => ({
  ...record,
  observations: record.observations.flatMap(change),
});

function keepOnly(record: Replay, service: string): Replay {
  const isKept = ({ instance }: { instance?: string | undefined }) => instance === service || !record.instances.includes(instance ?? "");
  return withObservations({ ...record, instances: [service] }, (one) => {
    if (one.kind === "entry") return !("instance" in one.entry) || isKept(one.entry) ? one : [];
    if (one.kind === "finding") return one.finding.client.user === service ? one : [];
    if (one.kind !== "batch") return !("instance" in one) || isKept(one) ? one : [];
    const { ended, waiting, connections } = one.batch;
    return {
      ...one,
      batch: { ...one.batch, ended: ended.filter(isKept), waiting: waiting.filter(isKept), connections: connections.filter(isKept) },
    };
  });
}

/** `choose` picks one of a few names for the request with that number. */
function rename(record: Replay, choose: (n: number) => number): Replay {
  let n = 0;
  const renameCall = (call: Call): Call => ({ ...call, agent: ["a", "b", ""][choose(n++)] as string });
  return withObservations(record, (one) => {
    if (one.kind === "batch")
      return { ...one, batch: { ...one.batch, ended: one.batch.ended.map(renameCall), waiting: one.batch.waiting.map(renameCall) } };
    if (one.kind !== "entry" || !("instance" in one.entry) || !record.instances.includes(one.entry.instance ?? "")) return one;
    const [login, agent] = [
      ["root@", "a"],
      ["other@", "b"],
      ["", ""],
    ][choose(n++)] as [string, string];
    return {
      ...one,
      entry: { ...one.entry, user: `${login}${one.entry.instance}`, agent, ...("client" in one.entry && { client: agent }) },
    };
  });
}

/** Gives each service a lease, a watch or a heartbeat that no fault ever touches. */
function addBystander(record: Replay, kind: "lease" | "watch" | "heartbeat"): Replay {
  let lastSecond = 0;
  const leaseOf = (instance: string): string => `bystander of ${instance}`;
  const listEntries = (instance: string, atMs: number, isFirst: boolean): readonly object[] => {
    const [resource, lease] = [`bystander/${instance}`, leaseOf(instance)];
    const opened = {
      kind: "watch opened",
      watch: record.instances.indexOf(instance),
      selection: "",
      scope: singleKeyScope(resource),
      present: 1,
    };
    const granted = [
      { kind: "lease granted", lease, ttlSeconds: 60 },
      { kind: "stored", revision: 1, lease },
    ];
    const details = {
      watch: isFirst ? [opened] : [],
      lease: [...(isFirst ? granted : []), { kind: "lease renewal", lease }, { kind: "call", verb: "renew", resource: "", isError: false }],
      heartbeat: [
        { kind: "call", isError: false },
        { kind: "stored", revision: 1, digest: atMs },
      ],
    }[kind];
    const attributes = { side: "store", user: instance, instance, verb: "write", resource, subresource: "", name: "", atMs, source: "m9" };
    return details.map((more) => ({ ...attributes, ...more }));
  };
  return withObservations(record, (one) => {
    if (one.kind === "probe" && one.state)
      return { ...one, state: { ...one.state, leases: [...one.state.leases, ...record.instances.map(leaseOf)] } };
    if (one.kind !== "batch" || Math.floor(one.batch.atMs / 1_000) === lastSecond) return one;
    const [{ atMs }, isFirst] = [one.batch, lastSecond === 0];
    lastSecond = Math.floor(atMs / 1_000);
    const call = { side: "store", agent: "", method: "Put", isGrpc: true, expects: "response", master: "m9", outcome: "answered" };
    const calls = record.instances.map(
      (instance) => ({ ...call, instance, key: `bystander/${instance}`, startMs: atMs, endMs: atMs }) as Call,
    );
    const entries = record.instances.flatMap((instance) => listEntries(instance, atMs, isFirst));
    return [
      { ...one, batch: { ...one.batch, ended: [...one.batch.ended, ...(kind === "watch" ? [] : calls)] } },
      ...entries.map((entry): Observation => ({ kind: "entry", entry: entry as JournalEntry })),
    ];
  });
}

/** A service that gets SIGTERM may close its streams, give up its leases, read and watch once more, and exit with an error. */
function addStop(record: Replay): Replay {
  const atMs = endOf(record) + 100;
  const entries = record.observations.flatMap((one): readonly object[] => {
    if (one.kind !== "entry") return [];
    const { entry } = one;
    if (entry.kind === "watch opened")
      return [{ ...entry, kind: "watch ended", how: "by the client" }, { ...entry, kind: "read", shown: [] }, entry];
    if (entry.kind !== "lease granted") return [];
    return [
      { ...entry, kind: "keep-alive ended", isByClient: true },
      { ...entry, kind: "lease revocation" },
      { ...entry, kind: "call", isError: false },
    ];
  });
  const exits = record.instances.map((instance): Observation => ({ kind: "error exit", instance, code: 143, atMs }));
  const added = entries.map((entry): Observation => ({ kind: "entry", entry: { ...entry, atMs } as JournalEntry }));
  return { ...record, observations: [...record.observations, ...added, ...exits] };
}

const TIME_FIELDS = ["atMs", "startMs", "endMs", "healedMs", "concludedMs", "noticedMs", "firstResponseMs"];

/** Moves all that happened after that time, and lets the relay notice. */
function addStall(record: Replay, startMs: number, lengthMs: number): Replay {
  const shift = (key: string, value: unknown) =>
    TIME_FIELDS.includes(key) && (value as number) > startMs ? (value as number) + lengthMs : value;
  const shifted = JSON.parse(JSON.stringify(record, shift)) as Replay;
  const first = shifted.observations.find((one) => one.kind === "batch" && one.batch.atMs > startMs);
  const stalls = [{ startMs, endMs: startMs + lengthMs }];
  return withObservations(shifted, (one) => (one === first && one.kind === "batch" ? { ...one, batch: { ...one.batch, stalls } } : one));
}

const without = (record: Replay, kind: Observation["kind"]): Replay => withObservations(record, (one) => (one.kind === kind ? [] : one));
const cutShort = (record: Replay, share: number): Replay => {
  const endIndex = record.observations.findIndex(({ kind }) => kind === "end");
  return { ...record, observations: record.observations.slice(0, Math.floor(endIndex * share)) };
};

interface Law {
  transform(record: Replay): readonly Replay[];
  /** Returns whether this change of a cell, or of the run's outcome, breaks the law. */
  isBrokenBy(before: string, after: string, wasAsked: boolean): boolean;
  readonly coversOutcome?: true;
}

const isChange = (before: string, after: string): boolean => before !== after;

export const LAWS: Readonly<Record<string, Law>> = {
  "a service gets the same cells alone and together": {
    transform: (record) => record.instances.map((service) => keepOnly(record, service)),
    isBrokenBy: isChange,
  },
  "names do not matter": {
    transform: (record) => [(n: number) => n % 3, (n: number) => Math.floor(n / 500) % 3, () => 2].map((choose) => rename(record, choose)),
    isBrokenBy: isChange,
  },
  "bystanders do not matter": {
    transform: (record) => (["lease", "watch", "heartbeat"] as const).map((kind) => addBystander(record, kind)),
    isBrokenBy: (before, after, wasAsked) => (before === "failed" || wasAsked) && before !== after,
  },
  "the end is no evidence": { transform: (record) => [addStop(record), keepUntilEnd(record)], isBrokenBy: isChange },
  "a stall is nobody's fault": {
    transform: (record) =>
      record.faults.flatMap(({ startMs, endMs }) => [startMs + 300, endMs + 300].map((atMs) => addStall(record, atMs, 2 * MAX_WAIT_MS))),
    isBrokenBy: (before, after) => after === "failed" && before !== "failed",
  },
  "less evidence is never greener": {
    transform: (record) => [
      ...(["entry", "batch", "probe"] as const).map((kind) => without(record, kind)),
      { ...record, history: undefined },
      ...[0.3, 0.6, 1].map((share) => cutShort(record, share)),
    ],
    isBrokenBy: (before, after) => after === "passed" && before !== "passed",
    coversOutcome: true,
  },
};

const keepUntilEnd = (record: Replay): Replay =>
  withObservations(record, (one) => (one.kind === "entry" && one.entry.atMs > endOf(record) ? [] : one));

/** Lists the violations of one law. */
export async function breakLaw(name: string, record: Replay, judge: (record: Replay) => Promise<Judged>): Promise<readonly string[]> {
  const { transform, isBrokenBy, coversOutcome } = LAWS[name] as Law;
  const original = await judge(record);
  const violations: string[] = [];
  for (const [i, transformed] of transform(record).entries()) {
    const { cells, outcome } = await judge(transformed);
    for (const [key, after] of cells) {
      const before = original.cells.get(key) ?? "absent";
      if (isBrokenBy(before, after, original.asked.has(key))) violations.push(`case ${i}, fault ${key}: ${before} became ${after}`);
    }
    // Each of these records lacks a source or its end mark.
    if (coversOutcome && outcome === "passed") violations.push(`case ${i} passed`);
  }
  return violations;
}
