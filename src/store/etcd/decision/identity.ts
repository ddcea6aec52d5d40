import type { Member } from "../api/index.ts";
import type { Evidence, Identity, MemberAndClusterId, StartupFlags } from "./evidence.ts";
import { checkNoEtcdPeers } from "./first-start.ts";
import { type Effect, type EvidenceRequest, type RejectDecision, rejectStart } from "./outcome.ts";
import { collectMemberLists, followUpQueries, hasStarted, knownPeers, type PeerMemberList, requestMissingReplies } from "./peers.ts";

// Determines the member ID and cluster ID of a store member that is starting. The functions do no I/O. They work on the `Evidence`
// that the caller has gathered so far: the flags, the contents of the data directory and the replies of peers. If they need more, they
// return an `EvidenceRequest`, and the caller calls them again once it has fulfilled that request.
//
// Where the IDs come from depends on how the member entered its cluster:
// - An initial member, one that the cluster was bootstrapped with, derives them from its flags, as in etcd.
// - A member that was added later asks its peers once, and stores the IDs in the identity file (identity.json in the data directory).
// - A member that was restored from a backup finds them in the identity file, which the restore has written.
//
// Once a member has run, its IDs are also in its Raft data: the WAL, and the file with the term and vote.

interface ResolvedIdentity {
  readonly kind: "identified";
  readonly identity: Identity;
  /** Actions that the caller must perform before the member starts. */
  readonly effects: readonly Effect[];
}

type IdentityResult = ResolvedIdentity | EvidenceRequest | RejectDecision;

/** Returns the IDs with which the member starts, a request for more evidence, or the reason why the member must not start. */
export function resolveIdentity(evidence: Evidence): IdentityResult {
  const { flags, directory } = evidence;
  const { idsInRaftData, identityFile } = directory;

  // The IDs in the Raft data override the flags for a member of an existing cluster, or if the caller asks for that (`identityFromData`).
  const prefersStoredIds = flags.initialState === "existing" || flags.identityFromData;
  if (prefersStoredIds && idsInRaftData !== undefined) {
    // If the flags yield exactly the stored IDs, the member counts as an initial member.
    const matchesFlags = idsInRaftData.id === flags.id && idsInRaftData.clusterId === flags.clusterId;
    return resolved(matchesFlags ? asInitialMember(flags) : fromStoredIds(idsInRaftData, evidence));
  }

  // A damaged identity file is rewritten from the Raft data, if there is any.
  if (identityFile === "damaged") {
    if (idsInRaftData === undefined) return rejectStart({ rule: "identityUnknown" });
    return resolved(fromStoredIds(idsInRaftData, evidence), { kind: "storeIdentity", ids: idsInRaftData });
  }

  // Without an identity file, the member either joins an existing cluster for the first time, or is an initial member.
  if (identityFile === "absent") return flags.initialState === "existing" ? resolveFromPeers(evidence) : resolved(asInitialMember(flags));

  // The identity file is intact. A restored member must start with the same --initial-cluster that the restore was given. To check that,
  // the restore saves the cluster ID that it derived from its flags, as `restoreFlagsClusterId`.
  const mustMatchFlags = !prefersStoredIds && identityFile.restoreFlagsClusterId !== undefined;
  if (mustMatchFlags && (identityFile.restoreFlagsClusterId !== flags.clusterId || identityFile.id !== flags.id))
    return rejectStart({ rule: "flagsChangedSinceRestore", storedIds: identityFile });
  return resolved(fromStoredIds(identityFile, evidence));
}

const resolved = (identity: Identity, ...effects: readonly Effect[]): ResolvedIdentity => ({ kind: "identified", identity, effects });

function asInitialMember({ id, clusterId, members }: StartupFlags): Identity {
  return { id, clusterId, members, isInitialMember: true, isRestored: false };
}

