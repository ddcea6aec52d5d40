import { unreachable } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import { decideStart, type Effect, type Evidence, type EvidenceRequest, NO_REPLIES, type StartDecision } from "../decision/index.js";
import { recordForce } from "../member/index.js";
import { readDirectory, surveyDirectory } from "./directory.js";
import { writeIdentity } from "./identity-file.js";
import { writeMark } from "./marks.js";
import { PeerQueryClient } from "./peer-client.js";
import type { GuardParts } from "./ports.js";
import { createRefusalError, FORCE_FLAG } from "./refusals.js";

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
export async function prepareStart(parts: GuardParts): Promise<StartDecision> {
  const { host, flags, machine, decide = decideStart } = parts;
  const peerClient = new PeerQueryClient(parts.calls);
  let evidence: Evidence = { flags, directory: await readDirectory(parts), record: machine.record, replies: NO_REPLIES, mayWait: true };
  let waitEndsMs: number | undefined;
  const gatherEvidence = async (request: EvidenceRequest): Promise<Partial<Evidence>> => {
    if (request.kind === "ask") return { replies: await peerClient.queryAll(evidence.replies, request.questions) };
    if (request.kind === "survey") return { survey: await surveyDirectory(parts, request.identity) };
    if (request.kind === "readSiblings") return { siblings: await machine.readSiblings() };
    if (waitEndsMs === undefined) host.log.warn(WAIT_MESSAGES[request.rule], {});
    const endMs = waitEndsMs ?? host.clock.monotonicMs() + parts.times.requestMs;
    waitEndsMs = endMs;
    await new Promise<void>((resolve) => host.clock.after(RETRY_DELAY_MS, resolve));
    return { replies: NO_REPLIES, mayWait: host.clock.monotonicMs() < endMs };
  };
  for (;;) {
    const decision = decide(evidence);
    // Only final decisions have effects. Anything else is a request for more evidence.
    if (!("effects" in decision)) {
      evidence = { ...evidence, ...(await gatherEvidence(decision)) };
      continue;
    }
    for (const effect of decision.effects) await applyEffect(effect, parts);
    if (decision.kind !== "refuse") return decision;
    parts.onRule?.(decision.refusal.rule);
    throw createRefusalError(decision.refusal, parts, peerClient.lastFailure);
  }
}

async function applyEffect(effect: Effect, { host, wording }: GuardParts): Promise<void> {
  switch (effect.kind) {
    case "storeIdentity":
      return writeIdentity(host.disk, effect.ids);
    // Record that --force-new-cluster was passed but not applied, so that later startups ignore the flag.
    case "spendForce":
      return recordForce(host.disk, { isAsked: true, hasActed: false });
    // A peer keeps running although another cluster was created to replace this one, so this member does the same.
    case "overrule":
      return writeMark(host, `overruled-${effect.id}`, [`${effect.by} keeps running`]);
    case "warnOfIdleForce":
      return host.log.warn(`${FORCE_FLAG} has no effect: there is no data yet`, {});
    // `effect.silent` lists the removed members that did not respond.
    case "warnOfLoss": {
      const silent = formatMemberNames(effect.silent);
      const fix = `if ${silent} can still be started, keep their data: it may have the only copy of those writes`;
      const message = `${FORCE_FLAG}: writes that reached ${formatMemberNames(effect.removed)} and are missing on ${wording.name} are lost`;
      return host.log.warn(message, silent === "" ? {} : { silent, fix });
    }
    default:
      return unreachable(effect);
  }
}

const formatMemberNames = (members: readonly Member[]): string => members.map(({ name, peerUrls }) => name || peerUrls.join()).join(", ");
