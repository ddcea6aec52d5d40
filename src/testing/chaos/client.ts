import { adminAccess, kubeconfigText, readPki } from "../../cluster/pki/index.js";
import type { ClusterSpec } from "../../cluster/settings/index.js";
import { type FaultRecord, faultsDuring, type Gap } from "../../faults/chaos/index.js";
import { latestViolations, type Misconduct, MisuseDetector } from "../../faults/conduct/index.js";
import type { JournalEntry } from "../../faults/journal/index.js";
import type { ClientEvent, Response } from "../../faults/table/index.js";
import { issue } from "../../lib/pki/index.js";
import { type CountEvents, WatchStats, type WatchSummary } from "./watches.js";

// Summarizes what the user's command experienced during `trimast run --chaos`: its errors and its longest waits during
// each fault. It also collects the command's API misuse (`conduct`), such as retrying without backoff. The input is the
// masters' request logs (journals).

/** The command has its own user, so that faults that it injects into its own requests do not hit those of the cluster's nodes. */
const COMMAND_USER = "trimast-run";
const VIOLATIONS_MAX = 10_000;

/** Returns a kubeconfig with the administrator's permissions under another user name, or undefined if the cluster has no API. */
export function commandKubeconfig(dataDir: string, spec: ClusterSpec): string | undefined {
  const access = adminAccess(dataDir, spec);
  const keyPem = access && readPki(dataDir).caKey;
  if (access === undefined || keyPem === undefined) return undefined;
  const admin = issue({ certPem: access.ca, keyPem }, { commonName: COMMAND_USER, organizations: ["system:masters"], usages: ["client"] });
  return kubeconfigText({ ...access, admin }, { alsoNamed: ["trimast"] });
}

export interface ClientSummary {
  readonly requests: number;
  /** These count the requests that got 429, 5xx or the gRPC equivalent, and the writes among them. */
  readonly serverErrors: number;
  readonly failedWrites: number;
  /** Counts the acknowledged changes of objects and keys. */
  readonly writes: number;
  /**
   * Maps each fault to the longest gap between two responses other than server errors. A fault has no entry if no such response came
   * before or after it.
   */
  readonly requestGaps: ReadonlyMap<FaultRecord, Gap>;
  /** The time at which the command last received a response or an event. */
  readonly lastServedMs: number;
  readonly watches: WatchSummary;
  readonly conduct: ReturnType<typeof latestViolations>;
}

export const gapDurationMs = ({ startMs, endMs }: Gap): number => endMs - startMs;

/** Summarizes the command's requests, which are all requests except those of masters and nodes. */
export class ClientStats {
  readonly #faults: readonly FaultRecord[];
  readonly #misuseDetector = new MisuseDetector();
  readonly #watches: WatchStats;
  readonly #violations: Misconduct[] = [];
  readonly #counts = { requests: 0, serverErrors: 0, failedWrites: 0, writes: 0, lastServedMs: 0 };
  readonly #requestGaps = new Map<FaultRecord, Gap>();
  #respondedMs: number | undefined;

  /** `faults` grows while the command runs. */
  constructor(faults: readonly FaultRecord[], countEvents: CountEvents) {
    this.#faults = faults;
    this.#watches = new WatchStats(faults, countEvents);
  }

  get summary(): ClientSummary {
    return { ...this.#counts, requestGaps: this.#requestGaps, watches: this.#watches.summary, conduct: latestViolations(this.#violations) };
  }
  add(entry: JournalEntry): void {
    const { tracker } = this.#watches;
    if (entry.kind === "response") return this.#addResponse(entry);
    if (entry.kind === "journal ended") {
      // The journal's master has stopped, and its watches with it. Report their end, or the misuse detector would
      // attribute their resumptions to other watches.
      for (const watch of tracker.endSource(entry)) this.#checkMisuse({ ...watch, kind: "watch ended", how: "reset" });
      return;
    }
    if (entry.kind === "write") tracker.recordCommit(entry.changed.at(-1)?.revision ?? 0, entry.atMs);
    // Skip the requests of the cluster's own masters and nodes.
    if (entry.isOwn) return;
    if (entry.kind === "write") this.#counts.writes += entry.changed.length;
    // "sent" means that a watch delivered events.
    if (entry.kind === "sent") this.#counts.lastServedMs = entry.atMs;
    this.#checkMisuse(entry);
    tracker.add(entry, entry.source);
  }
  /** Evaluates the watch resumptions that are complete by `nowMs`, before a compaction can remove their history. */
  evaluateWatches(nowMs: number): Promise<void> {
    return this.#watches.evaluate((tracker) => tracker.settle(nowMs));
  }
  evaluateRemainingWatches(endMs: number): Promise<void> {
    return this.#watches.finish(endMs);
  }

  #checkMisuse(event: ClientEvent): void {
    const violation = this.#misuseDetector.check(event);
    if (violation !== undefined && this.#violations.length < VIOLATIONS_MAX) this.#violations.push(violation);
  }
  #addResponse({ isError, isWrite, atMs }: Response & { readonly atMs: number }): void {
    this.#counts.requests++;
    this.#counts.lastServedMs = atMs;
    if (isError) this.#counts.serverErrors++;
    if (isError && isWrite) this.#counts.failedWrites++;
    if (isError) return;
    const gap = this.#respondedMs === undefined ? undefined : { startMs: this.#respondedMs, endMs: atMs };
    this.#respondedMs = atMs;
    if (gap === undefined) return;
    for (const fault of faultsDuring(this.#faults, gap))
      if (gapDurationMs(gap) >= gapDurationMs(this.#requestGaps.get(fault) ?? gap)) this.#requestGaps.set(fault, gap);
  }
}
