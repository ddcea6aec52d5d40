import { buildAdvice, type DiskContents, type MemberScan, planStartup, type StartupPlan } from "../../store/etcd/member/index.js";
import { damagedFinding, type Finding, okFinding, unknownFinding } from "./checks.js";

/**
 * This is the part of `trimast verify` that reports on a stopped member's directory. Its input, a `MemberScan`, is the
 * result of reading the WAL, the backend ("state") and the two stored copies of the Raft term and vote ("promise
 * record"). `planStartup` predicts what the next startup would do with them. The findings state what is damaged, and
 * whether startup would repair it or fail.
 */

/** The member that a suggested fix refers to: its name, its ID and its peer URLs. */
export type AdviceTarget = Parameters<typeof buildAdvice>[1];
type ResumePlan = Extract<StartupPlan, { kind: "resume" }>;

export interface DescribeOptions {
  readonly member: AdviceTarget;
  /** True if the configuration of the next startup is known. It is unknown for `trimast etcd`, whose flags are not stored. */
  readonly isConfigured: boolean;
  /** True if the WAL is in a separate directory (--wal-dir). */
  readonly hasLogDisk?: boolean;
}

export function describeMemberScan(scan: MemberScan, { member, isConfigured, hasLogDisk }: DescribeOptions): readonly Finding[] {
  const { onDisk } = scan;
  const plan = planStartup(isConfigured ? onDisk : withFlags(onDisk, { hasConfiguredPeers: true }));
  if (plan.kind === "bootstrap") return [noDataFinding(member)];
  const componentFindings = [termAndVoteFinding(scan), walFinding(onDisk, plan), backendFinding(scan, plan)];
  if (hasLogDisk && onDisk.log.kind === "absent")
    return [
      ...componentFindings,
      nextStartupFinding({ kind: "refuse", refusal: "logAbsent", why: "the log is missing" }, member, componentFindings),
    ];
  const start = nextStartupFinding(plan, member, componentFindings);
  if (isConfigured) return [...componentFindings, start];
  const startWithoutPeers = nextStartupFinding(planStartup(withFlags(onDisk, { hasConfiguredPeers: false })), member, componentFindings);
  if (startWithoutPeers.detail === start.detail) return [...componentFindings, start];
  const detail = `depends on the flags. With other members in --initial-cluster, ${start.detail}; without, ${startWithoutPeers.detail}`;
  return [
    ...componentFindings,
    unknownFinding("start", detail, `with other members: ${start.fix ?? "nothing"}. Without: ${startWithoutPeers.fix ?? "nothing"}`),
  ];
}

/** Fills in what the unknown flags would determine. It assumes that they list the members that bootstrapped the cluster. */
const withFlags = (onDisk: DiskContents, flags: Pick<DiskContents, "hasConfiguredPeers">): DiskContents => ({
  ...onDisk,
  ...flags,
  initialMembersSource: onDisk.initialMembersSource === "unknown" ? "configured" : onDisk.initialMembersSource,
});

/** The advice is the same as for an outdated copy of the directory ("oldCopy"). */
export const noDataFinding = (member: AdviceTarget): Finding =>
  damagedFinding("directory", "holds no data", `if ${member.name} has never run, start it. Otherwise: ${buildAdvice("oldCopy", member)}`);

function termAndVoteFinding({ hardStateCopies }: MemberScan): Finding {
  if (hardStateCopies.record === "absent")
    return okFinding("record", "none yet, which is normal after a restore or with a version before 0.4.0");
  if (hardStateCopies.record === "damaged") return damagedFinding("record", "no copy of the promise record (term and vote) is readable");
  // `unsound` lists the files that are missing or damaged.
  if (hardStateCopies.unsound.length > 0)
    return damagedFinding("record", `${hardStateCopies.unsound.join()} is missing or damaged; the other copy is intact`);
  return okFinding("record", `both copies are intact, term ${hardStateCopies.record.term}`);
}

