import { existsSync, readdirSync } from "node:fs";
import { basename, resolve } from "node:path";
import { detectClusterKind, isRemoteMaster, isRemovedMaster, masterDirectory, readRestoreMarker } from "../../cluster/directory/index.js";
import { advise, type ClusterSpec } from "../../cluster/settings/index.js";
import { hexId } from "../../lib/base/index.js";
import { isDirectoryLocked } from "../../lib/host/node/index.js";
import type { Member } from "../../store/etcd/api/index.js";
import {
  type Check,
  CLUSTER_SUBJECT,
  checksFor,
  overallVerdict,
  soundFinding,
  unknownFinding,
  unreadableFinding,
  unsoundFinding,
  type Verdict,
} from "./checks.js";
import { inspectClusterFile, inspectKeys } from "./cluster-files.js";
import { checkSingleReplica, comparePairs, evaluateComparisons, type Replica } from "./compare.js";
import { BackendCopies } from "./read-only.js";
import { type ConnectOptions, inspectRunning, prepareReplicas, type RunningCluster } from "./running.js";
import { inspectStopped, looksLikeMember, type MemberDirectory, type StoppedMember } from "./stopped.js";

// A `Finding` is the result of checking one component, such as the WAL. `checksFor` adds the subject (a member's name, or the
// cluster), which turns it into a `Check`: one line of the report. A `Replica` is one member's data, prepared for comparison.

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

/** The members found in a data directory, and the checks of its cluster-wide files. */
interface Layout {
  readonly checks: readonly Check[];
  readonly directories: readonly MemberDirectory[];
  /** The client URLs of the masters (control-plane processes, each with one store member) that run on other machines. */
  readonly remoteEndpoints: readonly Endpoint[];
  /** True if the directory belongs to a single member, so that the others are not expected in it. */
  readonly isOneMember: boolean;
}
interface Endpoint {
  readonly name: string;
  readonly url: string;
}
const EMPTY_LAYOUT: Layout = { checks: [], directories: [], remoteEndpoints: [], isOneMember: false };

/**
 * The maximum number of comparison attempts. A concurrent compaction can invalidate one, and a member's status may
 * report a revision that lags behind its applied index.
 */
const COMPARISON_ATTEMPTS_MAX = 3;

/**
 * Implements `trimast verify`, an integrity check of the store. It checks stopped members on disk and running ones over
 * the network, and compares their data. A report without checks means that no Trimast data was found.
 */
export async function verifyStore(options: VerifyOptions): Promise<VerifyReport> {
  const layout = options.dataDir === undefined ? EMPTY_LAYOUT : discoverLayout(options.dataDir);
  // The backends of stopped members are opened as temporary copies, because LevelDB writes to its files even when it is only read.
  const copies = new BackendCopies();
  try {
    const { stopped, inUse } = await inspectDirectories(layout.directories, copies);
    const endpoints = options.endpoints?.map((url) => ({ name: url, url })) ?? [
      ...inUse.flatMap(configuredEndpoints),
      ...layout.remoteEndpoints,
    ];
    // Match by member ID, or by name if the IDs could not be read from the stopped member's directory.
    const isStopped = (member: Member): boolean => stopped.some(({ ids, name }) => (ids ? ids.id === member.id : name === member.name));
    const running = await inspectRunning(endpoints, options, isStopped);
    const checks = [
      ...layout.checks,
      ...stopped.flatMap(({ name, findings }) => checksFor(name, ...findings)),
      ...(options.endpoints === undefined
        ? inUse.filter((memberDir) => configuredEndpoints(memberDir).length === 0).flatMap(inUseChecks)
        : []),
      ...running.checks,
      ...(await compareMembers({ layout, stopped, running }, options)),
    ];
    return { verdict: overallVerdict(checks), checks };
  } finally {
    await copies.close();
  }
}

