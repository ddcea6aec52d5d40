import type { Member } from "../../store/etcd/api/index.js";
import { type OpenPlan, SINGLE } from "./kv-options.js";

// When a program embeds a store member with `open()` of `trimast/kv`, these checks compare its `name` and `peers`
// options (the `OpenPlan`) with the member list in the existing data directory. A refusal's `why` describes what the
// directory holds, and how to open it.

type Listed = Pick<Member, "name" | "peerUrls">;

export type PeersVerdict =
  /** `moved` means that the store's only member has a new address, which it can record by itself. */
  | { readonly kind: "fits" }
  | { readonly kind: "moved"; readonly peerUrls: readonly string[] }
  | { readonly kind: "refused"; readonly why: string };

export const configuredUrls = ({ cluster }: Pick<OpenPlan, "cluster">): readonly string[] =>
  cluster.masters.flatMap((m) => m.peerUrls).sort();
export const listedUrls = (members: readonly Listed[]): readonly string[] => members.flatMap((m) => m.peerUrls).sort();

/** `open({ dataDir })` listens for no peer, so the other members could never reach this one. */
export function judgeWithoutPeers(members: readonly (Listed & Pick<Member, "isLearner">)[]): PeersVerdict {
  if (members.filter(({ isLearner }) => !isLearner).length <= 1) return { kind: "fits" };
  return { kind: "refused", why: `a store with the members ${members.map(({ name }) => name).join(", ")}: open it with name and peers` };
}

/** The member list in the data is authoritative. `name` and `peers` only show whether this is the directory that the caller means. */
export function judgePeers(plan: Pick<OpenPlan, "cluster" | "name">, own: Listed, members: readonly Listed[]): PeersVerdict {
  const peerUrls = plan.cluster.masters.find((m) => m.name === plan.name)?.peerUrls ?? [];
  const refuse = (why: string): PeersVerdict => ({ kind: "refused", why });
  const isSingleMember = members.length === 1;
  // The other peers would bootstrap a second store next to this one.
  if (isSingleMember && plan.cluster.masters.length > 1)
    return refuse(
      "a store with one member: open it with only that one in peers, then add each other with api.memberAdd. Only their new, empty directories take join: true",
    );
  if (own.peerUrls.some((url) => peerUrls.includes(url))) return { kind: "fits" };
  if (isSingleMember && [plan.name, SINGLE, ""].includes(own.name)) return { kind: "moved", peerUrls };
  // The others may have recorded its new address while it was down.
  if (own.name === plan.name && listedUrls(members).some((url) => configuredUrls(plan).includes(url))) return { kind: "fits" };
  return refuse(`the member ${own.name} at ${own.peerUrls.join()}: use another data directory, or that name and address`);
}
