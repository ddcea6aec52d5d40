import { effectOf, formatVictims, toFlagName } from "../../faults/chaos/index.ts";
import { lengthOf, type Outage, SLOW_CALL_MS } from "../../faults/experience/index.ts";
import { formatClient, formatService, toKindFlag } from "../../faults/findings/index.ts";
import { formatShortDuration } from "../../faults/table/index.ts";
import { type Cell, type JudgedFinding, QUESTIONS, summarizeRows } from "../../faults/verdict/index.ts";
import { pluralize } from "../../lib/base/words/index.ts";
import { type ApplicationSummary, type ChaosReport, nameOfReplica } from "../../testing/chaos/index.ts";
import type { ChaosResult } from "./result.ts";

// Words the parts of a chaos report that the text, the page and the JUnit file share.

const EMPTY_CELL = "-";
export const CELL_WORDS: Readonly<Record<Cell["state"], string>> = {
  passed: "ok",
  failed: "FAILED",
  checked: "checked",
  allowed: "allowed",
  "not applicable": EMPTY_CELL,
  "not judged": "?",
};

export function formatHeadline({ verdict: { outcome, findings }, exitCode }: ChaosResult): string {
  const counts = [
    [findings.filter(({ fails }) => fails).length, "failure"],
    [findings.filter(({ fails, level }) => !fails && level === "failure").length, "allowed failure"],
    [findings.filter(({ fails, level }) => !fails && level === "warning").length, "warning"],
  ] as const;
  const found = counts.flatMap(([count, noun]) => (count === 0 ? [] : pluralize(count, noun))).join(", ");
  const words = {
    passed: "passed",
    failed: "failed",
    "not judged": "no verdict",
    interrupted: "interrupted",
    "command failed": `the command exited with ${exitCode}`,
  };
  return `${words[outcome]}${found && ` (${found})`}`;
}

export function formatFacts({ faults, relay, seed, startMs, endMs }: ChaosReport): string {
  return `${pluralize(faults.length, "fault")} and ${pluralize(relay.callCount, "call")} in ${formatShortDuration(endMs - startMs)}, with seed ${seed}`;
}

export function formatFinding({ kind, cause, client, text, count }: JudgedFinding): string {
  return `${toKindFlag(kind)}${cause ? ` (${toKindFlag(cause)})` : ""}: ${client ? `${formatClient(client)} ` : ""}${text}${count > 1 ? ` (${count} times)` : ""}`;
}

export function formatFaultsOf({ faults: indexes }: JudgedFinding, { faults }: ChaosReport): string {
  return indexes.map((index) => `${index + 1} (${toFlagName(faults[index]?.name ?? "")})`).join(", ");
}

/** Returns the commands that play each fault that failed the run alone. */
export function listReplayCommands({ verdict, replayCommand }: ChaosResult): readonly string[] {
  return [...new Set(verdict.findings.flatMap(({ fails, faults }) => (fails ? faults.slice(0, 1) : [])).map(replayCommand))];
}

function formatOutage(outage: Outage | undefined): string {
  if (outage === undefined) return EMPTY_CELL;
  const { call, keys, failures } = outage;
  const length = formatShortDuration(lengthOf(outage));
  if (lengthOf(outage) < SLOW_CALL_MS) return length;
  return `${length} ${call.method}${keys && ` of ${keys}`}${call.master && ` at ${call.master}`}${failures > 1 ? `, ${failures} failed` : ""}`;
}

export const FAULT_COLUMNS = ["fault", "victims", "at", "for", ...QUESTIONS, "calls", "failed", "longest outage"] as const;

/** Returns one row for each fault, with the worst cell of its services. A call that its client gave up counts as failed. */
export function listFaultRows({ report: { faults, relay, startMs, endMs }, verdict }: ChaosResult): readonly (readonly string[])[] {
  return faults.map((fault, i) => {
    const { calls = 0, failed = 0, cancelled = 0, longestOutage, noConnectionMs = 0 } = relay.byFault[i] ?? {};
    // The relay sees no call of a client whose masters are all down.
    const wasRefused = effectOf(fault) === "outage" && noConnectionMs > (longestOutage ? lengthOf(longestOutage) : 0);
    return [
      `${i + 1} ${toFlagName(fault.name)}`,
      formatVictims(fault) || EMPTY_CELL,
      `+${formatShortDuration(fault.startMs - startMs)}`,
      formatShortDuration(Math.min(fault.endMs, endMs) - fault.startMs),
      ...QUESTIONS.map((question) => CELL_WORDS[summarizeRows(verdict.account[i] ?? {})[question].state]),
      `${calls}`,
      `${failed + cancelled}`,
      wasRefused ? `${formatShortDuration(noConnectionMs)} without a connection` : formatOutage(longestOutage),
    ];
  });
}

