import { hexId, type MemberId } from "../../../../lib/base/index.ts";
import type { Start as Boot } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { Raft } from "../../../raft/types.ts";
import { type BootContinuity, compareWithRecordedBoot, decideAfterRejection, directoryTag } from "../../decision/index.ts";
import type { Peers, RejectionReport } from "../../peer/index.ts";
import type { MemberDeps } from "../options.ts";
import type { ClockPort, StatePort } from "../ports.ts";
import type { MemberTimeouts } from "../timeouts.ts";
import type { HardStateFile, HardStateRecord } from "./hard-state-file.ts";
import { CannotRecover, createWipedDirectoryError } from "./refusals.ts";

// Decides whether a store member must stop after a peer has rejected its handshake.
//
// Each boot (process start) of a member has a counter and a random nonce. The member sends both in its handshakes, and its peers record
// them. A peer rejects a boot that conflicts with its record. There are two possible causes:
// - This member's data directory was wiped or replaced by an old copy. The member may have forgotten its Raft votes, and must stop.
// - The peer belongs to a second cluster, which members without their disks have bootstrapped. IDs are derived from flags, so that
//   cluster has the same cluster ID and member IDs. This member has the real data, and keeps running.
//
// A restart must not undo a rejection, so one of two flags is stored in the hard state file, next to the Raft term and vote:
// - `isRetired` is set if this member's directory is clearly the wrong one. The member never starts from that directory again.
// - `wasBootRejected` is set in all other cases, even if the member keeps running. The next boot then reuses this boot's counter and
//   nonce. Otherwise each restart would raise the counter, until the peer no longer recognized an outdated directory.

/** The parts of the local store member that the handler uses. */
export interface RejectedMember extends ClockPort, Pick<StatePort, "state"> {
  /** `onRule` tells tests which rule has decided. `fatal` reports the error with which the member stops. */
  readonly parts: Pick<MemberDeps, "config" | "onRule" | "fatal">;
  /** `floor()` returns a value only while the log may be missing entries that this member has acknowledged, for example after damage. */
  readonly raft: Pick<Raft, "status" | "floor">;
  /** `views()` returns the state of the connection to each peer. */
  readonly peers: Pick<Peers, "views">;
  readonly times: MemberTimeouts;
  /** False while the member has no key-value state, because the state was lost or is being replaced by a snapshot. */
  readonly hasState: boolean;
  readonly stopped: boolean;
}

export interface RejectionHandlerDeps {
  readonly hardStateFile: HardStateFile;
  /** True if this process created the member's log. */
  readonly isFirstBoot: boolean;
  /** Closes all peer connections, and stops the Raft loop. */
  readonly halt: () => void;
}

/** The value of both the MVCC revision and the auth revision before the first write. */
const FIRST_REVISION = 1;
const TRACKED_PEERS_MAX = 16;

export class HandshakeRejectionHandler {
  readonly #member: RejectedMember;
  readonly #deps: RejectionHandlerDeps;
  /** When each peer from a second cluster last rejected this member. */
  readonly #rejectedAtMs = new Map<MemberId, number>();

  constructor(member: RejectedMember, deps: RejectionHandlerDeps) {
    this.#member = member;
    this.#deps = deps;
  }

