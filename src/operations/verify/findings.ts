import { buildAdvice, type DiskContents, type MemberScan, planStartup, type StartupPlan } from "../../store/etcd/member/index.js";
import { type Finding, soundFinding, unknownFinding, unsoundFinding } from "./checks.js";

// This is the part of `trimast verify` that reports on a stopped member's directory. Its input, a `MemberScan`, is the result of
// reading the three components of that directory:
//
//   "record"  The Raft hard state (term and vote), stored in two copies. Messages call it the promise record, because a vote is a promise
//             that the member must not forget.
//   "log"     The Raft log, which is stored in the WAL.
//   "state"   The state machine's key-value data.
//
// There is one finding for each component, under the name above. A fourth finding, "start", says whether the next startup would
// load the data, repair it or fail, as predicted by `planStartup`. Its plan is to "bootstrap" an empty directory, to "resume"
// from the existing data, or to "refuse" to start, with a reason code in `refusal`.
//
// A finding's verdict is "sound" (no damage), "unsound" (damaged) or "unknown".

/** The member that a suggested fix refers to: its name, its ID and its peer URLs. */
export type AdviceTarget = Parameters<typeof buildAdvice>[1];
type ResumePlan = Extract<StartupPlan, { kind: "resume" }>;

export interface DescribeOptions {
  readonly member: AdviceTarget;
  /** True if the flags of the next startup are known. They are unknown for `trimast etcd`, which does not store them. */
  readonly areFlagsKnown: boolean;
  /** True if the log is in a separate directory (--wal-dir), which may be on another disk. */
  readonly hasLogDisk?: boolean;
}

export function describeMemberScan(scan: MemberScan, options: DescribeOptions): readonly Finding[] {
  const { member, areFlagsKnown, hasLogDisk } = options;
  const { onDisk } = scan;
  const plan = planStartup(areFlagsKnown ? onDisk : withAssumedFlags(onDisk, { hasConfiguredPeers: true }));
  if (plan.kind === "bootstrap") return [noDataFinding(member)];
  const componentFindings = [hardStateFinding(scan), logFinding(onDisk, plan), stateFinding(scan, plan)];
  // If the log is missing from a separate disk, that disk may simply not be mounted. The member then fails to start instead of
  // creating a new log, whatever `planStartup` predicts.
  if (hasLogDisk && onDisk.log.kind === "absent")
    return [
      ...componentFindings,
      nextStartupFinding({ kind: "refuse", refusal: "logAbsent", why: "the log is missing" }, member, componentFindings),
    ];
  const start = nextStartupFinding(plan, member, componentFindings);
  if (areFlagsKnown) return [...componentFindings, start];
  // `start` assumed that --initial-cluster lists other members. Check whether the prediction changes if it does not.
  const startWithoutPeers = nextStartupFinding(
    planStartup(withAssumedFlags(onDisk, { hasConfiguredPeers: false })),
    member,
    componentFindings,
  );
  if (startWithoutPeers.detail === start.detail) return [...componentFindings, start];
  const detail = `depends on the flags. If --initial-cluster lists other members, ${start.detail}. Otherwise, ${startWithoutPeers.detail}`;
  const noFix = "no action is needed";
  const fix = `if the cluster has other members: ${start.fix ?? noFix}. Otherwise: ${startWithoutPeers.fix ?? noFix}`;
  return [...componentFindings, unknownFinding("start", detail, fix)];
}

