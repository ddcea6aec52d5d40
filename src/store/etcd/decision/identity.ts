import type { Member } from "../api/index.js";
import { checkNoEtcdPeers } from "./birth.js";
import type { Evidence, Identity, MemberAndClusterId, StartupFlags } from "./evidence.js";
import { type Effect, type EvidenceRequest, type RejectDecision, rejectStart } from "./outcome.js";
import { collectMemberLists, followUpQueries, hasStarted, knownPeers, type PeerMemberList, requestMissingReplies } from "./peers.js";

interface ResolvedIdentity {
  readonly kind: "identified";
  readonly identity: Identity;
  readonly effects: readonly Effect[];
}

const resolved = (identity: Identity, ...effects: readonly Effect[]): ResolvedIdentity => ({ kind: "identified", identity, effects });
const asInitialMember = ({ id, clusterId, members }: StartupFlags): Identity => ({
  id,
  clusterId,
  members,
  isInitialMember: true,
  isRestored: false,
});

/**
 * Determines the member ID and cluster ID with which a member starts. The IDs of an initial member are derived from the
 * flags. A member that was added later requests its ID from the cluster once, and stores it in the identity file. The
 * result may also be a rejection, or a request for more information from peers.
 */
export function resolveIdentity(evidence: Evidence): ResolvedIdentity | EvidenceRequest | RejectDecision {
  const { flags, directory } = evidence;
  // `owner` holds the IDs in the existing Raft data. `file.founders` is set only after a restore, and is the cluster ID
  // that the flags produced at that time.
  const { owner, identityFile: file } = directory;
  const withIds = ({ id, clusterId }: MemberAndClusterId): Identity => ({
    id,
    clusterId,
    members: flags.members.map((m) => (m.id === flags.id ? { ...m, id } : m)),
    isInitialMember: false,
    isRestored: typeof file === "object" && file.founders !== undefined,
  });
  const prefersStoredIds = flags.initialState === "existing" || flags.identityFromData;
  if (prefersStoredIds && owner !== undefined)
    return resolved(owner.id === flags.id && owner.clusterId === flags.clusterId ? asInitialMember(flags) : withIds(owner));
  if (file === "damaged")
    return owner === undefined ? rejectStart({ rule: "identityUnknown" }) : resolved(withIds(owner), { kind: "storeIdentity", ids: owner });
  if (file === "absent") return flags.initialState === "existing" ? findAddedMember(evidence) : resolved(asInitialMember(flags));
  const mustMatchFlags = !prefersStoredIds && file.founders !== undefined;
  if (mustMatchFlags && (file.founders !== flags.clusterId || file.id !== flags.id))
    return rejectStart({ rule: "otherConfiguration", stored: file });
  return resolved(withIds(file));
}

/**
 * Finds the entry that `member add` has created for this address. That must work without a quorum, because the quorum may need this
 * member. The peers' local lists are therefore enough if they agree; a linearizable list is used only if they are inconclusive.
 */
function findAddedMember(evidence: Evidence): ResolvedIdentity | EvidenceRequest | RejectDecision {
  const { flags, replies, mayWait } = evidence;
  const peers = knownPeers(evidence);
  // If the flags list no peers, the member starts with the IDs derived from its flags, and waits until the others dial it.
  if (peers.length === 0) return resolved({ ...asInitialMember(flags), isInitialMember: false });
  const etcdCheck = checkNoEtcdPeers(evidence);
  if (etcdCheck !== undefined) return etcdCheck;
  const findOwnEntry = ({ members }: PeerMemberList): Member | undefined =>
    members.find((m) => m.peerUrls.some((url) => flags.peerUrls.includes(url)));
  // "members" selects the peers' local member lists, and "quorum" the lists from linearizable reads.
  const lists = collectMemberLists(replies, "members", peers);
  const doPeersAgree =
    new Set(lists.map((list) => findOwnEntry(list)?.id)).size === 1 && lists.every((list) => isUnstarted(findOwnEntry(list)));
  const pendingQueries = doPeersAgree ? undefined : requestMissingReplies(replies, followUpQueries(lists, "quorum"));
  if (pendingQueries !== undefined) return pendingQueries;
  const linearizableLists = collectMemberLists(replies, "quorum", peers);
  const entries = (linearizableLists.length > 0 ? linearizableLists : lists).flatMap((list) => {
    const entry = findOwnEntry(list);
    return entry === undefined ? [] : [{ entry, list }];
  });
  const unstarted = entries.filter(({ entry }) => isUnstarted(entry));
  // An entry that has already started is selected only so that the refusal can give that reason.
  const [candidate, ...others] = unstarted.length > 0 ? unstarted : entries;
  if (candidate !== undefined && others.every(({ entry }) => entry.id === candidate.entry.id)) {
    const ids = { id: candidate.entry.id, clusterId: candidate.list.clusterId };
    return resolved({ ...ids, members: candidate.list.members, isInitialMember: false, isRestored: false }, { kind: "storeIdentity", ids });
  }
  // No single entry was found. `lists` records, for the error message, how up to date the member lists were.
  if (linearizableLists.length > 0) return rejectStart({ rule: "notAdded", lists: "current" });
  return mayWait ? { kind: "wait", rule: "notAdded" } : rejectStart({ rule: "notAdded", lists: lists.length > 0 ? "stale" : "none" });
}

const isUnstarted = (entry: Member | undefined): boolean => entry !== undefined && !hasStarted(entry);
