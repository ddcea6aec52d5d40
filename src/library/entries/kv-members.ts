import type { Member } from "../../store/etcd/api/index.js";
import { type ResolvedOpenOptions, SINGLE_MEMBER_NAME } from "./kv-options.js";

// When a program embeds a store member with `open()` of `trimast/kv`, these checks compare its `name` and `peers`
// options with the member list in the existing data directory. On a mismatch, `why` completes the sentence
// "DIRECTORY belongs to ...". `cluster.masters` lists the members that `peers` configures.

type ListedMember = Pick<Member, "name" | "peerUrls">;

export type PeersCheck =
  /** `fits` means that the options match. `moved` means that the store's only member has a new address, which it can record by itself. */
  | { readonly kind: "fits" }
  | { readonly kind: "moved"; readonly peerUrls: readonly string[] }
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
      "a store with one member: open it with only that one in peers, then add each other with api.memberAdd. Only their new, empty directories take join: true",
    );
  if (localMember.peerUrls.some((url) => peerUrls.includes(url))) return { kind: "fits" };
  if (isSingleMember && [options.name, SINGLE_MEMBER_NAME, ""].includes(localMember.name)) return { kind: "moved", peerUrls };
  // The others may have recorded its new address while it was down.
  if (localMember.name === options.name && memberPeerUrls(members).some((url) => configuredPeerUrls(options).includes(url)))
    return { kind: "fits" };
  return mismatch(`the member ${localMember.name} at ${localMember.peerUrls.join()}: use another data directory, or that name and address`);
}
