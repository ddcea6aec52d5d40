import { effectOf, type FaultRecord, faultsDuring } from "../../faults/chaos/index.ts";
import { MisconductDetector } from "../../faults/conduct/index.ts";
import { ClientObserver, type Finding, type Gap, KIND_OF_RULE, toWatchFinding, toWatchGap } from "../../faults/findings/index.ts";
import { isNote } from "../../faults/injector/index.ts";
import type { JournalEntry } from "../../faults/journal/index.ts";
import { type ClientEvent, isCheckUser, isReplicaUser, toInstance } from "../../faults/table/index.ts";
import type { JournalCall } from "./relayed.ts";
import type { Cut } from "./services.ts";
import { type CountEvents, type FindMaster, WatchStats, type WatchSummary } from "./watches.ts";

// Passes the masters' journals to the judges, and sums up the command's part of them.

/** A master notices within this time that the relay has reset a connection. */
const RESET_MS_MAX = 1_000;

type ClientEntry = Exclude<JournalEntry, { readonly kind: "response" | "journal ended" }>;

export interface ClientSummary {
  readonly requests: number;
  /** The number of requests that got 429, 5xx or the gRPC equivalent. */
  readonly serverErrors: number;
  /** Counts the acknowledged changes of objects and keys. */
  readonly writes: number;
  /** The time at which a master last sent an event to the command. */
  readonly lastEventMs: number;
  readonly watches: WatchSummary;
  readonly findings: readonly Finding[];
  /** These single watches and clients were not judged. */
  readonly gaps: readonly Gap[];
  /** Lists the users whose requests were judged. */
  readonly users: readonly string[];
  /** Lists the reasons for which masters refused connections of local users. */
  readonly refusals: readonly string[];
}

/** Summarizes the command's requests, which are all requests except those of masters and nodes. */
export class ClientStats {
  readonly observer: ClientObserver;
  /** This is called for each call that a master has recorded. */
  onCall: (entry: JournalCall) => void = () => {};
  /** The caller appends each cut of a service's connections. */
  cuts: readonly Cut[] = [];
  readonly #findMaster: FindMaster;
  readonly #faults: readonly FaultRecord[];
  readonly #misconductDetector = new MisconductDetector();
  readonly #watches: WatchStats;
  readonly #counts = { requests: 0, serverErrors: 0, writes: 0, lastEventMs: 0 };
  readonly #users = new Set<string>();
  readonly #refusals = new Set<string>();

  /**
   * The caller appends each fault to `faults` as it is injected. `countEvents` queries the store's history, to determine whether a
   * reopened watch skipped events.
   */
  constructor(faults: readonly FaultRecord[], countEvents: CountEvents, findMaster: FindMaster = (journal) => journal) {
    this.#findMaster = findMaster;
    this.#faults = faults;
    this.observer = new ClientObserver((revision) => this.#watches.tracker.estimateCommitMs(revision), faults);
    this.#watches = new WatchStats(faults, countEvents, findMaster, ({ watch, earliestReopenMs }) =>
      this.observer.plans.hasChangedSince(watch, earliestReopenMs),
    );
  }

  get counts(): Pick<ClientSummary, "requests" | "lastEventMs"> {
    return this.#counts;
  }

