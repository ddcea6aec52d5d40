import { basename, dirname, join, resolve } from "node:path";
import { findStoreFolder, lostDataError, readClusterFile } from "../../../cluster/directory/index.ts";
import { shellQuote } from "../../../cluster/settings/index.ts";
import { type Host, isSecure } from "../../../lib/host/index.ts";
import { type AdmitSocket, callPeerPort, compareAddresses, type PeerSecurity, probeEtcdVersion } from "../../../lib/host/node/index.ts";
import { openLevelBackend } from "../../../store/backend/index.ts";
import { type StartRefused, type StartupFlags, WAL_DIRECTORY } from "../../../store/etcd/decision/index.ts";
import type { GuardDeps, MessageContext } from "../../../store/etcd/guard/index.ts";
import { deriveTimeouts } from "../../../store/etcd/member/index.ts";
import { beginLoad, MVCC_FROM, MVCC_TO } from "../../../store/mvcc/index.ts";
import { openWal } from "../../../store/wal/index.ts";
import { createHostRecords } from "./host-records.ts";
import { clusterIdOf, listBootstrapMembers, memberIdOf } from "./ids.ts";
import type { LaunchMode } from "./launch-mode.ts";
import { enclosingClusterDir, type MasterStartContext, suggestFixForMaster } from "./start-context.ts";

// The start guard checks a member's data directory against its configuration and its peers before the member may serve,
// so that lost data or another cluster's data cannot cause a split brain. The guard does no I/O itself, so that it can
// run in simulation. This module builds its production dependencies: disk, network and error messages.

export interface GuardOptions extends Pick<GuardDeps, "fatal"> {
  /** Called if the member has been removed from its cluster. */
  readonly removed?: GuardDeps["onRemoved"];
  /** The same as etcd's --initial-cluster-state. */
  readonly initialState: "new" | "existing";
  /** How the master (the control-plane process that contains this member) was launched. */
  readonly start: LaunchMode;
  readonly forceNewCluster?: boolean;
}

export interface GuardHost extends Pick<Host, "clock" | "disk" | "log"> {
  readonly security: PeerSecurity | undefined;
  readonly admit?: AdmitSocket | undefined;
}

/** Builds the start guard's dependencies for a real machine. */
export function buildGuardDependencies(context: MasterStartContext, options: GuardOptions, host: GuardHost): GuardDeps {
  const { cluster, dataDir } = context;
  const { disk, log, security, admit } = host;
  return {
    host,
    flags: buildGuardFlags(context, options),
    timeouts: deriveTimeouts(cluster.store),
    peerRequests: {
      request: (url, call) => callPeerPort(url, { ...call, security, admit }),
      fetchEtcdVersion: (url, timeoutMs) => probeEtcdVersion(url, { security, timeoutMs }),
    },
    isSameAddress: async (first, second) => isSecure(first) === isSecure(second) && (await compareAddresses(first, second)) === "same",
    // What this machine knows about the member, such as whether it has run here before.
    hostRecords: createHostRecords(context),
    messageContext: buildMessageContext(context),
    // The guard uses these dependencies to inspect the member's WAL and backend without starting the member.
    createScanDeps: ({ id, clusterId, members: seeds, isInitialMember }) => ({
      host,
      // The seeds are contacted until the Raft log provides the member list.
      config: { ...cluster.store, id, clusterId, seeds, initialMembers: isInitialMember ? seeds : [], forceNewCluster: false },
      walDirectory: WAL_DIRECTORY,
      openWal,
      openBackend: () => openLevelBackend({ log, disk, directory: "backend", nativeDirectory: join(findStoreFolder(dataDir), "backend") }),
      discardBackend: () => Promise.reject(new Error("the backend must not be discarded during inspection")),
      beginLoad,
      mvccRange: { from: MVCC_FROM, to: MVCC_TO },
    }),
    fatal: options.fatal,
    onRemoved: options.removed,
  };
}

function buildGuardFlags(
  context: MasterStartContext,
  { initialState, start: launchMode, forceNewCluster = false }: GuardOptions,
): StartupFlags {
  // These are the members of the initial bootstrap, as in etcd's --initial-cluster.
  const members = listBootstrapMembers(context.cluster);
  const peerUrls = context.spec.advertisePeerUrls;
  return {
    id: memberIdOf(peerUrls, context.cluster.store.token),
    clusterId: clusterIdOf(members.map((m) => m.id)),
    members,
    peerUrls,
    initialState,
    // If true, existing data determines the member's IDs, regardless of the two IDs above.
    identityFromData: launchMode.identityFromData,
    forceNewCluster,
    // A --force-new-cluster flag may be left over from an earlier startup. A master inside a cluster's directory (`trimast up` or
    // `trimast master`) rejects it, while the etcd-compatible `trimast etcd` only warns.
    rejectsRepeatedForce: enclosingClusterDir(context) !== undefined,
  };
}

/** Returns the names and the suggested commands that the guard uses in its error messages. */
function buildMessageContext(context: MasterStartContext): MessageContext {
  const { spec, dataDir } = context;
  return {
    name: spec.name,
    dataDir,
    pathOf: (file) => shellQuote(join(findStoreFolder(dataDir), file)),
    rejoinFix: suggestFixForMaster("memberLost", context),
    forceFix: suggestFixForMaster("majorityLost", context),
    createMissingDataError: () => missingDataError(context),
  };
}

/**
 * Builds the error for a member that has run before but has no data now. `trimast etcd` and the library API know only
 * the member's own directory, so in those cases the cluster spec is read from the parent directory.
 */
function missingDataError({ dataDir, clusterDir, cluster, advice }: MasterStartContext): StartRefused {
  const parent = dirname(resolve(dataDir));
  const enclosingSpec = clusterDir === undefined ? readClusterFile(parent)?.spec : undefined;
  const memberName = basename(resolve(dataDir));
  // The error suggests a command, which repeats the user's --config flag.
  const configPath = advice?.config;
  return lostDataError(parent, enclosingSpec ?? cluster, memberName, configPath);
}
