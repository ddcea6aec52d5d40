import { effectOf, type FaultRecord, faultsDuring, type Gap } from "../../faults/chaos/index.js";
import { type Misconduct, MisconductDetector, summarizeMisconduct } from "../../faults/conduct/index.js";
import { type ClientId, ClientObserver, type CountedFinding, toClientKey } from "../../faults/findings/index.js";
import { isNote } from "../../faults/injector/index.js";
import type { JournalEntry } from "../../faults/journal/index.js";
import { type ClientEvent, isCheckUser, isReplicaUser, type ResponseEvent, toInstance, toReplicaName } from "../../faults/table/index.js";
import { type CountEvents, type FindMaster, WatchStats, type WatchSummary } from "./watches.js";

// `trimast run --chaos` runs a user's command against a cluster while it kills, pauses and partitions the masters (control-plane
// processes). This module summarizes what the command experienced: its errors and its longest wait during each fault. It also collects
// the command's misconduct, such as retrying without backoff. The input is the journal of requests that each master writes.

const MISCONDUCT_MAX = 10_000;

export interface ClientSummary {
  readonly requests: number;
  /** The number of requests that got 429, 5xx or the gRPC equivalent. */
  readonly serverErrors: number;
  /** The number of those requests that were writes. */
  readonly failedWrites: number;
  /** Counts the acknowledged changes of objects and keys. */
  readonly writes: number;
  /**
   * For each fault, the longest interval between two consecutive responses that overlaps the fault. Server errors do not count as
   * responses here. A fault has no entry if no such interval overlaps it.
   */
  readonly requestGaps: ReadonlyMap<FaultRecord, Gap>;
  /** The time at which the command last received a response or an event. */
  readonly lastServedMs: number;
  readonly watches: WatchSummary;
  /** The latest misconduct for each client, rule and resource, with a count. */
  readonly misconduct: readonly (Misconduct & { readonly count: number; readonly client: ClientId })[];
  readonly findings: readonly CountedFinding[];
  /** Counts the judged reactions to faults, apart from resumed watches. */
  readonly reactionCount: number;
  /** Lists the users whose requests were judged. */
  readonly users: readonly string[];
  /** Lists the reasons for which masters refused connections of local users. */
  readonly refusals: readonly string[];
}

export const gapDurationMs = ({ startMs, endMs }: Gap): number => endMs - startMs;

