import { adminAccess, kubeconfigText, readPki } from "../../cluster/pki/index.js";
import type { ClusterSpec } from "../../cluster/settings/index.js";
import { type FaultRecord, faultsDuring, type Gap } from "../../faults/chaos/index.js";
import { type Misconduct, MisconductDetector, summarizeMisconduct } from "../../faults/conduct/index.js";
import type { JournalEntry } from "../../faults/journal/index.js";
import type { ClientEvent, ResponseEvent } from "../../faults/table/index.js";
import { issue } from "../../lib/pki/index.js";
import { type CountEvents, WatchStats, type WatchSummary } from "./watches.js";

// `trimast run --chaos` runs a user's command against a cluster while it kills, pauses and partitions the masters (control-plane
// processes). This module summarizes what the command experienced: its errors and its longest wait during each fault. It also collects
// the command's violations of the rules for correct API use, such as retrying without backoff. Each violation is recorded as a
// `Misconduct`. The input is the request log (journal) that each master writes.

/**
 * The command gets its own user name. It may inject faults that target its own user, and those must not affect the cluster's nodes,
 * which would otherwise share the administrator's name with it.
 */
const COMMAND_USER = "trimast-run";
const VIOLATIONS_MAX = 10_000;

/** Returns a kubeconfig with the administrator's permissions under another user name, or undefined if the cluster has no API. */
export function commandKubeconfig(dataDir: string, spec: ClusterSpec): string | undefined {
  const access = adminAccess(dataDir, spec);
  const keyPem = access && readPki(dataDir).caKey;
  if (access === undefined || keyPem === undefined) return undefined;
  const admin = issue({ certPem: access.ca, keyPem }, { commonName: COMMAND_USER, organizations: ["system:masters"], usages: ["client"] });
  // `alsoNamed` adds a second context, so that `--context trimast` works regardless of the name of the cluster.
  return kubeconfigText({ ...access, admin }, { alsoNamed: ["trimast"] });
}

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
  /** The violations of the rules for API use: the latest violation for each rule and resource, with a count. */
  readonly conduct: ReturnType<typeof summarizeMisconduct>;
}

export const gapDurationMs = ({ startMs, endMs }: Gap): number => endMs - startMs;

/** Summarizes the command's requests, which are all requests except those of masters and nodes. */
export class ClientStats {
  readonly #faults: readonly FaultRecord[];
  readonly #misconductDetector = new MisconductDetector();
  readonly #watches: WatchStats;
  readonly #violations: Misconduct[] = [];
  readonly #counts = { requests: 0, serverErrors: 0, failedWrites: 0, writes: 0, lastServedMs: 0 };
  readonly #requestGaps = new Map<FaultRecord, Gap>();
  /** The time of the last response that was not a server error. */
  #lastResponseMs: number | undefined;

  /**
   * The caller appends each fault to `faults` as it is injected. `countEvents` queries the store's history, to determine whether a
   * reopened watch skipped events.
   */
  constructor(faults: readonly FaultRecord[], countEvents: CountEvents) {
    this.#faults = faults;
    this.#watches = new WatchStats(faults, countEvents);
  }

  get summary(): ClientSummary {
    return {
      ...this.#counts,
      requestGaps: this.#requestGaps,
      watches: this.#watches.summary,
      conduct: summarizeMisconduct(this.#violations),
    };
  }
  /** Processes the next entry of a master's journal. */
  add(entry: JournalEntry): void {
    // The tracker pairs each watch that was interrupted with the watch that the command opened to resume it.
    const { tracker } = this.#watches;
    if (entry.kind === "response") return this.#addResponse(entry);
    if (entry.kind === "journal ended") {
      // The master that wrote this journal has stopped, which closed all watches that it served. Report each of them as reset. Otherwise
      // the detector would mistake a reopened watch for the continuation of a different watch.
      const closedWatches = tracker.endWatchesOfDeadMaster(entry);
      for (const watch of closedWatches) this.#recordIfViolation({ ...watch, kind: "watch ended", how: "reset" });
      return;
    }
    // The tracker needs the commit time of every write, including the cluster's own, to measure how late watch events arrive.
    if (entry.kind === "write") tracker.recordCommit(entry.changed.at(-1)?.revision ?? 0, entry.atMs);
    // `isOwn` marks the requests of the cluster's own masters and nodes, which are not part of the summary.
    if (entry.isOwn) return;
    if (entry.kind === "write") this.#counts.writes += entry.changed.length;
    // "sent" means that a watch delivered events.
    if (entry.kind === "sent") this.#counts.lastServedMs = entry.atMs;
    this.#recordIfViolation(entry);
    tracker.add(entry, entry.source);
  }
  /**
   * Checks whether the watches that the command has reopened by `nowMs` skipped or repeated events. Call it between faults: the check
   * needs the store's history, which a later compaction may remove.
   */
  evaluateWatches(nowMs: number): Promise<void> {
    // A resumption is an interrupted watch together with its replacement. It is final once later journal entries cannot change it.
    return this.#watches.evaluate((tracker) => tracker.takeFinalResumptions(nowMs));
  }
  /** Checks all remaining watches, after the command has exited at `endMs`. */
  evaluateRemainingWatches(endMs: number): Promise<void> {
    return this.#watches.finish(endMs);
  }

  #recordIfViolation(event: ClientEvent): void {
    const violation = this.#misconductDetector.check(event);
    if (violation !== undefined && this.#violations.length < VIOLATIONS_MAX) this.#violations.push(violation);
  }
  #addResponse({ isError, isWrite, atMs }: ResponseEvent & { readonly atMs: number }): void {
    this.#counts.requests++;
    this.#counts.lastServedMs = atMs;
    if (isError) this.#counts.serverErrors++;
    if (isError && isWrite) this.#counts.failedWrites++;
    if (isError) return;
    const gap = this.#lastResponseMs === undefined ? undefined : { startMs: this.#lastResponseMs, endMs: atMs };
    this.#lastResponseMs = atMs;
    if (gap === undefined) return;
    for (const fault of faultsDuring(this.#faults, gap)) {
      const longestGap = this.#requestGaps.get(fault);
      if (longestGap === undefined || gapDurationMs(gap) >= gapDurationMs(longestGap)) this.#requestGaps.set(fault, gap);
    }
  }
}
