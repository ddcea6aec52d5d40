import { setTimeout as sleep } from "node:timers/promises";
import type { RivalStatus } from "../../../cluster/control/index.js";
import type { OldMaster } from "../../../cluster/directory/index.js";
import { isSuccessorOf } from "../../../store/etcd/decision/index.js";
import type { StartGuard } from "../../../store/etcd/guard/index.js";
import { MemberApi, type StoreMember } from "../../../store/etcd/member/index.js";
import { excludeCurrentMembers, hostOf, type RecoveryRecord, toOldMasters, updateRecoveryRecord } from "../../machine/index.js";
import { readOwnRecovery, usesClusterKeys } from "./host-records.js";
import type { MasterStartContext } from "./start-context.js";

/** The interval is short because old masters that come back keep serving until they are notified. */
const NOTIFY_INTERVAL_MS = 1_000;

/**
 * Prevents a split brain after `trimast recover` has replaced a cluster. Masters of the old cluster may come back and
 * keep serving, so this class polls their addresses and notifies them of the recovery, which makes them stop. An
 * operator can override that on the old cluster, for example if the recovery was only a test. The override is recorded
 * as `goesOn`.
 */
export class OldMasterNotifier {
  readonly #context: MasterStartContext;
  readonly #member: StoreMember;
  readonly #guard: StartGuard;
  /** Addresses with a request in flight. They are skipped, so that an unresponsive one does not delay the others. */
  readonly #inFlightUrls = new Set<string>();
  /**
   * The addresses from the first round that have not been contacted yet. Addresses discovered later are not added,
   * because `isContested` would then become true again, and this cluster would give up its virtual IP.
   */
  #uncontactedUrls: Set<string> | undefined;
  /** The old masters, or undefined until the recovery record has been read. */
  #oldMasters: readonly OldMaster[] | undefined;
  #lastErrorMessage = "";

  constructor(context: MasterStartContext, member: StoreMember, guard: StartGuard) {
    this.#context = context;
    this.#member = member;
    this.#guard = guard;
    if (!usesClusterKeys(context)) this.#oldMasters = [];
  }

  /**
   * The masters of other running clusters that this one replaced ("predecessor") or was replaced by ("successor"), for
   * `trimast status`. `at` is the master's name. An old master that has `goesOn` is listed even if it is unreachable now.
   */
  get rivals(): readonly RivalStatus[] {
    const serving = (this.#oldMasters ?? []).filter((m) => m.goesOn);
    const predecessors = serving.map((m) => ({ kind: "predecessor", at: m.name, address: hostOf(m.peerUrl) }) as const);
    const others = this.#guard.replacementDetector.rivals.map(
      // The kind "founding" means that the same cluster was bootstrapped a second time.
      ({ kind, at }): RivalStatus => (kind === "founding" ? { kind: "successor", at, isSecondFounding: true } : { kind, at }),
    );
    return [...predecessors, ...others];
  }

  /**
   * True if this cluster must not take the virtual IP of the API. If both clusters keep serving, the older one keeps
   * it, because otherwise a recovery test could take over production's address during an outage.
   */
  get isContested(): boolean {
    const areAllContacted = this.#oldMasters?.length === 0 || this.#uncontactedUrls?.size === 0;
    return this.#guard.replacementDetector.hasPendingDecision || !areAllContacted || this.rivals.some(({ kind }) => kind === "predecessor");
  }

  /** Notifies the old masters periodically, until the member stops or none is left. */
  async runUntilStopped(): Promise<void> {
    while (!this.#member.stopped && this.#oldMasters?.length !== 0) {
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

  async #notify({ name, peerUrl }: OldMaster, record: RecoveryRecord): Promise<void> {
    const { peerClient, identity, replacementDetector } = this.#guard;
    // If the address has rejoined this cluster, a no-op update removes it from the record.
    if (this.#memberUrls().includes(peerUrl)) return this.#updateRecord(record, (masters) => masters);
    const memberList = await peerClient.fetchMemberList(peerUrl, "members");
    if (memberList === undefined || memberList.clusterId === identity.clusterId) return;
    // Exchange ancestry with the peer (the IDs of the clusters that each side replaced), to determine which cluster is
    // the newer one.
    const peerAncestry = await replacementDetector.exchangeStatus({ ...memberList, name, url: peerUrl });
    if (peerAncestry === undefined) {
      // The peer runs an older version, which cannot be stopped from here. Report it if its cluster still has a quorum.
      const hasQuorum = (await peerClient.fetchMemberList(peerUrl, "quorum")) !== undefined;
      if (hasQuorum) replacementDetector.report({ kind: "predecessor", at: name });
    } else if (peerAncestry.overruled.includes(record.clusterId)) {
      // An operator has configured the peer to ignore this recovery and keep serving.
      await this.#updateRecord(record, (masters) => masters.map((m) => (m.peerUrl === peerUrl ? { ...m, goesOn: true } : m)));
    } else if (isSuccessorOf(await replacementDetector.buildStatus(), peerAncestry)) {
      // The peer has accepted the recovery. Add its members, because some may have joined or moved after the backup was taken.
      await this.#updateRecord(record, (masters) => [...masters, ...toOldMasters(memberList.members)]);
    }
  }

  /** Updates the record, and drops the addresses that have rejoined this cluster. */
  async #updateRecord(cachedRecord: RecoveryRecord, change: (masters: readonly OldMaster[]) => readonly OldMaster[]): Promise<void> {
    const apply = (record: RecoveryRecord | undefined): RecoveryRecord | undefined =>
      record && { ...record, oldMasters: excludeCurrentMembers(change(record.oldMasters), this.#memberUrls()) };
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
