import { buildAdvice, type DiskContents, type MemberScan, planStartup, type StartupPlan } from "../../store/etcd/member/index.ts";
import { type Finding, soundFinding, unknownFinding, unsoundFinding } from "./checks.ts";

// This is the part of `trimast verify` that turns the scan of a stopped store member's directory into findings. A finding is one line of
// the report, with the verdict "sound" (no problem), "unsound" or "unknown". A member gets four findings:
//
//   "record"  The promise record, which is Raft's hard state (term and vote). It is stored outside the log, in two copies.
//   "log"     The Raft write-ahead log.
//   "state"   The key-value data to which the log has been applied.
//   "start"   A prediction of the member's next startup.
//
// The prediction comes from `planStartup`, which a real startup calls too. Its plan is to "bootstrap" a new member, to "resume" from the
// data (after repairing it, if necessary), or to "refuse" to start. `planStartup` also compares the three stored components with each
// other, so the plan can reveal damage that checksums miss, such as a truncated log.

/** The member that a suggested fix refers to: its name, its ID and its peer URLs. */
export type AdviceTarget = Parameters<typeof buildAdvice>[1];
type ResumePlan = Extract<StartupPlan, { kind: "resume" }>;

export interface DescribeOptions {
  readonly member: AdviceTarget;
  /** True if the flags of the next startup are known. They are unknown for `trimast etcd`, which does not store them. */
  readonly areFlagsKnown: boolean;
  /** True if the log is in a separate directory (--wal-dir), which may be on another disk. */
  readonly hasSeparateWalDir?: boolean;
}

/**
 * Returns the member's findings. Its startup may depend on whether --initial-cluster lists peers, from which lost data can be fetched.
 * If the flags are unknown, the components are judged as if there were peers, and the startup is predicted both with and without peers.
 */
export function describeMemberScan(scan: MemberScan, options: DescribeOptions): readonly Finding[] {
  const { member, areFlagsKnown, hasSeparateWalDir } = options;
  const { onDisk } = scan;
  const plan = planStartup(areFlagsKnown ? onDisk : withAssumedFlags(onDisk, { hasConfiguredPeers: true }));
  if (plan.kind === "bootstrap") return [noDataFinding(member)];
  const componentFindings = [promiseRecordFinding(scan), logFinding(onDisk, plan), stateFinding(scan, plan)];
  const describeStartup = (startupPlan: StartupPlan): Finding => nextStartupFinding(startupPlan, member, componentFindings);

  // If the log is missing from a separate disk, that disk may simply not be mounted. The member then fails to start instead of
  // creating a new log, whatever `planStartup` predicts.
  if (hasSeparateWalDir && onDisk.log.kind === "absent")
    return [...componentFindings, describeStartup({ kind: "refuse", refusal: "logAbsent", why: "the log is missing" })];
  if (areFlagsKnown) return [...componentFindings, describeStartup(plan)];

  const planWithoutPeers = planStartup(withAssumedFlags(onDisk, { hasConfiguredPeers: false }));
  return [...componentFindings, combinePredictions(describeStartup(plan), describeStartup(planWithoutPeers))];
}

function combinePredictions(withPeers: Finding, withoutPeers: Finding): Finding {
  if (withPeers.detail === withoutPeers.detail) return withPeers;
  const detail = `depends on the flags. If --initial-cluster lists other members, ${withPeers.detail}. Otherwise, ${withoutPeers.detail}`;
  const noFix = "no action is needed";
  const fix = `if the cluster has other members: ${withPeers.fix ?? noFix}. Otherwise: ${withoutPeers.fix ?? noFix}`;
  return unknownFinding("start", detail, fix);
}

/**
 * Fills in the inputs of `planStartup` that depend on the unknown flags. One of them is the source of the cluster's initial member list,
 * which is needed to replay the log from its beginning. If that list is not on disk, --initial-cluster is assumed to supply it.
 */
const withAssumedFlags = (onDisk: DiskContents, flags: Pick<DiskContents, "hasConfiguredPeers">): DiskContents => ({
  ...onDisk,
  ...flags,
  initialMembersSource: onDisk.initialMembersSource === "unknown" ? "configured" : onDisk.initialMembersSource,
});

/**
 * Reports an empty directory. If the member has run before, it has forgotten its votes and entries, just as if its directory had
 * been replaced with an old copy. It therefore gets the advice for that case.
 */
export const noDataFinding = (member: AdviceTarget): Finding =>
  unsoundFinding("directory", "holds no data", `if ${member.name} has never run, start it. Otherwise: ${buildAdvice("oldCopy", member)}`);

function promiseRecordFinding({ hardStateCopies }: MemberScan): Finding {
  const { record, missingOrDamagedFiles: badFiles } = hardStateCopies;
  if (record === "absent") return soundFinding("record", "none yet, which is normal after a restore or with a version before 0.4.0");
  if (record === "damaged") return unsoundFinding("record", "no copy of the promise record (term and vote) is readable");
  if (badFiles.length > 0) return unsoundFinding("record", `${badFiles.join()} is missing or damaged; the other copy is intact`);
  return soundFinding("record", `both copies are intact, term ${record.term}`);
}

