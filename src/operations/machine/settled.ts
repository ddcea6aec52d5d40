import { type ClusterView, clusterMembers, pollUntil } from "../../cluster/members/index.ts";
import { isPromotionOrDemotionPossible } from "../../master/machine/index.ts";
import { observeWholeCluster } from "../observe/index.ts";

/** Promotions and demotions take only seconds, unless something blocks them. */
const SETTLE_TIMEOUT_MS = 20_000;
const POLL_MS = 300;

/**
 * After a master joins or leaves, the masters promote or demote themselves to keep the number of Raft voters odd. This
 * function waits for that, and returns the cluster's state, even after a timeout.
 */
export async function waitForVoters(dataDir: string): Promise<ClusterView> {
  const settledView = await pollUntil(
    SETTLE_TIMEOUT_MS,
    async () => {
      const view = await observeWholeCluster(dataDir);
      return isVoterCountSettled(view) ? view : undefined;
    },
    POLL_MS,
  );
  return settledView ?? observeWholeCluster(dataDir);
}

function isVoterCountSettled({ members, quorum }: ClusterView): boolean {
  const memberList = clusterMembers(members);
  // Only masters that run under `trimast serve` promote and demote themselves.
  const adjustsVoters = members.some(({ status }) => status?.service === "serve");
  if (memberList === undefined || quorum.leader === null) return false;
  const isChangePending = adjustsVoters && isPromotionOrDemotionPossible(memberList);
  return !isChangePending;
}