/** Summarizes the command's requests, which are all requests except those of masters and nodes. */
export class ClientStats {
  readonly observer = new ClientObserver((revision) => this.#watches.tracker.estimateCommitMs(revision));
  /** This is called for each call that a master has recorded. */
  onCall: (entry: ClientId & { readonly kind: string }) => void = () => {};
  readonly #findMaster: FindMaster;
  readonly #faults: readonly FaultRecord[];
  readonly #misconductDetector = new MisconductDetector();
  readonly #watches: WatchStats;
  readonly #misconductByClient = new Map<string, { readonly client: ClientId; readonly items: Misconduct[] }>();
  readonly #counts = { requests: 0, serverErrors: 0, failedWrites: 0, writes: 0, lastServedMs: 0 };
  readonly #users = new Set<string>();
  readonly #refusals = new Set<string>();
  readonly #requestGaps = new Map<FaultRecord, Gap>();
  /** The time of the last response that was not a server error. */
  #lastResponseMs: number | undefined;

  /**
   * The caller appends each fault to `faults` as it is injected. `countEvents` queries the store's history, to determine whether a
   * reopened watch skipped events.
   */
  constructor(faults: readonly FaultRecord[], countEvents: CountEvents, findMaster: FindMaster = (journal) => journal) {
    this.#findMaster = findMaster;
    this.#faults = faults;
    this.#watches = new WatchStats(faults, countEvents, findMaster);
  }

  get summary(): ClientSummary {
    return {
      ...this.#counts,
      requestGaps: this.#requestGaps,
      watches: this.#watches.summary,
      misconduct: [...this.#misconductByClient.values()].flatMap(({ client, items }) =>
        summarizeMisconduct(items).map((item) => ({ ...item, client })),
      ),
      findings: this.#listFindings(),
      reactionCount: this.observer.reactionCount,
      users: [...this.#users],
      refusals: [...this.#refusals],
    };
  }

  /** Processes the next entry of a master's journal. */
  add(entry: JournalEntry): void {
    if (entry.kind === "response") return this.#addResponse(entry);
    if (entry.kind === "journal ended") return this.#endWatchesOfDeadMaster(entry);
    if (entry.kind === "refused user") return void this.#refusals.add(entry.reason);

    // The tracker needs the commit time of every write, including the cluster's own, to measure how late watch events arrive.
    const { tracker } = this.#watches;
    if (entry.kind === "write") tracker.recordCommit(entry.changed.at(-1)?.revision ?? 0, entry.atMs);

    // Everything else ignores the cluster's own masters and nodes, and the user's check.
    if (entry.isOwn || isCheckUser(entry.user)) return;
    this.#users.add(entry.user);
    if (entry.kind === "call" || entry.kind === "watch opened") this.onCall(entry);
    this.observer.add({ ...entry, master: this.#findMaster(entry.source) });
    if (isNote(entry)) return;
    if (entry.kind === "write") this.#counts.writes += entry.changed.length;
    const isWatchDelivery = entry.kind === "sent";
    if (isWatchDelivery) this.#counts.lastServedMs = entry.atMs;
    this.#checkForMisconduct(entry);
    tracker.add(entry, entry.source);
  }

  /**
   * Checks whether the watches that the command has reopened by `nowMs` skipped or repeated events. Call it between faults: the check
   * needs the store's history, which a later compaction may remove.
   */
  evaluateWatches(nowMs: number): Promise<void> {
    return this.#watches.evaluateUntil(nowMs);
  }

  /** A new process must not be blamed for what its predecessor had seen. */
  addRestart(replica: number): void {
    const attributes = { side: "api", verb: "", resource: "", subresource: "", name: "", atMs: Date.now() } as const;
    // Without --replicas, the command has no identity of its own, so each user may belong to it.
    for (const user of this.#users)
      if (!isReplicaUser(user) || toInstance(user) === toReplicaName(replica))
        this.#misconductDetector.check({ ...attributes, user, kind: "restarted" });
  }

  isAwaitingResumption(nowMs: number): boolean {
    return this.#watches.tracker.isAwaitingResumption(nowMs);
  }

  /** Reaches the verdicts that need no master. Call it last, with the time at which the command exited. */
  finish(endMs: number): void {
    this.#watches.countSuspects();
    this.observer.finish(endMs, (fromMs, toMs) =>
      faultsDuring(this.#faults, { startMs: fromMs, endMs: toMs }).map((fault) => ({
        name: fault.name,
        preventsRenewal: ["outage", "renewals"].includes(effectOf(fault)),
        stalledMasters: ["pause", "cut"].includes(effectOf(fault)) ? fault.victims : [],
      })),
    );
  }

  /** Checks all remaining watches, after the command has exited at `endMs`. */
  evaluateRemainingWatches(endMs: number): Promise<void> {
    return this.#watches.finish(endMs);
  }

  #listFindings(): readonly CountedFinding[] {
    const ofWatches = this.#watches.tracker.earlyResumers.map(({ watch, early }): CountedFinding => {
      const text = `asked for its last event again in ${early} resumptions of ${watch.resource}`;
      return { kind: "resumes early", level: "warning", client: watch, text, count: 1 };
    });
    return [...this.observer.findings, ...ofWatches];
  }

  #endWatchesOfDeadMaster(entry: Extract<JournalEntry, { readonly kind: "journal ended" }>): void {
    this.observer.endJournal(entry.source, entry.atMs);
    const closedWatches = this.#watches.tracker.endWatchesOfDeadMaster(entry);
    // A dead master cannot log that its watches ended. The detector needs those events to match each reopened watch with the right one.
    for (const watch of closedWatches) this.#checkForMisconduct({ ...watch, kind: "watch ended", how: "reset" });
  }

  #checkForMisconduct(event: ClientEvent): void {
    // The tracker judges the watches that a long fault ends. Unlike the detector, it distinguishes clients and test cases.
    const isEndedByAttack =
      event.kind === "watch ended" &&
      faultsDuring(this.#faults, { startMs: event.atMs, endMs: event.atMs }).some((fault) => effectOf(fault) === "watches");
    const misconduct = isEndedByAttack ? undefined : this.#misconductDetector.check(event);
    if (misconduct === undefined) return;
    const ofClient = this.#misconductByClient.get(toClientKey(event)) ?? { client: event, items: [] as Misconduct[] };
    this.#misconductByClient.set(toClientKey(event), ofClient);
    if (ofClient.items.length < MISCONDUCT_MAX) ofClient.items.push(misconduct);
  }

  #addResponse({ isError, isWrite, atMs }: ResponseEvent & { readonly atMs: number }): void {
    this.#counts.requests++;
    this.#counts.lastServedMs = atMs;
    if (isError) {
      this.#counts.serverErrors++;
      if (isWrite) this.#counts.failedWrites++;
      return;
    }

    if (this.#lastResponseMs !== undefined) this.#recordGap({ startMs: this.#lastResponseMs, endMs: atMs });
    this.#lastResponseMs = atMs;
  }

  #recordGap(gap: Gap): void {
    for (const fault of faultsDuring(this.#faults, gap)) {
      const longestGap = this.#requestGaps.get(fault);
      if (longestGap === undefined || gapDurationMs(gap) >= gapDurationMs(longestGap)) this.#requestGaps.set(fault, gap);
    }
  }
}
