import { effectOf, type FaultRecord, LONG_FAULT_NAMES, toFlagName } from "../../faults/chaos/index.ts";
import { type ClientId, type Finding, formatClient, type Gap } from "../../faults/findings/index.ts";
import { isReplicaUser, toInstance } from "../../faults/table/index.ts";
import type { CheckFlag, Evidence, FaultEvidence } from "../../faults/verdict/index.ts";
import { pluralize } from "../../lib/base/words/index.ts";
import type { ChaosReport } from "./chaos.ts";

// Restates what a run has collected in the terms of `faults/verdict`.

/** A response that comes sooner after a fault's beginning may have been sent before the fault took effect. */
const EFFECT_MS = 1_000;
const NAMES_SHOWN_MAX = 5;
const OWN_ADDRESSES = "let each replica use its own ETCD_ENDPOINTS and KUBECONFIG";

function toFaultEvidence(fault: FaultRecord, index: number, { relay, client, application, endMs }: ChaosReport): FaultEvidence {
  const { outcome } = fault;
  const [effect, isLong] = [effectOf(fault), LONG_FAULT_NAMES.includes(fault.name)];
  const isCutShort = outcome === undefined || (isLong && fault.endMs >= endMs);
  const servedFromMs = isLong ? fault.endMs : Math.min(fault.endMs, fault.startMs + EFFECT_MS);
  const wasServed = Math.max(relay.lastAnsweredMs, client.lastEventMs) >= servedFromMs;
  const passedCheck = application?.hooks.includes("--check") && index < application.checkedFaults;
  const passedAlways = application?.always?.passedFaults.includes(index);
  return {
    name: toFlagName(fault.name),
    standsFor: outcome?.standsFor,
    question: effect === "watches" || effect === "renewals" || fault.name === "lost-response" ? "data" : "served",
    aimsAtWatches: effect === "watches",
    course: isCutShort ? "cut short" : outcome.hadEffect ? "had effect" : "no effect",
    whyNot: outcome?.whyNot ?? "",
    // A fault that waits for its clients to leave a master knows best whether they did.
    hasReaction: outcome?.isInconclusive === undefined ? wasServed : !outcome.isInconclusive,
    watches: client.watches.byFault.get(index) ?? { ended: 0, judged: 0 },
    passedChecks: [...(passedCheck ? (["--check"] as const) : []), ...(passedAlways ? (["--always"] as const) : [])],
  };
}

function describeBypassers(clients: readonly ClientId[]): string | undefined {
  const names = [...new Set(clients.map(formatClient))];
  const shown = [...names.slice(0, NAMES_SHOWN_MAX), ...(names.length > NAMES_SHOWN_MAX ? ["others"] : [])].join(", ");
  return names.length === 0 ? undefined : `calls of ${shown} did not pass the relay, so their outages are unknown`;
}

const isPod = ({ user }: ClientId): boolean => user.startsWith("system:serviceaccount:");

/** Lists the replicas that were not seen, and the users whose requests belong to no single replica. */
function findIdentityGaps({ application, client: { users } }: ChaosReport): Record<"unseen" | "mixed", readonly Gap[]> {
  if (application === undefined || application.replicas < 2) return { unseen: [], mixed: [] };
  const toGap = (text: string): Gap => ({ text, fix: OWN_ADDRESSES });
  return {
    unseen: application.instances
      .filter((name) => !users.some((user) => toInstance(user) === name))
      .map((name) => toGap(`no request of ${name} was seen`)),
    mixed: users.filter((user) => !isReplicaUser(user)).map((user) => toGap(`${user} may be any replica`)),
  };
}

function listSources({ relay, client, audit, journalProblem }: ChaosReport): Evidence["sources"] {
  const bypassed = describeBypassers(relay.bypassers.filter((bypasser) => !isPod(bypasser)));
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

/** `commandCode` is 0 if the run itself stopped the command. */
export function collectEvidence(report: ChaosReport, commandCode: number): Evidence {
  const { application, client, journalProblem } = report;
  const end = application?.end;
  const { unseen, mixed } = findIdentityGaps(report);
  const pods = describeBypassers(report.relay.bypassers.filter(isPod));
  const checks: readonly CheckFlag[] = [
    ...(application?.hooks.includes("--check") ? (["--check"] as const) : []),
    ...(application?.always ? (["--always"] as const) : []),
  ];
  // Incomplete journals cannot prove anything about a client, but the relay's measurement stands by itself.
  const ofClients = client.findings.filter(({ exceedsLimit }) => journalProblem === undefined || exceedsLimit);
  return {
    commandCode,
    setupProblem: end?.kind === "no verdict" ? { text: end.text, details: end.output } : undefined,
    sources: listSources(report),
    checks,
    faults: report.faults.map((fault, index) => toFaultEvidence(fault, index, report)),
    coverage: report.coverage,
    findings: [...listLosses(report), ...listFailedChecks(report), ...ofClients],
    unmeasuredPods: pods === undefined ? undefined : { text: pods },
    gaps: [...unseen, ...mixed, ...client.gaps],
  };
}
