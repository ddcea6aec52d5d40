import type { Period } from "../calls/index.ts";
import { type FaultKind, formatShortDuration } from "../table/index.ts";
import { ClientActivity } from "./activity.ts";
import type { Entry, EntryOf, FaultTimes, FindExit, Report } from "./entries.ts";
import { FailoverCheck } from "./failover.ts";
import { FencingCheck } from "./fencing.ts";
import { type ClientId, Findings, type Occurrence, toClientKey } from "./finding.ts";
import { type FindFaults, type HeldLease, LeaseCheck, type StoreState } from "./leases.ts";
import { STALE_MS } from "./limits.ts";
import { Premises } from "./premises.ts";
import { RetryChecks } from "./retries.ts";
import { SilenceCheck } from "./silence.ts";
import { type LockHolder, TakeoverCheck } from "./takeovers.ts";
import { type RelayUpdate, WaitCheck, type WaitOptions } from "./waits.ts";

/** Returns the ID under which a chaos run sets a fault for a client. The journals name it at each hit. */
export const toFaultId = (kind: FaultKind, { side, user }: ClientId): string => `chaos ${kind} ${side} ${user}`;

/** The run itself does or sees these things. A failover that is cut short proves nothing from the journals. */
export type RunEvent =
  | ({ readonly kind: "failover began" } & WaitOptions)
  | { readonly kind: "failover ended"; readonly atMs: number; readonly revision: number; readonly limitMs?: WaitOptions["limitMs"] }
  | { readonly kind: "failover concluded"; readonly isCutShort: boolean }
  | { readonly kind: "failover abandoned" }
  | ({ readonly kind: "probe"; readonly state: StoreState | undefined } & Period)
  | { readonly kind: "exit"; readonly instance: string; readonly atMs: number; readonly isForced?: boolean }
  | { readonly kind: "finding"; readonly finding: Occurrence };

/** Passes the journals' entries, in chronological order, to all checks, and collects their findings. */
export class ClientObserver {
  readonly activity = new ClientActivity();
  readonly premises = new Premises();
  readonly findings: Findings;
  /** These checks follow the long fault of a master that is being played. */
  failover: { readonly uses: FailoverCheck; readonly waits: WaitCheck } | undefined;
  /** This comes from the relay's record. */
  isOverHttp: (watch: EntryOf<"watch opened">) => boolean = () => false;
  readonly findExit: FindExit = (instance, sinceMs) =>
    this.#exitsMs.get(instance)?.find((atMs) => atMs >= sinceMs) ?? Number.POSITIVE_INFINITY;
  readonly #report: Report = (occurrence) => this.findings.add({ atMs: this.#lastEntryMs, ...occurrence });
  readonly #leases = new LeaseCheck();
  readonly #silence = new SilenceCheck();
  readonly #fencing = new FencingCheck(this.#report, this.findExit);
  readonly #takeovers: TakeoverCheck;
  readonly #retries = new RetryChecks(this.#report);
  readonly #lastRequestMs = new Map<string, number>();
  readonly #lastHitMs = new Map<string, number>();
  readonly #exitsMs = new Map<string, number[]>();
  readonly #estimateCommitMs: (revision: number) => number;
  readonly #faults: readonly FaultTimes[];
  #lastEntryMs = 0;

  constructor(estimateCommitMs: (revision: number) => number, faults: readonly FaultTimes[] = []) {
    this.#estimateCommitMs = estimateCommitMs;
    this.#faults = faults;
    this.findings = new Findings(faults);
    this.#takeovers = new TakeoverCheck(this.#report, faults, this.findExit);
  }

