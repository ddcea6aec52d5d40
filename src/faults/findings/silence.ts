import { isSameResource } from "../table/index.ts";
import type { Entry, EntryOf, FaultTimes, FindExit } from "./entries.ts";
import { type Occurrence, toClientKey } from "./finding.ts";
import { ACTIVE_MS, REGULAR_SECONDS_MIN, RETURN_MS } from "./limits.ts";

// Finds the kinds of call that a client made regularly before a fault, and never after it. Each key and each directory of keys is followed
// by itself, so that a heartbeat cannot hide that the work has stopped.

/** At most this many kinds of call are followed at a time. */
const KINDS_MAX = 50_000;
/** The intervals of a regular call may differ by this factor. */
const SLACK = 1.5;

interface CallKind {
  last: EntryOf<"call">;
  readonly label: string;
  /** These are the latest seconds in which such a call was served. */
  seconds: readonly number[];
  /** The call has been regular since `fromMs`, and the next one was due by `dueMs`. */
  regular?: { readonly fromMs: number; readonly dueMs: number };
}

const listTargets = ({ side, resource, name }: EntryOf<"call">): readonly string[] =>
  side === "api" ? [resource, `${resource} ${name}`] : [`${resource.slice(0, resource.lastIndexOf("/") + 1)}*`, resource];

export class SilenceCheck {
  readonly #kinds = new Map<string, CallKind>();
  readonly #watched = new Map<string, Set<string>>();
  #prunedMs = 0;

  add(entry: Entry): void {
    if (entry.kind === "watch opened") this.#watched.getOrInsert(toClientKey(entry), new Set()).add(entry.resource);
    // The calls without a key are those for leases, which have a judge of their own.
    if (entry.kind !== "call" || entry.resource === "") return;
    for (const target of new Set(listTargets(entry))) {
      const label = `${entry.verb} ${target}`.trim();
      const key = `${toClientKey(entry)}\n${label}`;
      if (this.#kinds.size < KINDS_MAX || this.#kinds.has(key))
        count(this.#kinds.getOrInsert(key, { last: entry, label, seconds: [] }), entry);
    }
    if (entry.atMs - this.#prunedMs < ACTIVE_MS) return;
    this.#prunedMs = entry.atMs;
    for (const [key, { last, regular }] of this.#kinds) if (!regular && last.atMs < entry.atMs - RETURN_MS) this.#kinds.delete(key);
  }

  list(faults: readonly FaultTimes[], findExit: FindExit): readonly Occurrence[] {
    return [...this.#kinds.values()].flatMap(({ last, label, regular }) => {
      const fault = regular && faults.find(({ endMs }) => endMs >= last.atMs);
      if (!regular || !fault || regular.fromMs > fault.startMs || (regular.dueMs < fault.startMs && !last.isError)) return [];
      // A process that has ended has not given up.
      if (this.#isPartOfWatch(last) || Number.isFinite(findExit(last.user, last.atMs - ACTIVE_MS))) return [];
      const text = `made the call "${label}" regularly before a fault, and never after it`;
      return { kind: "gave up", level: "not judged", client: last, text, atMs: fault.endMs, faults: [faults.indexOf(fault)] };
    });
  }

  /** A watcher reads its keys again whenever a fault has ended its watch. */
  #isPartOfWatch(call: EntryOf<"call">): boolean {
    const watched = ["read", "list"].includes(call.verb) ? this.#watched.get(toClientKey(call)) : undefined;
    return watched?.values().some((resource) => isSameResource(call.side, resource, call.resource)) ?? false;
  }
}

function count(kind: CallKind, call: EntryOf<"call">): void {
  const { atMs } = call;
  kind.last = call;
  if (call.isError) return;
  const seconds = [...new Set(kind.seconds).add(Math.floor(atMs / 1_000))].slice(-REGULAR_SECONDS_MIN);
  const gapsMs = seconds.slice(1).map((second, i) => (second - (seconds[i] ?? 0)) * 1_000);
  const [shortestMs, longestMs] = [Math.min(...gapsMs), Math.max(...gapsMs)];
  const isEven = longestMs <= Math.min(RETURN_MS, SLACK * shortestMs);
  const isRegular = seconds.length === REGULAR_SECONDS_MIN && (isEven || (seconds[0] ?? 0) * 1_000 >= atMs - ACTIVE_MS);
  kind.seconds = seconds;
  if (isRegular) kind.regular = { fromMs: kind.regular?.fromMs ?? atMs, dueMs: atMs + SLACK * longestMs };
}
