import { setTimeout as sleep } from "node:timers/promises";
import type { RivalStatus } from "../../../cluster/control/index.js";
import { ignoresRecovery, markAsIgnoringRecovery, type OldMaster } from "../../../cluster/directory/index.js";
import { isSuccessorOf } from "../../../store/etcd/decision/index.js";
import type { StartGuard } from "../../../store/etcd/guard/index.js";
import { MemberApi, type StoreMember } from "../../../store/etcd/member/index.js";
import { excludeCurrentMembers, hostOf, type RecoveryRecord, toOldMasters, updateRecoveryRecord } from "../../machine/index.js";
import { peersUseClusterCa, readOwnRecovery } from "./host-records.js";
import type { MasterStartContext } from "./start-context.js";

// `trimast recover` creates a new cluster to replace one that has lost its quorum. The masters (control-plane processes) of the replaced
// cluster are the old masters. If they come back, both clusters could accept writes. So the recovery lists their addresses in a recovery
// record in the new cluster's store, and every master of the new cluster keeps notifying those addresses of the recovery.
//
// A notified old master reacts in one of two ways:
// - Normally, it stops.
// - It overrules the recovery and keeps serving, for example if the recovery was a drill and the old cluster never lost its quorum.
//
// Both clusters are configured with the same virtual IP for the Kubernetes API. If both keep serving, the old cluster keeps that address.

/** The interval is short because old masters that come back keep serving until they are notified. */
const NOTIFY_INTERVAL_MS = 1_000;

/** Notifies the old masters of the recovery that created this cluster, and decides whether this cluster may take the virtual IP. */
export class OldMasterNotifier {
  readonly #context: MasterStartContext;
  readonly #member: StoreMember;
  /** Its `replacementDetector` exchanges status reports with other clusters, to find out which cluster replaces which. */
  readonly #guard: StartGuard;
  /** Addresses with a request in flight. They are skipped, so that an unresponsive one does not delay the others. */
  readonly #inFlightUrls = new Set<string>();
  /**
   * The addresses for which the first notification has neither succeeded nor failed yet. The set is created when the recovery record is
   * first read. It never grows, because this cluster would then have to give up a virtual IP that it already holds.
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
   * Returns the masters of rival clusters, for `trimast status`. A rival serves at the same time as this cluster. It is either a
   * predecessor, which this cluster was meant to replace, or a successor, which was meant to replace this cluster.
   */
  get rivals(): readonly RivalStatus[] {
    return [...this.#recordedRivals(), ...this.#recentlyDetectedRivals()];
  }

  /**
   * Returns the old masters that have overruled the recovery. They remain rivals even while they are unreachable. Otherwise a drill could
   * take over production's virtual IP during an outage.
   */
  #recordedRivals(): readonly RivalStatus[] {
    const stillServing = (this.#oldMasters ?? []).filter(ignoresRecovery);
    return stillServing.map(({ name, peerUrl }) => ({ kind: "predecessor", at: name, address: hostOf(peerUrl) }));
  }

  #recentlyDetectedRivals(): readonly RivalStatus[] {
    return this.#guard.replacementDetector.rivalClusters.recent.map(({ kind, at: masterName }) => {
      // Members that lost their data have founded the cluster a second time, with the same ID. `RivalStatus` has no kind for such a
      // cluster, and represents it as a successor with a flag.
      if (kind === "founding") return { kind: "successor", at: masterName, isSecondFounding: true };
      return { kind, at: masterName };
    });
  }

  /** True if this cluster must not take the virtual IP, because another cluster may be using it. */
  get mustYieldVirtualIp(): boolean {
    const isKnownToHaveNoOldMasters = this.#oldMasters?.length === 0;
    const hasTriedEveryOldMaster = this.#uncontactedUrls?.size === 0;
    const mayHaveUndetectedPredecessor = !isKnownToHaveNoOldMasters && !hasTriedEveryOldMaster;
    // The detector has found an even newer cluster, and is still deciding whether this member must stop.
    const mayBeReplaced = this.#guard.replacementDetector.hasPendingDecision;
    return mayBeReplaced || mayHaveUndetectedPredecessor || this.rivals.some(({ kind }) => kind === "predecessor");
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
    const hasRejoined = this.#memberUrls().includes(peerUrl);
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

    const isRecoveryOverruled = peerStatus.overruled.includes(record.clusterId);
    if (isRecoveryOverruled) {
      await this.#pruneAndUpdateRecord(record, (masters) => masters.map((m) => (m.peerUrl === peerUrl ? markAsIgnoringRecovery(m) : m)));
      return;
    }

    const ownStatus = await replacementDetector.buildStatus();
    const replacesPeersCluster = isSuccessorOf(ownStatus, peerStatus);
    if (replacesPeersCluster) {
      // All members of the peer's cluster are therefore old masters. The record may lack some, because they joined or moved after the
      // backup from which this cluster was recovered.
      await this.#pruneAndUpdateRecord(record, (masters) => [...masters, ...toOldMasters(memberList.members)]);
    }
  }

  /** Applies `change`, if given, to the list of old masters, and prunes the addresses that have rejoined this cluster. */
  async #pruneAndUpdateRecord(cachedRecord: RecoveryRecord, change = (masters: readonly OldMaster[]) => masters): Promise<void> {
    const apply = (record: RecoveryRecord | undefined): RecoveryRecord | undefined =>
      record && { ...record, oldMasters: excludeCurrentMembers(change(record.oldMasters), this.#memberUrls()) };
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
