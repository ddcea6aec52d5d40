import type { RivalStatus } from "../control/index.js";
import type { MemberView } from "./view.js";

// This module reports split brain. A rival is another running cluster with the same origin as this one: it was
// recovered from this cluster ("successor"), this cluster was recovered from it ("predecessor"), or masters with empty
// data directories bootstrapped the same cluster a second time ("founding").

const KEEP_ONE_CLUSTER_FIX = "unless this is a drill, stop the masters of one cluster, and add them to the other";
const STOP_EMPTY_MASTERS_FIX = "stop the masters that started with an empty directory; then mount their disks, or add them as new members";

/**
 * Returns the problems for `trimast status` to print. The rivals that any master reports are merged, and are returned only
 * for the first master that reports one, so that they are printed once.
 */
export function findSplitBrainProblems(
  member: MemberView,
  members: readonly MemberView[],
): readonly { readonly what: string; readonly fix: string }[] {
  if (members.find(({ status }) => status?.rivals?.length)?.name !== member.name) return [];
  const rivals = members.flatMap(({ status }) => status?.rivals ?? []);
  // Returns the names (`at`) of the masters that belong to rivals of this kind.
  const listRivals = (kind: RivalStatus["kind"] | "founding"): string =>
    [...new Set(rivals.flatMap((r) => ((r.isSecondFounding ? "founding" : r.kind) === kind ? [r.at] : [])))].sort().join(", ");
  const [successors, predecessors, duplicateBootstraps] = [listRivals("successor"), listRivals("predecessor"), listRivals("founding")];
  // A rival with an `address` is an old master that is reported until it joins again or is removed.
  const address = rivals.find((rival) => rival.address !== undefined)?.address;
  // `status.front` describes the cluster's load-balanced API address, which only one of the two clusters can hold.
  const frontNote = member.status?.front === undefined ? "" : ", and keeps the shared API address";
  const fix =
    address === undefined
      ? KEEP_ONE_CLUSTER_FIX
      : `${KEEP_ONE_CLUSTER_FIX}. For an old master that is gone for good: trimast remove ${address}`;
  const problems: { what: string; fix: string }[] = [];
  if (successors !== "")
    problems.push({ what: `a second cluster, recovered from this one, runs at ${successors}`, fix: KEEP_ONE_CLUSTER_FIX });
  if (predecessors !== "")
    problems.push({ what: `the cluster that this one replaces is still running at ${predecessors}${frontNote}`, fix });
  if (duplicateBootstraps !== "")
    problems.push({
      what: `this cluster was bootstrapped twice, and the other one runs at ${duplicateBootstraps}`,
      fix: STOP_EMPTY_MASTERS_FIX,
    });
  return problems;
}
