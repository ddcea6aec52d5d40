import { type FaultKind, formatShortDuration, toInstance } from "../table/index.ts";
import { ClientActivity, toUseKey, type Use } from "./activity.ts";
import type { Entry, EntryOf, Report } from "./entries.ts";
import { FailoverCheck, type FailoverOptions } from "./failover.ts";
import { FencingCheck } from "./fencing.ts";
import { type ClientId, Findings, type Gap, toClientKey } from "./finding.ts";
import { type HeldLease, LeaseCheck, type LeaseFault, type StoreState } from "./leases.ts";
import { RETURN_MS, STALE_MS } from "./limits.ts";
import { PlanChanges } from "./plans.ts";
import { RetryChecks } from "./retries.ts";
import { type LockHolder, TakeoverCheck } from "./takeovers.ts";
import { type RelayUpdate, WaitCheck, type WaitOptions } from "./waits.ts";

/** Returns the ID under which a chaos run sets a fault for a client. The journals name it at each hit. */
export const toFaultId = (kind: FaultKind, { side, user, agent = "" }: ClientId): string => `chaos ${kind} ${side} ${user} ${agent}`;

/** Passes the journals' entries, in chronological order, to all checks, and collects their findings. */
export class ClientObserver {
  readonly activity = new ClientActivity();
  readonly plans = new PlanChanges();
  readonly findings: Findings;
  /** These clients met a long fault, but the evidence does not show how they coped. */
  readonly gaps = new Map<string, Gap>();
  /** This comes from the relay's record. */
  watchesOverHttp: (client: ClientId) => boolean = () => false;
  readonly #report: Report = (occurrence) => this.findings.add({ atMs: this.#lastEntryMs, ...occurrence });
  readonly #leases = new LeaseCheck();
  readonly #fencing = new FencingCheck(this.#report);
  readonly #takeovers = new TakeoverCheck(this.#report);
  readonly #retries = new RetryChecks(this.#report);
  readonly #lastRequestMs = new Map<string, number>();
  readonly #lastHitMs = new Map<string, number>();
  readonly #expectedCallers = new Map<string, { readonly use: Use; readonly sinceMs: number }>();
  readonly #estimateCommitMs: (revision: number) => number;
  #fault: { readonly failover: FailoverCheck; readonly waits: WaitCheck } | undefined;
  #lastEntryMs = 0;

  constructor(estimateCommitMs: (revision: number) => number, faults: readonly { readonly startMs: number }[] = []) {
    this.#estimateCommitMs = estimateCommitMs;
    this.findings = new Findings(faults);
  }