  get summary(): ClientSummary {
    const watches = this.#watches.summary;
    return {
      ...this.#counts,
      watches,
      findings: this.observer.findings.all,
      gaps: [...this.observer.gaps.values(), ...watches.groups.flatMap((group) => toWatchGap(group) ?? [])],
      users: [...this.#users],
      refusals: [...this.#refusals],
    };
  }

  /** Processes the next entry of a master's journal. */
  add(entry: JournalEntry): void {
    const { tracker } = this.#watches;
    if (entry.kind === "response") {
      this.#counts.requests++;
      this.#counts.serverErrors += Number(entry.isError);
    } else if (entry.kind === "journal ended") {
      this.observer.endJournal(entry.source, entry.atMs);
      tracker.endWatchesOfDeadMaster(entry);
    } else if (entry.kind === "refused user") this.#refusals.add(entry.reason);
    else {
      // The tracker needs the commit time of every write, including the cluster's own, to measure how late watch events arrive.
      if (entry.kind === "write") tracker.recordCommit(entry.changed.at(-1)?.revision ?? 0, entry.atMs);
      if (!entry.isOwn && !isCheckUser(entry.user)) this.#addAsExperienced(entry);
    }
  }

  /**
   * Checks whether the watches that the command has reopened by `nowMs` skipped or repeated events. Call it between faults: the check
   * needs the store's history, which a later compaction may remove.
   */
  evaluateWatches(nowMs: number): Promise<void> {
    return this.#watches.evaluateUntil(nowMs);
  }

  /** A new process must not be blamed for what its predecessor had seen. */
  addRestart(instance: string): void {
    const attributes = { side: "api", verb: "", resource: "", subresource: "", name: "", atMs: Date.now() } as const;
    // Without --replicas, the command has no identity of its own, so each user may belong to it.
    for (const user of this.#users)
      if (!isReplicaUser(user) || toInstance(user) === instance) this.#misconductDetector.check({ ...attributes, user, kind: "restarted" });
  }

  isAwaitingResumption(nowMs: number): boolean {
    return this.#watches.tracker.isAwaitingResumption(nowMs);
  }

  /** Reaches the verdicts that need no master. Call it last, with the time at which the command exited. */
  finish(endMs: number): void {
    this.#watches.countSuspects();
    for (const group of this.#watches.summary.groups) {
      const finding = toWatchFinding(group);
      const { resource, selection } = group.example.watch;
      if (finding !== undefined) this.observer.findings.add(finding, `${resource}${selection}`);
    }
    this.observer.finish(endMs, (fromMs, toMs) =>
      faultsDuring(this.#faults, { startMs: fromMs, endMs: toMs }).map((fault) => ({
        name: fault.name,
        preventsRenewal: ["outage", "renewals"].includes(effectOf(fault)),
        stalledMasters: ["pause", "cut", "disk"].includes(effectOf(fault)) ? fault.victims : [],
        services: fault.services,
      })),
    );
  }

  /** Checks all remaining watches, after the command has exited at `endMs`. */
  evaluateRemainingWatches(endMs: number): Promise<void> {
    return this.#watches.finish(endMs);
  }

  /** A master does not know that the relay has cut a client off. It goes on sending, and takes the final reset for the client's own. */
  #addAsExperienced(entry: ClientEntry): void {
    const cut = this.cuts.findLast(({ instance, fromMs }) => instance === toInstance(entry.user) && fromMs <= entry.atMs);
    if (cut === undefined) return this.#addOfCommand(entry);
    if (entry.kind === "keep-alive ended" && entry.atMs <= cut.toMs + RESET_MS_MAX)
      return this.#addOfCommand({ ...entry, isByClient: false });
    if (entry.kind !== "sent" && entry.kind !== "progress" && entry.kind !== "watch ended") return this.#addOfCommand(entry);
    const wasOpenedLater = (this.observer.activity.findOpening(entry)?.atMs ?? Number.POSITIVE_INFINITY) >= cut.toMs;
    if (wasOpenedLater) this.#addOfCommand(entry);
    else if (entry.kind === "watch ended") this.#addOfCommand({ ...entry, how: "reset", atMs: cut.fromMs });
  }

  #addOfCommand(entry: ClientEntry): void {
    // A caller whose login has failed has no name.
    if (entry.user !== "") this.#users.add(entry.user);
    if (entry.kind === "call" || entry.kind === "watch opened") this.onCall(entry);
    this.observer.add({ ...entry, master: this.#findMaster(entry.source) });
    if (isNote(entry)) return;
    if (entry.kind === "write") this.#counts.writes += entry.changed.length;
    if (entry.kind === "sent") this.#counts.lastEventMs = entry.atMs;
    this.#checkConduct(entry);
    this.#watches.tracker.add(entry, entry.source);
  }

  #checkConduct(event: ClientEvent): void {
    // The tracker judges the watches that the run's faults end. Unlike the detector, it distinguishes clients and test cases.
    if (event.kind === "watch ended" && faultsDuring(this.#faults, { startMs: event.atMs, endMs: event.atMs }).length > 0) return;
    const misconduct = this.#misconductDetector.check(event);
    if (misconduct === undefined) return;
    const [kind, level] = KIND_OF_RULE[misconduct.rule];
    this.observer.findings.add({ kind, level, client: event, text: misconduct.text, atMs: event.atMs });
  }
}
