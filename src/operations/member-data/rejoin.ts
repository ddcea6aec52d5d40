import { findStoreFolder, hasMemberData, readStartRecord } from "../../cluster/directory/index.ts";
import { whileLocked } from "../../cluster/lock/index.ts";
import { hasPeerUrl } from "../../cluster/membership/index.ts";
import type { MasterSpec } from "../../cluster/settings/index.ts";
import { hexId } from "../../lib/base/index.ts";
import { createNodeDisk } from "../../lib/host/node/index.ts";
import { addJoiningMember, JoinRejectedError } from "../../master/machine/index.ts";
import type { EtcdApi, Member } from "../../store/etcd/api/index.ts";
import { type MemberAndClusterId, WAL_DIRECTORY } from "../../store/etcd/decision/index.ts";
import { writeIdentity } from "../../store/etcd/guard/index.ts";
import { readMemberIdentity } from "../../store/etcd/member/index.ts";
import { moveDataAside } from "./replacement.ts";

// The core of `trimast rejoin`, which repairs a master (a control-plane process) whose store member has lost its data. That member must
// not return under its old ID: it has forgotten its Raft votes, and could vote twice in one term. So, while the master is stopped:
// 1. The other members remove the old member, and add a new one with the same peer URLs.
// 2. The old data is moved aside.
// 3. The new member ID is written to the data directory. At its next start, the master gets the data from the leader.

export interface RejoinOptions {
  /** A client of another member of the cluster. */
  readonly api: Pick<EtcdApi, "memberList" | "memberAdd" | "memberRemove">;
  readonly master: MasterSpec;
  /** The data directory of this master. */
  readonly dataDir: string;
  /** This timeout applies to each request. */
  readonly timeoutMs: number;
}
/** The result of a rejoin. All IDs are hexadecimal. */
export interface Rejoined {
  /** The master's new member ID. */
  readonly id: string;
  readonly clusterId: string;
  /** The master's previous member ID, if this call removed that member. */
  readonly removedId: string | undefined;
  /** The directory to which the master's old data was moved, if it had any. */
  readonly setAside: string | undefined;
}

/**
 * Gives a stopped master a new member ID. The old data is moved aside only after the other members have committed the membership change.
 * That commit proves that they have a quorum, and thus every acknowledged write. An interrupted call can be retried.
 */
export async function rejoinMember(options: RejoinOptions): Promise<Rejoined> {
  const { dataDir } = options;
  return whileLocked(dataDir, async () => {
    const { id, clusterId, replacedMember } = (await findUnstartedMember(options)) ?? (await replaceMember(options));
    const setAsideDir = moveDataAside(dataDir);
    // A new member normally starts as a learner. This one is to promote itself to a voter once it has caught up.
    await writeIdentity(await createNodeDisk(findStoreFolder(dataDir)), { id, clusterId, wantsVote: true });
    return { id: hexId(id), clusterId: hexId(clusterId), removedId: replacedMember && hexId(replacedMember.id), setAside: setAsideDir };
  });
}

/** The master's new entry in the cluster's member list. `replacedMember` is its previous entry, if that was removed. */
type MemberEntry = MemberAndClusterId & { readonly replacedMember?: Member | undefined };

/** Finds a member that an interrupted call added but that never started. Its ID is safe to use, because it has never voted. */
async function findUnstartedMember({ api, master, dataDir, timeoutMs }: RejoinOptions): Promise<MemberEntry | undefined> {
  // This read is not linearizable, because the interrupted call may have cost the cluster its quorum. At the limit of learners the
  // new member is added as a voter, and a cluster that loses another master then has no quorum until the new member starts.
  const { header, members } = await api.memberList({ deadlineMonotonicMs: performance.now() + timeoutMs }, { linearizable: false });
  const entry = members.find((m) => hasPeerUrl(m, master.advertisePeerUrls));
  if (entry === undefined || (await mayHaveStarted(dataDir, entry))) return undefined;
  return { id: entry.id, clusterId: header.clusterId };
}

async function mayHaveStarted(dataDir: string, member: Member): Promise<boolean> {
  // As in etcd, a member publishes its name when it starts.
  if (member.name !== "") return true;
  // The member list may not show the name yet, so also check the files that a start leaves on this machine.
  const lastStartedId = readStartRecord(dataDir)?.id;
  return lastStartedId === hexId(member.id) || mayHaveWalOf(dataDir, member);
}

/** Returns false if the directory has no member data, or if its WAL is known to belong to a different member. */
async function mayHaveWalOf(dataDir: string, { id }: Member): Promise<boolean> {
  if (!hasMemberData(dataDir)) return false;
  // If the WAL is unreadable, assume that it belongs to this member.
  const owner = await readMemberIdentity(await createNodeDisk(findStoreFolder(dataDir)), WAL_DIRECTORY).catch(() => undefined);
  return owner === undefined || owner.memberId === id;
}

/**
 * Removes the old member and adds a new one. The old member is found by peer URL rather than by name, because only the member at this
 * master's address is known to be stopped.
 */
async function replaceMember({ api, master, timeoutMs }: RejoinOptions): Promise<MemberEntry> {
  const peerUrls = master.advertisePeerUrls;
  const { members } = await api.memberList({ deadlineMonotonicMs: performance.now() + timeoutMs }, { linearizable: true });
  const stoppedMember = members.find((m) => hasPeerUrl(m, peerUrls));
  const sameNameMember = members.find((m) => m.name === master.name && m !== stoppedMember);
  if (sameNameMember !== undefined)
    throw new JoinRejectedError(
      `the cluster already has a member named ${master.name} at ${sameNameMember.peerUrls.join()} (ID ${hexId(sameNameMember.id)})`,
    );

  // Only a disconnected member may be replaced. The old member is disconnected, because this master is stopped.
  const isDisconnected = (name: string): boolean => name === stoppedMember?.name;
  return addJoiningMember({ name: stoppedMember?.name || master.name, peerUrls }, { etcd: api, isDisconnected, attemptMs: timeoutMs });
}
