import { waitOf } from "../../faults/calls/index.js";
import { toFlagName } from "../../faults/chaos/index.js";
import type { FaultExperience } from "../../faults/experience/index.js";
import { formatShortDuration } from "../../faults/table/index.js";
import type { ChaosReport } from "../../testing/chaos/index.js";
import { bad, type Style, table, warn } from "../style.js";
import { type FailurePolicy, toKindFlag } from "./findings.js";
import { formatClient } from "./report.js";
import type { ChaosResult } from "./result.js";

// Formats the first part of a chaos report, which says what the relay measured, and its last, which says why the run fails.

const EMPTY_CELL = "-";
const BYPASSERS_SHOWN_MAX = 5;
export const EXPERIENCE_COLUMNS = ["fault", "masters", "calls", "failed", "longest wait", "no connection", "served again after"] as const;

function formatLongestWait({ longestWait: call }: FaultExperience): string {
  if (call === undefined) return EMPTY_CELL;
  const details = [call.method, call.master && `at ${call.master}`, call.outcome !== "answered" && call.outcome].filter(Boolean);
  return `${formatShortDuration(waitOf(call))} ${details.join(", ")}`;
}

function formatTime(ms: number | undefined): string {
  if (ms === undefined) return EMPTY_CELL;
  return Number.isFinite(ms) ? formatShortDuration(ms) : "not in this run";
}

/** Returns one row for each fault. A call that its client gave up counts as failed. */
export function listExperienceRows({ faults, relay }: ChaosReport): readonly (readonly string[])[] {
  return relay.byFault.map((experience, i) => [
    toFlagName(faults[i]?.name ?? ""),
    faults[i]?.victims.join(",") || EMPTY_CELL,
    `${experience.calls}`,
    `${experience.failed + experience.cancelled}`,
    formatLongestWait(experience),
    formatTime(experience.noConnectionMs),
    formatTime(experience.servedAgainMs),
  ]);
}

/** Lists the reasons why some waits were not measured. */
export function listUnmeasured({ relay: { bypassers, notSeen } }: ChaosReport): readonly string[] {
  const names = [...new Set(bypassers.map(formatClient))];
  const shown = [...names.slice(0, BYPASSERS_SHOWN_MAX), ...(names.length > BYPASSERS_SHOWN_MAX ? ["others"] : [])].join(", ");
  const bypassed = `calls of ${shown} did not pass the relay; fix: use ETCD_ENDPOINTS or KUBECONFIG, and a store without TLS`;
  return [...(names.length === 0 ? [] : [bypassed]), ...notSeen].map((why) => `waits not judged: ${why}`);
}

/** Clients choose the names of methods, so control characters must not reach the terminal. */
const printable = (text: string): string => text.replace(/\p{Cc}/gu, "?");

export function experienceLines(style: Style, report: ChaosReport): readonly string[] {
  const unmeasured = listUnmeasured(report).map((text) => warn(style, printable(text)));
  if (report.faults.length === 0) return [];
  if (report.relay.callCount === 0) return unmeasured;
  const rows = listExperienceRows(report).map((row) => row.map(printable));
  return [table([EXPERIENCE_COLUMNS.map((column) => column.toUpperCase()), ...rows], "    "), ...unmeasured];
}

/** Says what --fail-on and --allow have changed, and how to repeat each fault that failed the run. */
export function policyLines(style: Style, { findings, replayCommand }: ChaosResult, { failOn, allow }: FailurePolicy): readonly string[] {
  const listFound = (kinds: readonly string[]): string =>
    kinds.filter((kind) => findings.some((f) => toKindFlag(f.kind) === kind)).join(", ");
  const [failing, allowed] = [listFound([...new Set(failOn)]), listFound(allow)];
  const faults = new Set(findings.flatMap(({ fails, fault }) => (fails && fault !== undefined ? fault : [])));
  return [
    ...(allowed === "" ? [] : [warn(style, `found, but allowed: ${allowed}`)]),
    ...(failing === "" ? [] : [bad(style, `found, and set to fail the run: ${failing}`)]),
    ...[...new Set([...faults].map(replayCommand))].map((command) => `    to play a fault that failed the run: ${command}`),
  ];
}
