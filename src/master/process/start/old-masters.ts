import { setTimeout as sleep } from "node:timers/promises";
import type { RivalStatus } from "../../../cluster/control/index.js";
import type { OldMaster } from "../../../cluster/directory/index.js";
import { isSuccessorOf } from "../../../store/etcd/decision/index.js";
import type { StartGuard } from "../../../store/etcd/guard/index.js";
import { MemberApi, type StoreMember } from "../../../store/etcd/member/index.js";
import { excludeCurrentMembers, hostOf, type RecoveryRecord, toOldMasters, updateRecoveryRecord } from "../../machine/index.js";
import { peersUseClusterCa, readOwnRecovery } from "./host-records.js";
import type { MasterStartContext } from "./start-context.js";

/** The interval is short because old masters that come back keep serving until they are notified. */
const NOTIFY_INTERVAL_MS = 1_000;

/**
 * Prevents a split brain after `trimast recover` has created this cluster to replace another cluster. The masters of the replaced
 * cluster (the old masters) may come back and keep serving. This class therefore polls their addresses and notifies them of the
 * recovery, which makes them stop. The addresses are listed in the recovery record, which is kept in this cluster's store.
 *
 * An operator can tell the old cluster to ignore the recovery and keep serving, for example if the recovery was only a test.
 */
export class OldMasterNotifier {
  readonly #context: MasterStartContext;
  readonly #member: StoreMember;
  /** Provides the member's identity, a client for peer requests, and the detector of other clusters that compete with this one. */
  readonly #guard: StartGuard;
  /** Addresses with a request in flight. They are skipped, so that an unresponsive one does not delay the others. */
  readonly #inFlightUrls = new Set<string>();
  /**
   * The addresses that were in the recovery record when it was first read, and for which the first request has not finished yet.
   * Addresses that are discovered later are not added, because `mustYieldVirtualIp` would then become true again, and this
   * cluster would give up its virtual IP.
   */
  #uncontactedUrls: Set<string> | undefined;
  /** The old masters, or undefined until the recovery record has been read. */
  #oldMasters: readonly OldMaster[] | undefined;
  #lastErrorMessage = "";

  constructor(context: MasterStartContext, member: StoreMember, guard: StartGuard) {
    this.#context = context;
    this.#member = member;
    this.#guard = guard;
    // Without the cluster's own CA for peer TLS, an old master could not be authenticated, so none is contacted.
    if (!peersUseClusterCa(context)) this.#oldMasters = [];
  }

  /**
   * Returns the masters of rival clusters, which serve at the same time as this one, for `trimast status`. In each entry, `at` is the
   * name of the master, and `kind` says whether its cluster was replaced by this one ("predecessor") or replaces this one
   * ("successor").
   */
  get rivals(): readonly RivalStatus[] {
    // Once an old master has reported that it ignores the recovery, it stays in this list even while it is unreachable.
    const stillServing = (this.#oldMasters ?? []).filter(({ goesOn: ignoresRecovery }) => ignoresRecovery);
    const predecessors = stillServing.map((m) => ({ kind: "predecessor", at: m.name, address: hostOf(m.peerUrl) }) as const);
    const detected = this.#guard.replacementDetector.rivalClusters.recent.map(
      // The kind "founding" means that members with empty data directories have bootstrapped a second cluster with the same ID.
      // `RivalStatus` has no such kind, so that cluster is reported as a successor with the flag `isSecondFounding`.
      ({ kind, at }): RivalStatus => (kind === "founding" ? { kind: "successor", at, isSecondFounding: true } : { kind, at }),
    );
    return [...predecessors, ...detected];
  }

  /**
   * True if this cluster must not take the virtual IP of the API, because another cluster may be using it. If both clusters keep
   * serving, the older cluster keeps the address. Otherwise a recovery test could take over production's address during an
   * outage.
   */
  get mustYieldVirtualIp(): boolean {
    const areAllContacted = this.#oldMasters?.length === 0 || this.#uncontactedUrls?.size === 0;
    // A pending decision means that this cluster may itself have been replaced, in which case this member has to stop.
    const mayBeReplaced = this.#guard.replacementDetector.hasPendingDecision;
    return mayBeReplaced || !areAllContacted || this.rivals.some(({ kind }) => kind === "predecessor");
  }

