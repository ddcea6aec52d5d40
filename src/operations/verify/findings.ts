import { buildAdvice, type Findings, type OpenPlan, planOpen, type Survey } from "../../store/etcd/member/index.js";
import { type Finding, soundFinding, unknownFinding, unsoundFinding } from "./checks.js";

/**
 * This is the part of `trimast verify` that reports on a stopped member's directory. Its input, a `Survey`, is the
 * result of reading the WAL, the backend ("state") and the two stored copies of the Raft term and vote ("promise
 * record"). `planOpen` predicts what the next startup would do with them. The findings state what is damaged, and
 * whether startup would repair it or fail.
 */

export type AdviceTarget = Parameters<typeof buildAdvice>[1];
type ResumePlan = Extract<OpenPlan, { kind: "resume" }>;

export interface DescribeOptions {
  readonly member: AdviceTarget;
  /** True if the configuration of the next startup is known. It is unknown for `trimast etcd`, whose flags are not stored. */
  readonly isConfigured: boolean;
  /** True if the WAL is in a separate directory (--wal-dir). */
  readonly hasLogDisk?: boolean;
}

export function describeSurvey(survey: Survey, { member, isConfigured, hasLogDisk }: DescribeOptions): readonly Finding[] {
  const { findings } = survey;
  const plan = planOpen(isConfigured ? findings : withFlags(findings, { hasConfiguredPeers: true }));
  if (plan.kind === "bootstrap") return [noDataFinding(member)];
  const partFindings = [recordFinding(survey), logFinding(findings, plan), stateFinding(survey, plan)];
  if (hasLogDisk && findings.log.kind === "absent")
    return [...partFindings, startFinding({ kind: "refuse", refusal: "logAbsent", why: "the log is missing" }, member, partFindings)];
  const start = startFinding(plan, member, partFindings);
  if (isConfigured) return [...partFindings, start];
  const startWithoutPeers = startFinding(planOpen(withFlags(findings, { hasConfiguredPeers: false })), member, partFindings);
  if (startWithoutPeers.detail === start.detail) return [...partFindings, start];
  const detail = `depends on the flags. With other members in --initial-cluster, ${start.detail}; without, ${startWithoutPeers.detail}`;
  return [
    ...partFindings,
    unknownFinding("start", detail, `with other members: ${start.fix ?? "nothing"}. Without: ${startWithoutPeers.fix ?? "nothing"}`),
  ];
}

/** Fills in the unknown flags. It assumes that the bootstrap members (`founders`) are those in the configuration. */
const withFlags = (findings: Findings, flags: Pick<Findings, "hasConfiguredPeers">): Findings => ({
  ...findings,
  ...flags,
  founders: findings.founders === "unknown" ? "configured" : findings.founders,
});

export const noDataFinding = (member: AdviceTarget): Finding =>
  unsoundFinding("directory", "holds no data", `if ${member.name} has never run, start it. Otherwise: ${buildAdvice("oldCopy", member)}`);

function recordFinding({ copies }: Survey): Finding {
  if (copies.record === "absent") return soundFinding("record", "none yet, which is normal after a restore or with a version before 0.4.0");
  if (copies.record === "damaged") return unsoundFinding("record", "no copy of the promise record (term and vote) is readable");
  if (copies.unsound.length > 0)
    return unsoundFinding("record", `${copies.unsound.join()} is missing or damaged; the other copy is intact`);
  return soundFinding("record", `both copies are intact, term ${copies.record.term}`);
}

function logFinding({ log }: Findings, plan: OpenPlan): Finding {
  if (log.kind === "absent") return unsoundFinding("log", "the log is missing");
  if (log.kind === "damaged") return unsoundFinding("log", log.why);
  if (plan.kind === "refuse") {
    const lacksEntries = plan.refusal === "onlyLogLost" || plan.refusal === "votesUnknown";
    // If startup would fail because of the term and vote, that is reported in their own finding.
    if (lacksEntries && !plan.why.includes("promise record")) return unsoundFinding("log", plan.why);
  }
  // `floor` is set if the end of the WAL may have been lost, and `isProven` if the lost entries are known to have been
  // acknowledged.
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
  logDamage ?? "an earlier start found that, and the member has not caught up since";

function stateFinding({ findings: { state: stateStatus }, state }: Survey, plan: OpenPlan): Finding {
  if (stateStatus.kind === "damaged") return unsoundFinding("state", stateStatus.why);
  if (stateStatus.kind === "empty" || state === undefined) return unsoundFinding("state", "the stored state is missing");
  if (plan.kind === "resume" && plan.stateDamage !== undefined) return unsoundFinding("state", plan.stateDamage);
  if (plan.kind === "refuse" && plan.refusal === "onlyStateLost") return unsoundFinding("state", plan.why);
  const { mvcc, appliedIndex } = state;
  return soundFinding("state", `all checksums match: ${mvcc.keyCount()} keys, revision ${mvcc.revision()}, index ${appliedIndex}`);
}

function startFinding(plan: OpenPlan, member: AdviceTarget, partFindings: readonly Finding[]): Finding {
  if (plan.kind === "bootstrap") return noDataFinding(member);
  if (plan.kind === "refuse") return unsoundFinding("start", `the next startup will fail: ${plan.why}`, buildAdvice(plan.refusal, member));
  const isRecordRewritten = partFindings.some(({ part, verdict }) => part === "record" && verdict !== "sound");
  const repairs = [...(isRecordRewritten ? ["rewrites the promise record"] : []), ...describeRepairs(plan)];
  if (repairs.length === 0) return soundFinding("start", "the next start loads this data as it is");
  const detail = `the next start ${repairs.join(", and ")}`;
  const needsPeers = plan.hasPeers && (plan.state === "snapshot" || plan.floor !== undefined);
  const fix = needsPeers ? `start ${member.name} while the other members run` : `start ${member.name}`;
  return partFindings.some(({ verdict }) => verdict === "unsound") ? unsoundFinding("start", detail, fix) : soundFinding("start", detail);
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
  return unsoundFinding("alarm", `${alarm.toUpperCase()} is raised for ${memberName}`, fix);
}
