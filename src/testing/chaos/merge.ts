import type { Evidence } from "../../faults/verdict/index.ts";
import type { ApplicationSummary } from "./application.ts";
import type { ChaosReport } from "./chaos.ts";

// Joins the records of the clusters on which `--jobs` has played different faults. Each job's faults follow those of the job before.

type Jobs<T> = readonly [T, ...T[]];

const sumOf = <T>(items: readonly T[], count: (item: T) => number): number => items.reduce((sum, item) => sum + count(item), 0);
const unique = <T>(items: readonly T[]): readonly T[] => [...new Map(items.map((item) => [JSON.stringify(item), item])).values()];

export function mergeEvidence(jobs: Jobs<Evidence>): Evidence {
  const [first] = jobs;
  const mergeSource = (name: keyof Evidence["sources"]) => ({
    // A source that was empty in one job leaves that job's faults without evidence.
    records: Math.min(...jobs.map(({ sources }) => sources[name].records)),
    problems: unique(jobs.flatMap(({ sources }) => sources[name].problems)),
  });
  return {
    commandCode: jobs.find(({ commandCode }) => commandCode !== 0)?.commandCode ?? 0,
    wasInterrupted: jobs.some(({ wasInterrupted }) => wasInterrupted),
    unseenServices: unique(jobs.flatMap(({ unseenServices }) => unseenServices)),
    setupProblem: jobs.find(({ setupProblem }) => setupProblem)?.setupProblem,
    sources: {
      relay: mergeSource("relay"),
      journals: mergeSource("journals"),
      history: mergeSource("history"),
      probes: mergeSource("probes"),
    },
    checks: first.checks,
    faults: jobs.flatMap(({ faults }) => faults),
    coverage: Object.fromEntries(jobs.flatMap(({ coverage }) => Object.entries(coverage))),
    findings: jobs.flatMap(({ findings }, job) => {
      const offset = sumOf(jobs.slice(0, job), ({ faults }) => faults.length);
      return findings.map((finding) => ({ ...finding, faults: finding.faults.map((index) => index + offset) }));
    }),
    unmeasuredPods: jobs.find(({ unmeasuredPods }) => unmeasuredPods)?.unmeasuredPods,
    gaps: unique(jobs.flatMap(({ gaps }) => gaps)),
  };
}

function mergeApplications(jobs: readonly ApplicationSummary[]): ApplicationSummary | undefined {
  const shown = jobs.find(({ end }) => end.kind !== "covered") ?? jobs[0];
  const runs = jobs.flatMap(({ always }) => always ?? []);
  const counts = {
    passed: sumOf(runs, ({ passed }) => passed),
    notJudged: sumOf(runs, ({ notJudged }) => notJudged),
    passedFaults: [],
    lastPassMs: 0,
  };
  return (
    shown && {
      ...shown,
      checkedFaults: sumOf(jobs, ({ checkedFaults }) => checkedFaults),
      restarts: jobs.flatMap(({ restarts }) => restarts),
      ...(shown.always && { always: { ...runs.find(({ lastNotJudged }) => lastNotJudged), ...counts } }),
    }
  );
}

/** The result has the lists and totals that the reports print. The verdict comes from the evidence, and each timeline from one job. */
export function mergeReports(jobs: Jobs<ChaosReport>): ChaosReport {
  const [first, ...others] = jobs;
  if (others.length === 0) return first;
  const verdicts = { ...first.client.watches.verdicts };
  for (const kind of Object.keys(verdicts) as (keyof typeof verdicts)[])
    verdicts[kind] = sumOf(jobs, ({ client }) => client.watches.verdicts[kind]);
  return {
    ...first,
    startMs: Math.min(...jobs.map(({ startMs }) => startMs)),
    endMs: Math.max(...jobs.map(({ endMs }) => endMs)),
    faults: jobs.flatMap(({ faults }) => faults),
    masterProblems: jobs.flatMap(({ masterProblems }) => masterProblems),
    journalProblem: jobs.find(({ journalProblem }) => journalProblem)?.journalProblem,
    client: {
      ...first.client,
      requests: sumOf(jobs, ({ client }) => client.requests),
      serverErrors: sumOf(jobs, ({ client }) => client.serverErrors),
      writes: sumOf(jobs, ({ client }) => client.writes),
      watches: { ...first.client.watches, verdicts },
    },
    relay: {
      ...first.relay,
      callCount: sumOf(jobs, ({ relay }) => relay.callCount),
      ownResets: sumOf(jobs, ({ relay }) => relay.ownResets),
      byFault: jobs.flatMap(({ relay }) => relay.byFault),
    },
    audit: {
      ...first.audit,
      lost: sumOf(jobs, ({ audit }) => audit.lost),
      uncheckedReasons: jobs.flatMap(({ audit }) => audit.uncheckedReasons),
    },
    application: mergeApplications(jobs.flatMap(({ application }) => application ?? [])),
  };
}
