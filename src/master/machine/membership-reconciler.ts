import { isHealthy, type MasterStatus } from "../../cluster/control/index.ts";
import { promote } from "../../cluster/membership/index.ts";
import { parseHostAndPort } from "../../lib/base/index.ts";
import { DelayedTask, type Log } from "../../lib/host/index.ts";
import type { Member } from "../../store/etcd/api/index.ts";
import { changeMembers, MemberApi, type StoreMember } from "../../store/etcd/member/index.ts";
import { httpsUrl } from "./address.ts";
import { ADDRESS_SEARCH_MS, CAUGHT_UP_LAG_MAX, MASTERS_MAX, MEMBERSHIP_RECONCILE_MS } from "./limits.ts";
import { nextPeerUrls } from "./peer-urls.ts";
import { findOwnRoleChange, type ObservedMember, type RoleChange } from "./votes.ts";

export interface MembershipReconcilerOptions {
  readonly member: StoreMember;
  /** Requests a member's status from its client port. Resolves with undefined if there is no response. */
  readonly fetchStatus: (clientUrl: string) => Promise<MasterStatus | undefined>;
  /** Called with the initial member list, and whenever it has changed. */
  readonly onMembersChanged: (members: readonly Member[]) => void;
}

const AS_ROOT = { user: "root" } as const;
const NO_LEADER = 0n;

/**
 * Keeps the Raft membership up to date. It runs on each master (control-plane process) that is started by the system service
 * `trimast serve`, and has three jobs:
 * - It updates this member's peer URL after the machine's IP address has changed.
 * - It promotes or demotes this member, so that the number of voters stays odd.
 * - It discovers the new addresses of peers that have moved.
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
    const { host } = options.member.parts;
    this.#options = options;
    this.#api = new MemberApi(options.member, { learnersMax: MASTERS_MAX });
    this.#log = host.log;

    // Each task repeats until it resolves with true, that is, until the member has stopped.
    this.#reconcileTask = new DelayedTask({
      clock: host.clock,
      rerunDelayMs: MEMBERSHIP_RECONCILE_MS,
      run: () => this.#reconcile().then(() => options.member.stopped),
      onError: (error) => this.#logFailure(error),
    });
    this.#reconcileTask.scheduleAfter(0);

    this.#addressSearchTask = new DelayedTask({
      clock: host.clock,
      rerunDelayMs: ADDRESS_SEARCH_MS,
      run: () => this.#findMovedPeers().then(() => options.member.stopped),
      onError: ({ message }) => this.#log.warn("cannot query the other masters' addresses", { why: message }),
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

    if (member.status.leader === NO_LEADER) return;
    await this.#updatePeerUrls(self);
    await this.#reconcileVoterStatus(members);
    this.#lastErrorMessage = "";
  }

  /**
   * Queries reachable peers for the current addresses of unreachable ones. Suppose that the leader m1 and the follower m2 both get new
   * IP addresses. Each dials the other's old address, so Raft cannot replicate an updated member list to m2. But both can still dial m3,
   * which thereby learns their new addresses.
   */
  async #findMovedPeers(): Promise<void> {
    const { member, fetchStatus } = this.#options;
    const connections = member.peers.views();
    if (connections.every(({ up }) => up)) return;
    for (const { id, url: connectedUrl } of connections) {
      const [clientUrl] = member.state.members.get(id)?.clientUrls ?? [];
      if (connectedUrl === undefined || clientUrl === undefined) continue;
      // The host in the member list may be outdated, so use the one at which the peer is connected.
      const status = await fetchStatus(httpsUrl(parseHostAndPort(connectedUrl).host, parseHostAndPort(clientUrl).port));
      this.#tryReportedAddresses(status?.peers ?? []);
    }
  }

  #tryReportedAddresses(reportedPeers: MasterStatus["peers"]): void {
    const { state, peers } = this.#options.member;
    for (const { name, url } of reportedPeers) {
      const listed = state.members.list().find((m) => m.name === name);
      if (listed !== undefined && url !== undefined) peers.suggestAddress(listed.id, url);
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
    const listed = members.map((entry) => ({ ...entry, isLeader: entry.id === member.status.leader }));
    const change = await findOwnRoleChange(member, listed, (entry) => this.#observeMember(entry));
    if (change === undefined) {
      this.#pendingRoleChange = undefined;
      return;
    }

    if (this.#pendingRoleChange?.kind !== change.kind) this.#pendingRoleChange = { kind: change.kind, sinceMs: member.nowMs() };
    const pendingForMs = member.nowMs() - this.#pendingRoleChange.sinceMs;
    if (pendingForMs >= change.delayMs) await this.#changeOwnRole(change, members);
  }

  async #changeOwnRole(change: RoleChange, membersAtDecision: readonly Member[]): Promise<void> {
    const { member } = this.#options;
    // The decision may be based on a stale member list, so compare the list again after a linearizable read barrier.
    await member.readable(/* context */ {});
    if (votersFingerprint(member.state.members.list()) !== votersFingerprint(membersAtDecision)) return;

    if (change.kind === "promote") await promote(this.#api, AS_ROOT, ({ id }) => id === member.id);
    else await changeMembers(member, AS_ROOT, { kind: "demote", id: member.id });
    this.#log.info(change.kind === "promote" ? "promoted to a voter" : "demoted to a learner: the number of voters was even", {});
  }

  async #observeMember({ id, name, isLearner, clientUrls: [url] }: Member): Promise<ObservedMember> {
    const { member, fetchStatus } = this.#options;
    const { commit, leader } = member.status;
    const status = url === undefined ? undefined : await fetchStatus(url);
    const identity = { id, isLearner, isLeader: id === leader };
    // The name is checked because another master may have taken over the address.
    const isUnreachable = status === undefined || status.name !== name;
    if (isUnreachable) return { ...identity, state: "unreachable", canPromoteOrDemoteItself: false };

    const isReady = isHealthy(status) && status.appliedIndex >= commit - CAUGHT_UP_LAG_MAX;
    const runsReconciler = status.service === "serve";
    return { ...identity, state: isReady ? "ready" : "behind", canPromoteOrDemoteItself: runsReconciler };
  }

  /** Logs an error only if it differs from the previous one, because the loop retries twice a second. */
  #logFailure({ message }: Error): void {
    if (message !== this.#lastErrorMessage) this.#log.warn("cannot update this master's member entry, retrying", { why: message });
    this.#lastErrorMessage = message;
  }
}

const votersFingerprint = (members: readonly Member[]): string => members.map(({ id, isLearner }) => `${id} ${isLearner}`).join();
