import { unreachable } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import { decideStart, type Effect, type Evidence, type Go, type Inquiry, NO_REPLIES } from "../decision/index.js";
import { recordForce } from "../member/index.js";
import { Asker } from "./asker.js";
import { readDirectory, surveyDirectory } from "./directory.js";
import { writeIdentity } from "./identity-file.js";
import { writeMark } from "./marks.js";
import type { GuardParts } from "./ports.js";
import { errorOf, FORCE_FLAG } from "./refusals.js";

const ASK_AGAIN_MS = 200;
const WAITS_FOR = {
  logAbsent: "the log is missing: waiting for the other members",
  notAdded: "waiting for a member of the cluster that knows this one",
} as const;

/**
 * Runs before a member opens, and rejects if it must not start. `decideStart` does no I/O, so this loop fetches the
 * evidence that it requests (peer replies, a scan of the directory) until it has decided, and then applies the effects
 * of the decision.
 */
export async function prepareStart(parts: GuardParts): Promise<Go> {
  const { host, flags, machine, decide = decideStart } = parts;
  const asker = new Asker(parts.calls);
  let evidence: Evidence = { flags, directory: await readDirectory(parts), record: machine.record, replies: NO_REPLIES, mayWait: true };
  let waitEndsMs: number | undefined;
  const inquire = async (inquiry: Inquiry): Promise<Partial<Evidence>> => {
    if (inquiry.kind === "ask") return { replies: await asker.gather(evidence.replies, inquiry.questions) };
    if (inquiry.kind === "survey") return { survey: await surveyDirectory(parts, inquiry.identity) };
    if (inquiry.kind === "readSiblings") return { siblings: await machine.readSiblings() };
    if (waitEndsMs === undefined) host.log.warn(WAITS_FOR[inquiry.rule], {});
    const endMs = waitEndsMs ?? host.clock.monotonicMs() + parts.times.requestMs;
    waitEndsMs = endMs;
    await new Promise<void>((resolve) => host.clock.after(ASK_AGAIN_MS, resolve));
    return { replies: NO_REPLIES, mayWait: host.clock.monotonicMs() < endMs };
  };
  for (;;) {
    const decision = decide(evidence);
    if (!("effects" in decision)) {
      evidence = { ...evidence, ...(await inquire(decision)) };
      continue;
    }
    for (const effect of decision.effects) await carryOut(effect, parts);
    if (decision.kind !== "refuse") return decision;
    parts.onRule?.(decision.refusal.rule);
    throw errorOf(decision.refusal, parts, asker.lastFailure);
  }
}

async function carryOut(effect: Effect, { host, wording }: GuardParts): Promise<void> {
  switch (effect.kind) {
    case "storeIdentity":
      return writeIdentity(host.disk, effect.ids);
    case "spendForce":
      return recordForce(host.disk, { isAsked: true, hasActed: false });
    case "overrule":
      return writeMark(host, `overruled-${effect.id}`, [`${effect.by} goes on`]);
    case "warnOfIdleForce":
      return host.log.warn(`${FORCE_FLAG} has no effect: there is no data yet`, {});
    case "warnOfLoss": {
      const silent = namesOf(effect.silent);
      const fix = `if ${silent} can still be started, keep their data: it may have the only copy of those writes`;
      const message = `${FORCE_FLAG}: writes that reached ${namesOf(effect.removed)} and are missing on ${wording.name} are lost`;
      return host.log.warn(message, silent === "" ? {} : { silent, fix });
    }
    default:
      return unreachable(effect);
  }
}

const namesOf = (members: readonly Member[]): string => members.map(({ name, peerUrls }) => name || peerUrls.join()).join(", ");
