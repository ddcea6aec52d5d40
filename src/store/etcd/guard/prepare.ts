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
/**
 * The warning for each startup rule that can make the member wait: "logAbsent" applies if the WAL (the log) is missing, and "notAdded"
 * if no peer lists this member in its cluster yet.
 */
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
  const { host, flags, hostRecords: machine, decide = decideStart } = deps;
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
    // An "ask" request lists queries to send to the peers.
    if (request.kind === "ask") return { replies: await peerClient.queryAll(evidence.replies, request.queries) };
    // A "survey" is a full scan of the member's WAL and applied state. It is expensive, so it is made only on request.
    if (request.kind === "survey") return { survey: await scanDirectory(deps, request.identity) };
    // Siblings are the other members whose data directories are on this host. Read their cluster IDs.
    if (request.kind === "readSiblings") return { siblings: await machine.readSiblings() };
    // The remaining kind is "wait". Warn the first time, pause, and discard the replies so that the peers are queried again.
    if (waitDeadlineMs === undefined) host.log.warn(WAIT_MESSAGES[request.rule], {});
    const deadlineMs = waitDeadlineMs ?? host.clock.monotonicMs() + deps.timeouts.requestMs;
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
    case "spendForce": {
      // --force-new-cluster may take effect only once, because it may stay in the member's systemd unit. Record that it has
      // been used, by creating the marker file that makes later startups ignore it.
      const isFlagSet = true;
      const markerExists = false;
      return updateForcedMarker(host.disk, { isFlagSet, markerExists });
    }
    case "overrule":
      // --force-new-cluster or `trimast recover` has created a new cluster (with the ID `effect.id`) to replace this member's
      // cluster. That normally prevents this member from starting, but an operator can overrule the replacement to keep the
      // old cluster running. The peer named `effect.by` has already overruled it, so record the same choice for this member.
      return writeMarker(host, `overruled-${effect.id}`, [`${effect.by} keeps running`]);
    case "warnOfIdleForce":
      // The flag is ignored on a first startup, because there is no existing data from which to create a cluster.
      return host.log.warn(`${FORCE_FLAG} has no effect: there is no data yet`, {});
    case "warnOfLoss": {
      // --force-new-cluster removes all other members, so writes that only they have received are lost.
      // A member is "silent" if it did not respond to this member's queries.
      const silentNames = formatMemberNames(effect.silent);
      const removedNames = formatMemberNames(effect.removed);
      const fix = `if ${silentNames} can still be started, keep their data: it may have the only copy of those writes`;
      const message = `${FORCE_FLAG}: writes that reached ${removedNames} and are missing on ${messageContext.name} are lost`;
      return host.log.warn(message, silentNames === "" ? {} : { silent: silentNames, fix });
    }
    default:
      return unreachable(effect);
  }
}

const formatMemberNames = (members: readonly Member[]): string => members.map(({ name, peerUrls }) => name || peerUrls.join()).join(", ");
