import type { Change } from "../../src/faults/chaos/index.ts";
import type { CommittedLog } from "./committed-log.ts";
import { type History, LEASED_KEY_PREFIX, type Operation, type Read, type WatchRecord, type Write } from "./history.ts";

// Checks the consistency of the store after a chaos test, in the style of Jepsen. The history holds what the test's
// clients sent and received, and the log holds what the store committed. Every written value is unique, so each put can
// be found in the log. Throughout this file, a value of undefined stands for a deletion or an absent key.

/**
 * Describes one violated guarantee. `invented` is a change that no client requested, `members` a disagreement between
 * the logs of the masters (the store's members), and `late` a missed time limit. All rules except `late` are safety properties.
 */
export type Finding = {
  readonly rule: "lost" | "invented" | "order" | "read" | "watch" | "lease" | "members" | "late";
  readonly text: string;
};

/**
 * Checks a recorded history against the store's guarantees. Operations are ordered by revision, and that order must agree with real time.
 */
export function checkHistory(history: History, log: CommittedLog): Finding[] {
  const writes = history.operations.filter((op): op is Write => op.kind === "write");
  return [
    ...writes.flatMap((write) => checkWrite(write, log)),
    ...checkUniqueRevisions(writes),
    ...checkUnrequestedChanges(writes, log),
    ...history.operations.flatMap((op) => (op.kind === "read" ? checkRead(op, log) : [])),
    ...checkRealTime(history.operations, log),
    ...history.watches.flatMap((watch) => checkWatch(watch, log)),
    // Each loss is a read that found a leased key missing. That is a violation if the read ended before the lease could expire.
    ...history.leaseLosses.filter((loss) => loss.endMs < loss.aliveUntilMs).map(toLeaseFinding),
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

/**
 * Checks that the log agrees with the outcome that the client saw. The outcome is "done" if the write was acknowledged,
 * "conditionFailed" if its comparison was false, "refused" if it failed and certainly wrote nothing, and otherwise "unknown".
 */
function checkWrite(write: Write, log: CommittedLog): Finding[] {
  const outcome = write.outcome;
  const occurrences = write.changes.map((change) => (change.value === undefined ? [] : log.puts(change.key, change.value)));
  const label = describeOperation(write);
  const duplicated = occurrences.find((entry) => entry.length > 1);
  if (duplicated)
    return [
      {
        rule: "invented",
        text: `${label} was applied ${duplicated.length} times: at ${duplicated.map((change) => change.revision).join(", ")}`,
      },
    ];
  if (outcome.kind === "conditionFailed" || outcome.kind === "refused") {
    const applied = occurrences.find((entry) => entry.length > 0);
    if (applied)
      return [{ rule: "invented", text: `${label} returned ${outcome.kind} but was applied at revision ${applied[0]?.revision}` }];
  }
  const revisions = new Set(write.changes.flatMap((change, i) => (change.value === undefined ? [] : [occurrences[i]?.[0]?.revision])));
  if (revisions.size > 1) return [{ rule: "lost", text: `${label} was not applied atomically: ${[...revisions].join(", ")}` }];
  if (outcome.kind === "conditionFailed") return checkFailedCondition(write, outcome, log);
  const revision = outcome.kind === "done" ? outcome.revision : occurrences.find((entry) => entry.length > 0)?.[0]?.revision;
  return [...checkAcknowledged(write, log), ...(revision === undefined ? [] : checkCondition(write, revision, log))];
}

function checkAcknowledged(write: Write, log: CommittedLog): Finding[] {
  const outcome = write.outcome;
  if (outcome.kind !== "done") return [];
  return write.changes.flatMap(({ key, value }): Finding[] => {
    if (value === undefined) return checkDeletion(write, { key, ...outcome }, log);
    const committedRevision = log.puts(key, value)[0]?.revision;
    if (committedRevision === outcome.revision) return [];
    const problem = committedRevision === undefined ? "is not in the log" : `is at ${committedRevision} in the log`;
    return [{ rule: "lost", text: `acknowledged ${describeOperation(write)} at revision ${outcome.revision} ${problem}` }];
  });
}

function checkDeletion(
  write: Write,
  ack: { readonly key: string; readonly revision: number; readonly changed: boolean },
  log: CommittedLog,
): Finding[] {
  const { key, revision, changed } = ack;
  // `changed` is false if the deletion found no key to delete.
  if (changed)
    return log.has({ side: "store", name: key, revision, isGone: true })
      ? []
      : [{ rule: "lost", text: `acknowledged ${describeOperation(write)} at revision ${revision} is not in the log` }];
  const storedValue = log.valueAt(key, revision);
  return storedValue === undefined
    ? []
    : [{ rule: "read", text: `${describeOperation(write)} found nothing at ${revision}, the log says ${storedValue}` }];
}

/** A revision belongs to one write: two acknowledgements with one revision mean that one of them was not applied. */
function checkUniqueRevisions(writes: readonly Write[]): Finding[] {
  const owners = new Map<number, Write>();
  return writes.flatMap((write): Finding[] => {
    if (write.outcome.kind !== "done" || !write.outcome.changed) return [];
    const other = owners.get(write.outcome.revision);
    owners.set(write.outcome.revision, write);
    return other
      ? [
          {
            rule: "lost",
            text: `${describeOperation(write)} and ${describeOperation(other)} were both acknowledged at revision ${write.outcome.revision}`,
          },
        ]
      : [];
  });
}

function checkCondition(write: Write, revision: number, log: CommittedLog): Finding[] {
  if (write.condition === undefined) return [];
  const before = log.valueAt(write.condition.key, revision - 1);
  return before === write.condition.value
    ? []
    : [
        {
          rule: "read",
          text: `${describeOperation(write)} was applied at revision ${revision} although ${write.condition.key} held ${before}, not ${write.condition.value}`,
        },
      ];
}

function checkFailedCondition(
  write: Write,
  outcome: { readonly revision: number; readonly found: string | undefined },
  log: CommittedLog,
): Finding[] {
  if (write.condition === undefined) return [];
  const storedValue = log.valueAt(write.condition.key, outcome.revision);
  if (storedValue !== outcome.found)
    return [
      { rule: "read", text: `${describeOperation(write)} found ${outcome.found} at ${outcome.revision}, the log says ${storedValue}` },
    ];
  return storedValue === write.condition.value
    ? [
        {
          rule: "read",
          text: `${describeOperation(write)} returned conditionFailed at revision ${outcome.revision} although its condition held`,
        },
      ]
    : [];
}

/** Checks that every change in the log was requested by a client. Deletions have no unique value, so only their counts are compared. */
function checkUnrequestedChanges(writes: readonly Write[], log: CommittedLog): Finding[] {
  const requestedPuts = new Set<string>();
  const deletes = new Map<string, number>();
  for (const { key, value } of writes.flatMap((write) => (write.outcome.kind === "refused" ? [] : write.changes))) {
    if (value === undefined) deletes.set(key, (deletes.get(key) ?? 0) + 1);
    else requestedPuts.add(`${key}=${value}`);
  }
  const findings: Finding[] = [];
  for (const change of log.changes) {
    if (change.value !== undefined && !requestedPuts.has(`${change.key}=${change.value}`))
      findings.push({ rule: "invented", text: `no client wrote ${formatChange(change)}` });
  }
  for (const key of log.keys()) {
    const count = log.deletes(key).length;
    // Keys with a lease are exempt, because the store itself deletes them when the lease ends.
    if (!key.startsWith(LEASED_KEY_PREFIX) && count > (deletes.get(key) ?? 0))
      findings.push({
        rule: "invented",
        text: `${key} was deleted ${count} times, but only ${deletes.get(key) ?? 0} deletions were requested`,
      });
  }
  return findings;
}

function checkRead(read: Read, log: CommittedLog): Finding[] {
  return read.found.flatMap(({ key, value }): Finding[] => {
    const storedValue = log.valueAt(key, read.revision);
    return storedValue === value
      ? []
      : [{ rule: "read", text: `a read of ${key} at revision ${read.revision} gave ${value}, the log says ${storedValue}` }];
  });
}

/**
 * Checks that an operation never has a lower revision than another that had ended before it began. Writes whose client
 * never learned the outcome are checked too, if the log shows that they were applied.
 */
function checkRealTime(operations: readonly Operation[], log: CommittedLog): Finding[] {
  const positioned = operations.flatMap((op) => {
    const position = findLogPosition(op, log);
    return position === undefined ? [] : [{ op, ...position }];
  });
  const byEnd = positioned.filter((entry) => entry.isAcknowledged).sort((a, b) => a.op.endMs - b.op.endMs);
  const byStart = [...positioned].sort((a, b) => a.op.startMs - b.op.startMs);
  const findings: Finding[] = [];
  let highestAcknowledged = 0;
  let nextEnded = 0;
  for (const { op, revision, changed } of byStart) {
    for (; nextEnded < byEnd.length && (byEnd[nextEnded] as { op: Operation }).op.endMs < op.startMs; nextEnded++) {
      highestAcknowledged = Math.max(highestAcknowledged, (byEnd[nextEnded] as { revision: number }).revision);
    }
    if (revision < (changed ? highestAcknowledged + 1 : highestAcknowledged)) {
      findings.push({
        rule: "order",
        text: `${describeOperation(op)} began at ${op.startMs.toFixed(1)} ms and is at revision ${revision}, but revision ${highestAcknowledged} had already been acknowledged`,
      });
    }
  }
  return findings;
}

function findLogPosition(
  op: Operation,
  log: CommittedLog,
): { readonly revision: number; readonly changed: boolean; readonly isAcknowledged: boolean } | undefined {
  if (op.kind === "read") return op.serializable ? undefined : { revision: op.revision, changed: false, isAcknowledged: true };
  const outcome = op.outcome;
  switch (outcome.kind) {
    case "done":
      return { revision: outcome.revision, changed: outcome.changed, isAcknowledged: true };
    case "conditionFailed":
      return { revision: outcome.revision, changed: false, isAcknowledged: true };
    case "refused":
      return undefined;
    case "unknown": {
      const put = op.changes.find((change) => change.value !== undefined);
      const storedPut = put?.value === undefined ? undefined : log.puts(put.key, put.value)[0];
      return storedPut && { revision: storedPut.revision, changed: true, isAcknowledged: false };
    }
  }
}

function checkWatch(watch: WatchRecord, log: CommittedLog): Finding[] {
  const expected = log.changes.filter(
    (change) => change.revision >= watch.from && change.revision <= watch.upTo && change.key.startsWith(watch.prefix),
  );
  const difference = firstDifference(expected.map(formatChange), watch.receivedEvents.map(formatChange));
  const name = `client ${watch.client}'s watch of "${watch.prefix}" from ${watch.from}`;
  if (difference !== undefined) return [{ rule: "watch", text: `${name}: ${difference}` }];
  const mismatch = watch.receivedEvents.find((event) => event.previousValue !== log.valueAt(event.key, event.revision - 1));
  return mismatch
    ? [
        {
          rule: "watch",
          text: `${name}: ${formatChange(mismatch)} came with the previous value ${mismatch.previousValue}, the log says ${log.valueAt(mismatch.key, mismatch.revision - 1)}`,
        },
      ]
    : [];
}

function firstDifference(expected: readonly string[], actual: readonly string[]): string | undefined {
  const length = Math.max(expected.length, actual.length);
  for (let i = 0; i < length; i++)
    if (expected[i] !== actual[i]) return `got "${actual[i] ?? "nothing"}", expected "${expected[i] ?? "nothing"}"`;
  return undefined;
}

const formatChange = (change: Change): string =>
  `${change.revision} ${change.key}${change.value === undefined ? " deleted" : `=${change.value}`}`;
const toLeaseFinding = (loss: { readonly key: string; readonly endMs: number; readonly aliveUntilMs: number }): Finding => ({
  rule: "lease",
  text: `${loss.key} was gone at ${loss.endMs.toFixed(0)} ms, its lease was renewed until ${loss.aliveUntilMs.toFixed(0)} ms`,
});

export function describeOperation(op: Operation): string {
  if (op.kind === "read") return `client ${op.client}'s read of ${op.found.map((entry) => entry.key).join(",")}`;
  const changesText = op.changes
    .map((change) => (change.value === undefined ? `delete ${change.key}` : `put ${change.key}=${change.value}`))
    .join(" and ");
  return `client ${op.client}'s ${changesText}${op.condition ? ` if ${op.condition.key}=${op.condition.value}` : ""}`;
}
