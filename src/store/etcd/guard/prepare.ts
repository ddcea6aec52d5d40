import { unreachable } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import { decideStart, type Effect, type Evidence, type EvidenceRequest, NO_REPLIES, type StartDecision } from "../decision/index.js";
import { updateForcedMarker } from "../member/index.js";
import type { GuardDeps } from "./dependencies.js";
import { readDirectory, scanDirectory } from "./directory.js";
import { writeIdentity } from "./identity-file.js";
import { writeMarker } from "./markers.js";
import { PeerQueryClient } from "./peer-client.js";
import { createStartupError, FORCE_FLAG } from "./startup-errors.js";

const RETRY_DELAY_MS = 200;
const WAIT_MESSAGES = {
  logAbsent: "the log is missing: waiting for the other members",
  notAdded: "waiting for a member of the cluster that knows this one",
} as const;

/**
 * Runs before a member opens, and rejects if it must not start. `decideStart` does no I/O, so this loop fetches the
 * evidence that it requests (peer replies, a scan of the directory) until it has decided, and then applies the effects
 * of the decision.
 */
export async function prepareStart(deps: GuardDeps): Promise<StartDecision> {
  const { host, flags, machine, decide = decideStart } = deps;
  const peerClient = new PeerQueryClient(deps.peerRequests);
  let evidence: Evidence = {
    flags,
    directory: await readDirectory(deps),
    machineRecord: machine.record,
    replies: NO_REPLIES,
    mayWait: true,
  };
  let waitDeadlineMs: number | undefined;
  const gatherEvidence = async (request: EvidenceRequest): Promise<Partial<Evidence>> => {
    if (request.kind === "ask") return { replies: await peerClient.queryAll(evidence.replies, request.queries) };
    if (request.kind === "survey") return { survey: await scanDirectory(deps, request.identity) };
    // Siblings are the other members whose data directories are on this host.
    if (request.kind === "readSiblings") return { siblings: await machine.readSiblings() };
    if (waitDeadlineMs === undefined) host.log.warn(WAIT_MESSAGES[request.rule], {});
    const deadlineMs = waitDeadlineMs ?? host.clock.monotonicMs() + deps.times.requestMs;
    waitDeadlineMs = deadlineMs;
    await new Promise<void>((resolve) => host.clock.after(RETRY_DELAY_MS, resolve));
    return { replies: NO_REPLIES, mayWait: host.clock.monotonicMs() < deadlineMs };
  };
  for (;;) {
    const decision = decide(evidence);
    // Only final decisions have effects. Anything else is a request for more evidence.
    if (!("effects" in decision)) {
      evidence = { ...evidence, ...(await gatherEvidence(decision)) };
      continue;
    }
    for (const effect of decision.effects) await applyEffect(effect, deps);
    if (decision.kind !== "refuse") return decision;
    deps.onRule?.(decision.refusal.rule);
    throw createStartupError(decision.refusal, deps, peerClient.lastFailure);
  }
}

async function applyEffect(effect: Effect, { host, messageContext }: GuardDeps): Promise<void> {
  switch (effect.kind) {
    case "storeIdentity":
      return writeIdentity(host.disk, effect.ids);
    // Record that --force-new-cluster was passed but not applied, so that later startups ignore the flag.
    case "spendForce":
      return updateForcedMarker(host.disk, { isAsked: true, hasActed: false });
    // A peer keeps running although another cluster was created to replace this one, so this member does the same.
    case "overrule":
      return writeMarker(host, `overruled-${effect.id}`, [`${effect.by} keeps running`]);
    case "warnOfIdleForce":
      return host.log.warn(`${FORCE_FLAG} has no effect: there is no data yet`, {});
    // `effect.silent` lists the removed members that did not respond.
    case "warnOfLoss": {
      const unreachableNames = formatMemberNames(effect.silent);
      const fix = `if ${unreachableNames} can still be started, keep their data: it may have the only copy of those writes`;
      const message = `${FORCE_FLAG}: writes that reached ${formatMemberNames(effect.removed)} and are missing on ${messageContext.name} are lost`;
      return host.log.warn(message, unreachableNames === "" ? {} : { silent: unreachableNames, fix });
    }
    default:
      return unreachable(effect);
  }
}

const formatMemberNames = (members: readonly Member[]): string => members.map(({ name, peerUrls }) => name || peerUrls.join()).join(", ");
