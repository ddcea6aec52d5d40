import { hexId } from "../../../lib/base/index.js";
import type { Member } from "../../../store/etcd/api/index.js";
import { MASTERS_MAX } from "../limits.js";

export interface Candidate {
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly memberId?: string;
}

export type Admission =
  | { readonly kind: "member"; readonly member: Member }
  /** The members in `replaced` are removed first. */
  | { readonly kind: "add"; readonly replaced: readonly Member[] }
  | { readonly kind: "refuse"; readonly why: string };

export const isAt = (member: Member, peerUrls: readonly string[]): boolean => member.peerUrls.some((url) => peerUrls.includes(url));

/** Decides on a machine's request to join as a master. `isSilent` is true if the deciding master has no connection to the master of that name. */
export function admit(candidate: Candidate, members: readonly Member[], isSilent: (name: string) => boolean): Admission {
  const { name, peerUrls, memberId } = candidate;
  const same = members.find((m) => hexId(m.id) === memberId);
  if (same !== undefined) return { kind: "member", member: same };
  const namesake = members.find((m) => m.name === name);
  if (namesake !== undefined && !isSilent(name))
    return { kind: "refuse", why: `a master named ${name} is running at ${namesake.peerUrls.join()}: choose another --name` };
  // An entry without a name is from a join that was interrupted.
  const holder = members.find((m) => m !== namesake && isAt(m, peerUrls));
  if (holder !== undefined && holder.name !== "")
    return {
      kind: "refuse",
      why: `${holder.name} has the address ${holder.peerUrls.join()}: join with --name ${holder.name}, or trimast remove ${holder.name} first`,
    };
  const replaced = [namesake, holder].filter((m) => m !== undefined);
  if (members.length - replaced.length >= MASTERS_MAX)
    return { kind: "refuse", why: `the cluster has ${MASTERS_MAX} masters, which is the most: join with --worker` };
  return { kind: "add", replaced };
}
