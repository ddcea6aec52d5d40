import { createHash } from "node:crypto";
import { DEFAULT_STORE } from "../../cluster/settings/index.ts";
import { type Bytes, clusterId, memberId, seededRandom } from "../../lib/base/index.ts";
import { type Host, NO_NET, SILENT } from "../../lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../lib/host/node/index.ts";
import { SimDisk } from "../../lib/host/sim/index.ts";
import { createMemoryBackend, createMemoryStore, type MemoryStore } from "../../store/backend/index.ts";
import { MEMBER_LIMITS, MemberApi, type MemberConfig, StoreMember } from "../../store/etcd/member/index.ts";
import { beginLoad, MVCC_FROM, MVCC_TO } from "../../store/mvcc/index.ts";
import { createRaft } from "../../store/raft/index.ts";
import { createAuth } from "../process/auth/index.ts";
import { createFoundingRaft } from "./founding-raft.ts";
import { MemoryLog } from "./memory-wal.ts";

// Runs a member of the etcd-compatible store entirely in memory, for test clusters. Raft and the MVCC state machine are the real ones.
// Only the database, the WAL and the disk are replaced.

const CLUSTER_ID = 0xc1n;
const buildMemberEntry = (number: number) => ({
  id: memberId(BigInt(number)),
  name: `m${number}`,
  peerUrls: [`http://127.0.0.1:${number}`],
  clientUrls: [],
  isLearner: false,
});

/** Returns the ID and the members that every in-memory cluster of this size has. */
export const describeMemoryCluster = (memberCount: number) => ({
  clusterId: clusterId(CLUSTER_ID),
  members: Array.from({ length: memberCount }, (_, i) => buildMemberEntry(i + 1)),
});

/** Stands in for a member's data directory. It survives when the member is killed, so the member can be opened from it again. */
export class MemoryFiles {
  readonly store: MemoryStore;
  readonly log: MemoryLog;
  readonly disk = new SimDisk({ random: seededRandom(1) });
  /** A member that begins with a copy of other data has a log, so it cannot tell by itself that its cluster is new. */
  isFirstStart = true;

  /** The member begins with a copy of `initialData`. A shallow copy is enough, because stored values never change. */
  constructor(initialData: MemoryStore | undefined, memberNumber: number) {
    this.store = initialData === undefined ? createMemoryStore() : shallowCopy(initialData);
    // The log continues after the last entry that was applied to the initial data.
    const checkpoint = initialData?.meta;
    const start = checkpoint && { index: checkpoint.appliedIndex, term: checkpoint.appliedTerm };
    const identity = { clusterId: CLUSTER_ID, memberId: BigInt(memberNumber) };
    this.log = new MemoryLog(start && { identity, start, hardState: { term: start.term, vote: 0n, commit: start.index } });
  }

  /** Simulates a crash, by invalidating the handles through which the running member writes. */
  kill(): void {
    this.log.kill();
    this.disk.kill();
    // A backend can write only while this counter has the value from when the backend was opened.
    this.store.life++;
  }
}

const shallowCopy = ({ pairs, meta }: MemoryStore): MemoryStore => ({ pairs: new Map(pairs), meta, life: 0 });

export interface MemoryMember {
  readonly member: StoreMember;
  readonly api: MemberApi;
  /** Returns a copy of the current data, for use as another member's initial data. */
  copyStore(): Promise<MemoryStore>;
  stop(): Promise<void>;
}

type QuotaSettings = Partial<Pick<MemberConfig, "quotaBytes" | "compactsNearQuota">>;
interface MemberSettings extends QuotaSettings, Pick<MemberConfig, "earlySuspicion"> {
  readonly memberNumber: number;
  readonly memberCount: number;
}

/** Opens a single-member cluster. */
export function openInMemory(
  initialData?: MemoryStore,
  host: Pick<Host, "clock" | "random"> = { clock: createNodeClock(), random: createNodeRandom() },
  quota: QuotaSettings = {},
): Promise<MemoryMember> {
  return openMember(new MemoryFiles(initialData, 1), { ...host, net: NO_NET }, { memberNumber: 1, memberCount: 1, ...quota });
}

/** Opens one member of a cluster. Members are numbered from 1. */
export async function openMember(
  files: MemoryFiles,
  { clock, random, net }: Pick<Host, "clock" | "random" | "net">,
  { memberNumber, memberCount, earlySuspicion = false, ...quota }: MemberSettings,
): Promise<MemoryMember> {
  const { store, log, disk, isFirstStart } = files;
  files.isFirstStart = false;
  const self = buildMemberEntry(memberNumber);
  const { members } = describeMemoryCluster(memberCount);
  const member = await StoreMember.open({
    host: { clock, random, disk: disk.disk, net, log: SILENT },
    config: {
      ...DEFAULT_STORE,
      ...quota,
      // An embedded store in memory has no followers for which it would keep log entries.
      ...(quota.compactsNearQuota && { isInMemory: true, keepEntries: 1 }),
      heartbeatMs: MEMBER_LIMITS.HEARTBEAT_MS,
      electionMs: MEMBER_LIMITS.ELECTION_MS,
      earlySuspicion,
      name: self.name,
      id: self.id,
      clusterId: clusterId(CLUSTER_ID),
      initialMembers: members,
      seeds: members,
      clientUrls: [],
      peerListenUrls: memberCount === 1 ? [] : self.peerUrls,
      advertisePeerUrls: self.peerUrls,
      forceNewCluster: false,
    },
    walDirectory: "wal",
    openBackend: async () => createMemoryBackend({ store }),
    discardBackend: async () => {},
    openWal: async () => log.open(),
    createWal: async (head) => log.create(head),
    createRaft: isFirstStart && memberNumber === 1 ? createFoundingRaft : createRaft,
    beginLoad,
    auth: createAuth(DEFAULT_STORE),
    mvccRange: { from: MVCC_FROM, to: MVCC_TO },
    sha256: () => {
      const hash = createHash("sha256");
      return { update: (bytes: Bytes) => void hash.update(bytes), digest: () => hash.digest() };
    },
    sha1: (data) => createHash("sha1").update(data).digest(),
    fatal: (error) => {
      throw error;
    },
  });
  return {
    member,
    api: new MemberApi(member),
    copyStore: async () => {
      await member.checkpointNow();
      return shallowCopy(store);
    },
    stop: () => member.stop({ transfer: false }),
  };
}
