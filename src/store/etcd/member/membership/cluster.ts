import { type MemberId, memberId, utf8 } from "../../../../lib/base/index.ts";
import type { Raft } from "../../../raft/types.ts";
import { type CallContext, type EtcdCode, EtcdError, type Member } from "../../api/index.ts";
import type { Peers } from "../../peer/index.ts";
import { LEARNER_READY_RATIO } from "../limits.ts";
import type { MemberDeps } from "../options.ts";
import type { ClockPort, LeadershipPort, ProposePort, ReadPort, StatePort } from "../ports.ts";
import type { MemberTimeouts } from "../timeouts.ts";
import { DEMOTION_VERSION } from "../versions.ts";
import { UpgradeRefused } from "./cluster-version.ts";
import { checkPeerUrls, membershipCommand } from "./membership.ts";

/** Changes of membership, with etcd's strict checks: never a change after which the started members are no majority. */
export type MemberChange =
  | { readonly kind: "add"; readonly peerUrls: readonly string[]; readonly isLearner: boolean; readonly learnersMax: number }
  | { readonly kind: "remove"; readonly id: MemberId }
  | { readonly kind: "update"; readonly id: MemberId; readonly peerUrls: readonly string[] }
  | { readonly kind: "promote" | "demote"; readonly id: MemberId };

export interface MembershipPort extends ClockPort, ProposePort, ReadPort, Pick<StatePort, "state">, Pick<LeadershipPort, "id"> {
  readonly parts: Pick<MemberDeps, "host" | "config" | "sha1">;
  readonly peers: Pick<Peers, "views">;
  readonly times: MemberTimeouts;
}

/** Peer URLs are limited because every checkpoint and every hello carries them. A host name has at most 253 bytes. */
const PEER_URLS_MAX = 64;
const PEER_URL_BYTES_MAX = 512;

function checkUrls(urls: readonly string[]): void {
  if (urls.length > PEER_URLS_MAX || urls.some((url) => utf8(url).length > PEER_URL_BYTES_MAX))
    throw new EtcdError("memberBadUrls", { more: `a member has at most ${PEER_URLS_MAX} peer URLs of ${PEER_URL_BYTES_MAX} bytes each` });
  checkPeerUrls(urls);
}

const EMPTY = { name: "", peerUrls: [], clientUrls: [], isLearner: false } as const;

export async function changeMembers(store: MembershipPort, context: CallContext, change: MemberChange): Promise<Member> {
  const member = await planned(store, context, change);
  const kind = change.kind === "add" ? (change.isLearner ? "ADD_LEARNER" : "ADD_VOTER") : COMMAND_OF[change.kind];
  const applied = await store.propose({ kind: "membership", change: membershipCommand(kind, member) }, context);
  if (applied.kind === "refused") throw new EtcdError(applied.code);
  return store.state.members.get(member.id) ?? member;
}
const COMMAND_OF = { remove: "REMOVE", update: "UPDATE", promote: "PROMOTE", demote: "DEMOTE" } as const;

/** Refusals that depend on what was applied here: a follower may lack a change that was just made through another member. */
const PERHAPS_LATE: ReadonlySet<EtcdCode> = new Set(["memberNotFound", "peerUrlExists", "tooManyLearners"]);

async function planned(store: MembershipPort, context: CallContext, change: MemberChange): Promise<Member> {
  try {
    return plan(store, change);
  } catch (error) {
    if (!(error instanceof EtcdError && PERHAPS_LATE.has(error.code))) throw error;
    await store.readable(context);
    return plan(store, change);
  }
}

function plan(store: MembershipPort, change: MemberChange): Member {
  switch (change.kind) {
    case "add":
      return planAdd(store, change);
    case "update":
      checkUrls(change.peerUrls);
      return { ...memberOf(store, change.id), peerUrls: change.peerUrls };
    case "remove":
      return planRemove(store, change.id);
    case "promote":
      return memberOf(store, change.id);
    case "demote":
      return planDemote(store, change.id);
  }
}