/** Explains the question marks in the table that are no reason for exit code 3, and so are not explained above it. */
export function listOpenCells({ verdict: { account } }: ChaosResult): readonly string[] {
  const byReason = new Map<string, { readonly numbers: Set<number>; readonly services: Set<string> }>();
  for (const [i, rows] of account.entries())
    for (const [service, row] of Object.entries(rows))
      for (const cell of Object.values(row)) {
        if (cell.state !== "not judged" || cell.isAsked) continue;
        const { numbers, services } = byReason.getOrInsert(cell.why, { numbers: new Set(), services: new Set() });
        numbers.add(i + 1);
        services.add(formatService(service));
      }
  return [...byReason].map(([why, { numbers, services }]) => {
    const whose = services.size < Object.keys(account[0] ?? {}).length ? ` for ${[...services].join(", ")}` : "";
    return `? in ${numbers.size > 1 ? "faults" : "fault"} ${[...numbers].join(", ")}${whose}: ${why}`;
  });
}

/** Returns whether the text report prints the finding by itself. What is not judged appears among the gaps, unless it was answered. */
export const isPrinted = ({ fails, level }: JudgedFinding): boolean => fails || level === "failure" || level === "warning";

function listRestarts({ restarts: all, hasLoad }: ApplicationSummary): readonly string[] {
  // A load that has passed is repeated by design.
  const restarts = all.filter(({ service }) => service !== undefined || !hasLoad);
  return [...new Set(restarts.map(nameOfReplica))].sort().map((replica) => {
    const own = restarts.filter((restart) => nameOfReplica(restart) === replica);
    const causes = new Set(own.map(({ code, fault }) => `${code} ${fault === undefined ? "before the first fault" : `after ${fault}`}`));
    return `${replica} needed ${pluralize(own.length, "restart")}: it exited with ${[...causes].join(", ")}`;
  });
}

/** Lists what happened besides the faults, and is no finding about a client. */
export function listNotes({ masterProblems, application }: ChaosReport): readonly string[] {
  const { notJudged = 0, lastNotJudged } = application?.always ?? {};
  const lastLine = lastNotJudged?.output.split("\n").at(-1);
  return [
    ...masterProblems,
    ...(application === undefined ? [] : listRestarts(application)),
    ...(lastNotJudged
      ? [`${pluralize(notJudged, "run")} of --always gave no answer; the last time, ${lastNotJudged.text}${lastLine && `: ${lastLine}`}`]
      : []),
  ];
}

/** Sums up how much was looked at. */
export function formatTotals({
  client: { requests, serverErrors, writes, watches },
  audit,
  relay,
  application,
  journalProblem,
}: ChaosReport): string {
  const ended = Object.values(watches.verdicts).reduce((sum, count) => sum + count, 0);
  const isComplete = journalProblem === undefined && audit.uncheckedReasons.length === 0;
  return [
    journalProblem === undefined && `${pluralize(requests, "request")}, ${serverErrors} answered with a server error`,
    isComplete ? `${audit.lost} of ${pluralize(writes, "acknowledged write")} lost` : "not all acknowledged writes could be checked",
    ended > 0 &&
      `faults ended ${ended} ${ended === 1 ? "watch" : "watches"}, ${watches.verdicts.fine + watches.verdicts.repeated} resumed without a gap`,
    relay.ownResets > 0 && `the relay reset ${pluralize(relay.ownResets, "connection")} that a master would have refused`,
    application?.hasLoad &&
      application.end.kind === "covered" &&
      application.lastTestPassMs === 0 &&
      "the command was stopped before its end, which --test-suite prevents",
    application?.hooks.includes("--check") && `--check passed after ${pluralize(application.checkedFaults, "fault")}`,
    application?.always && `--always passed ${pluralize(application.always.passed, "time")}`,
  ]
    .filter(Boolean)
    .join("; ");
}
