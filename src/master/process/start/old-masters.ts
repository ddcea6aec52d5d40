import { setTimeout as sleep } from "node:timers/promises";
import type { RivalStatus } from "../../../cluster/control/index.js";
import { ignoresRecovery, markAsIgnoringRecovery, type OldMaster } from "../../../cluster/directory/index.js";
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
 * An operator can overrule the recovery on the old cluster, for example if it was only a test. The old masters then ignore it and keep
 * serving, also on the API's virtual IP, which both clusters are configured to use. So this class also decides whether this cluster may
 * take that address. It may not until each old master has been tried once, nor while one of them keeps serving.
 */
export class OldMasterNotifier {
  readonly #context: MasterStartContext;
  readonly #member: StoreMember;
  /** Provides the member's identity, a client for peer requests, and the detector of other clusters that compete with this one. */
  readonly #guard: StartGuard;
  /** Addresses with a request in flight. They are skipped, so that an unresponsive one does not delay the others. */
  readonly #inFlightUrls = new Set<string>();
  /**
   * The old masters for which the first attempt at contact has not finished yet. The set is filled only once: adding an old master that
   * is discovered later would make this cluster give up a virtual IP that it already holds.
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

  /** Once an old master has reported that it ignores the recovery, it counts as a rival even while it is unreachable. */
  #recordedRivals(): readonly RivalStatus[] {
    const stillServing = (this.#oldMasters ?? []).filter(ignoresRecovery);
    return stillServing.map(({ name, peerUrl }) => ({ kind: "predecessor", at: name, address: hostOf(peerUrl) }));
  }

  #recentlyDetectedRivals(): readonly RivalStatus[] {
    return this.#guard.replacementDetector.rivalClusters.recent.map(({ kind, at }) => {
      // Members that lost their data have bootstrapped a second cluster with the same ID. The status lists it as a special successor.
      if (kind === "founding") return { kind: "successor", at, isSecondFounding: true };
      return { kind, at };
    });
  }

  /**
   * True if this cluster must not take the virtual IP of the API, because another cluster may be using it. If both clusters keep
   * serving, the older cluster keeps the address. Otherwise a recovery test could take over production's address during an
   * outage.
   */
  get mustYieldVirtualIp(): boolean {
    const areAllContacted = this.#oldMasters?.length === 0 || this.#uncontactedUrls?.size === 0;
    // While the detector is still deciding whether a newer cluster has replaced this one, that cluster may hold the address.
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
    const hasRejoined = this.#memberUrls().includes(peerUrl);
    if (hasRejoined) return this.#pruneAndUpdateRecord(record);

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
      return;
    }

    const isRecoveryOverruled = peerStatus.overruled.includes(record.clusterId);
    if (isRecoveryOverruled) {
      await this.#pruneAndUpdateRecord(record, (masters) => masters.map((m) => (m.peerUrl === peerUrl ? markAsIgnoringRecovery(m) : m)));
      return;
    }

    const ownStatus = await replacementDetector.buildStatus();
    if (isSuccessorOf(ownStatus, peerStatus)) {
      // The peer has accepted the recovery. Add the members of its cluster to the record, because some may have joined or moved
      // after the backup from which this cluster was recovered.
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