/** A demotion affects the quorum like a removal, so it gets the same checks. */
function planDemote(store: MembershipPort, id: MemberId): Member {
  // An earlier release would skip the entry, and go on counting the vote.
  if (store.state.members.version < DEMOTION_VERSION) throw new UpgradeRefused("a voter becomes a learner only after finish-upgrade");
  return planRemove(store, id);
}

function planAdd(store: MembershipPort, change: Extract<MemberChange, { kind: "add" }>): Member {
  checkUrls(change.peerUrls);
  const all = store.state.members.list();
  if (all.some((m) => m.peerUrls.some((u) => change.peerUrls.includes(u)))) throw new EtcdError("peerUrlExists");
  if (change.isLearner && all.filter((m) => m.isLearner).length >= change.learnersMax) throw new EtcdError("tooManyLearners");
  if (!change.isLearner) {
    checkStarted(store, started(store).length, voters(store).length + 1);
  }
  checkHealthy(store);
  const seconds = Math.floor(store.parts.host.clock.wallMs() / 1_000);
  const urls = [...change.peerUrls].sort().join("");
  const digest = store.parts.sha1(utf8(`${urls}${seconds}`));
  return { ...EMPTY, id: memberId(Buffer.from(digest).readBigUInt64BE(0)), peerUrls: change.peerUrls, isLearner: change.isLearner };
}

function memberOf(store: MembershipPort, id: MemberId): Member {
  const member = store.state.members.get(id);
  if (!member) throw new EtcdError("memberNotFound");
  return member;
}
const voters = (store: MembershipPort): readonly Member[] => store.state.members.list().filter((m) => !m.isLearner);
/** A member that never published its name never started. */
const started = (store: MembershipPort): readonly Member[] => voters(store).filter((m) => m.name !== "" || m.id === store.id);

function planRemove(store: MembershipPort, id: MemberId): Member {
  const target = memberOf(store, id);
  if (target.isLearner || !store.parts.config.strictReconfigCheck) return target;
  const left = voters(store).length - 1;
  if (left === 0) throw new EtcdError("notEnoughStarted");
  checkStarted(store, started(store).filter((m) => m.id !== id).length, left);
  // A member that is down takes no part in the active quorum: removing it is safe.
  if (id !== store.id && !store.peers.views().some((v) => v.id === id && v.up)) return target;
  if (healthyVoters(store) - 1 < 1 + Math.floor(left / 2)) throw new EtcdError("unhealthy");
  return target;
}

function checkStarted(store: MembershipPort, up: number, after: number): void {
  if (!store.parts.config.strictReconfigCheck) return;
  // The step from one member to two: no other one can have started.
  if (after === 2 && up === 1) return;
  if (up < Math.floor(after / 2) + 1) throw new EtcdError("notEnoughStarted");
}

/** Voters connected for a while, this member among them. */
function healthyVoters(store: MembershipPort): number {
  const now = store.nowMs();
  const views = new Map(store.peers.views().map((v) => [v.id, v]));
  return voters(store).filter((m) => {
    const view = views.get(m.id);
    return m.id === store.id || (view?.up === true && now - view.upSinceMs >= store.times.memberHealthyMs);
  }).length;
}

/** The new member may never start: without it, those that are connected must still be the majority of the larger cluster. As etcd 3.8. */
function checkHealthy(store: MembershipPort): void {
  const before = voters(store).length;
  if (!store.parts.config.strictReconfigCheck || before === 1) return;
  if (healthyVoters(store) < Math.floor((before + 1) / 2) + 1) throw new EtcdError("unhealthy");
}

export interface PromotionPort extends MembershipPort, LeadershipPort {
  readonly raft: Pick<Raft, "progress">;
}

/** On the leader: a learner that has nearly all of the log becomes a voter. */
export async function promote(store: PromotionPort, id: MemberId, context: CallContext): Promise<void> {
  const target = memberOf(store, id);
  if (!target.isLearner) throw new EtcdError("notLearner");
  const progress = store.raft.progress().get(id);
  if (!progress || progress.match < store.status.commit * LEARNER_READY_RATIO) throw new EtcdError("learnerNotReady");
  checkStarted(store, started(store).length + 1, voters(store).length + 1);
  await changeMembers(store, context, { kind: "promote", id });
}