  /** The peers that currently reject this member because they belong to a second cluster with the same IDs. */
  get peersFromOtherBootstrap(): readonly MemberId[] {
    const handshakeTimeoutMs = this.#member.times.answerMs;
    const sinceMs = this.#member.nowMs() - handshakeTimeoutMs;
    return [...this.#rejectedAtMs].flatMap(([id, rejectedAtMs]) => (rejectedAtMs >= sinceMs ? [id] : []));
  }

  /** True if it is certain that this member has never acknowledged a client write. Such a member loses nothing by stopping. */
  get hasNoClientWrites(): boolean {
    const { state, raft, hasState, parts } = this.#member;
    const { lastIndex } = raft.status();
    // An entry that the log has lost could have been a client write.
    if (raft.floor() !== undefined) return false;
    if (!hasState) return lastIndex === 0;
    // After a restart, any log entry that has not been applied yet could be a client write.
    if (!this.#deps.isFirstBoot && lastIndex > state.appliedIndex) return false;

    const { mvcc, auth, members } = state;
    const hasInitialMembership = members.list().every(({ id }) => parts.config.initialMembers.some((initial) => initial.id === id));
    const isUnwritten = mvcc.revision() === FIRST_REVISION && auth.revision === FIRST_REVISION && [...mvcc.leases()].length === 0;
    return isUnwritten && hasInitialMembership && members.removed().length === 0;
  }

  /** Checks whether a peer's boot is consistent with the last boot that this member has recorded for that peer. */
  compareBoot(id: MemberId, boot: Boot | undefined): BootContinuity {
    return boot === undefined ? "unknown" : compareWithRecordedBoot(this.#deps.hardStateFile.record.peerBoots.get(id), boot);
  }

  handleRejection(from: MemberId, { start: boot, recordedDirectoryTag }: RejectionReport): void {
    const { parts, state, hasState, stopped } = this.#member;
    const { hardStateFile, halt } = this.#deps;
    if (stopped) return;

    // Without its state, this member has no member list, and assumes that the peer is on it.
    const isPeerAMember = !hasState || state.members.get(from) !== undefined;
    // `nonces` has the nonces of the recent boots, newest first.
    const [currentNonce = 0] = hardStateFile.record.nonces;
    // Part of every nonce is a tag that identifies the data directory. The peer reports the tag that it has recorded for this member.
    const hasSeenThisDirectory = recordedDirectoryTag === directoryTag(currentNonce);
    const decision = decideAfterRejection({
      peerContinuity: this.compareBoot(from, boot),
      hasSeenThisDirectory,
      isPeerAMember,
      hasNoClientWrites: this.hasNoClientWrites,
    });
    parts.onRule?.(decision.rule);
    if (decision.kind === "keepRunning") return this.#recordPeerOfSecondCluster(from);

    const wasWiped = decision.rule === "directoryWiped";
    const why = `member ${hexId(from)} has seen this member run with newer data`;
    const error = wasWiped ? createWipedDirectoryError(parts.config) : new CannotRecover("oldCopy", why, parts.config);
    halt();

    const persistedOutcome: Partial<HardStateRecord> = decision.isPermanent ? { isRetired: true, wasWiped } : { wasBootRejected: true };
    hardStateFile.update(persistedOutcome).then(() => parts.fatal(error), parts.fatal);
  }

  /** Halts the member, and keeps it from starting in this directory again. The caller has checked `hasNoClientWrites`. */
  retireWipedDirectory(): Promise<void> {
    this.#deps.halt();
    return this.#deps.hardStateFile.update({ isRetired: true, wasWiped: true });
  }

  /**
   * Called when a peer connects. It clears `wasBootRejected` once every peer has accepted this boot. If the flag stayed set, the next boot
   * would reuse the counter and nonce, and peers could not tell the data directory from a copy that was taken now.
   */
  linkCameUp(): void {
    const areAllPeersConnected = (): boolean => this.#member.peers.views().every(({ up }) => up);
    if (this.#deps.hardStateFile.record.wasBootRejected && areAllPeersConnected()) this.#persistWasBootRejected(false);
  }

  #recordPeerOfSecondCluster(from: MemberId): void {
    if (this.#rejectedAtMs.has(from) || this.#rejectedAtMs.size < TRACKED_PEERS_MAX) this.#rejectedAtMs.set(from, this.#member.nowMs());
    if (!this.#deps.hardStateFile.record.wasBootRejected) this.#persistWasBootRejected(true);
  }

  #persistWasBootRejected(wasBootRejected: boolean): void {
    const { hardStateFile, halt } = this.#deps;
    hardStateFile.update({ wasBootRejected }).catch((error: unknown) => {
      halt();
      this.#member.parts.fatal(error);
    });
  }
}
