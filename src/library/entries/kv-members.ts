import type { Member } from "../../store/etcd/api/index.ts";
import { type ResolvedOpenOptions, SINGLE_MEMBER_NAME } from "./kv-options.ts";

// A program can embed a store member by calling `open()` of `trimast/kv`. The checks in this module compare the `name` and `peers`
// options of that call with the member list in the existing data directory.

type ListedMember = Pick<Member, "name" | "peerUrls">;

export type PeersCheck =
  | { readonly kind: "match" }
  /** The store's only member has a new address. It can update the member list itself, because it needs no other member for a quorum. */
  | { readonly kind: "singleMemberMoved"; readonly peerUrls: readonly string[] }
  /** `directoryOwner` completes the error message "DIRECTORY belongs to ...": it names the owner, and then says what to do. */
  | { readonly kind: "mismatch"; readonly directoryOwner: string };

const mismatch = (directoryOwner: string): PeersCheck => ({ kind: "mismatch", directoryOwner });

export const configuredPeerUrls = ({ cluster }: Pick<ResolvedOpenOptions, "cluster">): readonly string[] =>
  cluster.masters.flatMap((m) => m.peerUrls).sort();
export const memberPeerUrls = (members: readonly ListedMember[]): readonly string[] => members.flatMap((m) => m.peerUrls).sort();

/**
 * Rejects a replicated store that is opened without `peers`: it would not listen for peers, so the other members could
 * never reach it.
 */
export function checkWithoutPeers(members: readonly (ListedMember & Pick<Member, "isLearner">)[]): PeersCheck {
  const voters = members.filter(({ isLearner }) => !isLearner);
  if (voters.length <= 1) return { kind: "match" };
  return mismatch(`a store with the members ${members.map(({ name }) => name).join(", ")}: open it with name and peers`);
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
  const configuredMembers = options.cluster.masters;
  const configuredLocalUrls = configuredMembers.find(({ name }) => name === options.name)?.peerUrls ?? [];
  const isSingleMember = members.length === 1;

  // A single-member store cannot grow through the `peers` option: the new peers would bootstrap a second store next to it.
  if (isSingleMember && configuredMembers.length > 1)
    return mismatch(
      "a store with one member: open it with only that member in peers, then add the other members with api.memberAdd. Use join: true only for the new members, whose directories are empty",
    );

  const hasSameAddress = localMember.peerUrls.some((url) => configuredLocalUrls.includes(url));
  if (hasSameAddress) return { kind: "match" };

  const hasSameName = localMember.name === options.name;
  const isUnnamed = localMember.name === SINGLE_MEMBER_NAME || localMember.name === "";
  if (isSingleMember && (hasSameName || isUnnamed)) return { kind: "singleMemberMoved", peerUrls: configuredLocalUrls };

  // The other members may have recorded a new address for this member while it was down, so its stored address may be stale.
  const hasPeerInCommon = memberPeerUrls(members).some((url) => configuredPeerUrls(options).includes(url));
  if (hasSameName && hasPeerInCommon) return { kind: "match" };

  return mismatch(`the member ${localMember.name} at ${localMember.peerUrls.join()}: use another data directory, or that name and address`);
}
