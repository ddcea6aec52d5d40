import { hexId, type MemberId } from "../../../../lib/base/index.js";
import type { Start } from "../../../../lib/wire/gen/trimast-peer.js";
import type { Raft } from "../../../raft/types.js";
import { type BootContinuity, compareWithRecordedBoot, decideAfterRejection, directoryTag } from "../../decision/index.js";
import type { Peers, RejectionReport } from "../../peer/index.js";
import type { MemberDeps } from "../options.js";
import type { ClockPort, StatePort } from "../ports.js";
import type { MemberTimeouts } from "../timeouts.js";
import type { HardStateFile } from "./hard-state-file.js";
import { CannotRecover, createWipedDirectoryError } from "./refusals.js";

export interface RejectedMember extends ClockPort, Pick<StatePort, "state"> {
  readonly parts: Pick<MemberDeps, "config" | "onRule" | "fatal">;
  readonly raft: Pick<Raft, "status" | "floor">;
  readonly peers: Pick<Peers, "views">;
  readonly times: MemberTimeouts;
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

/** The revision of a store, and that of its users and roles, before the first write. */
const FIRST_REVISION = 1;
const TRACKED_PEERS_MAX = 16;

/**
 * Handles a peer's rejection of this member's handshake. Every boot of a member has a counter and a random nonce, which
 * peers record. If a peer's record conflicts with this boot, the data directory was probably wiped or replaced by an
 * old copy. The member may then have forgotten Raft votes, and must stop. The outcome is persisted next to the term and
 * vote.
 */
export class HandshakeRejectionHandler {
  readonly #member: RejectedMember;
  readonly #deps: RejectionHandlerDeps;
  /** When each peer from another bootstrap last rejected this member. */
  readonly #rejectedAtMs = new Map<MemberId, number>();

  constructor(member: RejectedMember, deps: RejectionHandlerDeps) {
    this.#member = member;
    this.#deps = deps;
  }

  /** The peers that currently reject this member and come from another bootstrap with the same cluster ID. */
  get peersFromOtherBootstrap(): readonly MemberId[] {
    const sinceMs = this.#member.nowMs() - this.#member.times.answerMs;
    return [...this.#rejectedAtMs].flatMap(([id, rejectedAtMs]) => (rejectedAtMs >= sinceMs ? [id] : []));
  }

  /** True if this member has certainly never acknowledged a client write. After a restart, any unapplied entry could be one. */
  get hasNoClientWrites(): boolean {
    const { state, raft, hasState, parts } = this.#member;
    const { lastIndex } = raft.status();
    // A floor means that the log may have lost entries, which could have been client writes.
    if (raft.floor() !== undefined) return false;
    if (!hasState) return lastIndex === 0;
    if (!this.#deps.isFirstBoot && lastIndex > state.appliedIndex) return false;
    const { mvcc, auth, members } = state;
    const hasInitialMembership = members.list().every(({ id }) => parts.config.initialMembers.some((initial) => initial.id === id));
    const isUnwritten = mvcc.revision() === FIRST_REVISION && auth.revision === FIRST_REVISION && [...mvcc.leases()].length === 0;
    return isUnwritten && hasInitialMembership && members.removed().length === 0;
  }

  compareBoot(id: MemberId, boot: Start | undefined): BootContinuity {
    return boot === undefined ? "unknown" : compareWithRecordedBoot(this.#deps.hardStateFile.record.peers.get(id), boot);
  }

  handleRejection(from: MemberId, { start: boot, seenTag }: RejectionReport): void {
    const { parts, state, hasState, stopped } = this.#member;
    const { hardStateFile, halt } = this.#deps;
    if (stopped) return;
    const isPeerAMember = !hasState || state.members.get(from) !== undefined;
    // Part of every nonce is a tag that identifies the data directory. `seenTag` is the one in the peer's record of this member.
    const hasSeenThisDirectory = seenTag === directoryTag(hardStateFile.record.nonces[0] ?? 0);
    const decision = decideAfterRejection({
      peerContinuity: this.compareBoot(from, boot),
      hasSeenThisDirectory,
      isPeerAMember,
      hasNoClientWrites: this.hasNoClientWrites,
    });
    parts.onRule?.(decision.rule);
    // The member keeps running if the peer comes from a second bootstrap of the cluster. Otherwise it must stop.
    if (decision.kind === "goOn") return this.#recordOtherBootstrap(from);
    const wasWiped = decision.rule === "ranBefore";
    const why = `member ${hexId(from)} has seen a later start of this directory`;
    const error = wasWiped ? createWipedDirectoryError(parts.config) : new CannotRecover("oldCopy", why, parts.config);
    halt();
    // If the evidence is conclusive (`isFinal`), `isRetired` prevents all later startups. Otherwise `isStartDenied` makes
    // the next boot reuse this counter and nonce, so that the peer rejects it again.
    const persistedOutcome = decision.isFinal ? { isRetired: true, wasEmptied: wasWiped } : { isStartDenied: true };
    hardStateFile.update(persistedOutcome).then(() => parts.fatal(error), parts.fatal);
  }

  /**
   * Called when a peer connects. Once every peer has accepted this boot, the next one must increment the counter again.
   * Otherwise a copy of the directory would go undetected.
   */
  linkCameUp(): void {
    if (this.#deps.hardStateFile.record.isStartDenied && this.#member.peers.views().every(({ up }) => up)) this.#setBootRejected(false);
  }

  #recordOtherBootstrap(from: MemberId): void {
    if (this.#rejectedAtMs.has(from) || this.#rejectedAtMs.size < TRACKED_PEERS_MAX) this.#rejectedAtMs.set(from, this.#member.nowMs());
    if (!this.#deps.hardStateFile.record.isStartDenied) this.#setBootRejected(true);
  }

  #setBootRejected(isStartDenied: boolean): void {
    const { hardStateFile, halt } = this.#deps;
    hardStateFile.update({ isStartDenied }).catch((error: unknown) => {
      halt();
      this.#member.parts.fatal(error);
    });
  }
}
