import { check, type Index, NO_MEMBER, unreachable, verify } from "../../lib/base/index.ts";
import { electorateOf, onLeaderGone } from "./election.ts";
import { clearReachedFloor } from "./floor.ts";
import { onSnapshotInstalled } from "./follower.ts";
import { checkConfig } from "./limits.ts";
import { RaftLog } from "./log.ts";
import { onStateLost } from "./lost-state.ts";
import { onCommitAdvanced, onCommitPersisted, onMembershipApplied, sortedMembership, tryLeave } from "./membership.ts";
import { Outbox } from "./outbox.ts";
import { describeProgress, paceOf } from "./progress.ts";
import { onPropose, proposeHeld, sendForwarded } from "./proposals.ts";
import { askRead, openRound } from "./reads.ts";
import { onTransfer, receive } from "./receive.ts";
import {
  advanceCommit,
  onPeerUnreachable,
  onSnapshotSent,
  recentlyHeard,
  sendAppends,
  sendHeartbeats,
  tryHandOver,
} from "./replication.ts";
import { resetRandomizedElectionTimeout, retryDelay, stepDown } from "./roles.ts";
import { type Faults, isAlone, isVoter, type Leading, mayApply, type State } from "./state.ts";
import { runTimers, ticksUntilDeadline } from "./timers.ts";
import type { Effects, HardState, Raft, RaftConfig, RaftEvent, RaftStart, RaftStatus, Role } from "./types.ts";

/**
 * The manual.
 *
 * `createRaft` makes a member from its persisted state; `stepAll` takes the events of one loop turn and returns the resulting
 * work. The core does nothing between steps. Call `stepAll([])` once after the start: after a restart there are committed entries
 * to apply, and a single voter, or the first member of a new cluster, campaigns at once.
 *
 * Events
 * - `tick`: due when `ticksUntilDeadline()` has passed, with the ticks since the last one. All ticks of a batch are counted before
 *   its other events, whatever their order. So pass waiting messages in the same batch: otherwise a pause of this process looks
 *   like a silence of its peers.
 * - `receive`: a message as it arrived. Late, repeated, reordered and wrong ones are fine.
 * - `propose`: an entry that is not in `refused` was appended (at the leader) or sent to the leader once. It may still be lost when
 *   the leader changes; only `apply` confirms it. An entry that was sent in term T is certainly lost once an entry of a later term
 *   is applied before it.
 * - `persisted`: a `persist` was synced, with index and term of its last entry. Not needed for one without entries.
 * - `commitPersisted`: with `syncsChanges`, a `persist` that has `reportsCommit` was synced. Nothing is applied until then.
 * - The founders of a cluster start from a snapshot (index 1 will do) that contains the first membership; a member that joins later
 *   starts empty and is sent one. If founders started at index 0, a joining member could replay the log onto an empty membership.
 * - `membershipApplied`: for each membership entry in `apply` (null when it was refused), before the `applied` that covers it.
 * - `applied`: the last applied index. At most `applyBytesMax` are in `apply` and not applied yet; the rest follows as this moves.
 * - `compact`: a durable checkpoint covers everything up to this index. Never beyond `applied`.
 * - `receive` of a `snapshot`: when its data is complete. If it is needed, the step returns `installSnapshot`: replace the state,
 *   start the log after the snapshot with that step's hard state and commit = the snapshot's index, then report
 *   `snapshotInstalled`. Until then nothing is applied, appended or acknowledged.
 * - `stateLost`: the state machine is damaged. A leader hands over; the member asks for a snapshot. If its log continues that snapshot,
 *   `keepsLog` comes with `installSnapshot`: replace only the state.
 * - `connectionLost`: our connection to a peer closed. `unreachable`: a message to it was dropped.
 * - `leaderSilent`: the host suspects the leader before the election timeout. A wrong suspicion costs at most an election.
 * - `diskStalled`, `roundTrip`: what the host knows of its disk and its links. Neither is needed for safety.
 * - `snapshotSent`: a transfer from `sendSnapshots` ended, successfully or not; until then that peer gets no entries.
 *
 * Effects
 * - `persist` goes to the log in the order of the steps; its entries replace everything in the log from their first index on.
 *   Without `mustSync` only the commit index changed, which is a hint for the next start: written at most once a heartbeat.
 *   Its `floor` is stored outside the log. A host that finds entries missing at a start passes a floor itself (floor.ts).
 * - `sendNow` may be sent at once, `sendAfterPersist` when this and every earlier `persist` is durable, even if this step has none.
 * - `apply` is committed, in order, and durable here too: a checkpoint of the applied state can never run ahead of the log.
 * - `reads` may be served once `applied` has reached their index; `readsRefused` may be tried again with a new number.
 * - A removed leader keeps leading until a majority of the others knows of its removal: stop it when its role is follower.
 * - `status` when role, term or leader changed. `decisions` say why (decisions.ts), and need not be acted on.
 *
 * A step's effects result from all of its events together: carry out all of them.
 */
