import { setTimeout as sleep } from "node:timers/promises";
import type { RivalStatus } from "../../../cluster/control/index.ts";
import { ignoresRecovery, markAsIgnoringRecovery, type OldMaster } from "../../../cluster/directory/index.ts";
import { isSuccessorOf } from "../../../store/etcd/decision/index.ts";
import type { StartGuard } from "../../../store/etcd/guard/index.ts";
import { MemberApi, type StoreMember } from "../../../store/etcd/member/index.ts";
import { excludeCurrentMembers, hostOf, type RecoveryRecord, toOldMasters, updateRecoveryRecord } from "../../machine/index.ts";
import { peersUseClusterCa, readOwnRecovery } from "./host-records.ts";
import type { MasterStartContext } from "./start-context.ts";

// `trimast recover` replaces a cluster that has lost its quorum (the predecessor) with a new cluster (the successor). If the predecessor's
// control-plane processes, the old masters, come back, both clusters could accept writes. So the command lists their addresses in a
// recovery record in the successor's store, and every master of the successor keeps notifying them of the recovery.
//
// A notified old master normally stops. But it may ignore the recovery and keep serving, for example if the recovery was a drill and the
// predecessor never lost its quorum. Two clusters that serve at the same time are rivals.
//
// Both clusters have the same virtual IP for the Kubernetes API, and the predecessor has priority. So a master of the successor takes
// that IP only after it has tried to notify every old master, and has found none that keeps serving.

/** The interval is short because old masters that come back keep serving until they are notified. */
const NOTIFY_INTERVAL_MS = 1_000;

/** Notifies the old masters of the recovery that created this cluster, and decides whether this cluster may take the virtual IP. */
export class PredecessorNotifier {
  readonly #context: MasterStartContext;
  readonly #member: StoreMember;
  /** Provides the client for querying peers, and the `replacementDetector`, which finds out which of two clusters replaces the other. */
  readonly #guard: StartGuard;
  /** Addresses with a request in flight. They are skipped, so that an unresponsive one does not delay the others. */
  readonly #inFlightUrls = new Set<string>();
  /**
   * The addresses that must still be tried once before this master may take the virtual IP. The set is filled when the recovery record
   * is first read. Old masters that are discovered later are not added, or this master would have to release the IP again.
   */
  #untriedUrls: Set<string> | undefined;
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

