import { isMemberInUse } from "../../cluster/lock/index.ts";
import { hexId } from "../../lib/base/index.ts";
import type { Member } from "../../store/etcd/api/index.ts";
import {
  type Check,
  CLUSTER_SUBJECT,
  checksFor,
  overallVerdict,
  unknownFinding,
  unreadableFinding,
  unsoundFinding,
  type Verdict,
} from "./checks.ts";
import { checkSingleReplica, comparePairs, evaluateComparisons, type Replica } from "./compare.ts";
import { configuredEndpoints, discoverLayout, EMPTY_LAYOUT, type Layout } from "./layout.ts";
import { BackendCopies } from "./read-only.ts";
import { type ConnectOptions, inspectRunning, type RunningCluster } from "./running.ts";
import { prepareReplicas } from "./running-replicas.ts";
import { inspectStopped, type MemberDirectory, type StoppedMember } from "./stopped.ts";

// Implements `trimast verify`, an integrity check of the store, in four steps:
//
// 1. Discover the layout: which member directories are on this machine, and which endpoints the remote members have.
// 2. Check the files of the stopped members. A directory that is locked belongs to a running member, and is not read.
// 3. Check the running members over the network.
// 4. Compare the data of all members.
//
// A finding says that something is sound (intact), unsound, or unknown. The report lists each finding as a `Check`, together with the
// member or the cluster that it concerns.

export interface VerifyOptions extends ConnectOptions {
  /** A cluster's directory or one member's. */
  readonly dataDir: string | undefined;
  /** Overrides the endpoints in cluster.json. */
  readonly endpoints: readonly string[] | undefined;
}

export interface VerifyReport {
  readonly verdict: Verdict;
  readonly checks: readonly Check[];
}

/**
 * The comparison of running members is retried, because it can fail although their data is the same. A compaction may run between two
 * hash requests, or a member's status may pair its applied index with an outdated revision.
 */
const COMPARISON_ATTEMPTS_MAX = 3;

/** A report without checks means that no Trimast data was found. */
export async function verifyStore(options: VerifyOptions): Promise<VerifyReport> {
  const layout = options.dataDir === undefined ? EMPTY_LAYOUT : discoverLayout(options.dataDir);
  // The backends of stopped members are opened as temporary copies, because LevelDB writes to its files even when it is only read.
  const copies = new BackendCopies();
  try {
    const { stopped, inUse } = await inspectDirectories(layout.directories, copies);

    const explicitEndpoints = options.endpoints?.map((url) => ({ name: url, url }));
    const endpoints = explicitEndpoints ?? [...inUse.flatMap(configuredEndpoints), ...layout.remoteEndpoints];
    // Match by member ID, or by name if the IDs could not be read from the stopped member's directory.
    const isStopped = (member: Member): boolean => stopped.some(({ ids, name }) => (ids ? ids.id === member.id : name === member.name));
    const running = await inspectRunning(endpoints, options, isStopped);

    // A running member whose address is unknown can be checked neither on disk nor over the network.
    const unchecked = explicitEndpoints === undefined ? inUse.filter((memberDir) => configuredEndpoints(memberDir).length === 0) : [];
    const checks = [
      ...layout.checks,
      ...stopped.flatMap(({ name, findings }) => checksFor(name, ...findings)),
      ...unchecked.flatMap(inUseChecks),
      ...running.checks,
      ...(await compareMembers({ layout, stopped, running }, options)),
    ];
    return { verdict: overallVerdict(checks), checks };
  } finally {
    await copies.close();
  }
}

const inUseChecks = ({ name, directory }: MemberDirectory): readonly Check[] =>
  checksFor(
    name,
    unknownFinding(
      "directory",
      `${directory} is in use, so it was not read`,
      "check the running member with trimast verify --endpoints URL, or stop it first",
    ),
  );

/** The directories are inspected one at a time, because each reads a whole store. */
async function inspectDirectories(directories: readonly MemberDirectory[], copies: BackendCopies) {
  const stopped: StoppedMember[] = [];
  const inUse: MemberDirectory[] = [];
  for (const memberDir of directories) {
    try {
      if (await isMemberInUse(memberDir.directory)) inUse.push(memberDir);
      else stopped.push(await inspectStopped(memberDir, copies));
    } catch (error) {
      stopped.push({ name: memberDir.name, findings: [unreadableFinding("directory", error)] });
    }
  }
  return { stopped, inUse };
}

interface Inspected {
  readonly layout: Layout;
  readonly stopped: readonly StoppedMember[];
  readonly running: RunningCluster;
}

/** Compares the members' copies of the key-value data (replicas) by their hashes. */
async function compareMembers({ layout, stopped, running }: Inspected, connectOptions: ConnectOptions): Promise<readonly Check[]> {
  const stoppedClusterIds = stopped.filter((member) => member.intactData !== undefined).map((member) => member.ids?.clusterId);
  const clusterIds = new Set([running.clusterId, ...stoppedClusterIds].filter((id) => id !== undefined));
  if (clusterIds.size > 1) {
    const detail = `the members belong to different clusters: ${[...clusterIds].map(hexId).join(", ")}`;
    return checksFor(
      CLUSTER_SUBJECT,
      unsoundFinding("data", detail, "replace the members that belong to the wrong cluster, and keep their directories"),
    );
  }

  const stoppedData = stopped.flatMap((member) => member.intactData ?? []).sort((a, b) => b.replica.appliedIndex - a.replica.appliedIndex);
  const [newestStoppedData] = stoppedData;
  const members = running.members ?? newestStoppedData?.members ?? [];
  const voterCount = members.filter((member) => !member.isLearner).length;
  const directoryOf = (name: string): string | undefined => layout.directories.find((memberDir) => memberDir.name === name)?.directory;

  for (let attempt = 1; ; attempt++) {
    const runningReplicas = await prepareReplicas(running.comparable, connectOptions);
    const replicas: readonly Replica[] = [
      ...runningReplicas.map((replica) => ({ ...replica, directory: directoryOf(replica.name) })),
      ...stoppedData.map(({ replica }) => replica),
    ];
    const [firstReplica] = replicas;
    if (firstReplica === undefined) return [];
    if (replicas.length === 1 && members.length === 1) return checkSingleReplica(firstReplica);
    const areAllStopped = runningReplicas.length === 0;
    // If only one member's directory was given, the absence of its peers is not worth reporting.
    if (layout.isOneMember && areAllStopped) return [];

    const pairs = await comparePairs(replicas);
    // The data of stopped members does not change, so another attempt would have the same result.
    const isFinal = areAllStopped || pairs.every(({ outcome }) => outcome.kind === "same");
    if (isFinal || attempt === COMPARISON_ATTEMPTS_MAX) return evaluateComparisons(replicas, pairs, voterCount);
  }
}
