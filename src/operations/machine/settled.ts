import { type ClusterView, clusterMembers, pollUntil } from "../../cluster/members/index.js";
import { mayChange } from "../../master/machine/index.js";
import { observeEverywhere } from "../observe/index.js";

/** Masters take and give up votes within seconds, if they can. */
const SETTLE_MS_MAX = 20_000;
const POLL_MS = 300;

/** Waits until the number of voters has followed a membership change, and returns the cluster's state, also after a timeout. */
export async function waitForVoters(dataDir: string): Promise<ClusterView> {
  const settled = await pollUntil(
    SETTLE_MS_MAX,
    async () => {
      const view = await observeEverywhere(dataDir);
      return isSettled(view) ? view : undefined;
    },
    POLL_MS,
  );
  return settled ?? observeEverywhere(dataDir);
}

function isSettled({ members, quorum }: ClusterView): boolean {
  const listed = clusterMembers(members);
  const takesPart = members.some(({ status }) => status?.service === "serve");
  return listed !== undefined && quorum.leader !== null && !(takesPart && mayChange(listed));
}
