import { listUntriedFaults, toFlagName } from "../../faults/chaos/index.js";
import { adviceFor, type ClientId } from "../../faults/findings/index.js";
import { type ChaosReport, gapDurationMs } from "../../testing/chaos/index.js";
import { listIdentityProblems } from "./chaos-application.js";
import { CONDUCT_ADVICE, formatFinding, hasVerdict, WATCH_ADVICE } from "./chaos-report.js";

// Builds the report of `trimast run --chaos -o json`. A time that is unknown becomes null.

const toClientJson = ({ side, user, agent = "" }: ClientId) => ({ side, user, agent });

function listFaults({ faults, client }: ChaosReport) {
  return faults.map((fault, i) => {
    const gap = client.requestGaps.get(fault);
    return {
      name: toFlagName(fault.name),
      masters: fault.victims,
      startedAt: new Date(fault.startMs).toISOString(),
      durationMs: fault.endMs - fault.startMs,
      recoveryMs: fault.healedMs - fault.endMs,
      hadEffect: fault.outcome?.hadEffect ?? false,
      requestGapMs: gap === undefined ? null : gapDurationMs(gap),
      watchGapMs: client.watches.maxDelayMsByFault.get(i) ?? null,
    };
  });
}

function listFindings(report: ChaosReport) {
  const { findings, misconduct, watches } = report.client;
  const all = [
    ...findings.map((finding) => ({ ...finding, fix: adviceFor(finding) })),
    ...misconduct.map((item) => ({ ...item, kind: item.rule, level: "failure", fix: CONDUCT_ADVICE[item.rule] })),
    ...watches.findings.map((finding) => {
      const {
        verdict: { kind },
        watch: client,
      } = finding.example;
      const level = kind === "skipped" || kind === "deaf" ? "failure" : "warning";
      return { kind, level, client, text: formatFinding(finding, report), count: finding.resumptionCount, fix: WATCH_ADVICE[kind] };
    }),
  ];
  return all.map(({ kind, level, client, text, count, fix }) => ({ kind, level, client: toClientJson(client), text, count, fix }));
}

export function toChaosJson(report: ChaosReport, exitCode: number, replayCommand: string | undefined) {
  const { seed, client, audit, application, masterProblems, journalProblem } = report;
  return {
    seed,
    exitCode,
    hasVerdict: hasVerdict(report),
    faults: listFaults(report),
    notTried: listUntriedFaults(report),
    // Incomplete journals cannot prove anything about a client.
    findings: journalProblem === undefined ? listFindings(report) : [],
    requests: { total: client.requests, serverErrors: client.serverErrors },
    watches: client.watches.verdicts,
    writes: { acknowledged: client.writes, lost: audit.lost },
    problems: [masterProblems, journalProblem ?? [], audit.uncheckedReasons, client.refusals, listIdentityProblems(report)].flat(),
    application: application && { ...application, replayCommand },
  };
}

export type ChaosJson = ReturnType<typeof toChaosJson>;
