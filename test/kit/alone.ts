import { createHash } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DEFAULT_STORE } from "../../src/cluster/settings/index.ts";
import { type Bytes, clusterId, memberId } from "../../src/lib/base/index.ts";
import type { Log, Net } from "../../src/lib/host/index.ts";
import { createNodeClock, createNodeDisk, createNodeRandom } from "../../src/lib/host/node/index.ts";
import { createAuth } from "../../src/master/process/auth/index.ts";
import { createMemoryBackend, createMemoryStore } from "../../src/store/backend/index.ts";
import { ETCD_VERSION, MemberApi, type MemberConfig, StoreMember } from "../../src/store/etcd/member/index.ts";
import { beginLoad, MVCC_FROM, MVCC_TO } from "../../src/store/mvcc/index.ts";
import { createRaft } from "../../src/store/raft/index.ts";
import { createWal, openWal } from "../../src/store/wal/index.ts";
import type { Store } from "../conformance/etcd/subject.ts";

const SILENT: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {}, with: () => SILENT };
/** A member alone listens to nobody; whom it dials (a learner that never comes up) never answers. */
const NO_NET: Net = {
  dial: () => ({ send: () => "closed", close: () => {} }),
  listen: async () => ({ close: async () => {} }),
};
const SELF = { id: memberId(1n), name: "m1", peerUrls: ["http://127.0.0.1:1"], clientUrls: [], isLearner: false };

/** One member in this process: a real log on a real disk, the backend in memory, no sockets. */
export async function openAlone(more: Partial<MemberConfig> = {}): Promise<Store & { readonly member: StoreMember }> {
  const directory = mkdtempSync(join(tmpdir(), "trimast-alone-"));
  const store = createMemoryStore();
  const member = await StoreMember.open({
    host: { clock: createNodeClock(), random: createNodeRandom(), disk: await createNodeDisk(directory), net: NO_NET, log: SILENT },
    config: {
      ...DEFAULT_STORE,
      name: SELF.name,
      id: SELF.id,
      clusterId: clusterId(0xc1n),
      initialMembers: [SELF],
      seeds: [SELF],
      clientUrls: [],
      peerListenUrls: [],
      advertisePeerUrls: SELF.peerUrls,
      forceNewCluster: false,
      ...more,
    },
    walDirectory: "wal",
    openBackend: async () => createMemoryBackend({ store }),
    discardBackend: async () => {},
    openWal,
    createWal,
    createRaft,
    beginLoad,
    auth: createAuth({ ...DEFAULT_STORE, bcryptCost: 4 }),
    mvccRange: { from: MVCC_FROM, to: MVCC_TO },
    sha256: () => {
      const hash = createHash("sha256");
      return { update: (b: Bytes) => void hash.update(b), digest: () => hash.digest() };
    },
    sha1: (data) => createHash("sha1").update(data).digest(),
    fatal: (error) => {
      throw error;
    },
  });
  const publish = { id: SELF.id, name: SELF.name, clientUrls: ["http://127.0.0.1:2"], speaks: 1 };
  await member.propose({ kind: "publish", publish }, {});
  return {
    member,
    api: new MemberApi(member),
    version: ETCD_VERSION,
    close: async () => {
      await member.stop({ transfer: false });
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
