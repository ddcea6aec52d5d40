import { crc32c, hexId, type MemberId, utf8 } from "../../../../lib/base/index.js";
import { type AnswerInit, type Call, CallKind } from "../../../../lib/wire/gen/trimast-peer.js";
import { EtcdError } from "../../api/index.js";
import type { State } from "../applier.js";
import { SPOT_CHECK_BYTES, SPOT_CHECK_REVISIONS, SPOT_CHECK_UNDECIDED_MAX } from "../limits.js";
import { ALL_MEMBERS, type ComparisonResult, type CorruptionPort, callUntilCaughtUp, compareAllData } from "./corruption.js";

/** Summarizes counters that are equal on all members at the same index. Nearly any divergence in apply changes one of them permanently. */
function hashCounters({ mvcc, auth, members }: State): number {
  const counters = [mvcc.revision(), mvcc.compactRevision(), mvcc.sizeBytes(), mvcc.keyCount(), mvcc.alarms().length, auth.revision];
  return crc32c(utf8([...counters, auth.enabled, ...members.list().map((m) => m.id)].join()));
}

/**
 * Serves a peer's `SpotCheck` with this member's hashes: `hash` covers the requested revisions, and `summary` is the
 * protocol's name for the hash of the counters.
 */
export function serveSpotCheck(state: State, { index, afterRevision, revision }: Call): AnswerInit {
  const { mvcc, appliedIndex } = state;
  if (appliedIndex < index) throw new EtcdError("futureRevision");
  if (mvcc.compactRevision() > afterRevision) throw new EtcdError("compacted");
  const hash = mvcc.hashRevisions({ after: afterRevision, upTo: revision, bytesMax: SPOT_CHECK_BYTES });
  return { index: appliedIndex, summary: hashCounters(state), revision: mvcc.revision(), hash };
}

/**
 * Detects divergence between members. Every few seconds, each member compares its state's counters and a hash of its
 * newest records with those of the others, which costs the same for a store of any size. A member that differs from a
 * majority raises the CORRUPT alarm and stops serving.
 */
export class SpotCheck {
  /** The local member. `CorruptionPort` is the part of its interface that corruption checks use. */
  readonly #member: CorruptionPort;
  readonly #onDiverged: () => void;
  #hasDiverged: boolean;
  #isRunning = false;
  /** The applied index of the last round in which all members responded. */
  #lastCompleteIndex = -1;
  #lastAgreedRevision = 0;
  #undecidedRounds = 0;

  /** `onDiverged` is called in every round while this member's data differs from the majority's. */
  constructor(member: CorruptionPort, onDiverged: () => void) {
    this.#member = member;
    this.#onDiverged = onDiverged;
    // A member that has diverged must stay out of service after a restart.
    this.#hasDiverged = this.#hasOwnCorruptAlarm() && member.state.members.list().length > 1;
  }

  /** True if this member's data differs from that of the majority. */
  get hasDiverged(): boolean {
    return this.#hasDiverged;
  }

  /** Called when a peer connects. It may have been restarted with other data, so the comparison is repeated. */
  linkCameUp(): void {
    this.#lastCompleteIndex = -1;
  }

  async run(): Promise<void> {
    const member = this.#member;
    const { appliedIndex, mvcc } = member.state;
    if (this.#hasDiverged) this.#onDiverged();
    // `hasState` is false while the member's key-value state is lost or is being replaced by a snapshot.
    if (this.#isRunning || !member.hasState || appliedIndex === this.#lastCompleteIndex) return;
    this.#isRunning = true;
    try {
      const revision = mvcc.revision();
      // With an active alarm, compare all data, because the difference may be in an older record.
      const results = [...(this.#hasOwnCorruptAlarm() ? await compareAllData(member) : await this.#compareNewestRecords()).values()];
      // The results are void if a snapshot or a repair replaced the store during the comparison.
      if (member.stopped || !member.hasState || member.mvcc !== mvcc) return;
      if (results.every((result) => result === "same")) this.#lastAgreedRevision = revision;
      const hasMajority = await this.#actOnResults(results);
      if (hasMajority && !results.includes("unknown")) this.#lastCompleteIndex = appliedIndex;
    } finally {
      this.#isRunning = false;
    }
  }

  #hasOwnCorruptAlarm(): boolean {
    const { mvcc, id } = this.#member;
    return mvcc.alarms().some(({ memberId, alarm }) => memberId === id && alarm === "corrupt");
  }

  async #compareNewestRecords(): Promise<ReadonlyMap<MemberId, ComparisonResult>> {
    const member = this.#member;
    const { state, mvcc } = member;
    const others = state.members.list().filter(({ id }) => id !== member.id);
    if (others.length === 0) return new Map();
    const revision = mvcc.revision();
    const afterRevision = Math.min(revision, Math.max(this.#lastAgreedRevision, revision - SPOT_CHECK_REVISIONS, mvcc.compactRevision()));
    const call = { kind: CallKind.SPOT_CHECK, index: state.appliedIndex, afterRevision, revision };
    const [hash, countersHash] = [
      mvcc.hashRevisions({ after: afterRevision, upTo: revision, bytesMax: SPOT_CHECK_BYTES }),
      hashCounters(state),
    ];
    const compareWith = async (id: MemberId): Promise<ComparisonResult> => {
      // Retry for up to an election timeout if the peer lags (`behindMs`), but do not wait if it is unreachable (`awayMs`).
      const response = await callUntilCaughtUp(member, id, call, { awayMs: 0, behindMs: member.parts.config.electionMs });
      if (response === undefined) return "unknown";
      // The hashes of the counters (`summary` in the response) are comparable only if both members are at the same index.
      const isSame =
        response.hash === hash && response.revision >= revision && (response.index !== call.index || response.summary === countersHash);
      return isSame ? "same" : "different";
    };
    return new Map(await Promise.all(others.map(async ({ id }) => [id, await compareWith(id)] as const)));
  }

  /** Raises the alarm if necessary. Returns false if neither the agreeing nor the disagreeing members are a majority. */
  async #actOnResults(results: readonly ComparisonResult[]): Promise<boolean> {
    const member = this.#member;
    const count = (result: ComparisonResult): number => results.filter((each) => each === result).length;
    // `results` covers only the other members, so the cluster has one more.
    const isMajority = (members: number): boolean => members * 2 > results.length + 1;
    const isUndecided = !isMajority(count("same") + 1) && !isMajority(count("different"));
    this.#undecidedRounds = isUndecided && count("different") > 0 ? this.#undecidedRounds + 1 : 0;
    if (isUndecided) {
      // No single member can be blamed, so the alarm is raised for the whole cluster.
      if (this.#undecidedRounds >= SPOT_CHECK_UNDECIDED_MAX)
        await this.#raiseCorruptAlarm(ALL_MEMBERS, "members' data differ, and no majority agrees");
      return false;
    }
    this.#hasDiverged = isMajority(count("different"));
    if (!this.#hasDiverged) return true;
    this.#onDiverged();
    await this.#raiseCorruptAlarm(member.id, "this member's data differs from the majority's: it stops serving");
    return true;
  }

  async #raiseCorruptAlarm(memberId: MemberId, message: string): Promise<void> {
    const member = this.#member;
    if (member.mvcc.alarms().some((active) => active.alarm === "corrupt" && (memberId === ALL_MEMBERS || active.memberId === memberId)))
      return;
    member.parts.host.log.error(message, { id: hexId(member.id), revision: member.mvcc.revision(), fix: "trimast verify" });
    await member.propose({ kind: "alarm", action: "activate", memberId, alarm: "corrupt" }, {});
  }
}
