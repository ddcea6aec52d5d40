import type { RivalStatus } from "../control/index.ts";
import type { ClusterProblem, MemberView } from "./view.ts";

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
 * Is called for each member in turn. The problems concern the whole cluster and should be printed once, so the first member that
 * reports a rival gets all of them, and the other members get none.
 */
export function findSplitBrainProblems(member: MemberView, members: readonly MemberView[]): readonly ClusterProblem[] {
  const firstReporter = members.find(({ status }) => status?.rivals?.length);
  if (firstReporter?.name !== member.name) return [];

  const rivals = members.flatMap(({ status }) => status?.rivals ?? []);
  const hasVirtualIp = member.status?.front !== undefined;
  return [describeSuccessor(rivals), describePredecessor(rivals, hasVirtualIp), describeSecondBootstrap(rivals)].filter(
    (problem) => problem !== undefined,
  );
}

function describeSuccessor(rivals: readonly RivalStatus[]): ClusterProblem | undefined {
  const names = formatMasterNames(rivals, "successor");
  if (names === "") return undefined;
  return { what: `a second cluster, recovered from this one, runs at ${names}`, fix: KEEP_ONE_CLUSTER_FIX };
}

function describePredecessor(rivals: readonly RivalStatus[], hasVirtualIp: boolean): ClusterProblem | undefined {
  const names = formatMasterNames(rivals, "predecessor");
  if (names === "") return undefined;
  const virtualIpNote = hasVirtualIp ? ", and that cluster keeps the shared API address" : "";
  const what = `the cluster that this one replaces is still running at ${names}${virtualIpNote}`;

  // An old master whose address is on record is reported even while it is unreachable, so the user needs a way to dismiss it.
  const recordedAddress = rivals.find((rival) => rival.address !== undefined)?.address;
  if (recordedAddress === undefined) return { what, fix: KEEP_ONE_CLUSTER_FIX };
  return { what, fix: `${KEEP_ONE_CLUSTER_FIX}. If an old master is permanently gone, run: trimast remove ${recordedAddress}` };
}

function describeSecondBootstrap(rivals: readonly RivalStatus[]): ClusterProblem | undefined {
  const names = formatMasterNames(rivals, "bootstrappedTwice");
  if (names === "") return undefined;
  return { what: `this cluster was bootstrapped twice, and the other one runs at ${names}`, fix: STOP_EMPTY_MASTERS_FIX };
}