export function createCore(config: RaftConfig, start: RaftStart, faults: Faults): Required<Raft> {
  checkConfig(config);
  const s = startState(config, start, faults);
  const stepAll = (events: readonly RaftEvent[]): Effects => stepState(s, events);
  return {
    step: (event) => stepAll([event]),
    stepAll,
    status: () => statusOf(s),
    ticksUntilDeadline: () => ticksUntilDeadline(s),
    membership: () => s.membership,
    electorate: () => electorateOf(s),
    progress: () =>
      new Map(s.role.kind === "leader" ? [...s.role.peers].map(([id, peer]) => [id, describeProgress(peer, recentlyHeard(s, peer))]) : []),
    firstIndex: () => (s.log.base + 1) as ReturnType<Raft["firstIndex"]>,
    termAt: (at) => s.log.termAt(at),
    floor: () => s.floor,
  };
}

/** @internal The model checker calls this and `startState`, because it compares states. */
export function stepState(s: State, events: readonly RaftEvent[]): Effects {
  const { committed } = s.log;
  for (const event of events) if (event.kind === "tick") pass(s, event.ticks);
  for (const event of events) on(s, event);
  runTimers(s);
  return finish(s, committed);
}

/** @internal */
export function startState(config: RaftConfig, start: RaftStart, faults: Faults): State {
  const log = new RaftLog(start.snapshot, start.entries, start.hardState.commit, start.applied);
  const { term, vote } = start.hardState;
  check(term >= log.lastTerm, `the disk remembers term ${term} but the log has term ${log.lastTerm}`);
  const s: State = {
    id: config.id,
    config,
    faults,
    log,
    out: new Outbox(),
    now: 0,
    term,
    vote,
    leader: NO_MEMBER,
    role: { kind: "follower" },
    membership: sortedMembership(start.snapshot.membership),
    campaignAt: 0,
    electionTimeoutTicks: config.electionTicks,
    heardAt: 0,
    noVotesBefore: config.leaseReads && !start.firstStart ? config.electionTicks : 0,
    lostElections: 0,
    verified: log.committed,
    installing: null,
    isStateLost: start.isStateLost ?? false,
    isDiskStalled: false,
    roundTripTicks: 0,
    floor: start.floor,
    floorWriteDue: false,
    floorRequest: { context: 0, notBefore: 0 },
    logEndAtStepDown: undefined,
    forwardedReads: new Set(),
    round: 0,
    written: { term, vote, commit: log.committed },
    commitWriteDue: false,
    commitSync: null,
    reported: { role: "follower", term, leader: NO_MEMBER, commit: log.committed, lastIndex: log.last },
  };
  resetRandomizedElectionTimeout(s);
  // A new cluster has no leader: the lowest id campaigns without waiting for an election timeout. Only one member does so, or the vote
  // would split.
  const first = start.firstStart && s.membership.voters[0] === s.id;
  if (first || isAlone(s)) s.campaignAt = 0;
  else if (start.returning === true && !config.leaseReads) s.campaignAt = retryDelay(s, 1) + rankOf(s) * config.staggerTicks;
  return s;
}

/**
 * Orders the campaigns of members that restart together. A restarted member need not wait for an election timeout either: it asks for
 * pre-votes, and a member that still hears from a leader refuses.
 */
const rankOf = (s: State): number => Math.max(0, s.membership.voters.indexOf(s.id));

function pass(s: State, ticks: number): void {
  check(ticks >= 0, "time does not run backwards");
  s.now += ticks;
}

function on(s: State, event: RaftEvent): void {
  switch (event.kind) {
    case "tick":
      return;
    case "receive":
      return receive(s, event.message);
    case "propose":
      return onPropose(s, event.entries);
    case "persisted":
      return onPersisted(s, event);
    case "commitPersisted":
      return onCommitPersisted(s, event.commit);
    case "applied":
      return s.log.appliedTo(event.index);
    case "membershipApplied":
      return onMembershipApplied(s, event.index, event.change);
    case "snapshotInstalled":
      return onSnapshotInstalled(s, event.snapshot);
    case "stateLost":
      return onStateLost(s);
    case "compact":
      return s.log.compact(event.index);
    case "readIndex":
      return askRead(s, event.context);
    case "transferLeadership":
      return onTransfer(s, event);
    case "roundTrip":
      s.roundTripTicks = Math.min(event.ticks, s.config.electionTicks);
      return;
    case "diskStalled":
      s.isDiskStalled = event.isStalled;
      return;
    case "connectionLost":
      onLeaderGone(s, event.peer, "connectionClosed");
      withPeer(s, event.peer, (peer) => Object.assign(peer, { pace: paceOf(s.config) }));
      return withPeer(s, event.peer, onPeerUnreachable);
    case "leaderSilent":
      return onLeaderGone(s, event.peer, "suspected");
    case "unreachable":
      return withPeer(s, event.peer, onPeerUnreachable);
    case "snapshotSent":
      return withPeer(s, event.peer, (peer) => onSnapshotSent(s, peer, event.outcome));
    default:
      return unreachable(event);
  }
}

