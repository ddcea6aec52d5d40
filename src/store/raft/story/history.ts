import { keyOf, type QuorumEvent } from "./events.ts";

/** A member keeps this many events in memory. An election takes about five. */
export const EVENTS_MAX = 500;
/** After this time without a repetition, the same decision counts as a new event. */
const REPETITION_GAP_MS_MAX = 60_000;
/** A member that keeps its leader sees no end of another's outage. But a follower needs an election timeout to begin the next one. */
const REFUSAL_GAP_MS_MAX = 1_000;
/** The number of different decisions whose repetitions are counted at one time. */
const FOLDED_MAX = 64;

interface Entry {
  event: QuorumEvent;
  reportedCount: number;
}

/** Keeps a member's latest events. During an outage the same campaign recurs several times a second, so repetitions only raise a count. */
export class EventHistory {
  readonly #entries: Entry[] = [];
  readonly #folded = new Map<string, Entry>();

  get events(): readonly QuorumEvent[] {
    return this.#entries.map(({ event }) => event);
  }

  /** Returns what is worth a log line: a new event, each tenfold count of a repeated one, and the final counts once there is a leader. */
  add(event: QuorumEvent): readonly QuorumEvent[] {
    const key = keyOf(event);
    const existing = this.#folded.get(key);
    const gapMsMax = event.kind === "voteRefused" && event.reason === "hasLeader" ? REFUSAL_GAP_MS_MAX : REPETITION_GAP_MS_MAX;
    if (existing !== undefined && event.atMs - (existing.event.lastMs ?? existing.event.atMs) <= gapMsMax) {
      const count = (existing.event.count ?? 1) + 1;
      existing.event = { ...existing.event, count, lastMs: event.atMs };
      if (count < 10 * existing.reportedCount) return [];
      existing.reportedCount = count;
      return [existing.event];
    }
    const endsOutage = event.kind === "won" || event.kind === "leaderKnown";
    const finalCounts = endsOutage || existing !== undefined || this.#folded.size >= FOLDED_MAX ? this.#endFolding() : [];
    const entry = { event, reportedCount: 1 };
    if (!endsOutage) this.#folded.set(key, entry);
    if (this.#entries.push(entry) > EVENTS_MAX) this.#entries.shift();
    return [...finalCounts, event];
  }

  #endFolding(): readonly QuorumEvent[] {
    const unreported = [...this.#folded.values()].filter(({ event, reportedCount }) => (event.count ?? 1) > reportedCount);
    this.#folded.clear();
    return unreported.map(({ event }) => event);
  }
}