/**
 * Completes the input of `planStartup` when the member's flags are unknown. The caller chooses whether --initial-cluster lists other
 * members. If the cluster's initial members are not stored on disk, that flag is also assumed to list them correctly.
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

function hardStateFinding({ hardStateCopies }: MemberScan): Finding {
  const { record, unsound: badFiles } = hardStateCopies;
  if (record === "absent") return soundFinding("record", "none yet, which is normal after a restore or with a version before 0.4.0");
  if (record === "damaged") return unsoundFinding("record", "no copy of the promise record (term and vote) is readable");
  if (badFiles.length > 0) return unsoundFinding("record", `${badFiles.join()} is missing or damaged; the other copy is intact`);
  return soundFinding("record", `both copies are intact, term ${record.term}`);
}

function logFinding({ log }: DiskContents, plan: StartupPlan): Finding {
  if (log.kind === "absent") return unsoundFinding("log", "the log is missing");
  if (log.kind === "damaged") return unsoundFinding("log", log.why);
  if (plan.kind === "refuse") {
    // "onlyLogLost" means that the cluster's only copy of some entries is lost. "votesUnknown" means that the member could vote
    // twice in a term, because either its log or its promise record is damaged.
    const mayBeCausedByLog = plan.refusal === "onlyLogLost" || plan.refusal === "votesUnknown";
    // If startup would fail because of the promise record, the "record" finding reports that instead.
    if (mayBeCausedByLog && !plan.why.includes("promise record")) return unsoundFinding("log", plan.why);
  }
  // `floor` is set only if the end of the log may have been lost. It is the log position up to which the member must then catch up.
  // `isProven` means that the member is known to have acknowledged the lost entries.
  if (plan.kind === "resume" && plan.floor?.isProven)
    return unsoundFinding("log", `acknowledged entries are missing: ${describeLogLoss(plan)}`);
  if (plan.kind === "resume" && plan.floor !== undefined)
    return unknownFinding(
      "log",
      `entries may be missing, as after a power cut: ${describeLogLoss(plan)}`,
      "start the member, and verify again",
    );
  // `runs` are the contiguous sequences of readable entries.
  const last = log.runs.at(-1)?.entries.at(-1) ?? log.start;
  return soundFinding("log", `all checksums match, up to index ${last?.index ?? 0}`);
}
const describeLogLoss = ({ logDamage }: ResumePlan): string =>
  logDamage ?? "this was detected during an earlier startup, and the member has not caught up since";

function stateFinding({ onDisk: { state: stateStatus }, state }: MemberScan, plan: StartupPlan): Finding {
  if (stateStatus.kind === "damaged") return unsoundFinding("state", stateStatus.why);
  if (stateStatus.kind === "empty" || state === undefined) return unsoundFinding("state", "the stored state is missing");
  if (plan.kind === "resume" && plan.stateDamage !== undefined) return unsoundFinding("state", plan.stateDamage);
  // "onlyStateLost" means that the cluster's only copy of the state is lost: neither the log nor another member can replace it.
  if (plan.kind === "refuse" && plan.refusal === "onlyStateLost") return unsoundFinding("state", plan.why);
  const { mvcc, appliedIndex } = state;
  return soundFinding("state", `all checksums match: ${mvcc.keyCount()} keys, revision ${mvcc.revision()}, index ${appliedIndex}`);
}

function nextStartupFinding(plan: StartupPlan, member: AdviceTarget, componentFindings: readonly Finding[]): Finding {
  if (plan.kind === "bootstrap") return noDataFinding(member);
  if (plan.kind === "refuse") return unsoundFinding("start", `the next startup will fail: ${plan.why}`, buildAdvice(plan.refusal, member));
  const isRecordRewritten = componentFindings.some(({ part, verdict }) => part === "record" && verdict !== "sound");
  const repairs = [...(isRecordRewritten ? ["rewrites the promise record"] : []), ...describeRepairs(plan)];
  if (repairs.length === 0) return soundFinding("start", "the next startup loads this data without repairs");
  const detail = `the next startup ${repairs.join(", and ")}`;
  const needsPeers = plan.hasPeers && (plan.state === "snapshot" || plan.floor !== undefined);
  const fix = needsPeers ? `start ${member.name} while the other members run` : `start ${member.name}`;
  return componentFindings.some(({ verdict }) => verdict === "unsound")
    ? unsoundFinding("start", detail, fix)
    : soundFinding("start", detail);
}

/** Describes the repair for each way in which a startup can obtain its state. */
const STATE_REPAIRS = {
  load: [],
  replay: ["rebuilds the state from the log"],
  snapshot: ["fetches the state from the other members"],
} as const satisfies Record<ResumePlan["state"], readonly string[]>;

function describeRepairs({ state, log, floor, hasPeers }: ResumePlan): readonly string[] {
  const lostEntriesRepair = hasPeers ? "fetches missing entries from the other members" : "continues without the incomplete end of the log";
  return [
    ...(log === "rewrite" ? ["rewrites the log from what is readable"] : []),
    ...(floor === undefined ? [] : [lostEntriesRepair]),
    ...STATE_REPAIRS[state],
  ];
}

/** Reports an active etcd alarm, which is either "corrupt" or "nospace". */
export function alarmFinding(alarm: string, memberName: string): Finding {
  const fix =
    alarm === "corrupt"
      ? "repair the member whose data differs, if one does; then etcdctl alarm disarm"
      : "free disk space, or compact and defragment, or raise the quota; then etcdctl alarm disarm";
  return unsoundFinding("alarm", `${alarm.toUpperCase()} is raised for ${memberName}`, fix);
}
