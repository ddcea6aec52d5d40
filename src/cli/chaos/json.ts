import { waitOf } from "../../faults/calls/index.js";
import { listUntriedFaults, toFlagName } from "../../faults/chaos/index.js";
import type { FaultExperience } from "../../faults/experience/index.js";
import type { ClientId } from "../../faults/findings/index.js";
import { findWatchGapMs } from "../../faults/resumption/index.js";
import { type ChaosReport, gapDurationMs } from "../../testing/chaos/index.js";
import { listIdentityProblems } from "./application.js";
import { listUnmeasured } from "./experience.js";
import { hasVerdict } from "./report.js";
import { type ChaosResult, findFailedCheck } from "./result.js";

// Builds the report of `trimast run --chaos -o json`. A time that is unknown becomes null.

const toClientJson = ({ side, user, agent = "" }: ClientId) => ({ side, user, agent });

function toExperienceJson({ calls, failed, cancelled, longestWait: call, servedAgainMs, noConnectionMs }: FaultExperience) {
  return {
    calls,
    failed,
    cancelled,
    longestWait: call === undefined ? null : { ms: waitOf(call), method: call.method, master: call.master || null, outcome: call.outcome },
    noConnectionMs: noConnectionMs ?? null,
    wasDisturbed: servedAgainMs !== undefined,
    servedAgainMs: servedAgainMs !== undefined && Number.isFinite(servedAgainMs) ? servedAgainMs : null,
  };
}

function listFaults({ report: { faults, client, relay }, replayCommand }: ChaosResult) {
  return faults.map((fault, i) => {
    const gap = client.requestGaps.get(fault);
    const experience = relay.callCount === 0 ? undefined : relay.byFault[i];
    return {
      name: toFlagName(fault.name),
      masters: fault.victims,
      startedAt: new Date(fault.startMs).toISOString(),
      durationMs: fault.endMs - fault.startMs,
      recoveryMs: fault.healedMs - fault.endMs,
      hadEffect: fault.outcome?.hadEffect ?? false,
      requestGapMs: gap === undefined ? null : gapDurationMs(gap),
      watchGapMs: findWatchGapMs(client.watches.lateEventsByFault.get(i)) ?? null,
      experience: experience === undefined ? null : toExperienceJson(experience),
      replayCommand: replayCommand(i),
    };
  });
}

const toProblems = (report: ChaosReport): readonly string[] =>
  [
    report.masterProblems,
    report.journalProblem ?? [],
    report.audit.uncheckedReasons,
    report.client.refusals,
    listIdentityProblems(report),
  ].flat();

/** Lists everything that limits the run's verdict. */
export const listProblems = (report: ChaosReport): readonly string[] => [...toProblems(report), ...listUnmeasured(report)];

export function toChaosJson(result: ChaosResult) {
  const { report, exitCode } = result;
  const { seed, client, audit, application, relay } = report;
  const replayCommand = application?.end.kind === "failed" ? result.replayCommand(findFailedCheck(report)) : undefined;
  return {
    seed,
    exitCode,
    hasVerdict: hasVerdict(report),
    faults: listFaults(result),
    notTried: listUntriedFaults(report),
    findings: result.findings.map(({ client: id, atMs, fault, ...finding }) => ({
      ...finding,
      client: toClientJson(id),
      at: atMs === undefined ? null : new Date(atMs).toISOString(),
      fault: fault ?? null,
    })),
    requests: { total: client.requests, serverErrors: client.serverErrors },
    // These are not among the problems, so that a program which demands that there are none still passes with a client that bypasses the relay.
    relay: { calls: relay.callCount, notJudged: listUnmeasured(report) },
    watches: client.watches.verdicts,
    writes: { acknowledged: client.writes, lost: audit.lost },
    problems: toProblems(report),
    application: application && { ...application, replayCommand },
  };
}

export type ChaosJson = ReturnType<typeof toChaosJson>;
