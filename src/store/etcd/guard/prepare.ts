import { unreachable } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import {
  decideStart,
  type Effect,
  type Evidence,
  type EvidenceRequest,
  isEvidenceRequest,
  NO_REPLIES,
  type StartDecision,
} from "../decision/index.js";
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
  const { host, flags, hostRecords, decide = decideStart } = deps;
  const peerClient = new PeerQueryClient(deps.peerRequests);
  let evidence: Evidence = {
    flags,
    directory: await readDirectory(deps),
    // The host's own record of this member's last start. It is kept outside the data directory, so it survives a wipe.
    machineRecord: hostRecords.machineRecord,
    replies: NO_REPLIES,
    mayWaitForPeers: true,
  };
  let waitDeadlineMs: number | undefined;

  const gatherEvidence = async (request: EvidenceRequest): Promise<Partial<Evidence>> => {
    switch (request.kind) {
      case "queryPeers":
        return { replies: await peerClient.queryAll(evidence.replies, request.queries) };
      case "scanDirectory":
        return { scan: await scanDirectory(deps, request.identity) };
      case "readSiblings":
        // Siblings are the other members on this machine.
        return { siblings: await hostRecords.readSiblings() };
      case "wait":
        if (waitDeadlineMs === undefined) {
          host.log.warn(WAIT_MESSAGES[request.rule], {});
          waitDeadlineMs = host.clock.monotonicMs() + deps.timeouts.requestMs;
        }
        await new Promise<void>((resolve) => host.clock.after(RETRY_DELAY_MS, resolve));
        // The replies are discarded, so that the peers are queried again.
        return { replies: NO_REPLIES, mayWaitForPeers: host.clock.monotonicMs() < waitDeadlineMs };
    }
  };

  for (;;) {
    const decision = decide(evidence);
    if (isEvidenceRequest(decision)) {
      evidence = { ...evidence, ...(await gatherEvidence(decision)) };
      continue;
    }

    for (const effect of decision.effects) await applyEffect(effect, deps);
    if (decision.kind !== "reject") return decision;
    deps.onRule?.(decision.rejection.rule);
    throw createStartupError(decision.rejection, deps, peerClient.lastFailure);
  }
}

async function applyEffect(effect: Effect, { host, messageContext }: GuardDeps): Promise<void> {
  switch (effect.kind) {
    case "storeIdentity":
      return writeIdentity(host.disk, effect.ids);
    case "markForceUsed":
      // --force-new-cluster may stay in the member's systemd unit. The marker file makes later startups ignore it.
      return updateForcedMarker(host.disk, { isFlagSet: true, markerExists: false });
    case "overruleSuccessor":
      // A successor is a cluster that was created to replace this one, as by `trimast recover`, and normally prevents the startup. A peer
      // has decided to ignore it and keeps running, so the marker file records that this member ignores it too.
      return writeMarker(host, `overruled-${effect.successorId}`, [`${effect.peerName} keeps running`]);
    case "warnForceHasNoEffect":
      return host.log.warn(`${FORCE_FLAG} has no effect: there is no data yet`, {});
    case "warnOfLoss": {
      // --force-new-cluster removes all other members, so writes that only they have received are lost.
      const unreachableNames = formatMemberNames(effect.unreachable);
      const removedNames = formatMemberNames(effect.removed);
      const fix = `if ${unreachableNames} can still be started, keep their data: it may have the only copy of those writes`;
      const message = `${FORCE_FLAG}: writes that reached ${removedNames} and are missing on ${messageContext.name} are lost`;
      return host.log.warn(message, unreachableNames === "" ? {} : { silent: unreachableNames, fix });
    }
    default:
      return unreachable(effect);
  }
}

const formatMemberNames = (members: readonly Member[]): string => members.map(({ name, peerUrls }) => name || peerUrls.join()).join(", ");
