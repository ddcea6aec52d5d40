import { crc32c, hexId, type MemberId, majority, utf8 } from "../../../../lib/base/index.ts";
import { type AnswerInit, type Call, CallKind } from "../../../../lib/wire/gen/trimast-peer.ts";
import { EtcdError } from "../../api/index.ts";
import type { State } from "../applier.ts";
import { SPOT_CHECK_BYTES, SPOT_CHECK_REVISIONS, SPOT_CHECK_UNDECIDED_MAX } from "../limits.ts";
import { ALL_MEMBERS, type ComparisonResult, type CorruptionPort, callUntilCaughtUp, compareAllData } from "./corruption.ts";

// Detects store members whose data has diverged. Every few seconds, each member runs a round in which it compares two checksums with
// those of each peer. `hash` covers the newest records, and `summary` covers counters such as the number of keys. A round therefore
// costs the same for a store of any size.
//
// The result for each peer is "same", "different" or "unknown" (no usable response). Together, the results give the round's verdict:
// - If this member agrees with a majority, it serves clients.
// - If it differs from a majority, it raises etcd's CORRUPT alarm for itself and stops serving.
// - Otherwise the round is undecided. If a difference stays undecided for several rounds, the alarm is raised for the whole cluster.

/** These counters are equal on all members at the same index. Nearly any divergence in apply changes one of them permanently. */
function summarizeCounters({ mvcc, auth, members }: State): number {
  const counters = [mvcc.revision(), mvcc.compactRevision(), mvcc.sizeBytes(), mvcc.keyCount(), mvcc.alarms().length, auth.revision];
  return crc32c(utf8([...counters, auth.enabled, ...members.list().map((m) => m.id)].join()));
}

/**
 * Responds to a peer's spot check with this member's checksums. `index` is the peer's applied index, and the hash covers the revisions
 * after `afterRevision` up to `revision`.
 */
export function serveSpotCheck(state: State, { index, afterRevision, revision }: Call): AnswerInit {
  const { mvcc, appliedIndex } = state;
  if (appliedIndex < index) throw new EtcdError("futureRevision");
  if (mvcc.compactRevision() > afterRevision) throw new EtcdError("compacted");
  const hash = mvcc.hashRevisions({ after: afterRevision, upTo: revision, bytesMax: SPOT_CHECK_BYTES });
  return { index: appliedIndex, summary: summarizeCounters(state), revision: mvcc.revision(), hash };
}

export class SpotCheck {
  /** The local member, narrowed to the interface that corruption checks need. */
  readonly #member: CorruptionPort;
  readonly #onDiverged: () => void;
  #hasDiverged: boolean;
  #isRunning = false;
  /** The applied index of the last decided round in which all peers responded. Rounds are skipped while the member stays at this index. */
  #fullyCheckedIndex: number | undefined;
  /** The revision of the last round in which all peers agreed with this member. Later rounds hash only newer records. */
  #lastAgreedRevision = 0;
  /** The number of consecutive rounds that found a difference, but no majority on either side. */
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

  /** The peer may have been restarted with other data, so the comparison is repeated. */
  onPeerConnected(): void {
    this.#fullyCheckedIndex = undefined;
  }