  /** The leases that hold a lock come first. */
  heldLeases(nowMs: number): readonly HeldLease[] {
    const { holdingLeases: locks } = this.#takeovers;
    const inStore = this.#leases.listHeld(locks).toSorted((a, b) => Number(locks.has(b.id)) - Number(locks.has(a.id)));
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
    this.failover?.uses.add(entry);
    this.#checkRetries(entry);
    if (entry.kind === "serializable read") this.#checkStaleness(entry);
    if (entry.kind === "fault") this.#lastHitMs.set(entry.fault, entry.atMs);
    for (const check of [this.#leases, this.#fencing, this.#takeovers, this.#silence, this.activity]) check.add(entry);
    if (entry.kind === "call" || entry.kind === "watch opened") this.#lastRequestMs.set(entry.user, entry.atMs);
  }
  addRelayUpdate(update: RelayUpdate): void {
    this.failover?.waits.update(update);
  }
  endJournal(source: string): void {
    this.activity.endJournal(source);
    this.#leases.endJournal(source);
  }

  addEvent(event: RunEvent): void {
    if (event.kind === "failover began") {
      const uses = this.activity.uses(event.startMs).filter(({ master }) => event.masters.includes(master));
      this.failover = { uses: new FailoverCheck({ ...event, uses, activity: this.activity }), waits: new WaitCheck(event) };
    } else if (event.kind === "failover ended") {
      this.failover?.waits.end(event.atMs, event.limitMs);
      this.failover?.uses.end(event.atMs, event.revision);
    } else if (event.kind === "probe") this.#addProbe(event);
    else if (event.kind === "exit") this.#exitsMs.getOrInsert(event.instance, []).push(event.atMs);
    else if (event.kind === "finding") this.#report(event.finding);
    else {
      if (event.kind === "failover concluded") this.#concludeFailover(event.isCutShort);
      this.failover = undefined;
    }
  }

  /** Lists what has not happened so far. A client may still make up for each of these. */
  listOmissions(findFaults: FindFaults): readonly Occurrence[] {
    return [...this.#silence.list(this.#faults, this.findExit), ...this.#leases.list(findFaults, this.findExit)];
  }

  /** Call this once, with the time at which the run ended. */
  finish(endMs: number, findFaults: FindFaults, isCutShort: boolean): void {
    this.#takeovers.finish(endMs, isCutShort);
    this.#fencing.finish(endMs);
    for (const omission of this.listOmissions(findFaults)) this.#report(omission);
  }

  #addProbe({ state, ...period }: Extract<RunEvent, { kind: "probe" }>): void {
    this.premises.addProbe(period, state !== undefined);
    if (state === undefined) return;
    const renewedIds = new Set(this.#leases.listHeld().map(({ id }) => id));
    const ended = this.#leases.addState(state, period.startMs);
    this.#fencing.endLeases(ended, renewedIds, state.revision);
    this.#takeovers.endLeases(ended, period.startMs);
  }

  #concludeFailover(isCutShort: boolean): void {
    const measured = this.failover?.waits.conclude() ?? [];
    for (const finding of measured) this.#report(finding);
    for (const { use, ...finding } of isCutShort ? [] : (this.failover?.uses.conclude() ?? [])) {
      // A measured outage says more than a suspicion.
      if (finding.level === "observation" && measured.some(({ client }) => toClientKey(client) === toClientKey(use.client))) continue;
      // An HTTP client may have a long timeout on purpose, and its requests do not show it.
      const mayWait = finding.level === "failure" && use.kind === "watch" && this.isOverHttp(use.opening);
      this.#report(mayWait ? { ...finding, level: "warning" } : finding);
    }
  }

  #checkRetries(entry: Entry): void {
    if (entry.kind === "call" && entry.isError) this.#retries.addError(entry);
    if (entry.kind === "read") this.#retries.addRead(entry);
    if (entry.kind === "stored") this.#retries.addStoredWrite(entry);
    if (entry.kind === "fault" && entry.fault === toFaultId("write-timeout", entry)) this.#retries.addLostResponse(entry);
    const expiredWatch = entry.kind === "watch ended" && entry.how === "expired" ? this.activity.findOpening(entry) : undefined;
    if (expiredWatch !== undefined) this.#retries.addExpiredWatch(expiredWatch, entry.atMs);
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
