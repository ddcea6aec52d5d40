import { adviceFor, type FindingName, formatClient, formatService, type Gap, nameOf, rowOf, toKindFlag } from "../findings/index.ts";
import { type FaultAccount, hasSource, type JudgedFinding } from "./account.ts";
import { type Evidence, type FaultEvidence, type Policy, type Question, SOURCES, type SourceName } from "./evidence.ts";

// Lists what a run had to judge in order to pass, and did not: each source of evidence, each service, each thing that the user named,
// and any fault at all.

const EMPTY_SOURCES: Readonly<Record<SourceName, Gap>> = {
  relay: { text: "no call passed the relay", fix: "connect to the addresses in ETCD_ENDPOINTS or KUBECONFIG" },
  journals: {
    text: "the cluster saw no requests from the command",
    fix: 'use KUBECONFIG or ETCD_ENDPOINTS (etcdctl --endpoints "$ETCD_ENDPOINTS"; a plain gRPC client must remove http://)',
  },
  history: { text: "the history was never read" },
  probes: { text: "the quorum was never probed" },
};

type Play = FaultEvidence & { readonly account: FaultAccount };
interface Run {
  readonly evidence: Evidence;
  readonly plays: readonly Play[];
  /** This advice gives the run more to judge. */
  readonly runLonger: string;
}

const listCells = ({ account }: Play, question: Question) => Object.values(account).map((row) => row[question]);
const isJudged = (play: Play, question: Question): boolean => listCells(play, question).some((cell) => !("why" in cell) || cell.isAsked);
const hasFailedCheck = (play: Play): boolean => listCells(play, "checks").some(({ state }) => state === "failed");

/** The user's own check can answer for a fault whose own question stays open. */
const isPlayJudged = (play: Play): boolean => isJudged(play, play.question) || isJudged(play, "checks");

/** Lists what only the user can answer, each with the flags that do. */
export function listQuestions(findings: readonly JudgedFinding[]): readonly Gap[] {
  return findings.flatMap((finding) => {
    const { level, fails, answeredBy, client, text, faults, fix } = finding;
    if (level !== "not judged" || fails || answeredBy !== undefined || client === undefined) return [];
    const flag = toKindFlag(nameOf(finding));
    const checks = rowOf(nameOf(finding)).concernsLocks ? "--always or --check" : "--check";
    const when = faults.length === 0 ? "" : `; ${faults.length > 1 ? "faults" : "fault"} ${faults.map((index) => index + 1).join(", ")}`;
    const first = Number.isFinite(finding.lastMs ?? 0) ? `add ${checks} COMMAND to test its work` : "run it again on a quieter machine";
    const answer = `${first}, or add --allow ${flag} if that is intended. If it is a bug: ${fix}`;
    return { text: `${flag}: ${formatClient(client)} ${text}${when}`, fix: answer, service: client.user };
  });
}

function listMissingSources(evidence: Evidence): readonly Gap[] {
  const problems = SOURCES.flatMap((name) => evidence.sources[name].problems);
  // An empty source is explained by another one's problem, or by a command that never connected.
  const empty = (["journals", "relay", "history", "probes"] as const).find((name) => !hasSource(evidence, name));
  return problems.length > 0 || empty === undefined ? problems : [EMPTY_SOURCES[empty]];
}

/** A fault that does not apply to the command is a gap only if the user named that very fault. */
function findFaultGap(name: string, isNamed: boolean, { evidence, plays, runLonger }: Run): Gap | undefined {
  const own = plays.filter((play) => play.name === name);
  const coverage = evidence.coverage[name];
  if (coverage === "no target")
    return isNamed
      ? { text: "the command gave it no target", fix: "leave it out of --faults, or let the command use what it aims at" }
      : undefined;
  if (coverage !== "met" && plays.some(hasFailedCheck)) return { text: "a failed check ended the run first" };
  if (own.length === 0) return { text: "the command ended first", fix: runLonger };
  if (coverage !== "met") return { text: "the run ended before it had met every service", fix: runLonger };
  const owed = own.find(({ isOwed }) => isOwed);
  if (owed !== undefined) return { text: owed.whyNot, fix: runLonger };
  if (own.some(isPlayJudged)) return undefined;
  const cells = own.flatMap((play) => listCells(play, play.question));
  const open = cells.find(({ state }) => state === "not judged") ?? (isNamed ? cells[0] : undefined);
  return open !== undefined && "why" in open ? { text: open.why, fix: runLonger } : undefined;
}

