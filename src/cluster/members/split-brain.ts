import type { RivalStatus } from "../control/index.js";
import type { MemberView } from "./view.js";

// Reports split brain for `trimast status`: a second cluster with the same origin as this one is running, and both may accept
// writes. The masters (control-plane processes) of this cluster list the other cluster's masters in their status, as `rivals`.

/**
 * How the other cluster is related to this one:
 * - "successor": it was created from this cluster by a disaster recovery.
 * - "predecessor": this cluster was created from it by a disaster recovery.
 * - "bootstrappedTwice": masters with empty data directories bootstrapped the same cluster a second time.
 */
type Relation = RivalStatus["kind"] | "bootstrappedTwice";

const relationOf = (rival: RivalStatus): Relation => (rival.isSecondFounding ? "bootstrappedTwice" : rival.kind);

/** Returns the names of the other cluster's masters with this relation, such as "m1, m2", or "" if there are none. */
function formatMasterNames(rivals: readonly RivalStatus[], relation: Relation): string {
  const names = rivals.filter((rival) => relationOf(rival) === relation).map(({ at: masterName }) => masterName);
  return [...new Set(names)].sort().join(", ");
}

const KEEP_ONE_CLUSTER_FIX = "unless this is a drill, stop the masters of one cluster, and add them to the other";
const STOP_EMPTY_MASTERS_FIX = "stop the masters that started with an empty directory; then mount their disks, or add them as new members";

/**
 * Returns the problems to print for `member`, each with a description (`what`) and advice (`fix`). So that each problem is
 * printed only once, the reports of all members are merged, and returned only for the first member that reports a rival.
 */
export function findSplitBrainProblems(
  member: MemberView,
  members: readonly MemberView[],
): readonly { readonly what: string; readonly fix: string }[] {
  const firstReporter = members.find(({ status }) => status?.rivals?.length);
  if (firstReporter?.name !== member.name) return [];
  const rivals = members.flatMap(({ status }) => status?.rivals ?? []);
  const successors = formatMasterNames(rivals, "successor");
  const predecessors = formatMasterNames(rivals, "predecessor");
  const duplicateBootstraps = formatMasterNames(rivals, "bootstrappedTwice");
  // A master of the predecessor that has an `address` is reported even while it is unreachable, until it joins this cluster or
  // the user removes that address.
  const removableAddress = rivals.find((rival) => rival.address !== undefined)?.address;
  const predecessorFix =
    removableAddress === undefined
      ? KEEP_ONE_CLUSTER_FIX
      : `${KEEP_ONE_CLUSTER_FIX}. If an old master is permanently gone, run: trimast remove ${removableAddress}`;
  // `front` is set if the masters share a virtual IP for the API. This cluster does not take it while the predecessor is running.
  const hasVirtualIp = member.status?.front !== undefined;
  const virtualIpNote = hasVirtualIp ? ", and that cluster keeps the shared API address" : "";
  const problems: { what: string; fix: string }[] = [];
  if (successors !== "")
    problems.push({ what: `a second cluster, recovered from this one, runs at ${successors}`, fix: KEEP_ONE_CLUSTER_FIX });
  if (predecessors !== "")
    problems.push({ what: `the cluster that this one replaces is still running at ${predecessors}${virtualIpNote}`, fix: predecessorFix });
  if (duplicateBootstraps !== "")
    problems.push({
      what: `this cluster was bootstrapped twice, and the other one runs at ${duplicateBootstraps}`,
      fix: STOP_EMPTY_MASTERS_FIX,
    });
  return problems;
}
