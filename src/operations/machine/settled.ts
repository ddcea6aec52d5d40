import { type ClusterView, clusterMembers, pollUntil } from "../../cluster/members/index.js";
import { mayChange } from "../../master/machine/index.js";
import { observeEverywhere } from "../observe/index.js";
import type { Out } from "../../cli/out.js";
import { quorumLines } from "../../cli/printers.js";

/** Masters take and give up votes within seconds, if they can. */
const SETTLE_MS_MAX = 20_000;
const POLL_MS = 300;

/** Says what the cluster can lose, once the number of voters has followed a change of the members. */
export async function printSettled(dataDir: string, out: Out): Promise<void> {
  const settled = await pollUntil(
    SETTLE_MS_MAX,
    async () => {
      const view = await observeEverywhere(dataDir);
      return isSettled(view) ? view : undefined;
    },
    POLL_MS,
  );
  const view = settled ?? (await observeEverywhere(dataDir));
  for (const line of quorumLines(out.style, view)) out.print(line);
  const learners = (clusterMembers(view.members) ?? []).filter((m) => m.isLearner && m.name !== "").map((m) => m.name);
  if (learners.length > 0) out.print(`    without a vote, since an even number of voters adds no safety: ${learners.join(", ")}`);
}

function isSettled({ members, quorum }: ClusterView): boolean {
  const listed = clusterMembers(members);
  const takesPart = members.some(({ status }) => status?.service === "serve");
  return listed !== undefined && quorum.leader !== null && !(takesPart && mayChange(listed));
}
