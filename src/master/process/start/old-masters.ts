import { setTimeout as sleep } from "node:timers/promises";
import type { RivalStatus } from "../../../cluster/control/index.js";
import type { OldMaster } from "../../../cluster/directory/index.js";
import { isSuccessorOf } from "../../../store/etcd/decision/index.js";
import type { StartGuard } from "../../../store/etcd/guard/index.js";
import { MemberApi, type StoreMember } from "../../../store/etcd/member/index.js";
import { hostOf, type RecoveryRecord, toOldMasters, updateRecoveryRecord, withoutMembers } from "../../machine/index.js";
import { readOwnRecovery, usesClusterKeys } from "./machine.js";
import type { MasterStartContext } from "./start-place.js";

/** The interval is short because old masters that come back keep serving until they are notified. */
const NOTIFY_EVERY_MS = 1_000;

/**
 * After `trimast recover` has replaced a cluster, masters of the old cluster may come back and form a second one (a
 * "rival"). This class keeps contacting their addresses, so that they learn of the recovery and stop serving. An
 * operator may overrule that, for example if the recovery was only a test; `goesOn` records it. The front is the
 * virtual API address, which both clusters would claim.
 */
export class OldMasterNotifier {
  readonly #context: MasterStartContext;
  readonly #member: StoreMember;
  readonly #guard: StartGuard;
  /** Addresses with a notice in flight. They are tracked so that an unresponsive one does not delay the others. */
  readonly #pending = new Set<string>();
  /** The addresses known at the start that have not been tried yet. One that is learned later must not interrupt the front. */
  #untried: Set<string> | undefined;
  /** The old masters, or undefined until the recovery record has been read. */
  #masters: readonly OldMaster[] | undefined;
  #lastErrorMessage = "";

  constructor(context: MasterStartContext, member: StoreMember, guard: StartGuard) {
    this.#context = context;
    this.#member = member;
    this.#guard = guard;
    if (!usesClusterKeys(context)) this.#masters = [];
  }

  /** The masters of other clusters. Old masters that kept serving count even if they are unreachable now. */
  get rivals(): readonly RivalStatus[] {
    const serving = (this.#masters ?? []).filter((m) => m.goesOn);
    const predecessors = serving.map((m) => ({ kind: "predecessor", at: m.name, address: hostOf(m.peerUrl) }) as const);
    const others = this.#guard.succession.rivals.map(
      ({ kind, at }): RivalStatus => (kind === "founding" ? { kind: "successor", at, isSecondFounding: true } : { kind, at }),
    );
    return [...predecessors, ...others];
  }

  /**
   * True if this cluster must not take the front. If both clusters keep serving, the older one keeps it, because
   * otherwise a test of recovery could take over production's address during an outage.
   */
  get isContested(): boolean {
    const areAllTried = this.#masters?.length === 0 || this.#untried?.size === 0;
    return this.#guard.succession.hasPendingDecision || !areAllTried || this.rivals.some(({ kind }) => kind === "predecessor");
  }

  /** Resolves when the member has stopped, or no address is left. */
  async keepNotifying(): Promise<void> {
    while (!this.#member.stopped && this.#masters?.length !== 0) {
      if (this.#member.hasState) await this.#beginRound().catch((error: unknown) => this.#logFailure(error));
      await sleep(NOTIFY_EVERY_MS, undefined, { ref: false });
    }
  }

  async #beginRound(): Promise<void> {
    const record = await readOwnRecovery(this.#context, this.#member);
    this.#masters = record?.oldMasters ?? [];
    if (record === undefined) return;
    this.#untried ??= new Set(record.oldMasters.map(({ peerUrl }) => peerUrl));
    for (const master of record.oldMasters.filter(({ peerUrl }) => !this.#pending.has(peerUrl))) {
      this.#pending.add(master.peerUrl);
      void this.#notify(master, record)
        .catch((error: unknown) => this.#logFailure(error))
        .finally(() => {
          this.#pending.delete(master.peerUrl);
          this.#untried?.delete(master.peerUrl);
        });
    }
  }

  async #notify({ name, peerUrl }: OldMaster, record: RecoveryRecord): Promise<void> {
    const { asker, identity, succession } = this.#guard;
    if (this.#memberUrls().includes(peerUrl)) return this.#update(record, (masters) => masters);
    const memberList = await asker.fetchMemberList(peerUrl, "members");
    if (memberList === undefined || memberList.clusterId === identity.clusterId) return;
    // A cluster's standing describes its ancestry, from which both sides determine which cluster replaces the other.
    const peerStanding = await succession.exchangeStandings({ ...memberList, name, url: peerUrl });
    if (peerStanding === undefined) {
      // An earlier release cannot be stopped from here.
      const hasQuorum = (await asker.fetchMemberList(peerUrl, "quorum")) !== undefined;
      if (hasQuorum) succession.report({ kind: "predecessor", at: name });
    } else if (peerStanding.overruled.includes(record.clusterId))
      await this.#update(record, (masters) => masters.map((m) => (m.peerUrl === peerUrl ? { ...m, goesOn: true } : m)));
    // The old master may know of masters that joined or moved after the backup.
    else if (isSuccessorOf(await succession.buildStanding(), peerStanding))
      await this.#update(record, (masters) => [...masters, ...toOldMasters(memberList.members)]);
  }

  /** Updates the record, and drops the addresses that have rejoined this cluster. */
  async #update(cachedRecord: RecoveryRecord, change: (masters: readonly OldMaster[]) => readonly OldMaster[]): Promise<void> {
    const apply = (record: RecoveryRecord | undefined): RecoveryRecord | undefined =>
      record && { ...record, oldMasters: withoutMembers(change(record.oldMasters), this.#memberUrls()) };
    if (this.#member.isLearner || JSON.stringify(apply(cachedRecord)) === JSON.stringify(cachedRecord)) return;
    await updateRecoveryRecord(new MemberApi(this.#member), { user: "root" }, apply);
  }

  /** A member has its name once it has started; until then the old master may still be at that address. */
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