  /** Runs one round. */
  async run(): Promise<void> {
    const member = this.#member;
    const { appliedIndex, mvcc } = member.state;
    if (this.#hasDiverged) this.#onDiverged();
    // `hasState` is false while the member's data is lost or being replaced.
    if (this.#isRunning || !member.hasState || appliedIndex === this.#fullyCheckedIndex) return;

    this.#isRunning = true;
    try {
      const revision = mvcc.revision();
      // With an active alarm, compare all data, because the difference may be in an older record.
      const resultsByPeer = this.#hasOwnCorruptAlarm() ? await compareAllData(member) : await this.#compareNewestRecords();
      // The results are void if a snapshot or a repair replaced the store during the comparison.
      if (member.stopped || !member.hasState || member.mvcc !== mvcc) return;

      const results = [...resultsByPeer.values()];
      if (results.every((result) => result === "same")) this.#lastAgreedRevision = revision;

      const verdict = judgeResults(results);
      await this.#actOnVerdict(verdict, results);
      if (verdict !== "undecided" && !results.includes("unknown")) this.#fullyCheckedIndex = appliedIndex;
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

    // Hash the last SPOT_CHECK_REVISIONS revisions, except those that are already agreed on or compacted.
    const revision = mvcc.revision();
    const skippedUpTo = Math.max(revision - SPOT_CHECK_REVISIONS, this.#lastAgreedRevision, mvcc.compactRevision());
    const afterRevision = Math.min(revision, skippedUpTo);
    const call = { kind: CallKind.SPOT_CHECK, index: state.appliedIndex, afterRevision, revision };
    const hash = mvcc.hashRevisions({ after: afterRevision, upTo: revision, bytesMax: SPOT_CHECK_BYTES });
    const summary = summarizeCounters(state);

    const compareWith = async (id: MemberId): Promise<ComparisonResult> => {
      const waits = { waitIfUnreachableMs: 0, waitIfLaggingMs: member.parts.config.electionMs };
      const response = await callUntilCaughtUp(member, id, call, waits);
      if (response === undefined) return "unknown";

      // The peer has applied at least as many entries as this member, so a lower revision means that it is missing writes.
      const recordsDiffer = response.hash !== hash || response.revision < revision;
      // The counters are comparable only if both members are at the same index.
      const countersDiffer = response.index === call.index && response.summary !== summary;
      return recordsDiffer || countersDiffer ? "different" : "same";
    };
    return new Map(await Promise.all(others.map(async ({ id }) => [id, await compareWith(id)] as const)));
  }

  async #actOnVerdict(verdict: Verdict, results: readonly ComparisonResult[]): Promise<void> {
    if (verdict === "undecided") {
      this.#undecidedRounds = results.includes("different") ? this.#undecidedRounds + 1 : 0;
      // No single member can be blamed, so the alarm is raised for the whole cluster.
      if (this.#undecidedRounds >= SPOT_CHECK_UNDECIDED_MAX)
        await this.#raiseCorruptAlarm(ALL_MEMBERS, "members' data differ, and no majority agrees");
      return;
    }

    this.#undecidedRounds = 0;
    this.#hasDiverged = verdict === "differsFromMajority";
    if (!this.#hasDiverged) return;
    this.#onDiverged();
    await this.#raiseCorruptAlarm(this.#member.id, "this member's data differs from the majority's: it stops serving");
  }

  async #raiseCorruptAlarm(memberId: MemberId, message: string): Promise<void> {
    const member = this.#member;
    const corruptAlarms = member.mvcc.alarms().filter(({ alarm }) => alarm === "corrupt");
    // Any CORRUPT alarm makes one for the whole cluster redundant.
    const isAlreadyRaised = corruptAlarms.some((active) => memberId === ALL_MEMBERS || active.memberId === memberId);
    if (isAlreadyRaised) return;

    member.parts.host.log.error(message, { id: hexId(member.id), revision: member.mvcc.revision(), fix: "trimast verify" });
    await member.propose({ kind: "alarm", action: "activate", memberId, alarm: "corrupt" }, /* call context */ {});
  }
}

type Verdict = "agreesWithMajority" | "differsFromMajority" | "undecided";

function judgeResults(peerResults: readonly ComparisonResult[]): Verdict {
  // This member counts too, and agrees with itself.
  const results: readonly ComparisonResult[] = [...peerResults, "same"];
  const hasMajority = (result: ComparisonResult): boolean => results.filter((each) => each === result).length >= majority(results.length);
  if (hasMajority("same")) return "agreesWithMajority";
  return hasMajority("different") ? "differsFromMajority" : "undecided";
}
