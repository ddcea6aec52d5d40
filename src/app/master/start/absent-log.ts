import { setTimeout as sleep } from "node:timers/promises";
import { type AbsentLog, timesOf } from "../../../store/etcd/member/index.js";
import { hasLogDisk } from "../../cluster/index.js";
import { askForQuorum, askPeers, type Peer } from "./peer-answers.js";
import { askStanding, type Loss } from "./standing.js";
import type { StartContext } from "./start-context.js";
import { canElect } from "./succession-rules.js";

const ASK_AGAIN_MS = 200;

/**
 * Whether a start may begin a new log in place of an absent one. Not on another disk: if that is merely not mounted, the mount would hide the
 * new log. Otherwise there must be a leader to fill it, and the others get some time to start.
 */
export async function mayReplaceLog(start: StartContext, { isLoss, peers }: AbsentLog): Promise<boolean> {
  const voters = peers.filter(({ isLearner }) => !isLearner);
  if (hasLogDisk(start.dataDir)) return false;
  if (voters.length === 0) return !isLoss;
  start.log.warn("the log is missing: waiting for the other members", {});
  for (const endMs = performance.now() + timesOf(start.cluster.store).requestMs; performance.now() < endMs; await sleep(ASK_AGAIN_MS))
    if (await canHaveLeader(start, voters)) return true;
  return false;
}

/** If one of the others has a torn write, they need this member's vote. One that waits for its own log does not answer. */
async function canHaveLeader({ security, identity }: StartContext, voters: readonly Peer[]): Promise<boolean> {
  const answers = (await askPeers(voters, { security: security.peer })).filter(({ clusterId }) => clusterId === identity.clusterId);
  const lossAt = async (voter: Peer): Promise<Loss | "absent"> => {
    const answer = answers.find(({ peer }) => peer === voter);
    // Releases before 0.5.0 do not say, and would replace their own log without asking.
    return answer === undefined ? "absent" : ((await askStanding(answer.url, security.peer))?.loss ?? "none");
  };
  // The list of voters may be out of date, so a leader counts too.
  return canElect(["proven", ...(await Promise.all(voters.map(lossAt)))]) || (await askForQuorum(answers, security.peer)).length > 0;
}
