import {
  type ClusterFile,
  DirectoryLocked,
  detectClusterKind,
  hasRemoteMasters,
  hasTrimastWal,
  isRemovedMaster,
  listLiveMasters,
  MasterFailed,
  masterDirectory,
  readClusterFile,
  throwIfRestoreUnfinished,
} from "../../cluster/directory/index.js";
import { MasterStuck, startMasters } from "../../cluster/members/index.js";
import { acceptsConnections, isOwnAddress } from "../../cluster/processes/index.js";
import { advise, type ClusterSpec, type MasterSpec, shellQuote } from "../../cluster/settings/index.js";
import { assertDefined, hexId, omitUndefined } from "../../lib/base/index.js";
import { JoinRejectedError, retryMembershipChange } from "../../master/machine/index.js";
import { type Credentials, EtcdError } from "../../store/etcd/api/index.js";
import { RemoteEtcd, type RemoteOptions } from "../../store/etcd/rpc/client/index.js";
import { OperationError, type Report } from "../base/index.js";
import { type StartEvent, startCluster } from "../lifecycle/index.js";
import type { Rejoined } from "../member-data/index.js";
import { requireClusterFile, requireMasterName, StartedProcesses, throwIfOriginalIsRunning } from "../observe/index.js";
import { isQuorumLost, toStoreOperationError } from "../observe/remote/index.js";
import { syncSchedulerConfigCopy, validateNewlyReferencedFiles } from "../start/index.js";
import { type TlsFlags, tlsFor } from "../store-tls/index.js";

export type RejoinEvent =
  | StartEvent
  | { readonly kind: "otherStarted"; readonly name: string }
  | ({ readonly kind: "rejoined" } & Rejoined);

export interface RejoinOptions {
  readonly dataDir: string;
  readonly name: string;
  /** The spec from the user's --config file, or undefined to use the one stored in the data directory. */
  readonly configuredSpec: ClusterSpec | undefined;
  /** The endpoints of other members. They default to the other masters in the spec. */
  readonly endpoints: readonly string[] | undefined;
  readonly tls: TlsFlags;
  readonly user: Credentials | undefined;
  /** The timeout of each request. */
  readonly timeoutMs: number;
  readonly report: Report<RejoinEvent>;
}

interface RejoinTarget {
  readonly dataDir: string;
  readonly spec: ClusterSpec;
  readonly master: MasterSpec;
  /** True if all masters run from this directory, as with `trimast up`. This command then starts them itself. */
  readonly isLocal: boolean;
  readonly timeoutMs: number;
}

/**
 * Implements `trimast rejoin`, for a master (a control-plane process with a store member) whose data is lost or damaged.
 * Like `etcdctl member remove` and `member add`, it makes the stopped master a new member, which gets its data from the others. If
 * `isStarted` is false, the user must start the master's service.
 */
export async function rejoinMaster(options: RejoinOptions): Promise<{ readonly isStarted: boolean }> {
  const { dataDir, name, timeoutMs, report } = options;
  const target = await resolveTarget(options);
  const { master, isLocal } = target;
  // Track the masters that this command starts, so that the command fails if one of them exits early.
  const started = new StartedProcesses(dataDir);
  if (isLocal) await startOtherMasters(target, started, report);
  const { rejoinMember } = await import("../member-data/index.js");
  const clients = createClients(target, options);
  try {
    const { api, endpoint } = await chooseHealthyClient(target, clients);
    const rejoined = await rejoinMember({ api, master, dataDir: masterDirectory(dataDir, name), timeoutMs }).catch(
      async (error: unknown) => {
        throw await toRejoinError(target, clients, toStoreOperationError(error, [endpoint], timeoutMs));
      },
    );
    report({ kind: "rejoined", ...rejoined });
    if (!isLocal) return { isStarted: false };
    await startCluster({ dataDir, names: [name], all: false, report });
    started.throwIfAnyExited();
    await promoteLearner(api, rejoined.id, report);
    return { isStarted: true };
  } finally {
    for (const { api } of clients) api.close();
  }
}

/**
 * Promotes the new learner. A master normally promotes itself, but older versions of Trimast do not. The master may run
 * such a version if it was launched by a `trimast up` process that has been running in the foreground since before an upgrade.
 */
