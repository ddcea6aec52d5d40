import { effectOf, type FaultRecord, LONG_FAULT_NAMES, toFlagName } from "../../faults/chaos/index.ts";
import { type ClientId, type Finding, formatClient, type Gap, nameOf, rowOf } from "../../faults/findings/index.ts";
import type { CheckFlag, Evidence, FaultEvidence } from "../../faults/verdict/index.ts";
import { pluralize } from "../../lib/base/words/index.ts";
import type { ChaosReport } from "./chaos.ts";

// Restates what a run has collected in the terms of `faults/verdict`.

const NAMES_SHOWN_MAX = 5;

export interface RunEnd {
  /** This is 0 if the run itself stopped the command. */
  readonly code: number;
  readonly wasInterrupted: boolean;
  readonly isTestSuite: boolean;
}

/** Maps each check to the time at which it last held. A test suite has held if it ran to its end, and exited with 0. */
function findLastPasses({ application, endMs }: ChaosReport, { code, isTestSuite }: RunEnd): ReadonlyMap<CheckFlag, number> {
  const hasSuiteHeld = code === 0 && ["exited", "covered"].includes(application?.end.kind ?? "exited");
  const passes = new Map<CheckFlag, number>();
  if (application?.hooks.includes("--check")) passes.set("--check", application.lastCheckMs);
  if (application?.always) passes.set("--always", application.always.lastPassMs);
  if (isTestSuite) passes.set("--test-suite", hasSuiteHeld ? (application?.hasLoad ? application.lastTestPassMs : endMs) : 0);
  return passes;
}

function toFaultEvidence(fault: FaultRecord, index: number, report: ChaosReport, suitePassMs: number): FaultEvidence {
  const { client, application, endMs } = report;
  const { outcome, name } = fault;
  const isCutShort = outcome === undefined || fault.isCutShort || (LONG_FAULT_NAMES.includes(name) && fault.endMs >= endMs);
  const whyNotPlayed = isCutShort ? "the command ended during the fault" : (client.breaches[index]?.duringPlay ?? outcome.miss);
  const passed = {
    "--check": application?.hooks.includes("--check") && index < application.checkedFaults,
    "--always": application?.always?.passedFaults.includes(index),
    "--test-suite": suitePassMs > fault.startMs,
  };
  return {
    name: toFlagName(name),
    standsFor: outcome?.standsFor,
    question: ["watches", "renewals"].includes(effectOf(fault)) || name === "lost-response" ? "data" : "served",
    course: whyNotPlayed !== undefined ? "not played" : outcome?.hadEffect ? "had effect" : "no effect",
    whyNot: whyNotPlayed ?? outcome?.whyNot ?? "",
    isOwed: fault.replay === "owed" && !isCutShort,
    services: client.servicesByFault[index] ?? {},
    passedChecks: (["--check", "--always", "--test-suite"] as const).filter((flag) => passed[flag]),
  };
}

/** These findings compare revisions, so no stall can cause them. A skip does too, but a stall can delay the read that would excuse it. */
const TIMELESS_KINDS: readonly Finding["kind"][] = ["deleted unseen", "overwrote unseen"];

/** Time proves nothing while a premise does not hold. Only a replay settles such a finding, and no replay undoes a skip. */
function withoutBreaches(finding: Finding, { client: { breaches }, faults }: ChaosReport): Finding {
  const breachOf = (index: number): string | undefined => breaches[index]?.untilNextFault;
  const breach = finding.faults.map(breachOf).find((text) => text !== undefined);
  // The time of a breach has already been taken off an outage that exceeds the limit.
  if (breach === undefined || finding.exceedsLimit || TIMELESS_KINDS.includes(finding.kind)) return finding;
  const sound = finding.faults.filter((index) => breachOf(index) === undefined);
  if (finding.level !== "failure") return { ...finding, ...(sound.length === 0 && { isInconclusive: true }) };
  if (sound.length > 0) return { ...finding, faults: sound };
  const isPlayedAgain = (index: number): boolean =>
    faults[index]?.replay === "queued" && faults.some(({ name }, i) => i > index && name === faults[index]?.name && !breachOf(i));
  const level = finding.kind !== "skipped" && finding.faults.every(isPlayedAgain) ? "observation" : "not judged";
  // No check comes after this time, so none answers it.
  return { ...finding, level, isInconclusive: true, lastMs: Number.POSITIVE_INFINITY, text: `${finding.text}, but ${breach}` };
}

