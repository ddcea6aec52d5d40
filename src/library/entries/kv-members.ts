import type { Member } from "../../store/etcd/api/index.js";
import { type ResolvedOpenOptions, SINGLE_MEMBER_NAME } from "./kv-options.js";

// A program can embed a store member by calling `open()` of `trimast/kv`. The checks in this module compare the `name` and `peers`
// options of that call with the member list in the existing data directory. In the resolved options, the members from `peers` are in
// `cluster.masters`.

type ListedMember = Pick<Member, "name" | "peerUrls">;

export type PeersCheck =
  /** The options match the stored member list. */
  | { readonly kind: "fits" }
  /** The store's only member has a new address. It can update the member list itself, because it needs no other member for a quorum. */
  | { readonly kind: "moved"; readonly peerUrls: readonly string[] }
  /** The options do not match. The caller builds the error message "DIRECTORY belongs to " followed by `why`. */
  | { readonly kind: "refused"; readonly why: string };

export const configuredPeerUrls = ({ cluster }: Pick<ResolvedOpenOptions, "cluster">): readonly string[] =>
  cluster.masters.flatMap((m) => m.peerUrls).sort();
export const memberPeerUrls = (members: readonly ListedMember[]): readonly string[] => members.flatMap((m) => m.peerUrls).sort();

/**
 * Rejects a replicated store that is opened without `peers`: it would not listen for peers, so the other members could
 * never reach it.
 */
export function checkWithoutPeers(members: readonly (ListedMember & Pick<Member, "isLearner">)[]): PeersCheck {
  if (members.filter(({ isLearner }) => !isLearner).length <= 1) return { kind: "fits" };
  return { kind: "refused", why: `a store with the members ${members.map(({ name }) => name).join(", ")}: open it with name and peers` };
}

/**
 * Checks that the data directory belongs to the member that the options describe. The stored member list is
 * authoritative, so the options serve only to detect a wrong directory.
 */
export function checkPeers(
  options: Pick<ResolvedOpenOptions, "cluster" | "name">,
  localMember: ListedMember,
  members: readonly ListedMember[],
): PeersCheck {
  const peerUrls = options.cluster.masters.find((m) => m.name === options.name)?.peerUrls ?? [];
  const mismatch = (why: string): PeersCheck => ({ kind: "refused", why });
  const isSingleMember = members.length === 1;
  // The other peers would bootstrap a second store next to this one.
  if (isSingleMember && options.cluster.masters.length > 1)
    return mismatch(
      "a store with one member: open it with only that member in peers, then add the other members with api.memberAdd. Use join: true only for the new members, whose directories are empty",
    );
  if (localMember.peerUrls.some((url) => peerUrls.includes(url))) return { kind: "fits" };
  // A member that was created without the `name` option has the default name, SINGLE_MEMBER_NAME.
  if (isSingleMember && [options.name, SINGLE_MEMBER_NAME, ""].includes(localMember.name)) return { kind: "moved", peerUrls };
  // The other members may have recorded a new address for this member while it was down, so its stored address may be stale.
  if (localMember.name === options.name && memberPeerUrls(members).some((url) => configuredPeerUrls(options).includes(url)))
    return { kind: "fits" };
  return mismatch(`the member ${localMember.name} at ${localMember.peerUrls.join()}: use another data directory, or that name and address`);
}
