import { adminAccess, kubeconfigText, readPki } from "../../cluster/pki/index.js";
import type { ClusterSpec } from "../../cluster/settings/index.js";
import { type FaultRecord, faultsDuring, type Gap } from "../../faults/chaos/index.js";
import { ConductJudge, latestCases, type Misconduct } from "../../faults/conduct/index.js";
import type { JournalEntry } from "../../faults/journal/index.js";
import type { ClientEvent, Response } from "../../faults/table/index.js";
import { issue } from "../../lib/pki/index.js";
import { type CountEvents, type WatchSummary, WatchTally } from "./watches.js";

/** The command has a user of its own, so that a fault which it aims at itself does not hit the cluster's nodes. */
const COMMAND_USER = "trimast-run";
const MISCONDUCT_MAX = 10_000;

/** The administrator's rights under another name. Undefined for a cluster without an API. */
export function commandKubeconfig(dataDir: string, spec: ClusterSpec): string | undefined {
  const access = adminAccess(dataDir, spec);
  const keyPem = access && readPki(dataDir).caKey;
  if (access === undefined || keyPem === undefined) return undefined;
  const admin = issue({ certPem: access.ca, keyPem }, { commonName: COMMAND_USER, organizations: ["system:masters"], usages: ["client"] });
  return kubeconfigText({ ...access, admin }, { alsoNamed: ["trimast"] });
}

export interface ClientSummary {
  readonly requests: number;
  /** Requests that got 429, 5xx or their equivalent in gRPC, and how many of those were writes. */
  readonly serverErrors: number;
  readonly failedWrites: number;
  /** Changes of objects and keys that were acknowledged. */
  readonly writes: number;
  /** For each fault, the longest time between two responses that were no server errors. It is missing if none came before or none after. */
  readonly requestGaps: ReadonlyMap<FaultRecord, Gap>;
  /** When it last got a response or an event. */
  readonly lastServedMs: number;
  readonly watches: WatchSummary;
  readonly conduct: ReturnType<typeof latestCases>;
}

export const lengthMsOf = ({ startMs, endMs }: Gap): number => endMs - startMs;

/** Sums up what the command did: all requests but those of masters and nodes. */
export class ClientTally {
  readonly #faults: readonly FaultRecord[];
  readonly #judge = new ConductJudge();
  readonly #watches: WatchTally;
  readonly #misconduct: Misconduct[] = [];
  readonly #counts = { requests: 0, serverErrors: 0, failedWrites: 0, writes: 0, lastServedMs: 0 };
  readonly #requestGaps = new Map<FaultRecord, Gap>();
  #respondedMs: number | undefined;

  /** `faults` grows while the command runs. */
  constructor(faults: readonly FaultRecord[], countEvents: CountEvents) {
    this.#faults = faults;
    this.#watches = new WatchTally(faults, countEvents);
  }

  get summary(): ClientSummary {
    return { ...this.#counts, requestGaps: this.#requestGaps, watches: this.#watches.summary, conduct: latestCases(this.#misconduct) };
  }
  add(entry: JournalEntry): void {
    const { ledger } = this.#watches;
    if (entry.kind === "response") return this.#addResponse(entry);
    if (entry.kind === "journal ended") {
      // Otherwise the rules of conduct would take their resumptions for those of other watches.
      for (const watch of ledger.endSource(entry)) this.#judgeConduct({ ...watch, kind: "watch ended", how: "reset" });
      return;
    }
    if (entry.kind === "write") ledger.noteCommit(entry.changed.at(-1)?.revision ?? 0, entry.atMs);
    if (entry.isOwn) return;
    if (entry.kind === "write") this.#counts.writes += entry.changed.length;
    if (entry.kind === "sent") this.#counts.lastServedMs = entry.atMs;
    this.#judgeConduct(entry);
    ledger.add(entry, entry.source);
  }
  /** Judges the resumptions that are complete by that time, before a compaction can remove their history. */
  judgeWatches(nowMs: number): Promise<void> {
    return this.#watches.judge((ledger) => ledger.settle(nowMs));
  }
  judgeLastWatches(endMs: number): Promise<void> {
    return this.#watches.finish(endMs);
  }

  #judgeConduct(event: ClientEvent): void {
    const misconduct = this.#judge.judge(event);
    if (misconduct !== undefined && this.#misconduct.length < MISCONDUCT_MAX) this.#misconduct.push(misconduct);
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
      if (lengthMsOf(gap) >= lengthMsOf(this.#requestGaps.get(fault) ?? gap)) this.#requestGaps.set(fault, gap);
  }
}
