import { waitOf } from "../../faults/calls/index.ts";
import { toFlagName } from "../../faults/chaos/index.ts";
import { type FaultExperience, lengthOf, type Outage } from "../../faults/experience/index.ts";
import { toProcessName } from "../../faults/table/index.ts";
import { type JudgedFinding, summarizeRows } from "../../faults/verdict/index.ts";
import type { ChaosResult } from "./result.ts";
import { listNotes } from "./wording.ts";

// Builds the report of `trimast run --chaos -o json`. A value that is unknown becomes null.

function toOutageJson(outage: Outage) {
  const { call, keys, failures } = outage;
  return { ms: lengthOf(outage), method: call.method, keys, master: call.master || null, failures };
}

function toExperienceJson({ calls, failed, cancelled, longestWait: call, longestOutage, servedAgainMs, noConnectionMs }: FaultExperience) {
  return {
    calls,
    failed,
    cancelled,
    longestWait:
      call === undefined
        ? null
        : { ms: waitOf(call), method: call.method, key: call.key, master: call.master || null, outcome: call.outcome },
    longestOutage: longestOutage === undefined ? null : toOutageJson(longestOutage),
    noConnectionMs: noConnectionMs ?? null,
    wasDisturbed: servedAgainMs !== undefined,
    servedAgainMs: servedAgainMs !== undefined && Number.isFinite(servedAgainMs) ? servedAgainMs : null,
  };
}

function listFaults({ report: { faults, relay }, verdict, replayCommand }: ChaosResult) {
  return faults.map((fault, i) => {
    const experience = relay.callCount === 0 ? undefined : relay.byFault[i];
    return {
      name: toFlagName(fault.name),
      masters: fault.victims,
      services: (fault.services ?? []).map(toProcessName),
      startedAt: new Date(fault.startMs).toISOString(),
      durationMs: fault.endMs - fault.startMs,
      recoveryMs: fault.healedMs - fault.endMs,
      hadEffect: fault.outcome?.hadEffect ?? false,
      account: summarizeRows(verdict.account[i] ?? {}),
      accountByService: Object.fromEntries(Object.entries(verdict.account[i] ?? {}).map(([name, row]) => [toProcessName(name), row])),
      experience: experience === undefined ? null : toExperienceJson(experience),
      replayCommand: replayCommand(i),
    };
  });
}

const toFindingJson = ({ client, atMs, lastMs: _, ...finding }: JudgedFinding) => ({
  ...finding,
  cause: finding.cause ?? null,
  answeredBy: finding.answeredBy ?? null,
  service: client === undefined ? null : toProcessName(client.user),
  client: client ?? null,
  at: atMs === undefined ? null : new Date(atMs).toISOString(),
  fault: finding.faults[0] ?? null,
});

export function toChaosJson(result: ChaosResult) {
  const { report, verdict, exitCode } = result;
  const { seed, client, audit, application, relay } = report;
  const failedCheck = verdict.findings.find(({ kind }) => kind === "check");
  return {
    seed,
    exitCode,
    outcome: verdict.outcome,
    findings: verdict.findings.map(toFindingJson),
    notJudged: verdict.gaps.map((gap) => ({ ...gap, service: gap.service === undefined ? null : toProcessName(gap.service) })),
    notes: listNotes(report),
    faults: listFaults(result),
    requests: { total: client.requests, serverErrors: client.serverErrors },
    relay: { calls: relay.callCount, ownResets: relay.ownResets },
    watches: client.watches.verdicts,
    writes: { acknowledged: client.writes, lost: audit.lost },
    application: application && { ...application, replayCommand: failedCheck && result.replayCommand(failedCheck.faults[0]) },
  };
}

export type ChaosJson = ReturnType<typeof toChaosJson>;
