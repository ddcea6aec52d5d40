import { faultsDuring } from "../../../faults/chaos/index.js";
import { durationText } from "../../../faults/table/index.js";
import type { ChaosReport } from "../../chaos/index.js";
import { bad, ok, type Style, table, warn } from "../style.js";

const countText = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;
const spanText = (fromMs: number, toMs: number): string => (Number.isFinite(toMs) ? durationText(Math.max(0, toMs - fromMs)) : "unknown");

export function chaosText(style: Style, report: ChaosReport): string {
  const troubles = report.troubles.map((text) => warn(style, text));
  return [...faultLines(style, report), ...troubles, ...clientLines(style, report), ...lossLines(style, report)].join("\n");
}

function faultLines(style: Style, { faults, seed, startMs, endMs }: ChaosReport): readonly string[] {
  if (faults.length === 0) return [warn(style, `no fault was played: the command ended after ${spanText(startMs, endMs)}`)];
  const rows = faults.map((fault) => [
    new Date(fault.startMs).toISOString().slice(11, -1),
    `+${spanText(startMs, fault.startMs)}`,
    fault.name,
    fault.who.join(",") || "unknown",
    spanText(fault.startMs, fault.endMs),
    spanText(fault.endMs, fault.healedMs),
  ]);
  return [
    table([["UTC", "AT", "FAULT", "MASTERS", "FOR", "RECOVERY"], ...rows], "    "),
    ok(
      style,
      `${countText(faults.length, "fault")} in ${spanText(startMs, endMs)}; --chaos ${seed} repeats the faults, not their interleaving with requests`,
    ),
  ];
}

function clientLines(style: Style, { client, faults, startMs, journalProblem }: ChaosReport): readonly string[] {
  const { requests, failedWrites, longestGap: gap, conduct } = client;
  if (journalProblem !== undefined) return [warn(style, "the command's longest gap and its conduct are unknown")];
  if (requests === 0)
    return [
      warn(style, 'no request of the command was seen: it must use KUBECONFIG or ETCD_ENDPOINTS (etcdctl --endpoints "$ETCD_ENDPOINTS")'),
    ];
  const causes = gap === undefined ? [] : faultsDuring(faults, gap);
  const during = causes.length > 1 ? countText(causes.length, "fault") : (causes[0]?.name ?? "no fault");
  const gapText = gap === undefined ? "unknown" : `${spanText(gap.startMs, gap.endMs)}, at +${spanText(startMs, gap.startMs)} (${during})`;
  return [
    ok(
      style,
      `${countText(requests, "request")}, ${countText(failedWrites, "write")} answered with a server error; longest gap ${gapText}`,
    ),
    ...conduct.map(({ user, text, count }) => warn(style, `conduct: ${user} ${text}${count > 1 ? ` (${count} times)` : ""}`)),
    ...(conduct.length === 0 ? [ok(style, "conduct: no broken rule was seen")] : []),
  ];
}

function lossLines(style: Style, { audit, client, journalProblem }: ChaosReport): readonly string[] {
  const unknown = [...(journalProblem === undefined ? [] : [journalProblem]), ...audit.unknown];
  if (audit.lost > 0) {
    const examples = audit.examples.map(({ side, resource, name, isGone, revision, master }) => {
      const place = side === "api" ? `${resource}/${name}` : `key ${JSON.stringify(name)}`;
      return `      the ${isGone ? "deletion" : "write"} of ${place} at revision ${revision} is not in the history of ${master}`;
    });
    return [bad(style, `at least ${countText(audit.lost, "acknowledged write")} lost`), ...examples];
  }
  if (unknown.length === 0 && client.requests === 0) return [warn(style, "no write was lost, but none of the command was seen")];
  if (unknown.length === 0) return [ok(style, `0 of ${countText(client.writes, "acknowledged write")} lost`)];
  return [warn(style, "whether an acknowledged write was lost is unknown; no loss was seen"), ...unknown.map((why) => `      ${why}`)];
}
