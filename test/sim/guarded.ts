import { type Bytes, clusterId, memberId, utf8, utf8Text } from "../../src/lib/base/index.ts";
import type { Host } from "../../src/lib/host/index.ts";
import type { Member } from "../../src/store/etcd/api/index.ts";
import { StartRefused, type StartupFlags } from "../../src/store/etcd/decision/index.ts";
import type { GuardDeps, PeerRequestSender } from "../../src/store/etcd/guard/index.ts";
import { deriveTimeouts, type MemberDeps } from "../../src/store/etcd/member/index.ts";
import type { Node } from "./world.ts";

/* Simulates the startup guard's dependencies. As with `trimast etcd`, a machine stores nothing outside the data directory. */

/** The cluster flags in a service unit. They are not updated when the membership changes. */
export interface Unit {
  /** The names in --initial-cluster. */
  readonly members: readonly string[];
  readonly initialState: "new" | "existing";
}

export const CLUSTER_ID = clusterId(0xc1n);

/** As with etcd, a founder's id follows from its address: mN has the id N, and a copy on another machine has a different one. */
export function founderNamed(name: string): Member {
  const id = memberId(BigInt(Number.parseInt(name.slice(1), 10) + (name.endsWith("-copy") ? 100 : 0)));
  return { id, name, peerUrls: [`http://${name}:2380`], clientUrls: [], isLearner: false };
}

export function flagsOf({ name, url, isForced }: Node, unit: Unit, founders: readonly Member[]): StartupFlags {
  const members = unit.members.map(founderNamed);
  const sumOf = (some: readonly Member[]): bigint => some.reduce((sum, { id }) => sum + (1n << (id % 48n)), 0n);
  return {
    id: founderNamed(name).id,
    clusterId: sumOf(members) === sumOf(founders) ? CLUSTER_ID : clusterId(sumOf(members) << 8n),
    members,
    peerUrls: [url],
    initialState: unit.initialState,
    identityFromData: true,
    forceNewCluster: isForced,
    rejectsRepeatedForce: false,
  };
}

/** Builds the guard's dependencies. `partsAs` returns the member's dependencies for a given identity. */
export function guardParts(
  node: Node,
  flags: StartupFlags,
  partsAs: (identity: Parameters<GuardDeps["createScanDeps"]>[0]) => MemberDeps,
): GuardDeps {
  const { host, config, fatal, onRule } = partsAs({ ...flags, isInitialMember: true, isRestored: false });
  const hasData = node.disk.paths().some((path) => path.startsWith("wal/")) || node.store.meta !== undefined || node.faults.isDamaged;
  return {
    host,
    flags,
    timeouts: deriveTimeouts(config),
    peerRequests: callsOver(host),
    hostRecords: {
      machineRecord: undefined,
      hasData,
      hasSeparateWalDisk: node.hasLogDisk,
      readSiblings: async () => [],
      recordStart: () => {},
      recordForce: () => {},
      recordRemoval: () => {},
      readRecovery: async () => undefined,
      trustsRecoveryReports: () => false,
      isRecoveredId: () => false,
    },
    messageContext: {
      name: node.name,
      dataDir: "its directory",
      pathOf: (file) => file,
      rejoinFix: "move its data away, and add it again",
      forceFix: "force it",
      createMissingDataError: () => new StartRefused({ reason: "lostData", what: "it has run before", fix: "" }),
    },
    createScanDeps: (identity) => {
      const parts = partsAs(identity);
      return { ...parts, config: { ...parts.config, forceNewCluster: false } };
    },
    onRule,
    fatal,
  };
}

const callsAt = (url: string): string => `${url}/calls`;

/** Each call opens a simulated connection, so it is subject to the same partitions, delays, pauses and crashes as peer traffic. */
function callsOver({ net, clock }: Host): PeerRequestSender {
  return {
    fetchEtcdVersion: async () => undefined,
    request: (url, { path, request, timeoutMs }) =>
      new Promise((resolve) => {
        const end = (answer: Bytes | { readonly why: string }): void => {
          timer.cancel();
          resolve(answer);
          link.close();
        };
        const timer = clock.after(timeoutMs, () => end({ why: "no answer" }));
        const link = net.dial(callsAt(url), {
          onOpen: () => void link.send(Buffer.concat([utf8(`${path}\n`), request])),
          onFrame: end,
          onClose: (why) => end({ why }),
        });
      }),
  };
}

export function serveCalls({ net }: Host, url: string, answer: (path: string, request: Bytes) => Promise<Bytes> | undefined) {
  return net.listen(callsAt(url), (link) => ({
    onFrame: (frame) => {
      const at = frame.indexOf("\n".charCodeAt(0));
      const answered = answer(utf8Text(frame.subarray(0, at)), frame.subarray(at + 1)) ?? Promise.reject(new Error("unknown path"));
      answered.then(
        (bytes) => link.send(bytes),
        () => link.close(),
      );
    },
    onClose: () => {},
  }));
}
