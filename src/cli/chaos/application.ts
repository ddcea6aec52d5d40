import { isReplicaUser, toInstance, toReplicaName } from "../../faults/table/index.js";
import { pluralize } from "../../lib/base/words/index.js";
import type { ApplicationSummary, ChaosReport } from "../../testing/chaos/index.js";
import { bad, ok, type Style, warn } from "../style.js";
import { toOneLine } from "../try/report.js";

// Formats the part of a chaos report that is about replicas and the user's checks.

/** Lists the replicas that were not seen, and the users whose requests belong to no single replica. */
export function listIdentityProblems({ application, client: { users } }: ChaosReport): readonly string[] {
  if (application === undefined || application.replicas < 2) return [];
  const replicas = Array.from({ length: application.replicas }, (_, i) => toReplicaName(i + 1));
  const unseen = replicas.filter((name) => !users.some((user) => toInstance(user) === name));
  const fix = "let each replica use its own ETCD_ENDPOINTS and KUBECONFIG";
  return [
    ...unseen.map((name) => `not judged: no request of ${name} was seen; fix: ${fix}`),
    ...users.filter((user) => !isReplicaUser(user)).map((user) => `not told apart: ${user} may be any replica; fix: ${fix}`),
  ];
}

function restartLines(style: Style, { restarts }: ApplicationSummary): readonly string[] {
  return [...new Set(restarts.map(({ replica }) => replica))].sort().map((replica) => {
    const own = restarts.filter((restart) => restart.replica === replica);
    const causes = new Set(own.map(({ code, fault }) => `${code} ${fault === undefined ? "before the first fault" : `after ${fault}`}`));
    return warn(style, `replica ${replica} needed ${pluralize(own.length, "restart")}: it exited with ${[...causes].join(", ")}`);
  });
}

const quoteOutput = (output: string): readonly string[] => (output === "" ? [] : output.split("\n").map((line) => `      | ${line}`));

function verdictLines(style: Style, { end, hooks, checkedFaults, always }: ApplicationSummary, faultCount: number): readonly string[] {
  if (end.kind === "failed") return [bad(style, `${end.text} after ${end.fault}`), ...quoteOutput(end.output)];
  if (end.kind === "no verdict") return [bad(style, `no verdict: ${end.text}`), ...quoteOutput(end.output)];
  if (hooks.length === 0) return always ? [] : [warn(style, "the application's own state was not checked; fix: add --check")];
  const mark = checkedFaults === faultCount && faultCount > 0 ? ok : warn;
  return [mark(style, `${hooks.join(" and ")} passed after ${checkedFaults} of ${pluralize(faultCount, "fault")}`)];
}

function alwaysLines(style: Style, { always, end }: ApplicationSummary): readonly string[] {
  if (always === undefined || end.kind === "failed") return [];
  const unjudged =
    always.notJudged === 0 ? "" : `; ${pluralize(always.notJudged, "run")} not judged; the last time, ${always.lastNotJudged?.text}`;
  return [
    (always.passed > 0 && always.notJudged === 0 ? ok : warn)(style, `--always passed ${pluralize(always.passed, "time")}${unjudged}`),
    ...quoteOutput(always.lastNotJudged?.output ?? ""),
  ];
}

export function applicationLines(style: Style, report: ChaosReport, replayCommand: string | undefined): readonly string[] {
  const { application, faults } = report;
  if (application === undefined) return [];
  return [
    ...listIdentityProblems(report).map((text) => warn(style, toOneLine(text))),
    ...restartLines(style, application),
    ...alwaysLines(style, application),
    ...verdictLines(style, application, faults.length),
    ...(replayCommand === undefined ? [] : [`      to play that fault alone: ${replayCommand}`]),
  ];
}
