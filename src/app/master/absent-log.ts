import { setTimeout as sleep } from "node:timers/promises";
import { type AbsentLog, timesOf } from "../../store/etcd/member/index.js";
import { hasLogDisk } from "../cluster/index.js";
import { askPeers } from "./peer-answers.js";
import type { StartContext } from "./start-context.js";

const ASK_AGAIN_MS = 200;

/**
 * Whether a start may begin a new log in place of an absent one. Not on another disk: if that is merely not mounted, the mount would hide the
 * new log. Otherwise the others need a leader, and get the time to start and elect one.
 */
export async function mayReplaceLog(
  { dataDir, cluster, security, identity, log }: StartContext,
  { isLoss, peers }: AbsentLog,
): Promise<boolean> {
  if (hasLogDisk(dataDir)) return false;
  if (peers.every(({ isLearner }) => isLearner)) return !isLoss;
  log.warn("the log is missing: waiting for the other members to have a leader", {});
  for (const endMs = performance.now() + timesOf(cluster.store).requestMs; performance.now() < endMs; await sleep(ASK_AGAIN_MS)) {
    const led = await askPeers(peers, { security: security.peer, linearizable: true });
    if (led.some(({ clusterId }) => clusterId === identity.clusterId)) return true;
  }
  return false;
}