  /** Notifies the old masters periodically, until this member stops or the list of old masters is empty. */
  async runUntilStopped(): Promise<void> {
    while (!this.#member.stopped && this.#oldMasters?.length !== 0) {
      // The recovery record cannot be read while the member has no key-value data, for example while it waits for a snapshot.
      if (this.#member.hasState) await this.#notifyAll().catch((error: unknown) => this.#logFailure(error));
      await sleep(NOTIFY_INTERVAL_MS, undefined, { ref: false });
    }
  }

  async #notifyAll(): Promise<void> {
    const record = await readOwnRecovery(this.#context, this.#member);
    this.#oldMasters = record?.oldMasters ?? [];
    if (record === undefined) return;
    this.#uncontactedUrls ??= new Set(record.oldMasters.map(({ peerUrl }) => peerUrl));
    for (const master of record.oldMasters.filter(({ peerUrl }) => !this.#inFlightUrls.has(peerUrl))) {
      this.#inFlightUrls.add(master.peerUrl);
      void this.#notify(master, record)
        .catch((error: unknown) => this.#logFailure(error))
        .finally(() => {
          this.#inFlightUrls.delete(master.peerUrl);
          this.#uncontactedUrls?.delete(master.peerUrl);
        });
    }
  }

  /** Tells one old master about the recovery, and records how it responded. */
  async #notify({ name, peerUrl }: OldMaster, record: RecoveryRecord): Promise<void> {
    const { peerClient, identity, replacementDetector } = this.#guard;
    // If the address now belongs to a member of this cluster, it only has to be removed from the record, which every update does.
    const keepUnchanged = (masters: readonly OldMaster[]): readonly OldMaster[] => masters;
    if (this.#memberUrls().includes(peerUrl)) return this.#updateRecord(record, keepUnchanged);
    const memberList = await peerClient.fetchMemberList(peerUrl, "localMembers");
    if (memberList === undefined || memberList.clusterId === identity.clusterId) return;
    // This exchange is the notification. Each side reports the IDs of the clusters that it has replaced, from which both can tell
    // which cluster is newer.
    const peerStatus = await replacementDetector.exchangeStatus({ ...memberList, name, url: peerUrl });
    if (peerStatus === undefined) {
      // The peer runs an older version of Trimast, which does not support the notification. Report the split brain if the peer's
      // cluster still has a quorum.
      const hasQuorum = (await peerClient.fetchMemberList(peerUrl, "linearizableMembers")) !== undefined;
      if (hasQuorum) replacementDetector.rivalClusters.record({ kind: "predecessor", at: name });
    } else if (peerStatus.overruled.includes(record.clusterId)) {
      // `overruled` lists the replacement clusters that an operator has told the peer to ignore, so the peer keeps serving.
      // The stored field `goesOn` marks such a peer in the record.
      await this.#updateRecord(record, (masters) => masters.map((m) => (m.peerUrl === peerUrl ? { ...m, goesOn: true } : m)));
    } else if (isSuccessorOf(await replacementDetector.buildStatus(), peerStatus)) {
      // The peer has accepted the recovery. Add the members of its cluster to the record, because some may have joined or moved
      // after the backup from which this cluster was recovered.
      await this.#updateRecord(record, (masters) => [...masters, ...toOldMasters(memberList.members)]);
    }
  }

  /** Updates the record, and drops the addresses that have rejoined this cluster. */
  async #updateRecord(cachedRecord: RecoveryRecord, change: (masters: readonly OldMaster[]) => readonly OldMaster[]): Promise<void> {
    const apply = (record: RecoveryRecord | undefined): RecoveryRecord | undefined =>
      record && { ...record, oldMasters: excludeCurrentMembers(change(record.oldMasters), this.#memberUrls()) };
    // A learner does not accept writes, so it leaves the update to the voters, which run this class too.
    if (this.#member.isLearner || JSON.stringify(apply(cachedRecord)) === JSON.stringify(cachedRecord)) return;
    await updateRecoveryRecord(new MemberApi(this.#member), { user: "root" }, apply);
  }

  /**
   * Returns the peer URLs of the members that have started. A member without a name has not started yet, so an old
   * master may still be at its address.
   */
  #memberUrls(): readonly string[] {
    return this.#member.state.members.list().flatMap(({ name, peerUrls }) => (name === "" ? [] : peerUrls));
  }

  #logFailure(error: unknown): void {
    const why = String(error);
    if (why !== this.#lastErrorMessage && !this.#member.stopped)
      this.#context.log.warn("cannot update the list of old masters, retrying", { why });
    this.#lastErrorMessage = why;
  }
}