function logFinding({ log }: DiskContents, plan: StartupPlan): Finding {
  if (log.kind === "absent") return unsoundFinding("log", "the log is missing");
  if (log.kind === "damaged") return unsoundFinding("log", log.why);
  if (plan.kind === "refuse" && isRefusedBecauseOfLog(plan)) return unsoundFinding("log", plan.why);
  if (plan.kind === "resume" && mayHaveLostEntries(plan)) return lostEntriesFinding(plan);
  // A run is a sequence of entries without gaps.
  const lastReadableEntry = log.runs.at(-1)?.entries.at(-1) ?? log.start;
  return soundFinding("log", `all checksums match, up to index ${lastReadableEntry?.index ?? 0}`);
}

function isRefusedBecauseOfLog({ refusal, why }: Extract<StartupPlan, { kind: "refuse" }>): boolean {
  const isSoleCopyDamaged = refusal === "onlyLogLost";
  const hasLostVotes = refusal === "votesUnknown";
  // Votes are stored in both the log and the promise record, and only the message tells which of the two is to blame.
  const blamesPromiseRecord = why.includes("promise record");
  return (isSoleCopyDamaged || hasLostVotes) && !blamesPromiseRecord;
}

/** `floor` is the highest log position that the member may have acknowledged but no longer has. */
const mayHaveLostEntries = (plan: ResumePlan): boolean => plan.floor !== undefined;

function lostEntriesFinding(plan: ResumePlan): Finding {
  const cause = plan.logDamage ?? "this was detected during an earlier startup, and the member has not caught up since";
  const isLossProven = plan.floor?.isProven;
  if (isLossProven) return unsoundFinding("log", `acknowledged entries are missing: ${cause}`);
  return unknownFinding("log", `entries may be missing, as after a power cut: ${cause}`, "start the member, and verify again");
}

function stateFinding({ onDisk, state: loadedState }: MemberScan, plan: StartupPlan): Finding {
  if (onDisk.state.kind === "damaged") return unsoundFinding("state", onDisk.state.why);
  if (onDisk.state.kind === "empty" || loadedState === undefined) return unsoundFinding("state", "the stored state is missing");

  // A readable state is still unusable if it ends before the log begins. The plan then either replaces the state, or refuses to start
  // because this was the cluster's only copy.
  if (plan.kind === "resume" && plan.stateDamage !== undefined) return unsoundFinding("state", plan.stateDamage);
  if (plan.kind === "refuse" && plan.refusal === "onlyStateLost") return unsoundFinding("state", plan.why);

  const { mvcc, appliedIndex } = loadedState;
  return soundFinding("state", `all checksums match: ${mvcc.keyCount()} keys, revision ${mvcc.revision()}, index ${appliedIndex}`);
}

function nextStartupFinding(plan: StartupPlan, member: AdviceTarget, componentFindings: readonly Finding[]): Finding {
  if (plan.kind === "bootstrap") return noDataFinding(member);
  if (plan.kind === "refuse") return unsoundFinding("start", `the next startup will fail: ${plan.why}`, buildAdvice(plan.refusal, member));

  const isRecordRewritten = componentFindings.some(({ part, verdict }) => part === "record" && verdict !== "sound");
  const repairs = [...(isRecordRewritten ? ["rewrites the promise record"] : []), ...describeRepairs(plan)];
  if (repairs.length === 0) return soundFinding("start", "the next startup loads this data without repairs");

  const detail = `the next startup ${repairs.join(", and ")}`;
  const isDamaged = componentFindings.some(({ verdict }) => verdict === "unsound");
  if (!isDamaged) return soundFinding("start", detail);
  const needsSnapshot = plan.state === "snapshot";
  const needsPeers = plan.hasPeers && (needsSnapshot || mayHaveLostEntries(plan));
  return unsoundFinding("start", detail, needsPeers ? `start ${member.name} while the other members run` : `start ${member.name}`);
}

/** Describes the repair for each way in which a startup can obtain its state. */
const STATE_REPAIRS = {
  load: [],
  replay: ["rebuilds the state from the log"],
  snapshot: ["fetches the state from the other members"],
} as const satisfies Record<ResumePlan["state"], readonly string[]>;

function describeRepairs(plan: ResumePlan): readonly string[] {
  const logRepairs: string[] = [];
  if (plan.log === "rewrite") logRepairs.push("rewrites the log from what is readable");
  if (mayHaveLostEntries(plan))
    logRepairs.push(plan.hasPeers ? "fetches missing entries from the other members" : "continues without the incomplete end of the log");
  return [...logRepairs, ...STATE_REPAIRS[plan.state]];
}

/** Reports an active etcd alarm, which is either "corrupt" or "nospace". */
export function alarmFinding(alarm: string, memberName: string): Finding {
  const fix =
    alarm === "corrupt"
      ? "repair the member whose data differs, if one does; then trimast etcdctl alarm disarm"
      : "free disk space, or compact and defragment, or raise the quota; then trimast etcdctl alarm disarm";
  return unsoundFinding("alarm", `${alarm.toUpperCase()} is raised for ${memberName}`, fix);
}
