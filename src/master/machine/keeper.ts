import { isHealthy, type MasterStatus } from "../../cluster/control/index.js";
import { placeOfUrl } from "../../lib/base/index.js";
import { DelayedTask, type Log } from "../../lib/host/index.js";
import type { Member } from "../../store/etcd/api/index.js";
import { changeMembers, MemberApi, type StoreMember } from "../../store/etcd/member/index.js";
import { urlAt } from "./address.js";
import { BEHIND_ENTRIES_MAX, FIND_EVERY_MS, KEEP_EVERY_MS, MASTERS_MAX } from "./limits.js";
import { nextPeerUrls } from "./moves.js";
import { mayChange, nextVoteChange, type Seat } from "./votes.js";

export interface KeeperOptions {
  readonly member: StoreMember;
  /** Requests a member's status from its client port. Resolves with undefined if there is no response. */
  readonly ask: (clientUrl: string) => Promise<MasterStatus | undefined>;
  /** Called with the initial member list, and whenever it has changed. */
  readonly listed: (members: readonly Member[]) => void;
}

const AS_ROOT = { user: "root" } as const;

/** Keeps this master's address and voter status in the member list up to date, and finds masters that have moved. */
export class MembershipKeeper {
  readonly #options: KeeperOptions;
  readonly #api: MemberApi;
  readonly #log: Log;
  readonly #task: DelayedTask;
  readonly #search: DelayedTask;
  #listed = "";
  #failure = "";
  /** The pending change of this master's own vote, and since when the rule has called for it. */
  #due: { readonly kind: string; readonly sinceMs: number } | undefined;

  constructor(options: KeeperOptions) {
    const { host } = options.member.parts;
    this.#options = options;
    this.#api = new MemberApi(options.member, { learnersMax: MASTERS_MAX });
    this.#log = host.log;
    const run = (): Promise<boolean> => this.#keep().then(() => options.member.stopped);
    this.#task = new DelayedTask({ clock: host.clock, againMs: KEEP_EVERY_MS, run, failed: (error) => this.#report(error) });
    this.#task.after(0);
    const find = (): Promise<boolean> => this.#findMoved().then(() => options.member.stopped);
    const failed = ({ message }: Error): void => this.#log.warn("cannot ask for the other masters' addresses", { why: message });
    this.#search = new DelayedTask({ clock: host.clock, againMs: FIND_EVERY_MS, run: find, failed });
    this.#search.after(FIND_EVERY_MS);
  }

  stop(): void {
    this.#task.stop();
    this.#search.stop();
  }

  async #keep(): Promise<void> {
    const { member, listed } = this.#options;
    const members = member.state.members.list();
    const own = member.state.members.get(member.id);
    if (own === undefined || member.stopped) return;
    const text = JSON.stringify(members.map(({ name, peerUrls, clientUrls }) => [name, peerUrls, clientUrls]));
    if (text !== this.#listed) listed(members);
    this.#listed = text;
    if (member.status.leader === 0n) return;
    await this.#tellAddress(own);
    await this.#keepVote(members);
    this.#failure = "";
  }

  /**
   * Two masters that have both moved cannot notify each other, and the log does not reach one that the leader cannot find. A third may
   * reach both.
   */
  async #findMoved(): Promise<void> {
    const { member, ask } = this.#options;
    const views = member.peers.views();
    if (views.every(({ up }) => up)) return;
    for (const { id, url } of views) {
      const [listed] = member.state.members.get(id)?.clientUrls ?? [];
      if (url === undefined || listed === undefined) continue;
      const status = await ask(urlAt(placeOfUrl(url).host, placeOfUrl(listed).port));
      for (const peer of status?.peers ?? []) {
        const moved = member.state.members.list().find(({ name }) => name === peer.name);
        if (moved !== undefined && peer.url !== undefined) member.peers.suggestAddress(moved.id, peer.url);
      }
    }
  }

  async #tellAddress({ id, peerUrls: listed }: Member): Promise<void> {
    const { parts, state, peers } = this.#options.member;
    const linked = peers.views().flatMap(({ url }) => url ?? []);
    const peerUrls = nextPeerUrls({ id, present: parts.config.advertisePeerUrls }, state.members.list(), linked);
    if (peerUrls === undefined) return;
    await this.#api.memberUpdate(AS_ROOT, { id, peerUrls });
    this.#log.info("the cluster has this master's new address", { from: listed.join(), to: peerUrls.join() });
  }

  async #keepVote(members: readonly Member[]): Promise<void> {
    const { member } = this.#options;
    const change = mayChange(members) ? nextVoteChange(await Promise.all(members.map((one) => this.#seatOf(one)))) : undefined;
    if (change?.id !== member.id) {
      this.#due = undefined;
      return;
    }
    if (this.#due?.kind !== change.kind) this.#due = { kind: change.kind, sinceMs: member.nowMs() };
    if (member.nowMs() - this.#due.sinceMs < change.afterMs) return;
    // The decision may be based on a stale member list, so check it after a linearizable read.
    await member.readable({});
    if (seatsText(member.state.members.list()) !== seatsText(members)) return;
    if (change.kind === "promote") await this.#api.memberPromote(AS_ROOT, member.id);
    else await changeMembers(member, AS_ROOT, { kind: "demote", id: member.id });
    this.#log.info(change.kind === "promote" ? "promoted to a voter" : "demoted to a learner: the number of voters was even", {});
  }

  async #seatOf({ id, name, isLearner, clientUrls: [url] }: Member): Promise<Seat> {
    const { member, ask } = this.#options;
    const { commit, leader } = member.status;
    const status = url === undefined ? undefined : await ask(url);
    const seat = { id, isLearner, isLeader: id === leader };
    if (status?.name !== name) return { ...seat, state: "silent", followsRule: false };
    const isReady = isHealthy(status) && status.appliedIndex >= commit - BEHIND_ENTRIES_MAX;
    return { ...seat, state: isReady ? "ready" : "behind", followsRule: status.service === "serve" };
  }

  /** Logs only a changed error, because the same refusal may recur twice a second. */
  #report({ message }: Error): void {
    if (message !== this.#failure) this.#log.warn("cannot update this master's member entry, retrying", { why: message });
    this.#failure = message;
  }
}

const seatsText = (members: readonly Member[]): string => members.map(({ id, isLearner }) => `${id} ${isLearner}`).join();
