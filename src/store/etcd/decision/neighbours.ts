import type { MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import type { Identity, Replies } from "./evidence.js";
import type { Ask } from "./outcome.js";
import { askUnasked, hasMajorityWithout, listsOf, type PeerList, questionsAfter } from "./peers.js";

/** What a member that is open knows of the voters that have no link to it. */
export interface Neighbourhood {
  readonly identity: Identity;
  /** All voters, this member among them. */
  readonly voters: readonly Member[];
  /** Voters whose state has this member's removal. Those of another founding are left out. */
  readonly removedBy: readonly MemberId[];
  /** This member's data is no more than its birth or a backup gave it. */
  readonly isDispensable: boolean;
  /** No client has been served yet, and no peer has stated a later incarnation. */
  readonly isStarting: boolean;
  /** The unlinked voters have been asked for their members. */
  readonly replies: Replies;
}

export type NeighbourVerdict =
  | Ask
  | { readonly kind: "stop"; readonly rule: "missedRestore"; readonly foreign: readonly PeerList[]; readonly working: PeerList }
  | { readonly kind: "stop"; readonly rule: "leftBehind"; readonly by: readonly PeerList[] }
  /** `foreign` are members of other clusters, to be reported. */
  | { readonly kind: "goOn"; readonly foreign: readonly PeerList[] };

/** Neither stop is stored, so the next start asks again. */
export function judgeNeighbours(at: Neighbourhood): NeighbourVerdict {
  const { identity, voters, replies } = at;
  const lists = listsOf(replies, "members", voters);
  const foreign = lists.filter(({ clusterId }) => clusterId !== identity.clusterId);
  const displacing = hasMajorityWithout(voters.length, foreign.length) ? [] : foreign;
  // A peer that was forced under a release before 0.5.0 states no incarnation. A proven removal stops the member as any removal does.
  const removers = at.isStarting && !isRemovalProven(at) ? lists.filter(({ memberId }) => at.removedBy.includes(memberId)) : [];
  const ask = askUnasked(replies, questionsAfter([...displacing, ...removers], "quorum"), questionsAfter(displacing, "standing"));
  if (ask !== undefined) return ask;
  const isLed = ({ url }: PeerList): boolean => replies.quorum.get(url) !== undefined;
  const working = displacing.find(isLed);
  // Members that lost their disks may have founded that cluster, and then this one has the data.
  const isSuccessor = displacing.some(({ url }) => replies.standing.get(url)?.isRestored !== false);
  if (working !== undefined && (isSuccessor || at.isDispensable)) return { kind: "stop", rule: "missedRestore", foreign, working };
  const by = removers.filter(isLed);
  return by.length > 0 ? { kind: "stop", rule: "leftBehind", by } : { kind: "goOn", foreign };
}

/** One peer's word may come from a force, while the others kept their majority. So the rest of the voters must be no majority. */
export const isRemovalProven = ({ voters, removedBy }: Pick<Neighbourhood, "voters" | "removedBy">): boolean =>
  removedBy.length > 0 && !hasMajorityWithout(voters.length, removedBy.length);
