import { isHealthy, type MasterStatus } from "../../cluster/control/index.js";
import { parseHostAndPort } from "../../lib/base/index.js";
import { DelayedTask, type Log } from "../../lib/host/index.js";
import type { Member } from "../../store/etcd/api/index.js";
import { changeMembers, MemberApi, type StoreMember } from "../../store/etcd/member/index.js";
import { httpsUrl } from "./address.js";
import { ADDRESS_SEARCH_MS, CAUGHT_UP_LAG_MAX, MASTERS_MAX, MEMBERSHIP_RECONCILE_MS } from "./limits.js";
import { nextPeerUrls } from "./peer-urls.js";
import { isPromotionOrDemotionPossible, nextRoleChange, type VoterState } from "./votes.js";

export interface MembershipReconcilerOptions {
  readonly member: StoreMember;
  /** Requests a member's status from its client port. Resolves with undefined if there is no response. */
  readonly fetchStatus: (clientUrl: string) => Promise<MasterStatus | undefined>;
  /** Called with the initial member list, and whenever it has changed. */
  readonly onMembersChanged: (members: readonly Member[]) => void;
}

const AS_ROOT = { user: "root" } as const;

/**
 * A background loop that runs on each master (control-plane process) set up by `trimast init` or `trimast join`. Such a
 * master runs as `trimast serve`. The loop reconciles the master's own entry in the Raft member list: it updates the peer URL
 * after an IP address change, and promotes or demotes the member so that the number of voters stays odd. It also discovers
 * the new addresses of peers whose IP has changed.
 */
export class MembershipReconciler {
  readonly #options: MembershipReconcilerOptions;
  readonly #api: MemberApi;
  readonly #log: Log;
  readonly #reconcileTask: DelayedTask;
  readonly #addressSearchTask: DelayedTask;
  #lastMembersJson = "";
  #lastErrorMessage = "";
  /** The promotion to voter or demotion to learner that this master is waiting to make, and the time at which the wait began. */
  #pendingRoleChange: { readonly kind: string; readonly sinceMs: number } | undefined;