function discoverLayout(dataDir: string): Layout {
  try {
    // `file` is the parsed cluster.json, and `finding` is the result of checking it. Both are undefined if the directory has no such file.
    const { file, finding } = inspectClusterFile(dataDir);
    const checks = finding === undefined ? [] : checksFor(CLUSTER_SUBJECT, finding, ...inspectKeys(dataDir));
    if (file !== undefined) return clusterLayout(dataDir, file.spec, checks);
    if (!existsSync(dataDir)) return { ...EMPTY_LAYOUT, checks };
    const subdirectories = readdirSync(dataDir).map((name) => ({ name, directory: masterDirectory(dataDir, name) }));
    const directories = subdirectories.filter(({ directory }) => looksLikeMember(directory));
    // An interrupted restore of a single member may have left nothing but its marker file.
    const isOneMember = looksLikeMember(dataDir) || (directories.length === 0 && readRestoreMarker(dataDir) !== "absent");
    if (isOneMember) return { ...EMPTY_LAYOUT, isOneMember, directories: [{ name: basename(resolve(dataDir)), directory: dataDir }] };
    if (finding !== undefined || directories.length === 0) return { ...EMPTY_LAYOUT, checks, directories };
    // There are member directories but no cluster.json. How to repair that depends on which command created the cluster.
    const fallbackKind = "unknown";
    const repairAdvice = advise("clusterFileLost", detectClusterKind(dataDir, fallbackKind));
    const missing = unsoundFinding("configuration", `${dataDir} has no cluster.json`, repairAdvice);
    return { ...EMPTY_LAYOUT, checks: checksFor(CLUSTER_SUBJECT, missing), directories };
  } catch (error) {
    return { ...EMPTY_LAYOUT, checks: checksFor(CLUSTER_SUBJECT, unreadableFinding("directory", error)) };
  }
}

function clusterLayout(dataDir: string, cluster: ClusterSpec, checks: readonly Check[]): Layout {
  const removed = cluster.masters.filter(({ name }) => isRemovedMaster(dataDir, name));
  const all = cluster.masters
    .filter((master) => !removed.includes(master))
    .map((master) => ({ name: master.name, directory: masterDirectory(dataDir, master.name), configured: { cluster, master } }));
  const remote = all.filter(({ configured }) => isRemoteMaster(dataDir, configured.master));
  return {
    checks: [
      ...checks,
      ...removed.flatMap(({ name }) => checksFor(name, soundFinding("directory", "not read: it was removed from the cluster"))),
    ],
    directories: all.filter((memberDir) => !remote.includes(memberDir)),
    remoteEndpoints: remote.flatMap(configuredEndpoints),
    isOneMember: false,
  };
}

/** Returns the member's first client URL. `configured` holds its settings from cluster.json, and is undefined without that file. */
const configuredEndpoints = ({ name, configured }: MemberDirectory): readonly Endpoint[] =>
  configured?.master.advertiseClientUrls.slice(0, 1).map((url) => ({ name, url })) ?? [];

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
      if (await isDirectoryLocked(memberDir.directory)) inUse.push(memberDir);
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

async function compareMembers({ layout, stopped, running }: Inspected, connectOptions: ConnectOptions): Promise<readonly Check[]> {
  // A stopped member's data is `loaded` only if its backend is intact.
  const loaded = stopped.flatMap((member) => member.loaded ?? []).sort((a, b) => b.replica.appliedIndex - a.replica.appliedIndex);
  const clusterIds = new Set(
    [running.clusterId, ...stopped.map((member) => member.loaded && member.ids?.clusterId)].flatMap((id) => id ?? []),
  );
  if (clusterIds.size > 1) {
    const detail = `the members belong to different clusters: ${[...clusterIds].map(hexId).join(", ")}`;
    return checksFor(
      CLUSTER_SUBJECT,
      unsoundFinding("data", detail, "replace the members that belong to the wrong cluster, and keep their directories"),
    );
  }
  const members = running.members ?? loaded[0]?.members ?? [];
  const voters = members.filter((member) => !member.isLearner).length;
  const directoryOf = (name: string): string | undefined => layout.directories.find((memberDir) => memberDir.name === name)?.directory;
  for (let attempt = 1; ; attempt++) {
    // `comparable` excludes the running members that are being repaired.
    const live = (await prepareReplicas(running.comparable, connectOptions)).map((replica) => ({
      ...replica,
      directory: directoryOf(replica.name),
    }));
    const replicas: readonly Replica[] = [...live, ...loaded.map(({ replica }) => replica)];
    const [firstReplica] = replicas;
    if (firstReplica === undefined) return [];
    if (replicas.length === 1 && members.length === 1) return checkSingleReplica(firstReplica);
    if (layout.isOneMember && live.length === 0) return [];
    const pairs = await comparePairs(replicas);
    const isSettled = live.length === 0 || pairs.every(({ outcome }) => outcome.kind === "same");
    if (isSettled || attempt === COMPARISON_ATTEMPTS_MAX) return evaluateComparisons(replicas, pairs, voters);
  }
}