function describeBypassers(clients: readonly ClientId[]): string | undefined {
  const names = [...new Set(clients.map(formatClient))];
  const shown = [...names.slice(0, NAMES_SHOWN_MAX), ...(names.length > NAMES_SHOWN_MAX ? ["others"] : [])].join(", ");
  return names.length === 0 ? undefined : `calls of ${shown} did not pass the relay, so their outages are unknown`;
}

const isPod = ({ user }: ClientId): boolean => user.startsWith("system:serviceaccount:");

function listSources({ relay, client, audit, journalProblem }: ChaosReport): Evidence["sources"] {
  const bypassed = describeBypassers(client.bypassers.filter((bypasser) => !isPod(bypasser)));
  const toGaps = (texts: readonly string[]): readonly Gap[] => texts.map((text) => ({ text }));
  return {
    relay: {
      records: relay.callCount,
      problems: [
        ...toGaps([...relay.notSeen, ...client.refusals.map((reason) => `connections were refused, because ${reason}`)]),
        ...(bypassed === undefined ? [] : [{ text: bypassed, fix: "connect to the addresses in ETCD_ENDPOINTS or KUBECONFIG" }]),
      ],
    },
    journals: { records: client.requests, problems: toGaps(journalProblem === undefined ? [] : [journalProblem]) },
    probes: { records: client.probeCount, problems: toGaps(client.hasEndMark ? [] : ["the record of the run has no end"]) },
    history: { records: audit.rounds, problems: toGaps([...audit.uncheckedReasons, ...client.watches.historyProblems]) },
  };
}

function listLosses({ audit: { lost, examples } }: ChaosReport): readonly Finding[] {
  const lines = examples.map(({ side, resource, name, isGone, revision, master }) => {
    const target = side === "api" ? JSON.stringify(`${resource}/${name}`) : `key ${JSON.stringify(name)}`;
    return `the ${isGone ? "deletion" : "write"} of ${target} at revision ${revision} is not in the history of ${master}`;
  });
  const text = `at least ${pluralize(lost, "acknowledged write")} lost`;
  return lost === 0 ? [] : [{ kind: "lost write", level: "failure", text, count: 1, faults: [], details: lines.join("\n") }];
}

function listFailedChecks({ application, faults, endMs }: ChaosReport): readonly Finding[] {
  const end = application?.end;
  if (end?.kind !== "failed") return [];
  const index = faults.findLastIndex(({ name }) => toFlagName(name) === end.fault);
  const text = `${end.text} after ${end.fault}`;
  return [{ kind: "check", level: "failure", text, count: 1, atMs: endMs, faults: index < 0 ? [] : [index], details: end.output }];
}

function listClientFindings(report: ChaosReport, isTestSuite: boolean): readonly Finding[] {
  const { client, journalProblem, application } = report;
  // Beside services, the suite's own requests are not judged.
  const isShownOnly = (finding: Finding): boolean =>
    isTestSuite && !application?.hasLoad && rowOf(nameOf(finding)).concernsWatches === true && finding.level !== "observation";
  // Incomplete journals cannot prove anything about a client, but the relay's measurement stands by itself.
  return client.findings
    .filter(({ exceedsLimit }) => journalProblem === undefined || exceedsLimit)
    .map((finding) => withoutBreaches(finding, report))
    .map((finding) => (isShownOnly(finding) ? { ...finding, level: "warning" } : finding));
}

export function collectEvidence(report: ChaosReport, runEnd: RunEnd): Evidence {
  const { application, client } = report;
  const end = application?.end;
  const pods = describeBypassers(client.bypassers.filter(isPod));
  const passes = findLastPasses(report, runEnd);
  const findings = [...listLosses(report), ...listFailedChecks(report), ...listClientFindings(report, runEnd.isTestSuite)];
  return {
    commandCode: runEnd.code,
    wasInterrupted: runEnd.wasInterrupted,
    setupProblem: end?.kind === "no verdict" ? { text: end.text, details: end.output } : undefined,
    sources: listSources(report),
    checks: [...passes.keys()],
    faults: report.faults.map((fault, index) => toFaultEvidence(fault, index, report, passes.get("--test-suite") ?? 0)),
    coverage: report.coverage,
    findings: findings.map((finding) => ({
      ...finding,
      heldAfterwards: [...passes].flatMap(([flag, atMs]) => (atMs >= (finding.lastMs ?? Number.POSITIVE_INFINITY) ? flag : [])),
    })),
    unseenServices: client.unseenServices,
    unmeasuredPods: pods === undefined ? undefined : { text: pods },
    gaps: client.gaps,
  };
}
