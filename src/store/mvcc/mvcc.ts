import {
  type Bytes,
  check,
  fromLatin1,
  type LeaseId,
  type Revision,
  runAll,
  type Steps,
  unreachable,
  WorkMeter,
} from "../../lib/base/index.ts";
import {
  type EtcdCode,
  EtcdError,
  type HashKvResult,
  type RangeRequest,
  type RangeResult,
  type TxnRequest,
  type TxnResult,
} from "../etcd/api/index.ts";
import { Compactor } from "./compaction.ts";
import { hashRevisions, KnownHashes } from "./hash.ts";
import type { LeaseChange } from "./leases.ts";
import { LEASE_TTL_SECONDS_MAX, LONG_RANGE_WORK_PER_STEP, READ_STEP_WORK } from "./limits.ts";
import { StateLoader } from "./load.ts";
import { readRangeInSteps } from "./long-range.ts";
import { ReadOnlyTxn } from "./long-txn.ts";
import { range, revisionToRead, shortRange } from "./range.ts";
import { viewAt } from "./read-view.ts";
import { ResponseReader } from "./response-reader.ts";
import { idBytes, META_ALARM } from "./space-keys.ts";
import { type Alarm, Store } from "./store.ts";
import { executeDelete, executePlan, executePut, isReadOnly, LEASE_COST, planFault, planTxn, putCost, putFault, txnCost } from "./txn.ts";
import type {
  ApplyOutcome,
  ClusterLimits,
  HashRun,
  LeaseView,
  Mvcc,
  MvccCommand,
  MvccLoader,
  MvccOptions,
  ReadHooks,
  Totals,
} from "./types.ts";
import { validateDelete, validatePut, validateTxn } from "./validate.ts";
import { Hub } from "./watch/hub.ts";

type Of<K extends MvccCommand["kind"]> = Extract<MvccCommand, { readonly kind: K }>;

/** Client commands that are refused while the CORRUPT alarm is active. */
const REFUSED_WHEN_CORRUPT: ReadonlySet<MvccCommand["kind"]> = new Set<MvccCommand["kind"]>([
  "put",
  "deleteRange",
  "txn",
  "compact",
  "leaseGrant",
  "leaseRevoke",
]);
const DONE = { kind: "done" } as const;
const AT_APPLY = { txnOpsMax: Number.POSITIVE_INFINITY } as const;

class StateMachine implements Mvcc {
  readonly watches: Hub;
  readonly #store: Store;
  readonly #compactor: Compactor;
  readonly #responseReader: ResponseReader;
  readonly #hashes = new KnownHashes();
  #limits: ClusterLimits;
  #noSpace = false;
  #corrupt = false;
  /** Set once the quota was reported as exceeded; reset by free space or a cleared alarm. */
  #quotaRaised = false;

  constructor(store: Store) {
    this.#store = store;
    this.#limits = { quotaBytes: store.options.quotaBytes, leaseTtlMinSeconds: store.options.minLeaseTtlSeconds };
    this.#compactor = new Compactor(store);
    this.#responseReader = new ResponseReader(store);
    this.watches = new Hub(store);
    this.#readAlarms();
  }

  apply(command: MvccCommand, hasClient = true): ApplyOutcome {
    if (this.#corrupt && REFUSED_WHEN_CORRUPT.has(command.kind)) return refused("corrupt");
    const outcome = this.#execute(command, hasClient ? this.#responseReader.beginCommand() : undefined);
    this.watches.notify();
    return outcome;
  }

  setLimits(limits: ClusterLimits): void {
    this.#limits = limits;
  }

  #execute(command: MvccCommand, reader: ResponseReader | undefined): ApplyOutcome {
    switch (command.kind) {
      case "put":
        return this.#put(command, reader);
      case "deleteRange":
        return this.#deleteRange(command, reader);
      case "txn":
        return this.#txn(command, reader);
      case "compact":
        return this.#compact(command);
      case "leaseGrant":
        return this.#leaseGrant(command);
      case "leaseRevoke":
        return this.#leaseRevoke(command);
      case "leaseCheckpoint":
        return this.#leaseCheckpoint(command);
      case "alarm":
        return this.#alarm(command);
      default:
        return unreachable(command);
    }
  }