function withPeer(s: State, id: State["id"], act: (peer: Parameters<typeof onPeerUnreachable>[0]) => void): void {
  const peer = s.role.kind === "leader" ? s.role.peers.get(id) : undefined;
  if (peer !== undefined) act(peer);
}

function onPersisted(s: State, event: Extract<RaftEvent, { kind: "persisted" }>): void {
  if (!s.log.persistedTo(event.index, event.term, { ignoreTerm: s.faults.persistedWithoutTerm === true })) return;
  if (s.role.kind !== "leader") return;
  if (event.index >= s.role.opened) s.role.termDurable = true;
  if (isVoter(s, s.id)) advanceCommit(s, s.role);
}

/** Turns what the events did into one batch of work. */
function finish(s: State, committedBefore: Index): Effects {
  sendForwarded(s);
  if (s.role.kind === "leader") finishLeading(s, s.role);
  sendAcknowledgement(s);
  clearReachedFloor(s);
  if (s.log.committed > committedBefore) onCommitAdvanced(s, committedBefore);
  const persist = withFloor(s, withCommitSync(s, takePersist(s)));
  const apply = mayApply(s) ? s.log.deliver(s.config.limits.applyBytesMax) : [];
  check(s.role.kind !== "leader" || s.leader === s.id, "a leader that follows another");
  s.log.checkMarks();
  verify("raft: every entry's term is ours at most", () => s.log.lastTerm <= s.term);
  return s.out.take({ persist, apply, status: takeStatus(s) });
}

function finishLeading(s: State, leading: Leading): void {
  tryLeave(s, leading);
  if (s.role !== leading) return;
  // The handover did not succeed in time.
  if (s.isStateLost && leading.transfer === null) return stepDown(s, "stateLost");
  proposeHeld(s, leading);
  sendAppends(s, leading);
  tryHandOver(s, leading);
  const roundOpened = openRound(s, leading);
  if (leading.heartbeatDue) sendHeartbeats(s, leading, { timed: true });
  else if (roundOpened) sendHeartbeats(s, leading, { timed: false });
  leading.heartbeatDue = false;
}

function sendAcknowledgement(s: State): void {
  const { ack } = s.out;
  s.out.ack = null;
  // If the leader or the term changed within this step, drop the acknowledgement: the new leader did not ask for it, and its entries may
  // have replaced the acknowledged ones.
  if (ack === null || ack.to !== s.leader || ack.term !== s.term || s.role.kind !== "follower") return;
  const message = { kind: "appendAccepted", from: s.id, to: ack.to, term: s.term, match: ack.match } as const;
  if (s.faults.ackBeforePersist === true) s.out.send(message);
  else s.out.sendAfterPersist(message);
}

function takePersist(s: State): Effects["persist"] {
  const entries = s.log.takeUnwritten();
  // While a snapshot is being installed, the disk still holds the old log: a commit index beyond its end would make that log refuse to
  // open.
  const commit = s.installing === null ? s.log.committed : s.written.commit;
  const promised = s.term !== s.written.term || s.vote !== s.written.vote;
  const mustSync = promised || entries.length > 0;
  const moved = commit !== s.written.commit;
  if (!mustSync && !(moved && s.commitWriteDue)) return null;
  s.commitWriteDue = false;
  if (!promised && !moved) return { entries, hardState: null, mustSync };
  s.written = { term: s.term, vote: s.vote, commit } satisfies HardState;
  return { entries, hardState: s.written, mustSync };
}

function withCommitSync(s: State, persist: Effects["persist"]): Effects["persist"] {
  if (s.commitSync === null || s.commitSync.isRequested || s.installing !== null) return persist;
  s.commitSync.isRequested = true;
  s.written = { term: s.term, vote: s.vote, commit: s.log.committed };
  return { entries: persist?.entries ?? [], hardState: s.written, mustSync: true, reportsCommit: true };
}

function withFloor(s: State, persist: Effects["persist"]): Effects["persist"] {
  if (!s.floorWriteDue) return persist;
  s.floorWriteDue = false;
  return { entries: [], hardState: null, ...persist, mustSync: true, floor: s.floor ?? null };
}

function takeStatus(s: State): RaftStatus | null {
  const { reported } = s;
  if (reported.role === s.role.kind && reported.term === s.term && reported.leader === s.leader) return null;
  s.reported = statusOf(s);
  return s.reported;
}

function statusOf(s: State): RaftStatus {
  const role: Role = s.role.kind;
  return { role, term: s.term, leader: s.leader, commit: s.log.committed, lastIndex: s.log.last };
}
