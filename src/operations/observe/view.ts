import { controlGet, type SupervisorStatus } from "../../cluster/control/index.ts";
import {
  type ClusterFile,
  detectClusterKind,
  findLiveSupervisor,
  findUnfinishedSetup,
  getClusterNameOfDirectory,
  isMachineDirectory,
  isStopped,
  listLiveMasters,
  listNamedClusters,
  processState,
  readClusterFile,
  readMachineFile,
} from "../../cluster/directory/index.ts";
import { throwIfInOtherContainer } from "../../cluster/lock/index.ts";
import { addRemoteStatuses, type ClusterView, type MemberView, observeMembers } from "../../cluster/members/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import { advise, fixFor, shellQuote } from "../../cluster/settings/index.ts";
import { nearest } from "../../lib/base/index.ts";
import type { ProcessRef } from "../../lib/host/process/index.ts";
import type { Reason } from "../base/index.ts";
import { OperationError } from "../base/index.ts";

// Most commands begin by reading the cluster's state. These functions read cluster.json from the data directory, query the members, and
// explain why a directory has no usable cluster. Each member of the store runs in a master (a control-plane process). An error's `fix`
// is the advice that the CLI prints with it, and `fixFor` looks up the standard advice for a problem.

/** Reads the directory's cluster.json. Throws if no cluster was started there. */
export function requireClusterFile(dataDir: string): ClusterFile {
  const file = readClusterFile(dataDir);
  if (file !== undefined) return file;
  if (isMachineDirectory(dataDir)) throw noMasterError(dataDir);
  // This is the cluster name that the user passed with --name, if any.
  const name = getClusterNameOfDirectory(dataDir);
  if (name === undefined) throw new OperationError("notRunning", `no cluster in ${dataDir}`);
  const otherNames = listNamedClusters().flatMap((entry) => (entry.name === name ? [] : [entry.name]));
  // A very short name is close to every other name, so make no suggestion.
  const suggestion = name.length < SUGGESTION_NAME_LENGTH_MIN ? undefined : nearest(name, otherNames);
  throw new OperationError("notRunning", `no cluster is named ${name}${suggestion === undefined ? "" : `. Did you mean ${suggestion}?`}`, {
    fix: suggestion === undefined ? `trimast up --name ${name}` : "trimast ls",
  });
}
const SUGGESTION_NAME_LENGTH_MIN = 4;

/**
 * Returns the kubeconfig's path, and throws if the cluster is stopped. In a copied data directory, the kubeconfig would
 * otherwise silently reach the original cluster.
 */
export function requireRunningKubeconfigPath(dataDir: string): string {
  const file = readClusterFile(dataDir);
  // `spec.front` is the address of the cluster's Kubernetes API. A cluster without that address runs only the store. Its
  // kubeconfig is returned even if it is stopped, because a separate `trimast apiserver` may serve its API.
  if (file?.spec.front !== undefined && isStopped(dataDir, file)) throw new OperationError("notRunning", `no master runs in ${dataDir}`);
  return kubeconfigPath(dataDir);
}

/** Builds the error for a data directory that is a copy of another. `problem` describes what went wrong. */
export const copiedDirectoryError = (reason: Reason, problem: string, original: string): OperationError =>
  new OperationError(reason, `${problem}. This directory is a copy of ${original}, with the same ports`, {
    fix: `create a new cluster here: trimast reset --yes; or stop the original: trimast down --data-dir ${shellQuote(original)}`,
  });

/**
 * Throws if the directory is a copy of a running cluster's data directory. A copy has the original's addresses and keys, so its
 * requests would reach the original cluster, and its masters would join it.
 */
export function throwIfCopyOfRunningCluster(dataDir: string): void {
  const file = readClusterFile(dataDir);
  if (file?.copiedFrom === undefined) return;
  const original = readClusterFile(file.copiedFrom);
  if (original === undefined || listLiveMasters(original).length === 0) return;
  const ownPeerUrls = file.spec.masters.flatMap(({ peerUrls }) => peerUrls);
  if (original.spec.masters.some(({ peerUrls }) => peerUrls.some((url) => ownPeerUrls.includes(url))))
    throw copiedDirectoryError("wrongMasterState", "the original's masters are running", file.copiedFrom);
}