async function promoteLearner(api: RemoteEtcd, id: string, report: Report<RejoinEvent>): Promise<void> {
  await retryMembershipChange(async (context) => {
    const learner = (await api.memberList(context, { linearizable: true })).members.find((m) => m.isLearner && hexId(m.id) === id);
    if (learner !== undefined) await api.memberPromote(context, learner.id);
  }).catch((error: Error) => {
    if (error instanceof EtcdError && error.code === "notLearner") return;
    const fix = `if it is not promoted automatically, run: etcdctl member promote ${id}`;
    report({ kind: "warning", text: `the master is still a non-voting learner: ${error.message}   fix: ${fix}` });
  });
}

async function resolveTarget({ dataDir, name, configuredSpec, timeoutMs }: RejoinOptions): Promise<RejoinTarget> {
  throwIfRestoreUnfinished(dataDir);
  // If this directory is a copy of another cluster's, that cluster must not be running.
  throwIfOriginalIsRunning(dataDir);
  const spec = configuredSpec ?? requireClusterFile(dataDir).spec;
  requireMasterName(spec, name);
  const master = assertDefined(
    spec.masters.find((m) => m.name === name),
    "the master's name was validated above",
  );
  if (spec.masters.length === 1)
    throw new OperationError("wrongMasterState", `${name} is the only master: there is no other one to copy the data from`, {
      fix: `move ${shellQuote(masterDirectory(dataDir, name))} away, then: trimast snapshot restore FILE --data-dir ${shellQuote(dataDir)}`,
    });
  const isLocal = configuredSpec === undefined && !hasRemoteMasters(spec, master);
  const file = readClusterFile(dataDir);
  if (file !== undefined && listLiveMasters(file).some((m) => m.name === name))
    throw new OperationError("wrongMasterState", `${name} is running`, {
      fix: isLocal ? `trimast kill ${name}, then repeat the command` : "stop its service, then repeat the command",
    });
  await throwIfRunningElsewhere(master);
  // Before the old membership is removed, check the files that the master's settings refer to, so that the master can start
  // afterwards. No previous spec is passed, so every file counts as new and is checked.
  if (isLocal) await validateNewlyReferencedFiles({ ...spec, masters: [master] }, undefined);
  return { dataDir, spec, master, isLocal, timeoutMs };
}

/** Guards against running the command on the wrong machine, where it would remove a healthy member. */
async function throwIfRunningElsewhere(master: MasterSpec): Promise<void> {
  const { name, peerUrls, advertisePeerUrls } = master;
  const areLocalAddresses = await Promise.all(peerUrls.map(isOwnAddress));
  if (areLocalAddresses.includes(false))
    throw new OperationError("wrongMasterState", `${name} runs on another machine`, { fix: "repeat the command there" });
  const areListening = await Promise.all(advertisePeerUrls.map(acceptsConnections));
  const url = advertisePeerUrls[areListening.indexOf(true)];
  if (url !== undefined)
    throw new OperationError("wrongMasterState", `${name} is running, or another program listens at ${url}`, {
      fix: "stop it, then repeat the command on its machine",
    });
}

/**
 * Starts the other local masters, because `trimast up` does not start any while one has lost its data. They are started
 * one at a time, so that one failure does not stop the rest.
 */
async function startOtherMasters(
  { dataDir, spec, master }: RejoinTarget,
  started: StartedProcesses,
  report: Report<RejoinEvent>,
): Promise<void> {
  for (const { name } of spec.masters) {
    const file = requireClusterFile(dataDir);
    const isRunning = listLiveMasters(file).some((m) => m.name === name);
    if (name === master.name || isRunning) continue;
    const canStart = !isRemovedMaster(dataDir, name) && hasTrimastWal(masterDirectory(dataDir, name));
    if (!canStart) continue;
    started.add(name);
    try {
      // The data directory keeps a copy of the scheduler's configuration file. The returned spec uses it if the original is missing.
      const startSpec = await syncSchedulerConfigCopy(dataDir, file.spec);
      await startMasters(dataDir, { file, spec: startSpec }, [name]);
      report({ kind: "otherStarted", name });
    } catch (error) {
      if (!(error instanceof MasterFailed || error instanceof MasterStuck)) throw error;
      report({ kind: "warning", text: error.message });
      if (error instanceof MasterFailed) started.addFailed(name);
    }
  }
}

interface Client {
  readonly endpoint: string;
  readonly api: RemoteEtcd;
  readonly options: Omit<RemoteOptions, "endpoints">;
}

