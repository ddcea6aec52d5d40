import { hasMemberData, readStartRecord } from "../../cluster/directory/index.js";
import type { MasterSpec } from "../../cluster/settings/index.js";
import { hexId } from "../../lib/base/index.js";
import { createNodeDisk } from "../../lib/host/node/index.js";
import { addJoiningMember, hasPeerUrl, JoinRejectedError } from "../../master/machine/index.js";
import type { EtcdApi, Member } from "../../store/etcd/api/index.js";
import { type MemberAndClusterId, WAL_DIRECTORY } from "../../store/etcd/decision/index.js";
import { writeIdentity } from "../../store/etcd/guard/index.js";
import { readMemberIdentity } from "../../store/etcd/member/index.js";
import { whileLocked } from "./new-member.js";
import { moveDataAside } from "./replacement.js";

// A master is a control-plane process. Each master runs one member of the etcd-compatible store.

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
 * The core of `trimast rejoin`: it replaces a stopped master's Raft membership with a new member ID, so that a master
 * that lost data cannot vote twice. The old data is moved aside only after the other members have committed the change,
 * which proves that they have a quorum and thus every acknowledged write. An interrupted call can be retried.
 */
export async function rejoinMember(options: RejoinOptions): Promise<Rejoined> {
  const { dataDir } = options;
  return whileLocked(dataDir, async () => {
    const { id, clusterId, replacedMember } = (await findUnstartedMember(options)) ?? (await replaceMember(options));
    const setAsideDir = moveDataAside(dataDir);
    // A new member normally starts as a learner. This one is to promote itself to a voter once it has caught up.
    await writeIdentity(await createNodeDisk(dataDir), { id, clusterId, wantsVote: true });
    return { id: hexId(id), clusterId: hexId(clusterId), removedId: replacedMember && hexId(replacedMember.id), setAside: setAsideDir };
  });
}

/** The master's new entry in the cluster's member list. `replacedMember` is its previous entry, if that was removed. */
type MemberEntry = MemberAndClusterId & { readonly replacedMember?: Member | undefined };

/** Finds a member that an interrupted call added but that never started. Its ID is safe to use, because it has never voted. */
async function findUnstartedMember({ api, master, dataDir, timeoutMs }: RejoinOptions): Promise<MemberEntry | undefined> {
  // This read must work without a quorum. A member is normally added as a learner, but as a voter if the cluster allows no more learners.
  // If the interrupted call has thus added m2 as a voter beside a lone m1, there is no quorum until m2 starts.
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
  const owner = await readMemberIdentity(await createNodeDisk(dataDir), WAL_DIRECTORY).catch(() => undefined);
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
