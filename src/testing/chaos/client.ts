import { type FaultRecord, faultsDuring } from "../../faults/chaos/index.ts";
import { MisconductDetector } from "../../faults/conduct/index.ts";
import { type ClientId, ClientObserver, KIND_OF_RULE, RETURN_MS, toClientKey } from "../../faults/findings/index.ts";
import { isNote } from "../../faults/injector/index.ts";
import type { JournalEntry } from "../../faults/journal/index.ts";
import { type ClientEvent, isCheckUser, isServiceInstance } from "../../faults/table/index.ts";
import { type CountEvents, type FindMaster, WatchStats } from "./watches.ts";

// Passes the masters' journals to the judges. Here a request gets the name of its service, so no judge sees another one.

/** A master notices within this time that the relay has reset a connection. */
const RESET_MS_MAX = 1_000;

type ClientEntry = Exclude<JournalEntry, { readonly kind: "response" | "journal ended" }>;

/** A period in which nothing reached an instance. `toMs` is Infinity until the cut ends. */
interface Cut {
  readonly instance: string;
  readonly fromMs: number;
  toMs: number;
}

export interface RequestCounts {
  readonly requests: number;
  /** The number of requests that got 429, 5xx or the gRPC equivalent. */
  readonly serverErrors: number;
  /** Counts the acknowledged changes of objects and keys, also those of the load and the checks. */
  readonly writes: number;
}

/** Follows all requests except those of masters, nodes, the load and the checks. */
export class ClientStats {
  readonly observer: ClientObserver;
  readonly watches: WatchStats;
  readonly counts = { requests: 0, serverErrors: 0, writes: 0 };
  readonly clients = new Map<string, ClientId>();
  /** Maps each client's name to the time of its last event. For one that bypasses the relay, responses count too. */
  readonly lastServedMs = new Map<string, number>();
  /** Maps each client's name to the indexes of the faults that hit one of its requests. */
  readonly hits = new Map<string, Set<number>>();
  /** These are the reasons for which masters refused connections of local users. */
  readonly refusals = new Set<string>();
  readonly cuts: Cut[] = [];
  readonly #findMaster: FindMaster;
  readonly #faults: readonly FaultRecord[];
  readonly #misconductDetector = new MisconductDetector();

  /**
   * The caller appends each fault to `faults` as it is injected. `countEvents` queries the store's history, to determine whether a
   * reopened watch skipped events.
   */
  constructor(faults: readonly FaultRecord[], countEvents: CountEvents, findMaster: FindMaster) {
    this.#findMaster = findMaster;
    this.#faults = faults;
    this.observer = new ClientObserver((revision) => this.watches.tracker.estimateCommitMs(revision), faults);
    this.watches = new WatchStats(
      faults,
      countEvents,
      findMaster,
      ({ watch, endedMs }) => this.observer.findExit(watch.user, watch.atMs) < endedMs + RETURN_MS,
    );
  }

  /** Processes the next entry of a master's journal. */
  add(entry: JournalEntry): void {
    const { tracker } = this.watches;
    if (entry.kind === "response") {
      this.counts.requests++;
      this.counts.serverErrors += Number(entry.isError);
    } else if (entry.kind === "journal ended") {
      this.observer.endJournal(entry.source);
      tracker.endWatchesOfDeadMaster(entry);
    } else if (entry.kind === "refused user") this.refusals.add(entry.reason);
    else {
      // The tracker needs the commit time of every write, including the cluster's own, to measure how late watch events arrive.
      if (entry.kind === "write") tracker.recordCommit(entry.changed.at(-1)?.revision ?? 0, entry.atMs);
      if (entry.kind === "write" && !entry.isOwn) this.counts.writes += entry.changed.length;
      const user = entry.instance ?? entry.user;
      if (!entry.isOwn && !isCheckUser(user)) this.#addAsExperienced({ ...entry, user });
    }
  }

  /** A new process must not be blamed for what its predecessor had seen. */
  addRestart(user: string, atMs: number): void {
    this.#misconductDetector.check({ side: "api", verb: "", resource: "", subresource: "", name: "", atMs, user, kind: "restarted" });
  }

  /** A master does not know that the relay has cut a client off. It goes on sending, and takes the final reset for the client's own. */
  #addAsExperienced(entry: ClientEntry): void {
    const cut = this.cuts.findLast(({ instance, fromMs }) => instance === entry.user && fromMs <= entry.atMs);
    if (cut === undefined) return this.#addOfClient(entry);
    if (entry.kind === "keep-alive ended" && entry.atMs <= cut.toMs + RESET_MS_MAX)
      return this.#addOfClient({ ...entry, isByClient: false });
    if (entry.kind !== "sent" && entry.kind !== "progress" && entry.kind !== "watch ended") return this.#addOfClient(entry);
    const wasOpenedLater = (this.observer.activity.findOpening(entry)?.atMs ?? Number.POSITIVE_INFINITY) >= cut.toMs;
    if (wasOpenedLater) this.#addOfClient(entry);
    else if (entry.kind === "watch ended") this.#addOfClient({ ...entry, how: "reset", atMs: cut.fromMs });
  }

  #addOfClient(entry: ClientEntry): void {
    const { side, user, agent = "", atMs } = entry;
    const isRequest = entry.kind === "watch opened" || entry.kind === "call";
    if (isRequest) this.clients.set(toClientKey(entry), { side, user, agent });
    if (entry.kind === "sent" || (isRequest && !isServiceInstance(user) && !("isError" in entry && entry.isError)))
      this.lastServedMs.set(user, atMs);
    if (entry.kind === "fault") this.hits.getOrInsert(user, new Set()).add(this.#faults.findLastIndex(({ startMs }) => startMs <= atMs));
    this.observer.add({ ...entry, master: this.#findMaster(entry.source) });
    if (isNote(entry)) return;
    this.#checkConduct(entry);
    this.watches.tracker.add(entry, entry.source);
  }

  #checkConduct(event: ClientEvent): void {
    const { user, atMs } = event;
    // The tracker judges the watches that the run's faults end, because it has the store's history.
    if (event.kind === "watch ended" && faultsDuring(this.#faults, { startMs: atMs, endMs: atMs }).length > 0) return;
    const misconduct = this.#misconductDetector.check(event);
    if (misconduct === undefined) return;
    const [kind, level] = KIND_OF_RULE[misconduct.rule];
    // The API has no fence, and a process that was frozen cannot know at once that its Lease has run out.
    const wasFrozen = ({ name, services, endMs }: FaultRecord) =>
      name.includes("pause@") && services?.includes(user) && atMs <= endMs + RETURN_MS;
    const isUnavoidable = kind === "unfenced write" && this.#faults.some(wasFrozen);
    this.observer.findings.add({ kind, level: isUnavoidable ? "warning" : level, client: event, text: misconduct.text, atMs });
  }
}
