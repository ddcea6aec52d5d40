import { unreachable } from "../../../lib/base/index.ts";
import { pause } from "../../../lib/host/index.ts";
import type { Member } from "../api/index.ts";
import {
  decideStart,
  type Effect,
  type Evidence,
  type EvidenceRequest,
  hasStarted,
  isEvidenceRequest,
  NO_REPLIES,
  type StartDecision,
} from "../decision/index.ts";
import { updateForcedMarker } from "../member/index.ts";
import type { GuardDeps } from "./dependencies.ts";
import { readDirectory, scanDirectory } from "./directory.ts";
import { writeIdentity } from "./identity-file.ts";
import { writeMarker } from "./markers.ts";
import { PeerQueryClient } from "./peer-client.ts";
import { createStartupError, FORCE_FLAG } from "./startup-errors.ts";

// Checks whether a store member may start from its data directory, before the member opens its storage. For example, a member that has
// lost its data must not start, because it could vote twice in one Raft term.
//
// The rules are in `decideStart`, which is a pure function. This module does the I/O for it, in a loop:
// 1. `decideStart` gets the facts that are known so far (`Evidence`).
// 2. If it requests more facts, such as the peers' member lists, they are added to the evidence, and step 1 is repeated.
// 3. Otherwise it returns its decision, together with the files to write and the warnings to log (`Effect`).

const RETRY_DELAY_MS = 200;
const WAIT_MESSAGES = {
  logAbsent: "the log is missing: waiting for the other members",
  notAdded: "waiting for a peer that has this member in its member list",
} as const;

/** Returns how the member must start, for example by bootstrapping a cluster or by joining one. Throws if the member must not start. */
export async function prepareStart(deps: GuardDeps): Promise<StartDecision> {
  const { host, flags, hostRecords, decide = decideStart } = deps;
  const peerClient = new PeerQueryClient(deps.peerRequests);
  let evidence: Evidence = {
    flags,
    // This reads only a few small files, such as the one with Raft's term and vote.
    directory: await readDirectory(deps),
    // The host's own record of this member's last start. It is kept outside the data directory, so it survives a wipe.
    machineRecord: hostRecords.machineRecord,
    replies: NO_REPLIES,
    mayWaitForPeers: true,
  };
  let waitDeadlineMs: number | undefined;

  const gatherEvidence = async (request: EvidenceRequest): Promise<Partial<Evidence>> => {
    switch (request.kind) {
      case "queryPeers": {
        const replies = await peerClient.queryAll(evidence.replies, request.queries);
        const isJoining = flags.initialState === "existing" && !evidence.directory.hasData;
        if (!isJoining || deps.isSameAddress === undefined) return { replies };
        return { replies, flags: { ...flags, peerUrls: await addAliases(flags.peerUrls, replies, deps.isSameAddress) } };
      }
      case "scanDirectory":
        // This loads the whole WAL and database, so it is done only on request.
        return { scan: await scanDirectory(deps, request.identity) };
      case "readSiblings":
        // Siblings are the other members on this machine.
        return { siblings: await hostRecords.readSiblings() };
      case "wait":
        // The peers' replies do not allow a start yet, but may change. Once the deadline has passed, `decideStart` stops asking to wait.
        if (waitDeadlineMs === undefined) {
          host.log.warn(WAIT_MESSAGES[request.rule], {});
          waitDeadlineMs = host.clock.monotonicMs() + deps.timeouts.requestMs;
        }
        await pause(host.clock, RETRY_DELAY_MS);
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
    // Tests use this hook to learn which rule rejected the startup.
    deps.onRule?.(decision.rejection.rule);
    throw createStartupError(decision.rejection, deps, peerClient.lastFailure);
  }
}

/** `member add` may have been given another name of this member's address. Like etcd, a joining member recognizes itself under it. */
async function addAliases(
  ownUrls: readonly string[],
  replies: Evidence["replies"],
  isSameAddress: NonNullable<GuardDeps["isSameAddress"]>,
): Promise<readonly string[]> {
  const members = [...replies.localMembers.values(), ...replies.linearizableMembers.values()].flatMap((list) => list?.members ?? []);
  const unstartedUrls = new Set(members.flatMap((member) => (hasStarted(member) ? [] : member.peerUrls)));
  if (ownUrls.some((url) => unstartedUrls.has(url))) return ownUrls;
  const aliases: string[] = [];
  for (const url of unstartedUrls) if ((await Promise.all(ownUrls.map((own) => isSameAddress(own, url)))).includes(true)) aliases.push(url);
  return [...ownUrls, ...aliases];
}

async function applyEffect(effect: Effect, { host, messageContext }: GuardDeps): Promise<void> {
  switch (effect.kind) {
    case "storeIdentity":
      // Save the member ID and cluster ID for later startups.
      return writeIdentity(host.disk, effect.ids);
    case "markForceUsed":
      // Create the marker file that makes later startups ignore --force-new-cluster, which may be left in the member's systemd unit.
      return updateForcedMarker(host.disk, { isFlagSet: true, markerExists: false });
    case "overruleSuccessor":
      // A member normally must not start once a new cluster (the successor) has replaced its own, as after `trimast recover`. The file
      // `overruled-ID` lifts that ban, and keeps the old cluster in service. A peer has this file, so create it here too.
      return writeMarker(host, `overruled-${effect.successorId}`, [`${effect.peerName} keeps running`]);
    case "warnForceHasNoEffect":
      return host.log.warn(`${FORCE_FLAG} has no effect: there is no data yet`, {});
    case "warnOfLoss": {
      // --force-new-cluster removes all other members, so writes that only they have received are lost.
      const unreachableNames = formatMemberNames(effect.unreachable);
      const removedNames = formatMemberNames(effect.removed);
      const fix = `if ${unreachableNames} can still be started, keep their data: it may have the only copy of those writes`;
      const message = `${FORCE_FLAG}: writes that reached ${removedNames} and are missing on ${messageContext.name} are lost`;
      // The log field `silent` lists the members that did not respond.
      return host.log.warn(message, unreachableNames === "" ? {} : { silent: unreachableNames, fix });
    }
    default:
      return unreachable(effect);
  }
}

const formatMemberNames = (members: readonly Member[]): string => members.map(({ name, peerUrls }) => name || peerUrls.join()).join(", ");
