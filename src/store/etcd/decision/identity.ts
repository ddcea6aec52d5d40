import type { Member } from "../api/index.js";
import { checkNoEtcdPeers } from "./birth.js";
import type { Evidence, Identity, MemberAndClusterId, StartupFlags } from "./evidence.js";
import { type Effect, type EvidenceRequest, type RejectDecision, rejectStart } from "./outcome.js";
import { collectMemberLists, followUpQueries, hasStarted, knownPeers, type PeerMemberList, requestMissingReplies } from "./peers.js";

// Determines the member ID and cluster ID of a store member that is starting. The functions do no I/O. They work on the `Evidence`
// that the caller has gathered so far: the flags, the contents of the data directory and the replies of peers. If they need more, they
// return an `EvidenceRequest`, and the caller calls them again once it has fulfilled that request.
//
// The IDs can come from four sources: the flags, the Raft data (the WAL and the file with the term and vote), the identity file
// (identity.json in the data directory), or the member lists of peers. In a rejection, `rule` selects the error message.

/** The query for a peer's local member list, which may be out of date. */
const LOCAL_LIST_QUERY = "members";
/** The query for the member list after a linearizable read. A peer responds only if its cluster has a quorum. */
const LINEARIZABLE_LIST_QUERY = "quorum";

interface ResolvedIdentity {
  readonly kind: "identified";
  readonly identity: Identity;
  /** Actions that the caller must perform before the member starts. "storeIdentity" writes the IDs to the identity file. */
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
 * Returns the IDs with which the member starts. An initial member is one that the cluster was bootstrapped with. Its IDs are derived
 * from the flags, as in etcd. A member that was added later requests its IDs from the cluster once, and stores them in the identity
 * file.
 */
export function resolveIdentity(evidence: Evidence): ResolvedIdentity | EvidenceRequest | RejectDecision {
  const { flags, directory } = evidence;
  const { owner: idsInRaftData, identityFile: file } = directory;
  // Builds an identity from stored IDs instead of those derived from the flags. The identity file has the field `founders` only if
  // the member was restored from a backup. The field identifies the restored cluster's founding members by a single number: the cluster
  // ID that the restore derived from --initial-cluster.
  const withIds = ({ id, clusterId }: MemberAndClusterId): Identity => ({
    id,
    clusterId,
    members: flags.members.map((m) => (m.id === flags.id ? { ...m, id } : m)),
    isInitialMember: false,
    isRestored: typeof file === "object" && file.founders !== undefined,
  });
  // With --initial-cluster-state=existing, or if the caller sets `identityFromData`, stored IDs take precedence over the flags.
  const prefersStoredIds = flags.initialState === "existing" || flags.identityFromData;
  if (prefersStoredIds && idsInRaftData !== undefined) {
    const matchesFlags = idsInRaftData.id === flags.id && idsInRaftData.clusterId === flags.clusterId;
    return resolved(matchesFlags ? asInitialMember(flags) : withIds(idsInRaftData));
  }
  // A damaged identity file is rewritten from the Raft data, if there is any.
  if (file === "damaged") {
    if (idsInRaftData === undefined) return rejectStart({ rule: "identityUnknown" });
    return resolved(withIds(idsInRaftData), { kind: "storeIdentity", ids: idsInRaftData });
  }
  // Without an identity file, the member either joins an existing cluster for the first time, or is an initial member.
  if (file === "absent") return flags.initialState === "existing" ? findAddedMember(evidence) : resolved(asInitialMember(flags));
  // A restored member must be started with the flags that it was restored with, so they must yield the same cluster ID and member ID.
  const mustMatchFlags = !prefersStoredIds && file.founders !== undefined;
  if (mustMatchFlags && (file.founders !== flags.clusterId || file.id !== flags.id))
    return rejectStart({ rule: "otherConfiguration", stored: file });
  return resolved(withIds(file));
}

/**
 * Looks in the peers' member lists for the entry that `member add` has created for this member's peer URL. That must work without
 * a quorum, because the cluster may need this member to reach one. The peers' local lists are therefore sufficient if they all have
 * the same unstarted entry. Linearizable lists are requested only if they do not.
 */
function findAddedMember(evidence: Evidence): ResolvedIdentity | EvidenceRequest | RejectDecision {
  const { flags, replies, mayWait } = evidence;
  const peers = knownPeers(evidence);
  // If the flags list no peers, the member starts with the IDs derived from its flags, and waits until the others dial it.
  if (peers.length === 0) return resolved({ ...asInitialMember(flags), isInitialMember: false });
  // A real etcd server cannot be a peer, because its peer protocol is different. The result is undefined if the check has passed.
  const etcdCheck = checkNoEtcdPeers(evidence);
  if (etcdCheck !== undefined) return etcdCheck;
  const findOwnEntry = ({ members }: PeerMemberList): Member | undefined =>
    members.find((m) => m.peerUrls.some((url) => flags.peerUrls.includes(url)));
  const localLists = collectMemberLists(replies, LOCAL_LIST_QUERY, peers);
  const doPeersAgree =
    new Set(localLists.map((list) => findOwnEntry(list)?.id)).size === 1 && localLists.every((list) => isUnstarted(findOwnEntry(list)));
  // The follow-up queries go only to the peers that have returned a local list.
  const pendingQueries = doPeersAgree ? undefined : requestMissingReplies(replies, followUpQueries(localLists, LINEARIZABLE_LIST_QUERY));
  if (pendingQueries !== undefined) return pendingQueries;
  const linearizableLists = collectMemberLists(replies, LINEARIZABLE_LIST_QUERY, peers);
  const entries = (linearizableLists.length > 0 ? linearizableLists : localLists).flatMap((list) => {
    const entry = findOwnEntry(list);
    return entry === undefined ? [] : [{ entry, list }];
  });
  const unstarted = entries.filter(({ entry }) => isUnstarted(entry));
  // If all matching entries belong to a member that has already started, use them anyway. A later check then rejects the startup
  // because the member has lost its data, which is a more accurate error than "notAdded".
  const [candidate, ...others] = unstarted.length > 0 ? unstarted : entries;
  if (candidate !== undefined && others.every(({ entry }) => entry.id === candidate.entry.id)) {
    const ids = { id: candidate.entry.id, clusterId: candidate.list.clusterId };
    return resolved({ ...ids, members: candidate.list.members, isInitialMember: false, isRestored: false }, { kind: "storeIdentity", ids });
  }
  // There is no entry, or the peers disagree about its ID. A linearizable list is final, but local lists may still catch up, so retry
  // until the timeout for waiting for peers has expired (`mayWait`). The rejection tells the user how up to date the lists were.
  if (linearizableLists.length > 0) return rejectStart({ rule: "notAdded", lists: "current" });
  return mayWait ? { kind: "wait", rule: "notAdded" } : rejectStart({ rule: "notAdded", lists: localLists.length > 0 ? "stale" : "none" });
}

const isUnstarted = (entry: Member | undefined): boolean => entry !== undefined && !hasStarted(entry);