function createClients(
  { dataDir, spec, master }: RejoinTarget,
  { endpoints: explicitEndpoints, tls, user }: RejoinOptions,
): readonly Client[] {
  const endpoints = explicitEndpoints ?? spec.masters.flatMap((m) => (m === master ? [] : m.advertiseClientUrls.slice(0, 1)));
  // `tlsFor` takes a cluster file but reads only its spec, so the other fields are placeholders.
  const file: ClusterFile = { formatVersion: 1, spec, origin: "", masters: [] };
  const options = omitUndefined({ tls: tlsFor(tls, endpoints, { dataDir, file }), user, ignoreProxy: explicitEndpoints === undefined });
  return endpoints.map((endpoint) => ({ endpoint, options, api: new RemoteEtcd({ endpoints: [endpoint], ...options }) }));
}

/**
 * Chooses the member to send the membership changes to, preferably one with a quorum. Each endpoint is queried
 * separately, to detect whether they belong to different clusters.
 */
async function chooseHealthyClient(target: RejoinTarget, clients: readonly Client[]): Promise<Client> {
  let failure: unknown;
  for (const linearizable of [true, false]) {
    const context = { deadlineMonotonicMs: performance.now() + target.timeoutMs };
    const outcomes = await Promise.allSettled(
      clients.map(async (client) => ({ client, ...(await client.api.memberList(context, { linearizable })) })),
    );
    const responses = outcomes.flatMap((outcome) => (outcome.status === "fulfilled" ? [outcome.value] : []));
    const clusters = new Set(responses.map(({ header, members }) => [header.clusterId, ...members.map((m) => m.id)].join()));
    if (clusters.size > 1) {
      const descriptions = responses.map(
        ({ client, header, members }) => `${client.endpoint}: ${hexId(header.clusterId)} with ${members.length} members`,
      );
      throw new OperationError("otherCluster", `the other masters do not all belong to the same cluster (${descriptions.join("; ")})`, {
        fix: "repeat the command with --endpoints and a master of the correct cluster",
      });
    }
    if (responses[0] !== undefined) return responses[0].client;
    failure = outcomes.find((outcome) => outcome.status === "rejected")?.reason;
  }
  const endpoints = clients.map(({ endpoint }) => endpoint);
  throw await toRejoinError(target, clients, toStoreOperationError(failure, endpoints, target.timeoutMs));
}

async function toRejoinError({ dataDir, master, timeoutMs }: RejoinTarget, clients: readonly Client[], error: unknown): Promise<unknown> {
  if (error instanceof DirectoryLocked)
    return new OperationError("locked", error.message, { fix: `stop ${master.name}, then repeat the command`, cause: error });
  // This usually means that the cluster has a member with the same name at another address. The message then identifies that member.
  if (error instanceof JoinRejectedError)
    return new OperationError("wrongMasterState", error.message, {
      fix: "if that member is permanently lost: etcdctl member remove ID, then repeat the command",
      cause: error,
    });
  if (!(error instanceof OperationError)) return error;
  // "notServed" means that the store did not complete the request in time, and "noEndpoint" that no member could be reached.
  const isStoreUnavailable = error.reason === "notServed" || error.reason === "noEndpoint";
  if (!isStoreUnavailable) return error;
  const endpoints = clients.map(({ endpoint }) => endpoint);
  // Suggest forcing a new cluster only if the loss of quorum is confirmed. After a mere timeout, the other masters may still
  // have a quorum.
  if (!(await isQuorumLost(endpoints, (urls) => ({ ...clients[0]?.options, endpoints: urls }), timeoutMs)))
    return new OperationError(error.reason, `${error.message}: whether the other masters have a quorum is unknown from here`, {
      fix: "start them, or run trimast status on their machines; then repeat the command",
      cause: error,
    });
  // `advise` returns the commands that fix a problem. They depend on the cluster's kind, which says how it was set up. The kind
  // "master" stands for masters started with `trimast master`, and is also the fallback if the kind cannot be detected.
  const forceNewClusterAdvice = advise("majorityLost", detectClusterKind(dataDir, "master"), { dataDir });
  const rejoinAdvice = advise("memberLost", "master", { name: master.name, dataDir });
  return new OperationError("noQuorum", `the other masters have no quorum: ${error.message}`, {
    fix: `start them. If a majority is permanently lost, ${forceNewClusterAdvice} for the master with the newest data, then ${rejoinAdvice}`,
    cause: error,
  });
}