  /** Returns the masters of rival clusters, for `trimast status`. A rival may be a successor, if this cluster was replaced in turn. */
  get rivals(): readonly RivalStatus[] {
    return [...this.#recordedRivals(), ...this.#recentlyDetectedRivals()];
  }

  /**
   * Returns the old masters that are known to ignore the recovery. They remain rivals even while they are unreachable. Otherwise a drill
   * could take over production's virtual IP during an outage.
   */
  #recordedRivals(): readonly RivalStatus[] {
    const rivalMasters = (this.#oldMasters ?? []).filter(ignoresRecovery);
    return rivalMasters.map(({ name, peerUrl }) => ({ kind: "predecessor", at: name, address: hostOf(peerUrl) }));
  }

  #recentlyDetectedRivals(): readonly RivalStatus[] {
    return this.#guard.replacementDetector.rivalClusters.recent.map(({ kind, at: masterName }) => {
      // A rival also arises if members start on empty disks and bootstrap a second cluster with the same ID. It is listed as a successor.
      if (kind === "founding") return { kind: "successor", at: masterName, isSecondFounding: true };
      return { kind, at: masterName };
    });
  }

  /** True if this cluster must not take the virtual IP, because another cluster may be using it. */
  get mustYieldVirtualIp(): boolean {
    const isKnownToHaveNoOldMasters = this.#oldMasters?.length === 0;
    const hasTriedEveryOldMaster = this.#untriedUrls?.size === 0;
    const isInitialCheckDone = isKnownToHaveNoOldMasters || hasTriedEveryOldMaster;
    // A decision is pending if this cluster has a successor of its own, and it is not yet known whether this member must stop.
    const mayBeReplaced = this.#guard.replacementDetector.hasPendingDecision;
    return mayBeReplaced || !isInitialCheckDone || this.rivals.some(({ kind }) => kind === "predecessor");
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
    this.#untriedUrls ??= new Set(record.oldMasters.map(({ peerUrl }) => peerUrl));
    for (const master of record.oldMasters.filter(({ peerUrl }) => !this.#inFlightUrls.has(peerUrl))) {
      this.#inFlightUrls.add(master.peerUrl);
      void this.#notify(master, record)
        .catch((error: unknown) => this.#logFailure(error))
        .finally(() => {
          this.#inFlightUrls.delete(master.peerUrl);
          this.#untriedUrls?.delete(master.peerUrl);
        });
    }
  }

  /** Tells one old master about the recovery, and records how it responded. */
  async #notify({ name, peerUrl }: OldMaster, record: RecoveryRecord): Promise<void> {
    const { peerClient, identity, replacementDetector } = this.#guard;
    const hasRejoined = this.#startedMemberUrls().includes(peerUrl);
    if (hasRejoined) return this.#pruneAndUpdateRecord(record);

    // There is nothing to do if the address is unreachable, or if the peer there belongs to this cluster.
    const memberList = await peerClient.fetchMemberList(peerUrl, "localMembers");
    if (memberList === undefined || memberList.clusterId === identity.clusterId) return;

    // This exchange is the notification. Each side reports the IDs of the clusters that it has replaced, from which both can tell
    // which cluster is newer.
    const peerStatus = await replacementDetector.exchangeStatus({ ...memberList, name, url: peerUrl });
    if (peerStatus === undefined) {
      // A peer that runs an older version of Trimast sends no status, and does not stop. If its cluster still has a quorum, which a
      // linearizable read proves, report the split brain.
      const hasQuorum = (await peerClient.fetchMemberList(peerUrl, "linearizableMembers")) !== undefined;
      if (hasQuorum) replacementDetector.rivalClusters.record({ kind: "predecessor", at: name });
      return;
    }

    const peerIgnoresRecovery = peerStatus.overruled.includes(record.clusterId);
    if (peerIgnoresRecovery) {
      await this.#pruneAndUpdateRecord(record, (masters) => masters.map((m) => (m.peerUrl === peerUrl ? markAsIgnoringRecovery(m) : m)));
      return;
    }

    const ownStatus = await replacementDetector.buildStatus();
    const isPeerInPredecessor = isSuccessorOf(ownStatus, peerStatus);
    if (isPeerInPredecessor) {
      // Record all members of the predecessor as old masters. Some may be missing, because they joined or moved after the
      // backup from which this cluster was recovered.
      await this.#pruneAndUpdateRecord(record, (masters) => [...masters, ...toOldMasters(memberList.members)]);
    }
  }

  /** Applies `change`, if given, to the list of old masters, and prunes the addresses that have rejoined this cluster. */
  async #pruneAndUpdateRecord(cachedRecord: RecoveryRecord, change = (masters: readonly OldMaster[]) => masters): Promise<void> {
    const apply = (record: RecoveryRecord | undefined): RecoveryRecord | undefined =>
      record && { ...record, oldMasters: excludeCurrentMembers(change(record.oldMasters), this.#startedMemberUrls()) };
    // A learner does not accept writes, so it leaves the update to the voters, which run this class too.
    if (this.#member.isLearner) return;
    const isUnchanged = JSON.stringify(apply(cachedRecord)) === JSON.stringify(cachedRecord);
    if (isUnchanged) return;
    await updateRecoveryRecord(new MemberApi(this.#member), { user: "root" }, apply);
  }

  /**
   * Returns the peer URLs of the members that have started. A member without a name has not started yet, so an old
   * master may still be at its address.
   */
  #startedMemberUrls(): readonly string[] {
    return this.#member.state.members.list().flatMap(({ name, peerUrls }) => (name === "" ? [] : peerUrls));
  }

  #logFailure(error: unknown): void {
    const why = String(error);
    if (why !== this.#lastErrorMessage && !this.#member.stopped)
      this.#context.log.warn("cannot update the list of old masters, retrying", { why });
    this.#lastErrorMessage = why;
  }
}