  #put(command: Of<"put">, reader: ResponseReader | undefined): ApplyOutcome {
    if (this.#noSpace) return refused("noSpace");
    const fault = validatePut(command) ?? putFault(this.#store, command);
    if (fault !== undefined) return refused(fault);
    if (!this.#hasRoom(putCost(command))) return refused("noSpace");
    const result = executePut(this.#store, command, reader);
    return { kind: "ok", revision: this.#store.commit(), result };
  }

  #deleteRange(command: Of<"deleteRange">, reader: ResponseReader | undefined): ApplyOutcome {
    const fault = validateDelete(command);
    if (fault !== undefined) return refused(fault);
    const result = executeDelete(this.#store, command, reader);
    return { kind: "ok", revision: this.#store.commit(), result };
  }

  #txn(command: Of<"txn">, reader: ResponseReader | undefined): ApplyOutcome {
    const cost = txnCost(command);
    if (this.#noSpace && cost > 0) return refused("noSpace");
    const invalid = validateTxn(command, AT_APPLY);
    if (invalid !== undefined) return refused(invalid);
    const plan = planTxn(this.#store, command);
    const fault = planFault(this.#store, plan);
    if (fault !== undefined) return refused(fault);
    if (cost > 0 && !this.#hasRoom(cost)) return refused("noSpace");
    const result = executePlan(this.#store, plan, reader);
    this.#store.totals.txns++;
    return { kind: "ok", revision: this.#store.commit(), result };
  }

  #compact(command: Of<"compact">): ApplyOutcome {
    const hashRun = KnownHashes.planCompaction(this.#store, command.revision);
    const fault = this.#compactor.promise(command.revision);
    if (fault === undefined) this.#hashes.beginCompaction(hashRun);
    return fault === undefined ? this.#done() : refused(fault);
  }

  #done(): ApplyOutcome {
    return { kind: "ok", revision: this.#store.commit(), result: DONE };
  }

  // ------------------------------------------------------------ leases

  #leaseGrant(command: Of<"leaseGrant">): ApplyOutcome {
    const { leases } = this.#store;
    if (this.#noSpace) return refused("noSpace");
    if (command.id === 0n) return refused("leaseNotFound");
    if (command.ttl > LEASE_TTL_SECONDS_MAX) return refused("leaseTtlTooLarge");
    if (leases.get(command.id) !== undefined) return refused("leaseExists");
    if (!this.#hasRoom(LEASE_COST)) return refused("noSpace");
    this.#store.totals.leasesGranted++;
    leases.grant(command.id, Math.max(command.ttl, this.#limits.leaseTtlMinSeconds));
    return this.#done();
  }

  #leaseRevoke(command: Of<"leaseRevoke">): ApplyOutcome {
    const store = this.#store;
    const lease = store.leases.get(command.id);
    if (lease === undefined) return refused("leaseNotFound");
    // Delete in key order: otherwise the members' records would have different sub revisions.
    for (const slot of sortedByKey(store, lease.slots)) store.delete(slot);
    store.leases.revoke(lease);
    store.totals.leasesRevoked++;
    return this.#done();
  }

  #leaseCheckpoint(command: Of<"leaseCheckpoint">): ApplyOutcome {
    const { leases } = this.#store;
    for (const { id, remainingTtl } of command.leases) {
      const lease = leases.get(id);
      if (lease !== undefined) leases.checkpoint(lease, Math.min(Math.max(0, remainingTtl), LEASE_TTL_SECONDS_MAX));
    }
    return this.#done();
  }

  lease(id: LeaseId): LeaseView | undefined {
    return this.#store.leases.get(id);
  }
  leases(): readonly LeaseView[] {
    return this.#store.leases.all();
  }
  leaseKeys(id: LeaseId): readonly Bytes[] {
    const lease = this.#store.leases.get(id);
    if (lease === undefined) return [];
    return sortedByKey(this.#store, lease.slots).map((slot) => fromLatin1(this.#store.table.keys[slot] as string));
  }
  takeLeaseChanges(): readonly LeaseChange[] {
    return this.#store.leases.takeChanges();
  }

  // ------------------------------------------------------------ alarms and quota

  #alarm(command: Of<"alarm">): ApplyOutcome {
    if (command.alarm === "none") return this.#done();
    const { alarms, options } = this.#store;
    const key = META_ALARM + idBytes(command.memberId) + (command.alarm === "nospace" ? "n" : "c");
    if (command.action === "activate") {
      alarms.set(key, { memberId: command.memberId, alarm: command.alarm });
      options.space.put(key, fromLatin1("1"));
    } else if (alarms.delete(key)) options.space.delete(key);
    this.#readAlarms();
    if (!this.#noSpace) this.#quotaRaised = false;
    return this.#done();
  }
  #readAlarms(): void {
    const kinds = new Set([...this.#store.alarms.values()].map((alarm) => alarm.alarm));
    this.#noSpace = kinds.has("nospace");
    this.#corrupt = kinds.has("corrupt");
  }
  alarms(): readonly Alarm[] {
    if (this.#store.alarms.size === 0) return [];
    return [...this.#store.alarms.entries()].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, alarm]) => alarm);
  }

  #hasRoom(cost: number): boolean {
    const { quotaBytes } = this.#limits;
    if (quotaBytes <= 0) return true;
    if (this.#store.sizeBytes() + cost < quotaBytes) {
      this.#quotaRaised = false;
      return true;
    }
    if (!this.#quotaRaised) {
      this.#quotaRaised = true;
      this.#store.options.onQuotaExceeded?.();
    }
    return false;
  }

  // ------------------------------------------------------------ reads

  totals(): Readonly<Totals> {
    return this.#store.totals;
  }
  range(request: RangeRequest): RangeResult {
    this.#store.totals.ranges++;
    return range(this.#store, request);
  }
  peek(request: RangeRequest): RangeResult {
    return range(this.#store, request);
  }
  shortRange(request: RangeRequest): RangeResult | undefined {
    this.#store.totals.ranges++;
    return shortRange(this.#store, request);
  }
  rangeSteps(request: RangeRequest, hooks?: ReadHooks): Steps<RangeResult> {
    const meter = new WorkMeter(LONG_RANGE_WORK_PER_STEP);
    return readRangeInSteps(this.#store, request, viewAt(revisionToRead(this.#store, request)), meter, hooks);
  }
  adoptRanges(replaced: Mvcc): void {
    if (#store in replaced) for (const records of replaced.#store.openRanges) records.moveTo(this.#store);
  }
  readTxn(request: TxnRequest): TxnResult {
    return runAll(this.readTxnSteps(request));
  }
  readTxnSteps(request: TxnRequest, hooks?: ReadHooks): Steps<TxnResult> {
    const invalid = validateTxn(request, this.#store.options);
    if (invalid !== undefined) throw new EtcdError(invalid);
    check(isReadOnly(request), "a transaction that writes was not sent through the log");
    return new ReadOnlyTxn(this.#store, new WorkMeter(READ_STEP_WORK), hooks).run(request);
  }
  revision(): Revision {
    return this.#store.current;
  }
  compactRevision(): number {
    return this.#store.compactRevision;
  }
  sizeBytes(): number {
    return this.#store.sizeBytes();
  }
  sizeInUseBytes(): number {
    return this.#store.sizeInUseBytes();
  }
  keyCount(): number {
    return this.#store.liveKeys;
  }
  leaseCount(): number {
    return this.#store.leases.count;
  }
  recordCount(): number {
    return this.#store.log.live;
  }
  keyBytes(key: Bytes): number {
    const { table, log } = this.#store;
    const slot = table.find(key);
    return this.#store.isLive(slot) ? log.bytes(table.head[slot] as number) : 0;
  }
  compactStep(recordsMax: number): "done" | "more" {
    return this.#hashes.stepCompaction() === "more" ? "more" : this.#compactor.sweep(recordsMax);
  }
  beginHash(revision: number): HashRun {
    return this.#hashes.begin(this.#store, revision);
  }
  compactionHash(revision: number): HashKvResult | undefined {
    return this.#hashes.ofCompaction(revision);
  }
  hashRevisions(window: Parameters<Mvcc["hashRevisions"]>[0]): number {
    return hashRevisions(this.#store, window);
  }
}

const refused = (code: EtcdCode): ApplyOutcome => ({ kind: "refused", code });

function sortedByKey(store: Store, slots: ReadonlySet<number>): number[] {
  const { keys } = store.table;
  return [...slots].sort((a, b) => ((keys[a] as string) < (keys[b] as string) ? -1 : 1));
}

/** A fresh, empty state machine: revision 1, nothing compacted. */
export const createMvcc = (options: MvccOptions): Mvcc => new StateMachine(new Store(options));

export function beginLoad(options: MvccOptions): MvccLoader {
  const loader = new StateLoader(options);
  return {
    load: (pairs) => loader.load(pairs),
    finish: (use = "serving") => {
      const store = loader.finish();
      if (use === "serving") store.orderKeys();
      return new StateMachine(store);
    },
  };
}