function listFaultGaps({ namedFaults, groupedFaults }: Policy, run: Run): readonly Gap[] {
  const byReason = new Map<string, Gap & { readonly names: readonly string[] }>();
  for (const name of new Set([...namedFaults, ...groupedFaults])) {
    const gap = findFaultGap(name, namedFaults.includes(name), run);
    if (gap !== undefined) byReason.set(gap.text, { ...gap, names: [...(byReason.get(gap.text)?.names ?? []), name] });
  }
  return [...byReason.values()].map(({ names, ...gap }) => ({ ...gap, text: `${names.join(", ")}: ${gap.text}` }));
}

function findKindGap(kind: FindingName, { evidence, plays, runLonger }: Run): Gap | undefined {
  const { needs, question } = rowOf(kind);
  const canShowIt = (play: Play): boolean =>
    isJudged(play, question) &&
    (needs === "a resumed watch"
      ? Object.values(play.services).some(({ watches }) => watches.ended > watches.open)
      : (needs?.some((need) => [play.name, ...(play.standsFor ?? [])].includes(need)) ?? true));
  if (plays.some(canShowIt) || evidence.findings.some((finding) => nameOf(finding) === kind)) return undefined;
  const fix =
    needs === undefined ? runLonger : `add ${needs === "a resumed watch" ? "watch-drop" : needs[0]} to --faults, with --until-covered`;
  return { text: `--fail-on ${toKindFlag(kind)}: no fault that can show it was judged`, fix };
}

function findLimitGap({ evidence: { unmeasuredPods, findings }, plays, runLonger }: Run): Gap | undefined {
  if (unmeasuredPods !== undefined) return { text: `--max-wait: ${unmeasuredPods.text}`, fix: "leave out --max-wait" };
  // The relay cannot see refused connections, so this suspicion is all that remains of such a wait.
  const refused = findings.find(({ cause, level }) => cause === "one endpoint" && level !== "failure");
  if (refused?.client !== undefined)
    return {
      text: `--max-wait: the wait of ${formatClient(refused.client)} for a master that was down is unknown`,
      fix: adviceFor(refused),
    };
  return plays.some((play) => isJudged(play, "served"))
    ? undefined
    : { text: "--max-wait: no wait during a fault was measured", fix: runLonger };
}

function listCheckGaps({ evidence, plays, runLonger }: Run): readonly Gap[] {
  return evidence.checks
    .filter((flag) => !plays.some((play) => play.passedChecks.includes(flag) || hasFailedCheck(play)))
    .map((flag) => ({ text: `${flag} never passed during or after a fault`, fix: `see that it can exit with 0, and ${runLonger}` }));
}

function listOverallGaps({ plays, runLonger }: Run): readonly Gap[] {
  if (plays.some(isPlayJudged)) return [];
  const reason = plays.find(({ course }) => course === "not played")?.whyNot;
  return [
    {
      text: plays.length === 0 ? "no fault was injected" : `no reaction to a fault could be judged${reason ? `: ${reason}` : ""}`,
      fix: runLonger,
    },
  ];
}

function adviseLongerRun({ hasOnlyOwnFaults, endsWhenCovered }: Policy): string {
  if (hasOnlyOwnFaults) return "let the command inject a fault, such as trimast kill used, and go on for a while after it";
  return endsWhenCovered
    ? "keep the services busy, on a machine with room to spare"
    : "keep the command busy for longer, or add --until-covered";
}

export function listUnmetDemands(evidence: Evidence, account: readonly FaultAccount[], policy: Policy): readonly Gap[] {
  // Without a source, nearly every other demand is unmet too, and the advice for those would mislead.
  const missingSources = listMissingSources(evidence);
  if (missingSources.length > 0) return missingSources;
  const run = {
    evidence,
    plays: evidence.faults.map((fault, i) => ({ ...fault, account: account[i] ?? {} })),
    runLonger: adviseLongerRun(policy),
  };
  const fix = "let it use its own ETCD_ENDPOINTS or KUBECONFIG";
  const named = [
    ...evidence.unseenServices.map((service) => ({ text: `${formatService(service)} made no call`, fix, service })),
    ...listFaultGaps(policy, run),
    ...policy.failOn.flatMap((kind) => findKindGap(kind, run) ?? []),
    ...(policy.hasMaxWait ? [findLimitGap(run) ?? []].flat() : []),
    ...listCheckGaps(run),
  ];
  return named.length > 0 ? named : listOverallGaps(run);
}