/** Builds the error for a directory that `trimast init` or `trimast join` has set up, but that has no cluster.json. */
const noMasterError = (dataDir: string): OperationError =>
  readMachineFile(dataDir)?.role === "worker"
    ? new OperationError("wrongMachineState", "this machine is a worker", { fix: fixFor("noApi") })
    : new OperationError("wrongMachineState", `the master of ${dataDir} has not started yet`, {
        fix: findUnfinishedSetup(dataDir)?.fix ?? fixFor("needsStart"),
      });

/** Returns the cluster's state as the processes on this machine report it. Throws if all of them are in another container. */
export async function observeLocalCluster(dataDir: string): Promise<ClusterView> {
  const file = requireClusterFile(dataDir);
  if (listLiveMasters(file).length === 0) await throwIfInOtherContainer(dataDir, file);
  const [view, parentRelease] = await Promise.all([observeMembers(dataDir, file), fetchParentRelease(file)]);
  return throwIfTooOld(view, [{ name: "trimast up", version: parentRelease }]);
}

/** Commands and rolling upgrades work with running processes from the previous release on. Stored data of every release opens. */
const OLDEST_RUNNING_RELEASE = "0.10.0";

/** A `trimast up` in the foreground keeps its release while its masters are upgraded, and so do its nodes. */
async function fetchParentRelease(file: ClusterFile): Promise<string | undefined> {
  const parent = findLiveSupervisor(file);
  if (parent === undefined || processState(parent) !== "running") return undefined;
  // A parent that does not respond cannot start a master either.
  return (await controlGet<SupervisorStatus>(parent.socket, "/masters").catch(() => undefined))?.version;
}

export const isTooOld = (version: string): boolean => version.localeCompare(OLDEST_RUNNING_RELEASE, "en", { numeric: true }) < 0;

/** Throws if a master, or one of the `others` that run with the masters, is older than the previous release. */
export function throwIfTooOld(view: ClusterView, others: readonly { name: string; version: string | undefined }[] = []): ClusterView {
  // The first releases do not report their version.
  const masters = view.members.map(({ name, status }) => ({ name, version: status && (status.version || "0.2.0 or earlier") }));
  for (const { name, version } of [...masters, ...others]) {
    if (version === undefined || !isTooOld(version)) continue;
    const kind = detectClusterKind(view.dataDir);
    throw new OperationError(
      "versionMismatch",
      `${name} runs release ${version}, and this command needs ${OLDEST_RUNNING_RELEASE} or later`,
      {
        fix: `stop all masters and nodes, and upgrade them together: ${advise("needsStop", kind)}, then ${advise("needsStart", kind)}`,
      },
    );
  }
  return view;
}

/** Adds the reports of members on other machines. gRPC is loaded only if there is such a member. */
export async function withRemoteMembers(dataDir: string, localView: ClusterView): Promise<ClusterView> {
  const urlsWithInvalidCertificate: string[] = [];
  const onCertTimeError = (url: string): void => {
    urlsWithInvalidCertificate.push(url);
  };
  const view = await addRemoteStatuses(localView, async (url) =>
    (await import("./remote/index.ts")).createStatusFetcher(dataDir, localView.file, onCertTimeError)(url),
  );
  return throwIfTooOld({ ...view, urlsWithInvalidCertificate });
}

export const observeWholeCluster = async (dataDir: string): Promise<ClusterView> =>
  withRemoteMembers(dataDir, await observeLocalCluster(dataDir));

export const runsElsewhereError = (name: string): OperationError =>
  new OperationError("wrongMasterState", `${name} runs on another machine, or with another data directory`, {
    fix: "repeat the command there",
  });

/** Returns the process of a member that runs on this machine, or throws an error that explains why there is none. */
export const requireLocalProcess = (m: MemberView): ProcessRef & { readonly socket: string } => {
  if (m.state === "removed") throw new OperationError("wrongMasterState", `${m.name} was removed from the cluster`);
  // A member on another machine has no local process. Its state is "connected" or "unreachable", whereas a working local member is
  // "running".
  const isRemote = m.state === "connected" || (m.state === "unreachable" && m.process === undefined);
  if (isRemote) throw runsElsewhereError(m.name);
  if (!m.process) throw new OperationError("wrongMasterState", `${m.name} is down`, { fix: fixFor("down", m.name) });
  return m.process;
};
