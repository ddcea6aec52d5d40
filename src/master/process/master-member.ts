import { createHash } from "node:crypto";
import { join } from "node:path";
import { findStoreFolder } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { type MasterSpec, usesEarlySuspicion, VERSION } from "../../cluster/settings/index.ts";
import { noteRefusedUser } from "../../faults/store/index.ts";
import { type Bytes, check } from "../../lib/base/index.ts";
import type { Host, Net } from "../../lib/host/index.ts";
import {
  createLocalUserFilter,
  createNodeClock,
  createNodeRandom,
  grpcNet,
  type WireNetOptions,
  wireNet,
} from "../../lib/host/node/index.ts";
import { openLevelBackend } from "../../store/backend/index.ts";
import { setAside } from "../../store/disposal/index.ts";
import { type Identity, WAL_DIRECTORY } from "../../store/etcd/decision/index.ts";
import { MEMBER_LIST_PATH, PEER_STATUS_PATH, StartGuard } from "../../store/etcd/guard/index.ts";
import { deriveTimeouts, MEMBER_LIMITS, type MemberConfig, StoreMember } from "../../store/etcd/member/index.ts";
import { FRAME_BYTES_MAX, LINK_QUEUE_BYTES_MAX } from "../../store/etcd/peer/index.ts";
import { beginLoad, MVCC_FROM, MVCC_TO } from "../../store/mvcc/index.ts";
import { createRaft } from "../../store/raft/index.ts";
import { createWal, openWal } from "../../store/wal/index.ts";
import { offsetClock } from "../faults/index.ts";
import { createAuth } from "./auth/index.ts";
import type { StartOptions } from "./master-options.ts";
import type { Metrics } from "./metrics.ts";
import { loadTlsConfig } from "./security.ts";
import { createEtcdPeerWarning } from "./start/etcd-peer-warning.ts";
import { buildGuardDependencies } from "./start/guard-dependencies.ts";
import { sha1 } from "./start/ids.ts";
import { getServiceCommand } from "./start/launch-mode.ts";

const PEER_LIMITS = { linkQueueBytesMax: LINK_QUEUE_BYTES_MAX, frameBytesMax: FRAME_BYTES_MAX };
check(
  CLUSTER_LIMITS.REQUEST_BYTES_SETTING_MAX <= MEMBER_LIMITS.PROPOSAL_BYTES_MAX,
  "the request size limit must not exceed the proposal size limit",
);

/** Sets up TLS and the peer network, and runs the startup safety checks, before the member is opened. */
export async function prepareMember(options: StartOptions, spec: MasterSpec, disk: Host["disk"]) {
  const { dataDir, start: launchMode } = options;
  const clock = offsetClock(createNodeClock(), options.faults.clockOffsetMs);
  let guard: StartGuard | undefined;
  const log = options.log.with({ member: spec.name });
  const security = await loadTlsConfig(options.cluster, spec, { dataDir, clusterDir: launchMode.clusterDir ?? dataDir, log });
  const handleGuardRequest = (path: string, request: Bytes): Promise<Bytes> | undefined => guard?.handlePeerRequest(path, request);
  // `spec.serving` holds the settings for serving clients. The filter admits or rejects a local connection based on its Unix user.
  const localUserFilter = createLocalUserFilter(spec.serving?.allowedUsers, log, undefined, (reason) =>
    noteRefusedUser(options.faults.clients.store, reason),
  );
  const limits = { ...PEER_LIMITS, silenceMs: deriveTimeouts(options.cluster.store).linkSilenceMs };
  const net = await createPeerNetwork({
    limits,
    // This handles the RPCs that peers send during their own startup checks, such as a request for the member list.
    calls: handleGuardRequest,
    security: security.peer,
    admit: localUserFilter,
    // This is called when a real etcd member tries to connect. It is rejected, because the peer protocols differ.
    etcdRefused: createEtcdPeerWarning(log, spec.name),
  });
  // `Host` bundles the operating system services that the member uses, so that simulation tests can replace them.
  const host: Host = { clock, net, log, disk, random: createNodeRandom() };
  const startContext = { ...options, clusterDir: launchMode.clusterDir, spec, log };
  const guardDependencies = buildGuardDependencies(startContext, options, { ...host, security: security.peer, admit: localUserFilter });
  guard = await StartGuard.check(guardDependencies);
  // These texts are the fixes that error messages suggest: how to rejoin the cluster, and how to force a new cluster.
  const { rejoinFix, forceFix } = guardDependencies.messageContext;
  return {
    host,
    security,
    localUserFilter,
    startContext,
    guard,
    config: { ...memberConfig(options, spec, guard.identity), rejoinFix, forceFix },
  };
}