function walFinding({ log }: DiskContents, plan: StartupPlan): Finding {
  if (log.kind === "absent") return damagedFinding("log", "the log is missing");
  if (log.kind === "damaged") return damagedFinding("log", log.why);
  if (plan.kind === "refuse") {
    // "onlyLogLost" means that no other member has the missing entries. "votesUnknown" means that the member could vote
    // twice in a term, because either its WAL or its stored term and vote is damaged.
    const isMissingEntries = plan.refusal === "onlyLogLost" || plan.refusal === "votesUnknown";
    // If startup would fail because of the term and vote, that is reported in their own finding.
    if (isMissingEntries && !plan.why.includes("promise record")) return damagedFinding("log", plan.why);
  }
  // `floor` is set if the end of the WAL may have been lost, and `isProven` if the lost entries are known to have been
  // acknowledged.
  if (plan.kind === "resume" && plan.floor?.isProven)
    return damagedFinding("log", `acknowledged entries are missing: ${describeLogLoss(plan)}`);
  if (plan.kind === "resume" && plan.floor !== undefined)
    return unknownFinding(
      "log",
      `entries may be missing, as after a power cut: ${describeLogLoss(plan)}`,
      "start the member, and verify again",
    );
  // `runs` are the contiguous sequences of readable entries.
  const last = log.runs.at(-1)?.entries.at(-1) ?? log.start;
  return okFinding("log", `all checksums match, up to index ${last?.index ?? 0}`);
}
const describeLogLoss = ({ logDamage }: ResumePlan): string =>
  logDamage ?? "an earlier start found that, and the member has not caught up since";

function backendFinding({ onDisk: { state: stateStatus }, state }: MemberScan, plan: StartupPlan): Finding {
  if (stateStatus.kind === "damaged") return damagedFinding("state", stateStatus.why);
  if (stateStatus.kind === "empty" || state === undefined) return damagedFinding("state", "the stored state is missing");
  if (plan.kind === "resume" && plan.stateDamage !== undefined) return damagedFinding("state", plan.stateDamage);
  // "onlyStateLost" means that neither the WAL nor another member can replace the backend.
  if (plan.kind === "refuse" && plan.refusal === "onlyStateLost") return damagedFinding("state", plan.why);
  const { mvcc, appliedIndex } = state;
  return okFinding("state", `all checksums match: ${mvcc.keyCount()} keys, revision ${mvcc.revision()}, index ${appliedIndex}`);
}

function nextStartupFinding(plan: StartupPlan, member: AdviceTarget, componentFindings: readonly Finding[]): Finding {
  if (plan.kind === "bootstrap") return noDataFinding(member);
  if (plan.kind === "refuse") return damagedFinding("start", `the next startup will fail: ${plan.why}`, buildAdvice(plan.refusal, member));
  const isRecordRewritten = componentFindings.some(({ part, verdict }) => part === "record" && verdict !== "sound");
  const repairs = [...(isRecordRewritten ? ["rewrites the promise record"] : []), ...describeRepairs(plan)];
  if (repairs.length === 0) return okFinding("start", "the next start loads this data as it is");
  const detail = `the next start ${repairs.join(", and ")}`;
  const needsPeers = plan.hasPeers && (plan.state === "snapshot" || plan.floor !== undefined);
  const fix = needsPeers ? `start ${member.name} while the other members run` : `start ${member.name}`;
  return componentFindings.some(({ verdict }) => verdict === "unsound") ? damagedFinding("start", detail, fix) : okFinding("start", detail);
}

const STATE_REPAIRS = {
  load: [],
  replay: ["rebuilds the state from the log"],
  snapshot: ["fetches the state from the other members"],
} as const satisfies Record<ResumePlan["state"], readonly string[]>;

function describeRepairs({ state, log, floor, hasPeers }: ResumePlan): readonly string[] {
  const missing = hasPeers ? "fetches missing entries from the other members" : "continues without the incomplete end of the log";
  return [
    ...(log === "rewrite" ? ["rewrites the log from what is readable"] : []),
    ...(floor === undefined ? [] : [missing]),
    ...STATE_REPAIRS[state],
  ];
}

export function alarmFinding(alarm: string, memberName: string): Finding {
  const fix =
    alarm === "corrupt"
      ? "repair the member whose data differs, if one does; then etcdctl alarm disarm"
      : "free disk space, or compact and defragment, or raise the quota; then etcdctl alarm disarm";
  return damagedFinding("alarm", `${alarm.toUpperCase()} is raised for ${memberName}`, fix);
}