  constructor(options: MembershipReconcilerOptions) {
    // `parts` holds the dependencies with which the member was created, such as its configuration, clock and log.
    const { host } = options.member.parts;
    this.#options = options;
    this.#api = new MemberApi(options.member, { learnersMax: MASTERS_MAX });
    this.#log = host.log;
    // A DelayedTask repeats every `rerunDelayMs` until its function resolves with true, which here means until the member
    // stops.
    const run = (): Promise<boolean> => this.#reconcile().then(() => options.member.stopped);
    this.#reconcileTask = new DelayedTask({
      clock: host.clock,
      rerunDelayMs: MEMBERSHIP_RECONCILE_MS,
      run,
      onError: (error) => this.#logFailure(error),
    });
    this.#reconcileTask.scheduleAfter(0);
    const searchAddresses = (): Promise<boolean> => this.#findMovedPeers().then(() => options.member.stopped);
    const failed = ({ message }: Error): void => this.#log.warn("cannot query the other masters' addresses", { why: message });
    this.#addressSearchTask = new DelayedTask({
      clock: host.clock,
      rerunDelayMs: ADDRESS_SEARCH_MS,
      run: searchAddresses,
      onError: failed,
    });
    this.#addressSearchTask.scheduleAfter(ADDRESS_SEARCH_MS);
  }

  stop(): void {
    this.#reconcileTask.stop();
    this.#addressSearchTask.stop();
  }

  async #reconcile(): Promise<void> {
    const { member, onMembersChanged } = this.#options;
    const members = member.state.members.list();
    const self = member.state.members.get(member.id);
    if (self === undefined || member.stopped) return;
    const membersJson = JSON.stringify(members.map(({ name, peerUrls, clientUrls }) => [name, peerUrls, clientUrls]));
    if (membersJson !== this.#lastMembersJson) onMembersChanged(members);
    this.#lastMembersJson = membersJson;
    // A leader ID of 0 means that there is no leader, so membership changes would fail.
    if (member.status.leader === 0n) return;
    await this.#updatePeerUrls(self);
    await this.#reconcileVoterStatus(members);
    this.#lastErrorMessage = "";
  }

  /**
   * Queries reachable peers for the current addresses of unreachable ones. If two masters both changed their IP,
   * neither can reach the other, and Raft cannot deliver the update if the leader has a stale address. A third master
   * may be connected to both.
   */
  async #findMovedPeers(): Promise<void> {
    const { member, fetchStatus } = this.#options;
    // `views` returns the state of the connection to each peer. While the peer is connected, `up` is true and `url` is its
    // address. Otherwise `url` is undefined.
    const views = member.peers.views();
    if (views.every(({ up }) => up)) return;
    for (const { id, url } of views) {
      const [clientUrl] = member.state.members.get(id)?.clientUrls ?? [];
      if (url === undefined || clientUrl === undefined) continue;
      const status = await fetchStatus(httpsUrl(parseHostAndPort(url).host, parseHostAndPort(clientUrl).port));
      for (const peer of status?.peers ?? []) {
        const moved = member.state.members.list().find(({ name }) => name === peer.name);
        if (moved !== undefined && peer.url !== undefined) member.peers.suggestAddress(moved.id, peer.url);
      }
    }
  }

  async #updatePeerUrls({ id, peerUrls: oldUrls }: Member): Promise<void> {
    const { parts, state, peers } = this.#options.member;
    const connectedUrls = peers.views().flatMap(({ url }) => url ?? []);
    const peerUrls = nextPeerUrls({ id, currentUrls: parts.config.advertisePeerUrls }, state.members.list(), connectedUrls);
    if (peerUrls === undefined) return;
    await this.#api.memberUpdate(AS_ROOT, { id, peerUrls });
    this.#log.info("updated this master's peer URL in the member list", { from: oldUrls.join(), to: peerUrls.join() });
  }

  async #reconcileVoterStatus(members: readonly Member[]): Promise<void> {
    const { member } = this.#options;
    const fetchVoterStates = (): Promise<VoterState[]> => Promise.all(members.map((listed) => this.#fetchVoterState(listed)));
    // Every master works out which member should be promoted or demoted next, but only that member makes the change.
    const change = isPromotionOrDemotionPossible(members) ? nextRoleChange(await fetchVoterStates()) : undefined;
    if (change?.id !== member.id) {
      this.#pendingRoleChange = undefined;
      return;
    }
    if (this.#pendingRoleChange?.kind !== change.kind) this.#pendingRoleChange = { kind: change.kind, sinceMs: member.nowMs() };
    // Make the change only after it has been needed continuously for `afterMs`.
    if (member.nowMs() - this.#pendingRoleChange.sinceMs < change.afterMs) return;
    // The decision may be based on a stale member list. Wait until this member has applied all committed entries, as for a
    // linearizable read (`readable`, here with default options), and check that the list is still the same.
    await member.readable({});
    if (votersFingerprint(member.state.members.list()) !== votersFingerprint(members)) return;
    if (change.kind === "promote") await this.#api.memberPromote(AS_ROOT, member.id);
    else await changeMembers(member, AS_ROOT, { kind: "demote", id: member.id });
    this.#log.info(change.kind === "promote" ? "promoted to a voter" : "demoted to a learner: the number of voters was even", {});
  }

  async #fetchVoterState({ id, name, isLearner, clientUrls: [url] }: Member): Promise<VoterState> {
    const { member, fetchStatus } = this.#options;
    const { commit, leader } = member.status;
    const status = url === undefined ? undefined : await fetchStatus(url);
    const identity = { id, isLearner, isLeader: id === leader };
    // The names differ if the member did not respond, or if another master responded at its address.
    const isUnreachable = status === undefined || status.name !== name;
    if (isUnreachable) return { ...identity, state: "silent", canPromoteOrDemoteItself: false };
    const isReady = isHealthy(status) && status.appliedIndex >= commit - CAUGHT_UP_LAG_MAX;
    // `service` is the command that runs the master. Only `trimast serve` starts this reconciler.
    return { ...identity, state: isReady ? "ready" : "behind", canPromoteOrDemoteItself: status.service === "serve" };
  }

  /** Logs an error only if it differs from the previous one, because the loop retries twice a second. */
  #logFailure({ message }: Error): void {
    if (message !== this.#lastErrorMessage) this.#log.warn("cannot update this master's member entry, retrying", { why: message });
    this.#lastErrorMessage = message;
  }
}

const votersFingerprint = (members: readonly Member[]): string => members.map(({ id, isLearner }) => `${id} ${isLearner}`).join();