  get needsStoreState(): boolean {
    return this.#leases.hasLiveLeases;
  }
  /** The leases that hold a lock come first. */
  heldLeases(nowMs: number): readonly HeldLease[] {
    const { holdingLeases } = this.#takeovers;
    const inStore = this.#leases.held.toSorted((a, b) => Number(holdingLeases.has(b.id)) - Number(holdingLeases.has(a.id)));
    return [...inStore, ...this.#fencing.heldLeases(nowMs)];
  }
  holders(nowMs: number): readonly LockHolder[] {
    return [...this.#takeovers.holders, ...this.#fencing.heldLeases(nowMs).map(({ id, client }) => ({ lock: id, user: client.user }))];
  }
  mayStillWorkUnderLostLock(client: ClientId): boolean {
    return this.#takeovers.mayStillWork(client);
  }
  /** Returns when a master last recorded a request of this instance, or 0. */
  lastRequestMsOf(instance: string): number {
    return this.#lastRequestMs.get(instance) ?? 0;
  }
  wasHit(kind: FaultKind, client: ClientId, sinceMs: number): boolean {
    return (this.#lastHitMs.get(toFaultId(kind, client)) ?? 0) >= sinceMs;
  }

  add(entry: Entry): void {
    this.#lastEntryMs = entry.atMs;
    this.#fault?.failover.add(entry);
    this.#checkRetries(entry);
    if (entry.kind === "serializable read") this.#checkStaleness(entry);
    if (entry.kind === "fault") this.#lastHitMs.set(entry.fault, entry.atMs);
    this.#leases.add(entry);
    this.#fencing.add(entry);
    this.#takeovers.add(entry);
    this.plans.add(entry);
    this.activity.add(entry);
    if (entry.kind === "call" || entry.kind === "watch opened") this.#lastRequestMs.set(toInstance(entry.user), entry.atMs);
  }
  addRelayUpdate(update: RelayUpdate): void {
    this.#fault?.waits.update(update);
  }
  endJournal(source: string, atMs: number): void {
    this.activity.endJournal(source);
    this.#leases.endJournal(source, atMs);
  }
  addStoreState(state: StoreState, requestedMs: number): void {
    const renewedIds = new Set(this.#leases.held.map(({ id }) => id));
    const ended = this.#leases.addState(state, requestedMs);
    this.#fencing.endLeases(ended, renewedIds, state.revision);
    this.#takeovers.endLeases(ended, requestedMs);
  }
  addExit(instance: string, atMs: number): void {
    this.#takeovers.addExit(instance, atMs);
    this.plans.addExit(instance, atMs);
  }
  /** Call this at the end of a fault that has kept the instance from the cluster. */
  addReturn(instance: string, atMs: number): void {
    this.#takeovers.addReturn(instance, atMs);
  }

  beginFailover(options: Omit<FailoverOptions, "activity"> & WaitOptions): { readonly failover: FailoverCheck; readonly waits: WaitCheck } {
    this.#fault = { failover: new FailoverCheck({ ...options, activity: this.activity }), waits: new WaitCheck(options) };
    return this.#fault;
  }
  /** Forgets a fault that turned out to be too short to show anything. */
  abandonFailover(): void {
    this.#fault = undefined;
  }
  /** Returns whether the evidence has shown for any client how it coped with the fault. */
  concludeFailover(options: { readonly isCutShort: boolean }): boolean {
    const measured = this.#fault?.waits.conclude() ?? [];
    const verdicts = this.#fault?.failover.conclude(options) ?? [];
    this.#fault = undefined;
    // A measured outage says more than a suspicion, and a client whose watch is stuck may make no calls for that very reason.
    const proven = verdicts.flatMap(({ finding }) => (finding?.level === "failure" ? finding : []));
    const explained = new Set([...measured, ...proven].map(({ client }) => toClientKey(client)));
    for (const finding of measured) this.#report(finding);
    for (const { use, finding, gap } of verdicts) {
      const isExplained = explained.has(toClientKey(use.client));
      // An HTTP client may have a long timeout on purpose, and its requests do not show it.
      if (finding !== undefined && !(isExplained && finding.kind === "no failover"))
        this.#report(this.watchesOverHttp(use.client) ? { ...finding, level: "warning" } : finding);
      if (gap !== undefined && !isExplained) this.gaps.set(`${toUseKey(use)}\n${gap.fix}`, gap);
    }
    return explained.size > 0 || verdicts.some(({ isJudged }) => isJudged);
  }
  /** Expects the clients that called regularly before a fault to call again after its end at `sinceMs`. */
  expectReturn(uses: readonly Use[], sinceMs: number): void {
    for (const use of uses) if (use.kind === "calls" && use.isRegular) this.#expectedCallers.set(toUseKey(use), { use, sinceMs });
  }

  /** Adds the findings that depend on what never happened. Call it once, after the command has exited at `endMs`. */
  finish(endMs: number, findFaults: (fromMs: number, toMs: number) => readonly LeaseFault[]): void {
    this.#takeovers.finish(endMs);
    this.#leases.conclude(endMs, findFaults, this.#report);
    for (const { use, sinceMs } of this.#expectedCallers.values()) {
      const text = `called regularly before a fault, but not in the ${formatShortDuration(endMs - sinceMs)} after it`;
      if (!this.activity.hasReturned(use, sinceMs) && endMs - sinceMs >= RETURN_MS)
        this.#report({ kind: "gave up", level: "warning", client: use.client, text, atMs: sinceMs });
    }
  }

  #checkRetries(entry: Entry): void {
    if (entry.kind === "call" && entry.isError) this.#retries.addError(entry);
    if (entry.kind === "read") this.#retries.addRead(entry);
    if (entry.kind === "stored") this.#retries.addStoredWrite(entry);
    if (entry.kind === "fault" && entry.fault === toFaultId("write-timeout", entry)) this.#retries.addLostResponse(entry);
    const expiredWatch = entry.kind === "watch ended" && entry.how === "expired" ? this.activity.findOpening(entry) : undefined;
    if (expiredWatch !== undefined)
      this.#retries.addExpiredWatch(expiredWatch, entry.atMs, (sinceMs) => this.wasHit("watch-expire", entry, sinceMs));
  }

  #checkStaleness(read: EntryOf<"serializable read">): void {
    const lagMs = read.atMs - this.#estimateCommitMs(read.revision + 1);
    if (lagMs < STALE_MS) return;
    this.#report({
      kind: "stale reads",
      level: "warning",
      client: read,
      text: `read ${read.resource} from ${read.master}, which was ${formatShortDuration(lagMs)} behind`,
    });
  }
}
