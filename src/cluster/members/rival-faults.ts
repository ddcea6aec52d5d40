import type { RivalStatus } from "../control/index.js";
import type { MemberView } from "./view.js";

const KEEP_ONE_CLUSTER_FIX = "unless this is a drill, stop the masters of one cluster, and add them to the other";
const STOP_EMPTY_MASTERS_FIX = "stop the masters that started with an empty directory; then mount their disks, or add them as new members";

/** Reports a second cluster beside this one. All masters report the same rivals, so only the first of them gets a line. */
export function rivalFaults(member: MemberView, all: readonly MemberView[]): readonly { readonly what: string; readonly fix: string }[] {
  if (all.find(({ status }) => status?.rivals?.length)?.name !== member.name) return [];
  const rivals = all.flatMap(({ status }) => status?.rivals ?? []);
  const namesOf = (kind: RivalStatus["kind"] | "founding"): string =>
    [...new Set(rivals.flatMap((r) => ((r.isSecondFounding ? "founding" : r.kind) === kind ? [r.at] : [])))].sort().join(", ");
  const [successors, predecessors, founders] = [namesOf("successor"), namesOf("predecessor"), namesOf("founding")];
  const address = rivals.find((rival) => rival.address !== undefined)?.address;
  const front = member.status?.front === undefined ? "" : ", and keeps the front";
  const fix =
    address === undefined
      ? KEEP_ONE_CLUSTER_FIX
      : `${KEEP_ONE_CLUSTER_FIX}. For an old master that is gone for good: trimast remove ${address}`;
  return [
    ...(successors === "" ? [] : [{ what: `a second cluster, made of this one, runs at ${successors}`, fix: KEEP_ONE_CLUSTER_FIX }]),
    ...(predecessors === "" ? [] : [{ what: `the cluster that this one replaces went on at ${predecessors}${front}`, fix }]),
    ...(founders === ""
      ? []
      : [{ what: `this cluster was founded twice, and the other one runs at ${founders}`, fix: STOP_EMPTY_MASTERS_FIX }]),
  ];
}