interface MemberDependencies {
  readonly host: Host;
  readonly config: MemberConfig;
  readonly removed?: () => void;
  readonly onForceNewCluster?: (state: { readonly committedRevision: number }) => void;
  readonly metrics: Metrics;
}
type MemberOptions = Pick<StartOptions, "cluster" | "dataDir" | "faults" | "fatal">;

export async function openMember(
  options: MemberOptions,
  { host, config, removed = () => {}, onForceNewCluster = () => {}, metrics }: MemberDependencies,
): Promise<StoreMember> {
  const { log, disk } = host;
  const backendPaths = { directory: "backend", nativeDirectory: join(findStoreFolder(options.dataDir), "backend") };
  let member: StoreMember | undefined;
  // The member calls this several times a second, with the time by which the event loop has delayed its timer.
  const onLateTick = (ms: number): void => {
    metrics.loopLag.observe(ms);
    if (ms <= config.heartbeatMs || member?.isLeader !== true || member.peers.views().length === 0) return;
    metrics.lateHeartbeats++;
    log.warn("leader failed to send out heartbeat on time", { lateMs: Math.round(ms), heartbeatMs: config.heartbeatMs });
  };
  member = await StoreMember.open({
    host,
    config,
    release: VERSION,
    walDirectory: WAL_DIRECTORY,
    openBackend: async () => metrics.timedBackend(options.faults.brake.backend(await openLevelBackend({ log, disk, ...backendPaths }))),
    // `setAside` renames the damaged backend's directory, so that its data is not lost.
    discardBackend: async () => {
      await setAside(disk, backendPaths.directory);
    },
    openWal: async (from) => {
      const opened = await openWal(from);
      return opened === "absent" ? opened : { ...opened, wal: metrics.timedWal(opened.wal) };
    },
    createWal: async (from) => metrics.timedWal(await createWal(from)),
    createRaft,
    // `beginLoad` builds the in-memory MVCC state from the backend keys in `mvccRange`.
    beginLoad,
    auth: createAuth(options.cluster.store, () => host.clock.wallMs()),
    mvccRange: { from: MVCC_FROM, to: MVCC_TO },
    sha256: newSha256,
    sha1: (data: Bytes) => sha1(data),
    fatal: options.fatal,
    removed,
    onForceNewCluster,
    roundTrip: (to, ms) => metrics.roundTrip(to, ms),
    late: onLateTick,
  });
  return member;
}

export function memberConfig(
  options: Pick<StartOptions, "cluster" | "forceNewCluster" | "start" | "compactsNearQuota">,
  spec: MasterSpec,
  identity: Identity,
): MemberConfig {
  return {
    ...options.cluster.store,
    earlySuspicion: usesEarlySuspicion(options.cluster.store),
    name: spec.name,
    id: identity.id,
    clusterId: identity.clusterId,
    initialMembers: identity.isInitialMember ? identity.members : [],
    // The seeds are the peers to contact until the Raft log provides the member list.
    seeds: identity.members,
    clientUrls: spec.advertiseClientUrls,
    peerListenUrls: spec.peerUrls,
    advertisePeerUrls: spec.advertisePeerUrls,
    forceNewCluster: options.forceNewCluster ?? false,
    compactsNearQuota: options.compactsNearQuota ?? false,
    // Under `trimast serve` the seeds' IDs are unknown, so a member without data waits for its peers to dial it.
    waitsForPeers: getServiceCommand(options.start) === "serve",
    // If the master runs as a service, it follows a peer that has moved to a new address: once the peer connects from that address, the
    // member dials it there, even before the Raft log records the change.
    followsMoves: options.start.kind === "service",
  };
}

function newSha256(): { update(bytes: Bytes): void; digest(): Bytes } {
  const hash = createHash("sha256");
  return { update: (bytes) => void hash.update(bytes), digest: () => hash.digest() };
}

async function createPeerNetwork(options: WireNetOptions): Promise<Net> {
  if (process.env["TRIMAST_PEER_NET"] !== "grpc-js") return wireNet(options);
  // The grpc-js transport has no TLS, so it would send plain text to an https address.
  if (options.security !== undefined) throw new Error("TRIMAST_PEER_NET=grpc-js: peer TLS requires the default transport");
  return grpcNet(options.limits, options.admit, options.calls && { paths: [MEMBER_LIST_PATH, PEER_STATUS_PATH], answer: options.calls });
}
