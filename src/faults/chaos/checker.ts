import { utf8 } from "../../lib/base/index.js";
import { KEY_BYTES_MAX } from "../table/index.js";
import { type Change, type History, LEASED, type Operation, type Read, type Receipt, type WatchRecord, type Write } from "./history.js";

// Checks the consistency of the store after a chaos test, in the style of Jepsen. The history holds what the test's
// clients sent and received, and the log holds what the store committed. Every written value is unique, so each put can
// be found in the log.

/** Describes one violated guarantee. `late` is a missed time limit, and all other rules are safety properties. */
export type Finding = {
  readonly rule: "lost" | "invented" | "order" | "read" | "watch" | "lease" | "members" | "late";
  readonly text: string;
};

/** Indexes the final log, on which all masters agree, to look up each key's value at any revision. */
export class Log {
  readonly changes: readonly Change[];
  readonly last: number;
  readonly #byKey = new Map<string, Change[]>();
  readonly #byRevision = new Map<number, Change[]>();
  readonly #byValue = new Map<string, Change[]>();

  constructor(changes: readonly Change[]) {
    this.changes = changes;
    this.last = changes.at(-1)?.revision ?? 1;
    for (const c of changes) {
      append(this.#byRevision, c.revision, c);
      append(this.#byKey, c.key, c);
      if (c.value !== undefined) append(this.#byValue, `${c.key}=${c.value}`, c);
    }
  }

  /** Returns the key's value right after `revision`. */
  at(key: string, revision: number): string | undefined {
    const list = this.#byKey.get(key) ?? [];
    let low = 0;
    let high = list.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((list[middle] as Change).revision <= revision) low = middle + 1;
      else high = middle;
    }
    return list[low - 1]?.value;
  }
  /** Returns the changes that set the key to this value. */
  puts(key: string, value: string): readonly Change[] {
    return this.#byValue.get(`${key}=${value}`) ?? [];
  }
  /** Returns the revisions at which the key was deleted. */
  deletes(key: string): readonly number[] {
    return (this.#byKey.get(key) ?? []).filter((c) => c.value === undefined).map((c) => c.revision);
  }
  /** Returns whether the log has the change at the revision with which it was acknowledged. */
  has({ side, name, revision, isGone }: Receipt): boolean {
    // The common prefix of a range may end in the middle of a UTF-8 character.
    const prefix = isGone && name.endsWith("*") ? name.slice(0, -1).split("\uFFFD")[0] : undefined;
    // Journals truncate long keys.
    const isSame = (key: string): boolean => key === name || (utf8(name).length >= KEY_BYTES_MAX && key.startsWith(name.slice(0, -1)));
    const isNamed = (key: string): boolean => {
      if (side === "api") return key.endsWith(`/${name}`);
      return prefix === undefined ? isSame(key) : key.startsWith(prefix);
    };
    return (this.#byRevision.get(revision) ?? []).some(({ key, value }) => (value === undefined) === (isGone === true) && isNamed(key));
  }
  keys(): Iterable<string> {
    return this.#byKey.keys();
  }
}

/**
 * Checks a recorded history against the store's guarantees. Operations are ordered by revision, and that order must agree with real time.
 */
export function checkHistory(history: History, log: Log): Finding[] {
  const writes = history.operations.filter((op): op is Write => op.kind === "write");
  return [
    ...writes.flatMap((w) => checkWrite(w, log)),
    ...checkUniqueRevisions(writes),
    ...checkInvented(writes, log),
    ...history.operations.flatMap((op) => (op.kind === "read" ? checkRead(op, log) : [])),
    ...checkRealTime(history.operations, log),
    ...history.watches.flatMap((w) => checkWatch(w, log)),
    ...history.leaseLosses.filter((l) => l.endMs < l.aliveUntilMs).map(leaseFinding),
  ];
}

/** Checks that all masters report the same log. */
export function checkMembersAgree(logs: ReadonlyMap<string, readonly Change[]>): Finding[] {
  const [first, ...others] = [...logs];
  if (first === undefined) return [];
  const expected = first[1].map(formatChange);
  return others.flatMap(([name, changes]): Finding[] => {
    const difference = firstDifference(expected, changes.map(formatChange));
    return difference === undefined ? [] : [{ rule: "members", text: `${first[0]} and ${name} report different histories: ${difference}` }];
  });
}

function checkWrite(w: Write, log: Log): Finding[] {
  const out = w.outcome;
  const occurrences = w.changes.map((c) => (c.value === undefined ? [] : log.puts(c.key, c.value)));
  const label = describe(w);
  const duplicated = occurrences.find((p) => p.length > 1);
  if (duplicated)
    return [
      { rule: "invented", text: `${label} took place ${duplicated.length} times: at ${duplicated.map((c) => c.revision).join(", ")}` },
    ];
  if (out.kind === "conditionFailed" || out.kind === "refused") {
    const applied = occurrences.find((p) => p.length > 0);
    if (applied) return [{ rule: "invented", text: `${label} was answered with ${out.kind} and took place at ${applied[0]?.revision}` }];
  }
  const revisions = new Set(w.changes.flatMap((c, i) => (c.value === undefined ? [] : [occurrences[i]?.[0]?.revision])));
  if (revisions.size > 1) return [{ rule: "lost", text: `${label} took place in part: ${[...revisions].join(", ")}` }];
  if (out.kind === "conditionFailed") return checkFailedCondition(w, out, log);
  const revision = out.kind === "done" ? out.revision : occurrences.find((p) => p.length > 0)?.[0]?.revision;
  return [...checkAcknowledged(w, log), ...(revision === undefined ? [] : checkCondition(w, revision, log))];
}

function checkAcknowledged(w: Write, log: Log): Finding[] {
  const out = w.outcome;
  if (out.kind !== "done") return [];
  return w.changes.flatMap(({ key, value }): Finding[] => {
    if (value === undefined) return checkDeletion(w, { key, ...out }, log);
    const at = log.puts(key, value)[0]?.revision;
    return at === out.revision
      ? []
      : [{ rule: "lost", text: `acknowledged ${describe(w)} at revision ${out.revision} is at ${at ?? "no revision"}` }];
  });
}

function checkDeletion(w: Write, ack: { readonly key: string; readonly revision: number; readonly changed: boolean }, log: Log): Finding[] {
  const { key, revision, changed } = ack;
  if (changed)
    return log.has({ side: "store", name: key, revision, isGone: true })
      ? []
      : [{ rule: "lost", text: `acknowledged ${describe(w)} at revision ${revision} is not in the log` }];
  const storedValue = log.at(key, revision);
  return storedValue === undefined
    ? []
    : [{ rule: "read", text: `${describe(w)} found nothing at ${revision}, the log says ${storedValue}` }];
}

/** A revision belongs to one write: two acknowledgements with one revision mean that one of them did not take place. */
function checkUniqueRevisions(writes: readonly Write[]): Finding[] {
  const owners = new Map<number, Write>();
  return writes.flatMap((w): Finding[] => {
    if (w.outcome.kind !== "done" || !w.outcome.changed) return [];
    const other = owners.get(w.outcome.revision);
    owners.set(w.outcome.revision, w);
    return other
      ? [{ rule: "lost", text: `${describe(w)} and ${describe(other)} were both acknowledged at revision ${w.outcome.revision}` }]
      : [];
  });
}

function checkCondition(w: Write, revision: number, log: Log): Finding[] {
  if (w.condition === undefined) return [];
  const before = log.at(w.condition.key, revision - 1);
  return before === w.condition.value
    ? []
    : [
        {
          rule: "read",
          text: `${describe(w)} took place at ${revision} though ${w.condition.key} held ${before}, not ${w.condition.value}`,
        },
      ];
}

function checkFailedCondition(w: Write, out: { readonly revision: number; readonly found: string | undefined }, log: Log): Finding[] {
  if (w.condition === undefined) return [];
  const storedValue = log.at(w.condition.key, out.revision);
  if (storedValue !== out.found)
    return [{ rule: "read", text: `${describe(w)} found ${out.found} at ${out.revision}, the log says ${storedValue}` }];
  return storedValue === w.condition.value
    ? [{ rule: "read", text: `${describe(w)} was refused at ${out.revision} though its condition held` }]
    : [];
}

/** Checks that every change in the log was requested by a client. Deletions have no unique value, so only their counts are compared. */
function checkInvented(writes: readonly Write[], log: Log): Finding[] {
  const requestedPuts = new Set<string>();
  const deletes = new Map<string, number>();
  for (const { key, value } of writes.flatMap((w) => (w.outcome.kind === "refused" ? [] : w.changes))) {
    if (value === undefined) deletes.set(key, (deletes.get(key) ?? 0) + 1);
    else requestedPuts.add(`${key}=${value}`);
  }
  const findings: Finding[] = [];
  for (const c of log.changes) {
    if (c.value !== undefined && !requestedPuts.has(`${c.key}=${c.value}`))
      findings.push({ rule: "invented", text: `nobody wrote ${formatChange(c)}` });
  }
  for (const key of log.keys()) {
    const count = log.deletes(key).length;
    if (!key.startsWith(LEASED) && count > (deletes.get(key) ?? 0))
      findings.push({ rule: "invented", text: `${key} was deleted ${count} times, asked for ${deletes.get(key) ?? 0} times` });
  }
  return findings;
}

function checkRead(read: Read, log: Log): Finding[] {
  return read.found.flatMap(({ key, value }): Finding[] => {
    const storedValue = log.at(key, read.revision);
    return storedValue === value
      ? []
      : [{ rule: "read", text: `a read of ${key} at revision ${read.revision} gave ${value}, the log says ${storedValue}` }];
  });
}

/**
 * Checks that no operation has a lower revision than one that ended before it began. This includes applied writes with an unknown outcome.
 */
function checkRealTime(operations: readonly Operation[], log: Log): Finding[] {
  const positioned = operations.flatMap((op) => {
    const at = logPositionOf(op, log);
    return at === undefined ? [] : [{ op, ...at }];
  });
  const byEnd = positioned.filter((p) => p.isAcknowledged).sort((a, b) => a.op.endMs - b.op.endMs);
  const byStart = [...positioned].sort((a, b) => a.op.startMs - b.op.startMs);
  const findings: Finding[] = [];
  let highest = 0;
  let at = 0;
  for (const { op, revision, changed } of byStart) {
    for (; at < byEnd.length && (byEnd[at] as { op: Operation }).op.endMs < op.startMs; at++) {
      highest = Math.max(highest, (byEnd[at] as { revision: number }).revision);
    }
    if (revision < (changed ? highest + 1 : highest)) {
      findings.push({
        rule: "order",
        text: `${describe(op)} began at ${op.startMs.toFixed(1)} ms and is at revision ${revision}, though ${highest} was answered before`,
      });
    }
  }
  return findings;
}

function logPositionOf(
  op: Operation,
  log: Log,
): { readonly revision: number; readonly changed: boolean; readonly isAcknowledged: boolean } | undefined {
  if (op.kind === "read") return op.serializable ? undefined : { revision: op.revision, changed: false, isAcknowledged: true };
  const out = op.outcome;
  switch (out.kind) {
    case "done":
      return { revision: out.revision, changed: out.changed, isAcknowledged: true };
    case "conditionFailed":
      return { revision: out.revision, changed: false, isAcknowledged: true };
    case "refused":
      return undefined;
    case "unknown": {
      const put = op.changes.find((c) => c.value !== undefined);
      const storedPut = put?.value === undefined ? undefined : log.puts(put.key, put.value)[0];
      return storedPut && { revision: storedPut.revision, changed: true, isAcknowledged: false };
    }
  }
}

function checkWatch(watch: WatchRecord, log: Log): Finding[] {
  const expected = log.changes.filter((c) => c.revision >= watch.from && c.revision <= watch.upTo && c.key.startsWith(watch.prefix));
  const difference = firstDifference(expected.map(formatChange), watch.heard.map(formatChange));
  const name = `client ${watch.client}'s watch of "${watch.prefix}" from ${watch.from}`;
  if (difference !== undefined) return [{ rule: "watch", text: `${name}: ${difference}` }];
  const mismatch = watch.heard.find((h) => h.before !== log.at(h.key, h.revision - 1));
  return mismatch
    ? [
        {
          rule: "watch",
          text: `${name}: ${formatChange(mismatch)} came with the previous value ${mismatch.before}, the log says ${log.at(mismatch.key, mismatch.revision - 1)}`,
        },
      ]
    : [];
}

function firstDifference(expected: readonly string[], actual: readonly string[]): string | undefined {
  const length = Math.max(expected.length, actual.length);
  for (let i = 0; i < length; i++)
    if (expected[i] !== actual[i]) return `"${actual[i] ?? "nothing"}" where "${expected[i] ?? "nothing"}" is due`;
  return undefined;
}

const formatChange = (c: Change): string => `${c.revision} ${c.key}${c.value === undefined ? " deleted" : `=${c.value}`}`;
const leaseFinding = (l: { readonly key: string; readonly endMs: number; readonly aliveUntilMs: number }): Finding => ({
  rule: "lease",
  text: `${l.key} was gone at ${l.endMs.toFixed(0)} ms, its lease was renewed until ${l.aliveUntilMs.toFixed(0)} ms`,
});

export function describe(op: Operation): string {
  if (op.kind === "read") return `client ${op.client}'s read of ${op.found.map((f) => f.key).join(",")}`;
  const what = op.changes.map((c) => (c.value === undefined ? `delete ${c.key}` : `put ${c.key}=${c.value}`)).join(" and ");
  return `client ${op.client}'s ${what}${op.condition ? ` if ${op.condition.key}=${op.condition.value}` : ""}`;
}

function append<K, V>(map: Map<K, V[]>, key: K, value: V): void {
  const list = map.get(key);
  if (list) list.push(value);
  else map.set(key, [value]);
}
