import { existsSync, readdirSync } from "node:fs";
import { basename, resolve } from "node:path";
import { detectClusterKind, isRemoteMaster, isRemovedMaster, masterDirectory, readRestoreMarker } from "../../cluster/directory/index.ts";
import { advise, type ClusterSpec } from "../../cluster/settings/index.ts";
import { type Check, CLUSTER_SUBJECT, checksFor, soundFinding, unreadableFinding, unsoundFinding } from "./checks.ts";
import { inspectClusterFile, inspectKeys } from "./cluster-files.ts";
import { looksLikeMember, type MemberDirectory } from "./stopped.ts";

// `trimast verify` accepts two kinds of data directory. A cluster's directory has the configuration file cluster.json, the keys, and a
// subdirectory for each local store member. A single member's directory has only that member's data. This module tells the two apart,
// finds the members, and checks the cluster-wide files.
//
// Each line of the report is a `Check`. `checksFor` builds such lines from a subject (a member or the cluster) and the findings about it.

/** The members found in a data directory, and the checks of its cluster-wide files. */
export interface Layout {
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

export const EMPTY_LAYOUT: Layout = { checks: [], directories: [], remoteEndpoints: [], isOneMember: false };

export function discoverLayout(dataDir: string): Layout {
  try {
    // `finding` says whether cluster.json is intact. It is undefined if the file is missing and cannot be rebuilt.
    const { file: clusterFile, finding } = inspectClusterFile(dataDir);
    const checks = finding === undefined ? [] : checksFor(CLUSTER_SUBJECT, finding, ...inspectKeys(dataDir));
    if (clusterFile !== undefined) return clusterLayout(dataDir, clusterFile.spec, checks);
    if (!existsSync(dataDir)) return { ...EMPTY_LAYOUT, checks };

    // Without a usable cluster.json, recognize the members by their files.
    const subdirectories = readdirSync(dataDir).map((name) => ({ name, directory: masterDirectory(dataDir, name) }));
    const directories = subdirectories.filter(({ directory }) => looksLikeMember(directory));
    // An interrupted restore of a single member may have left nothing but its marker file.
    const isOneMember = looksLikeMember(dataDir) || (directories.length === 0 && readRestoreMarker(dataDir) !== "absent");
    if (isOneMember) return { ...EMPTY_LAYOUT, isOneMember, directories: [{ name: basename(resolve(dataDir)), directory: dataDir }] };

    const isClusterFileMissing = finding === undefined && directories.length > 0;
    return { ...EMPTY_LAYOUT, checks: isClusterFileMissing ? missingClusterFileChecks(dataDir) : checks, directories };
  } catch (error) {
    return { ...EMPTY_LAYOUT, checks: checksFor(CLUSTER_SUBJECT, unreadableFinding("directory", error)) };
  }
}

function missingClusterFileChecks(dataDir: string): readonly Check[] {
  const repairAdvice = advise("clusterFileLost", detectClusterKind(dataDir, /* fallback */ "unknown"));
  return checksFor(CLUSTER_SUBJECT, unsoundFinding("configuration", `${dataDir} has no cluster.json`, repairAdvice));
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

/** Returns the member's first client URL from cluster.json, or an empty list without that file. */
export const configuredEndpoints = ({ name, configured }: MemberDirectory): readonly Endpoint[] =>
  configured?.master.advertiseClientUrls.slice(0, 1).map((url) => ({ name, url })) ?? [];