function fromStoredIds({ id, clusterId }: MemberAndClusterId, { flags, directory: { identityFile } }: Evidence): Identity {
  return {
    id,
    clusterId,
    // In the member list from the flags, replace this member's derived ID with the stored one.
    members: flags.members.map((m) => (m.id === flags.id ? { ...m, id } : m)),
    isInitialMember: false,
    // Only a restore writes `restoreFlagsClusterId`.
    isRestored: typeof identityFile === "object" && identityFile.restoreFlagsClusterId !== undefined,
  };
}

/**
 * Looks in the peers' member lists for the entry that `member add` has created for this member's peer URL. As in etcd, that entry is
 * "unstarted" until the member has run for the first time.
 */
function resolveFromPeers(evidence: Evidence): IdentityResult {
  const { flags, replies, mayWaitForPeers } = evidence;
  const peers = knownPeers(evidence);
  // With no peers to ask, the member takes its IDs from the flags, as an initial member does. But it must not bootstrap a cluster, so it
  // is not marked as initial. It waits until the others dial it.
  if (peers.length === 0) return resolved({ ...asInitialMember(flags), isInitialMember: false });

  // Upstream etcd's peer protocol is incompatible, so the first round of queries asks each peer whether it runs etcd. To save a round
  // trip, that check also requests each peer's local member list, which may be stale but needs no quorum.
  const rejectionOrRequest = checkNoEtcdPeers(evidence);
  if (rejectionOrRequest !== undefined) return rejectionOrRequest;

  // If the local lists do not agree on an unstarted entry, a second round reads the lists linearizably. That is only a fallback, because
  // it needs a quorum: a single-member cluster that has added this member has none until this member runs.
  const localLists = collectMemberLists(replies, "localMembers", peers);
  if (!haveSameUnstartedEntry(localLists, flags)) {
    const pendingQueries = requestMissingReplies(replies, followUpQueries(localLists, "linearizableMembers"));
    if (pendingQueries !== undefined) return pendingQueries;
  }

  const linearizableLists = collectMemberLists(replies, "linearizableMembers", peers);
  const hasCurrentList = linearizableLists.length > 0;
  const result = resolveFromLists(hasCurrentList ? linearizableLists : localLists, flags);
  if (result !== undefined) return result;

  if (hasCurrentList) return rejectStart({ rule: "notAdded", listFreshness: "current" });
  // The local lists may still catch up.
  if (mayWaitForPeers) return { kind: "wait", rule: "notAdded" };
  return rejectStart({ rule: "notAdded", listFreshness: localLists.length > 0 ? "stale" : "none" });
}

function haveSameUnstartedEntry(lists: readonly PeerMemberList[], flags: StartupFlags): boolean {
  const entries = lists.map((list) => findOwnEntry(list, flags));
  return new Set(entries.map((entry) => entry?.id)).size === 1 && entries.every(isUnstarted);
}

/** Returns undefined if no list has an entry for this member, or if the lists disagree about its ID. */
function resolveFromLists(lists: readonly PeerMemberList[], flags: StartupFlags): ResolvedIdentity | undefined {
  const matches = lists.flatMap((list) => {
    const entry = findOwnEntry(list, flags);
    return entry === undefined ? [] : [{ entry, list }];
  });
  const unstartedMatches = matches.filter(({ entry }) => isUnstarted(entry));
  // If there are only started entries, this member has run before and lost its data. It takes that ID, so that `checkFirstStart` can
  // report the loss.
  const [match, ...others] = unstartedMatches.length > 0 ? unstartedMatches : matches;
  if (match === undefined || others.some(({ entry }) => entry.id !== match.entry.id)) return undefined;

  const ids = { id: match.entry.id, clusterId: match.list.clusterId };
  return resolved({ ...ids, members: match.list.members, isInitialMember: false, isRestored: false }, { kind: "storeIdentity", ids });
}

const findOwnEntry = ({ members }: PeerMemberList, flags: StartupFlags): Member | undefined =>
  members.find((m) => m.peerUrls.some((url) => flags.peerUrls.includes(url)));

const isUnstarted = (entry: Member | undefined): boolean => entry !== undefined && !hasStarted(entry);
