import { hexId, type MemberId } from "../../../../lib/base/index.js";
import type { Start } from "../../../../lib/wire/gen/trimast-peer.js";
import type { Raft } from "../../../raft/types.js";
import { compareWithRecordedStart, decideAfterDenial, directoryTag, type StartContinuity } from "../../decision/index.js";
import type { DenialReport, Peers } from "../../peer/index.js";
import type { MemberParts } from "../options.js";
import type { ClockPort, StatePort } from "../ports.js";
import type { Times } from "../times.js";
import type { PromiseFile } from "./promise.js";
import { CannotRecover, createEmptiedDirectoryError } from "./refusals.js";

export interface DenialsPort extends ClockPort, Pick<StatePort, "state"> {
  readonly parts: Pick<MemberParts, "config" | "onRule" | "fatal">;
  readonly raft: Pick<Raft, "status" | "floor">;
  readonly peers: Pick<Peers, "views">;
  readonly times: Times;
  readonly hasState: boolean;
  readonly stopped: boolean;
}

export interface DenialsParts {
  readonly promise: PromiseFile;
  /** True if this process created the member's log. */
  readonly isBirth: boolean;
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
export class Denials {
  readonly #member: DenialsPort;
  readonly #deps: DenialsParts;
  /** When each peer from another bootstrap last rejected this member. */
  readonly #deniedAtMs = new Map<MemberId, number>();

  constructor(member: DenialsPort, parts: DenialsParts) {
    this.#member = member;
    this.#deps = parts;
  }

  /** The peers that currently reject this member and come from another bootstrap with the same cluster ID. */
  get peersFromOtherBootstrap(): readonly MemberId[] {
    const sinceMs = this.#member.nowMs() - this.#member.times.answerMs;
    return [...this.#deniedAtMs].flatMap(([id, heardMs]) => (heardMs >= sinceMs ? [id] : []));
  }

  /** True if this member has certainly never acknowledged a client write. After a restart, any unapplied entry could be one. */
  get holdsNothing(): boolean {
    const { state, raft, hasState, parts } = this.#member;
    const { lastIndex } = raft.status();
    // A floor means that the log may have lost entries, which could have been client writes.
    if (raft.floor() !== undefined) return false;
    if (!hasState) return lastIndex === 0;
    if (!this.#deps.isBirth && lastIndex > state.appliedIndex) return false;
    const { mvcc, auth, members } = state;
    const areFounders = members.list().every(({ id }) => parts.config.initialMembers.some((founder) => founder.id === id));
    const isUnwritten = mvcc.revision() === FIRST_REVISION && auth.revision === FIRST_REVISION && [...mvcc.leases()].length === 0;
    return isUnwritten && areFounders && members.removed().length === 0;
  }

  compareStart(id: MemberId, start: Start | undefined): StartContinuity {
    return start === undefined ? "unknown" : compareWithRecordedStart(this.#deps.promise.record.peers.get(id), start);
  }

  handleDenial(from: MemberId, { start, seenTag }: DenialReport): void {
    const { parts, state, hasState, stopped } = this.#member;
    const { promise, halt } = this.#deps;
    if (stopped) return;
    const isListed = !hasState || state.members.get(from) !== undefined;
    const hasSeenThisDirectory = seenTag === directoryTag(promise.record.nonces[0] ?? 0);
    const decision = decideAfterDenial({
      witness: this.compareStart(from, start),
      hasSeenThisDirectory,
      isListed,
      holdsNothing: this.holdsNothing,
    });
    parts.onRule?.(decision.rule);
    if (decision.kind === "goOn") return this.#recordOtherBootstrap(from);
    const isEmptied = decision.rule === "ranBefore";
    const why = `member ${hexId(from)} has seen a later start of this directory`;
    const error = isEmptied ? createEmptiedDirectoryError(parts.config) : new CannotRecover("oldCopy", why, parts.config);
    halt();
    // `isRetired` prevents all later startups. `isStartDenied` makes the next boot reuse this counter and nonce, so
    // that it is rejected again.
    const stored = decision.isFinal ? { isRetired: true, wasEmptied: isEmptied } : { isStartDenied: true };
    promise.update(stored).then(() => parts.fatal(error), parts.fatal);
  }

  /**
   * Once every peer has accepted this boot, the next one must increment the counter again. Otherwise a copy of the
   * directory would go undetected.
   */
  linkCameUp(): void {
    if (this.#deps.promise.record.isStartDenied && this.#member.peers.views().every(({ up }) => up)) this.#recordDenial(false);
  }

  #recordOtherBootstrap(from: MemberId): void {
    if (this.#deniedAtMs.has(from) || this.#deniedAtMs.size < TRACKED_PEERS_MAX) this.#deniedAtMs.set(from, this.#member.nowMs());
    if (!this.#deps.promise.record.isStartDenied) this.#recordDenial(true);
  }

  #recordDenial(isStartDenied: boolean): void {
    const { promise, halt } = this.#deps;
    promise.update({ isStartDenied }).catch((error: unknown) => {
      halt();
      this.#member.parts.fatal(error);
    });
  }
}
