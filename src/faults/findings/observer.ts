import { type FaultKind, formatShortDuration } from "../table/index.js";
import { ClientActivity, toUseKey, type Use } from "./activity.js";
import { type Entry, type EntryOf, type Report, toClientId, toClientKey } from "./entries.js";
import { FailoverCheck, type FailoverOptions } from "./failover.js";
import { FencingCheck } from "./fencing.js";
import type { ClientFinding, ClientId } from "./kinds.js";
import { type HeldLease, LeaseCheck, type LeaseFault, type StoreState } from "./leases.js";
import { RETURN_MS, STALE_MS } from "./limits.js";
import { RetryChecks } from "./retries.js";
import { TakeoverCheck } from "./takeovers.js";
import { type RelayedCall, WaitCheck, type WaitOptions } from "./waits.js";

/** The first of a client's most serious findings of one kind, and how often that kind was found. */
export type CountedFinding = ClientFinding & { readonly count: number };

/** Returns the ID under which a chaos run sets a fault for a client. The journals name it at each hit. */
export const toFaultId = (kind: FaultKind, { side, user, agent = "" }: ClientId): string => `chaos ${kind} ${side} ${user} ${agent}`;

const VAGUE_KINDS: readonly ClientFinding["kind"][] = ["no failover", "not told apart", "not judged"];

const toFindingKey = ({ client, kind }: Pick<ClientFinding, "client" | "kind">): string => `${toClientKey(client)}\n${kind}`;

/** Passes the journals' entries, in chronological order, to all checks, and collects their findings. */
export class ClientObserver {
  readonly activity = new ClientActivity();
  readonly #findings = new Map<string, CountedFinding>();
  readonly #report: Report = (finding) => this.addFinding({ atMs: this.#lastEntryMs, ...finding });
  readonly #leases = new LeaseCheck();
  readonly #fencing = new FencingCheck(this.#report);
  readonly #takeovers = new TakeoverCheck(this.#report);
  readonly #retries = new RetryChecks(this.#report);
  readonly #lastHitMs = new Map<string, number>();
  readonly #expectedCallers = new Map<string, { readonly use: Use; readonly sinceMs: number }>();
  readonly #estimateCommitMs: (revision: number) => number;
  #fault: { readonly failover: FailoverCheck; readonly waits: WaitCheck } | undefined;
  #lastEntryMs = 0;
  #reactionCount = 0;

  constructor(estimateCommitMs: (revision: number) => number) {
    this.#estimateCommitMs = estimateCommitMs;
  }

  get findings(): readonly CountedFinding[] {
    return [...this.#findings.values()];
  }
  /** Counts the occasions on which a client was seen to react to a fault, apart from resumed watches. */
  get reactionCount(): number {
    return this.#reactionCount + this.#leases.reopenedCount;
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
  mayStillWorkUnderLostLock(client: ClientId): boolean {
    return this.#takeovers.mayStillWork(client);
  }
  hasFailed(client: ClientId, kind: ClientFinding["kind"]): boolean {
    return this.#findings.get(toFindingKey({ client, kind }))?.level === "failure";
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
    this.activity.add(entry);
  }
  addRelayedCalls(ended: readonly RelayedCall[], waiting: readonly RelayedCall[]): void {
    this.#fault?.waits.update(ended, waiting);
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
  }
  countReaction(): void {
    this.#reactionCount++;
  }

  beginFailover(options: Omit<FailoverOptions, "activity"> & WaitOptions): { readonly failover: FailoverCheck; readonly waits: WaitCheck } {
    this.#fault = { failover: new FailoverCheck({ ...options, activity: this.activity }), waits: new WaitCheck(options) };
    return this.#fault;
  }
  concludeFailover(options: { readonly isCutShort: boolean }): void {
    const measured = this.#fault?.waits.conclude(options) ?? [];
    const clients = new Set(measured.map(({ client }) => toClientKey(client)));
    // A measured wait says more than a suspicion from the journals about the same client.
    const isSuperseded = ({ kind, client }: ClientFinding): boolean => VAGUE_KINDS.includes(kind) && clients.has(toClientKey(client));
    const suspected = this.#fault?.failover.conclude(options) ?? [];
    // A client whose watch is proven stuck may make no calls for that very reason, so it needs no advice to keep busy.
    const stuck = new Set(suspected.flatMap(({ level, client }) => (level === "failure" ? toClientKey(client) : [])));
    const isExplained = ({ kind, client }: ClientFinding): boolean => kind === "not judged" && stuck.has(toClientKey(client));
    const inferred = suspected.filter((finding) => !isSuperseded(finding) && !isExplained(finding));
    for (const finding of [...measured, ...inferred]) this.#report(finding);
    this.#reactionCount += this.#fault?.failover.movedCount ?? 0;
    this.#fault = undefined;
  }
  /** Expects the clients that called regularly before a fault to call again after its end at `sinceMs`. */
  expectReturn(uses: readonly Use[], sinceMs: number): void {
    for (const use of uses) if (use.kind === "calls" && use.isRegular) this.#expectedCallers.set(toUseKey(use), { use, sinceMs });
  }

  /** Adds the findings that depend on what never happened. Call it once, after the command has exited at `endMs`. */
  finish(endMs: number, findFaults: (fromMs: number, toMs: number) => readonly LeaseFault[]): void {
    this.#takeovers.finish(endMs);
    this.#leases.conclude(endMs, findFaults, (finding) => this.addFinding(finding));
    for (const { use, sinceMs } of this.#expectedCallers.values()) {
      const text = `called regularly before a fault, but not in the ${formatShortDuration(endMs - sinceMs)} after it`;
      if (this.activity.hasReturned(use, sinceMs)) this.countReaction();
      else if (endMs - sinceMs >= RETURN_MS) this.#report({ kind: "gave up", level: "warning", client: use.client, text, atMs: sinceMs });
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

  /** Findings of different occasions are not counted together. */
  addFinding(finding: ClientFinding, occasion = ""): void {
    const key = toFindingKey(finding) + occasion;
    const existing = this.#findings.get(key);
    const example = existing === undefined || (existing.level === "warning" && finding.level === "failure") ? finding : existing;
    this.#findings.set(key, { ...example, client: toClientId(finding.client), count: (existing?.count ?? 0) + 1 });
  }
}
