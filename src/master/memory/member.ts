import { createHash } from "node:crypto";
import { DEFAULT_STORE } from "../../cluster/settings/index.js";
import { type Bytes, clusterId, memberId, seededRandom } from "../../lib/base/index.js";
import { type Host, NO_NET, SILENT } from "../../lib/host/index.js";
import { createNodeClock, createNodeRandom } from "../../lib/host/node/index.js";
import { SimDisk } from "../../lib/host/sim/index.js";
import { createMemoryBackend, createMemoryStore, type MemoryStore } from "../../store/backend/index.js";
import { MEMBER_LIMITS, MemberApi, StoreMember } from "../../store/etcd/member/index.js";
import { beginLoad, MVCC_FROM, MVCC_TO } from "../../store/mvcc/index.js";
import { createRaft } from "../../store/raft/index.js";
import { createAuth } from "../process/auth/index.js";
import { MemoryLog } from "./memory-wal.js";

const CLUSTER_ID = 0xc1n;
const memberNumber = (number: number) => ({
  id: memberId(BigInt(number)),
  name: `m${number}`,
  peerUrls: [`http://127.0.0.1:${number}`],
  clientUrls: [],
  isLearner: false,
});

/** The state that survives when a member is killed. */
export class MemoryFiles {
  readonly store: MemoryStore;
  readonly log: MemoryLog;
  readonly disk = new SimDisk({ random: seededRandom(1) });

  /** `copyStore` is the initial data of the member with this number. Stored values never change, so the copy shares them. */
  constructor(image: MemoryStore | undefined, number: number) {
    this.store = image === undefined ? createMemoryStore() : { pairs: new Map(image.pairs), meta: image.meta, life: 0 };
    const start = image?.meta && { index: image.meta.appliedIndex, term: image.meta.appliedTerm };
    const identity = { clusterId: CLUSTER_ID, memberId: BigInt(number) };
    this.log = new MemoryLog(start && { identity, start, hardState: { term: start.term, vote: 0n, commit: start.index } });
  }
  kill(): void {
    this.log.kill();
    this.disk.kill();
    this.store.life++;
  }
}

/** A store in memory: the real member with its consensus and state machine, without a disk. */
export interface MemoryMember {
  readonly member: StoreMember;
  readonly api: MemberApi;
  /** Everything that is stored now, for another member to begin with. */
  copyStore(): Promise<MemoryStore>;
  stop(): Promise<void>;
}

/** Opens a single-member cluster, optionally from the data of an image. */
export function openInMemory(
  from?: MemoryStore,
  host: Pick<Host, "clock" | "random"> = { clock: createNodeClock(), random: createNodeRandom() },
): Promise<MemoryMember> {
  return openMember(new MemoryFiles(from, 1), { ...host, net: NO_NET }, { number: 1, of: 1 });
}

/** Opens one member of a cluster. Members are numbered from 1. */
export async function openMember(
  { store, log, disk }: MemoryFiles,
  { clock, random, net }: Pick<Host, "clock" | "random" | "net">,
  place: { readonly number: number; readonly of: number },
): Promise<MemoryMember> {
  const self = memberNumber(place.number);
  const members = Array.from({ length: place.of }, (_, i) => memberNumber(i + 1));
  const member = await StoreMember.open({
    host: { clock, random, disk: disk.disk, net, log: SILENT },
    config: {
      ...DEFAULT_STORE,
      heartbeatMs: MEMBER_LIMITS.HEARTBEAT_MS,
      electionMs: MEMBER_LIMITS.ELECTION_MS,
      name: self.name,
      id: self.id,
      clusterId: clusterId(CLUSTER_ID),
      initialMembers: members,
      seeds: members,
      clientUrls: [],
      peerListenUrls: place.of === 1 ? [] : self.peerUrls,
      advertisePeerUrls: self.peerUrls,
      forceNewCluster: false,
    },
    walDirectory: "wal",
    openBackend: async () => createMemoryBackend({ store }),
    discardBackend: async () => {},
    openWal: async () => log.open(),
    createWal: async (head) => log.create(head),
    createRaft,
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
      return { pairs: new Map(store.pairs), meta: store.meta, life: 0 };
    },
    stop: () => member.stop({ transfer: false }),
  };
}
