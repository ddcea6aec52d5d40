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
/** The warning for each reason to wait: the WAL is missing, or no peer lists this member in its cluster yet. */
const WAIT_MESSAGES = {
  logAbsent: "the log is missing: waiting for the other members",
  notAdded: "waiting for a peer that has this member in its member list",
} as const;

/**
 * Decides whether a store member may start from its data directory, before its storage is opened. Rejects if it must not, for
 * example because it has lost its data and could vote twice in one term.
 *
 * The decision is made by `decideStart`, which does no I/O. This function therefore calls it in a loop, and fetches the evidence
 * that it requests until it has decided. It then applies the decision's side effects.
 */
export async function prepareStart(deps: GuardDeps): Promise<StartDecision> {
  const { host, flags, machine, decide = decideStart } = deps;
  const peerClient = new PeerQueryClient(deps.peerRequests);
  let evidence: Evidence = {
    flags,
    directory: await readDirectory(deps),
    // The host keeps this record outside the data directory. It shows that the member has run here before.
    machineRecord: machine.record,
    replies: NO_REPLIES,
    // This becomes false when the timeout for waiting for peers has expired.
    mayWait: true,
  };
  let waitDeadlineMs: number | undefined;
  const gatherEvidence = async (request: EvidenceRequest): Promise<Partial<Evidence>> => {
    // Query the peers.
    if (request.kind === "ask") return { replies: await peerClient.queryAll(evidence.replies, request.queries) };
    // Scan the member's WAL and applied state.
    if (request.kind === "survey") return { survey: await scanDirectory(deps, request.identity) };
    // Read the cluster IDs of the other members whose data directories are on this host.
    if (request.kind === "readSiblings") return { siblings: await machine.readSiblings() };
    // The remaining kind is "wait". Warn the first time, pause, and discard the replies so that the peers are queried again.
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
    // Tests use this callback to observe which rule rejected the startup.
    deps.onRule?.(decision.refusal.rule);
    throw createStartupError(decision.refusal, deps, peerClient.lastFailure);
  }
}

async function applyEffect(effect: Effect, { host, messageContext }: GuardDeps): Promise<void> {
  switch (effect.kind) {
    case "storeIdentity":
      return writeIdentity(host.disk, effect.ids);
    case "spendForce":
      // Create the marker file that makes later startups ignore --force-new-cluster. The arguments say that the flag is set,
      // and that the marker does not exist yet.
      return updateForcedMarker(host.disk, { isAsked: true, hasActed: false });
    case "overrule":
      // The cluster `effect.id` was created to replace this member's cluster, but the peer named `effect.by` ignores that
      // and keeps running. Write a marker file, so that this member ignores the replacement too.
      return writeMarker(host, `overruled-${effect.id}`, [`${effect.by} keeps running`]);
    case "warnOfIdleForce":
      return host.log.warn(`${FORCE_FLAG} has no effect: there is no data yet`, {});
    case "warnOfLoss": {
      // --force-new-cluster removes all other members, so writes that only they have received are lost. `effect.silent` lists
      // the removed members that did not respond to this member's queries.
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
