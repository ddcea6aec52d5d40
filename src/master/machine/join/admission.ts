import { hasPeerUrl } from "../../../cluster/membership/index.ts";
import { hexId } from "../../../lib/base/index.ts";
import type { Member } from "../../../store/etcd/api/index.ts";
import { MASTERS_MAX } from "../limits.ts";

/**
 * A machine that requests to join as a master (control-plane member). `memberId` is set if it still has data from an
 * earlier membership.
 */
export interface JoinCandidate {
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly memberId?: string;
}

/** The decision on a join request. */
export type JoinDecision =
  | { readonly kind: "alreadyMember"; readonly member: Member }
  /** The machine replaces the members that have its name or its peer URL, so those must be removed first. */
  | { readonly kind: "add"; readonly membersToRemove: readonly Member[] }
  | { readonly kind: "refuse"; readonly why: string };

/**
 * Decides on a machine's request to join as a master. `isDisconnected` returns true if the deciding master has no
 * connection to the master of that name, in which case the candidate may replace it.
 */
export function decideJoin(candidate: JoinCandidate, members: readonly Member[], isDisconnected: (name: string) => boolean): JoinDecision {
  const { name, peerUrls, memberId } = candidate;
  const sameId = members.find((m) => hexId(m.id) === memberId);
  if (sameId !== undefined) return { kind: "alreadyMember", member: sameId };

  const sameName = members.find((m) => m.name === name);
  if (sameName !== undefined && !isDisconnected(name))
    return { kind: "refuse", why: `a master named ${name} is running at ${sameName.peerUrls.join()}: choose another --name` };

  // A member without a name never started, so it is left over from an interrupted join and may be replaced.
  const sameAddress = members.find((m) => m !== sameName && hasPeerUrl(m, peerUrls));
  if (sameAddress !== undefined && sameAddress.name !== "")
    return {
      kind: "refuse",
      why: `${sameAddress.name} has the address ${sameAddress.peerUrls.join()}: join with --name ${sameAddress.name}, or trimast remove ${sameAddress.name} first`,
    };

  const membersToRemove = [sameName, sameAddress].filter((m) => m !== undefined);
  if (members.length - membersToRemove.length >= MASTERS_MAX)
    return { kind: "refuse", why: `the cluster has ${MASTERS_MAX} masters, which is the maximum: join with --worker` };
  return { kind: "add", membersToRemove };
}
