import {
  hasRemoteMasters,
  hasTrimastWal,
  isRemovedMaster,
  listLiveMasters,
  MasterFailed,
  masterDirectory,
  readClusterFile,
  throwIfRestoreUnfinished,
} from "../../cluster/directory/index.ts";
import { throwIfInOtherContainer } from "../../cluster/lock/index.ts";
import { MasterStuck, startMasters } from "../../cluster/members/index.ts";
import { promote, retryStoreRequest } from "../../cluster/membership/index.ts";
import { acceptsConnections, isOwnAddress } from "../../cluster/processes/index.ts";
import { type ClusterSpec, type MasterSpec, shellQuote } from "../../cluster/settings/index.ts";
import { assertDefined, hexId } from "../../lib/base/index.ts";
import type { RemoteEtcd } from "../../store/etcd/rpc/client/index.ts";
import { OperationError, type Report } from "../base/index.ts";
import { type StartEvent, startCluster, withMembershipLock } from "../lifecycle/index.ts";
import type { Rejoined } from "../member-data/index.ts";
import {
  observeLocalCluster,
  requireClusterFile,
  requireMasterName,
  StartedProcesses,
  throwIfCopyOfRunningCluster,
} from "../observe/index.ts";
import { toStoreOperationError } from "../observe/remote/index.ts";
import { syncSchedulerConfigCopy, validateReferencedFiles } from "../start/index.ts";
import { type ConnectionOptions, chooseHealthyClient, createClients, type RejoinTarget, toRejoinError } from "./clients.ts";

export type RejoinEvent =
  StartEvent | { readonly kind: "otherMasterStarted"; readonly name: string } | ({ readonly kind: "rejoined" } & Rejoined);

export interface RejoinOptions extends ConnectionOptions {
  readonly dataDir: string;
  readonly name: string;
  /** The spec from the user's --config file, or undefined to use the one stored in the data directory. */
  readonly configuredSpec: ClusterSpec | undefined;
  /** The timeout of each request. */
  readonly timeoutMs: number;
  readonly report: Report<RejoinEvent>;
}

/**
 * Implements `trimast rejoin`, for a master (a control-plane process with a store member) whose data is lost or damaged.
 * Like `etcdctl member remove` and `member add`, it makes the stopped master a new member, which gets its data from the others.
 *
 * In a local cluster, whose masters all run on this machine, the command also starts the master. Otherwise it returns
 * `isStarted: false`, and the user must start the master's service.
 */
export function rejoinMaster(options: RejoinOptions): Promise<{ readonly isStarted: boolean }> {
  return withMembershipLock(options.dataDir, options.report, () => replaceMember(options));
}

async function replaceMember(options: RejoinOptions): Promise<{ readonly isStarted: boolean }> {
  const { dataDir, name, timeoutMs, report } = options;
  const target = await resolveTarget(options);
  const { master, isLocalCluster } = target;
  // Track the masters that this command starts, so that the command fails if one of them exits early.
  const started = new StartedProcesses(dataDir);
  if (isLocalCluster) await startOtherMasters(target, started, report);

  const { rejoinMember } = await import("../member-data/index.ts");
  const clients = createClients(target, options);
  try {
    const { api, endpoint } = await chooseHealthyClient(target, clients);
    const rejoined = await rejoinMember({ api, master, dataDir: masterDirectory(dataDir, name), timeoutMs }).catch(
      async (error: unknown) => {
        throw await toRejoinError(target, clients, toStoreOperationError(error, [endpoint], timeoutMs));
      },
    );
    report({ kind: "rejoined", ...rejoined });

    if (!isLocalCluster) return { isStarted: false };
    // The cluster's state is shown after the promotion, because a learner adds nothing to the quorum.
    await startCluster({
      dataDir,
      names: [name],
      all: false,
      report: (event) => (event.kind === "startsDone" ? undefined : report(event)),
    });
    started.throwIfAnyExited();
    await promoteLearner(api, rejoined.id, report);
    report({ kind: "startsDone", view: await observeLocalCluster(dataDir) });
    return { isStarted: true };
  } finally {
    for (const { api } of clients) api.close();
  }
}

/** The master also promotes itself, but only some time after it has caught up, and the command reports a voter. */
async function promoteLearner(api: RemoteEtcd, id: string, report: Report<RejoinEvent>): Promise<void> {
  await retryStoreRequest((context) => promote(api, context, (member) => hexId(member.id) === id)).catch((error: Error) => {
    const fix = `if it is not promoted automatically, run: trimast etcdctl member promote ${id}`;
    report({ kind: "warning", text: `the master is still a non-voting learner: ${error.message}   fix: ${fix}` });
  });
}

async function resolveTarget({ dataDir, name, configuredSpec, timeoutMs }: RejoinOptions): Promise<RejoinTarget> {
  throwIfRestoreUnfinished(dataDir);
  throwIfCopyOfRunningCluster(dataDir);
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

  const isLocalCluster = configuredSpec === undefined && !hasRemoteMasters(spec, master);
  const file = readClusterFile(dataDir);
  if (file !== undefined && listLiveMasters(file).some((m) => m.name === name))
    throw new OperationError("wrongMasterState", `${name} is running`, {
      fix: isLocalCluster ? `trimast kill ${name}, then repeat the command` : "stop its service, then repeat the command",
    });
  if (isLocalCluster) await throwIfInOtherContainer(dataDir, file);
  await throwIfRunningElsewhere(master);

  // Make sure that the master will be able to start, before its old membership is removed.
  if (isLocalCluster) await validateReferencedFiles({ ...spec, masters: [master] });
  return { dataDir, spec, master, isLocalCluster, timeoutMs };
}

/** Guards against running the command on the wrong machine, where it would remove a healthy member. */
async function throwIfRunningElsewhere(master: MasterSpec): Promise<void> {
  const { name, peerUrls, advertisePeerUrls } = master;
  const areLocalAddresses = await Promise.all(peerUrls.map(isOwnAddress));
  if (areLocalAddresses.includes(false))
    throw new OperationError("wrongMasterState", `${name} runs on another machine`, { fix: "repeat the command there" });
  const areListening = await Promise.all(advertisePeerUrls.map(acceptsConnections));
  const url = advertisePeerUrls.find((_, i) => areListening[i]);
  if (url !== undefined)
    throw new OperationError("wrongMasterState", `${name} is running, or another program listens at ${url}`, {
      fix: "stop it, then repeat the command on its machine",
    });
}

/**
 * Starts the other local masters, because the membership change needs a quorum. They may all be down, since `trimast up` refuses to
 * start a cluster in which a master has lost its data. They are started one at a time, so that one failure does not stop the rest.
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
      report({ kind: "otherMasterStarted", name });
    } catch (error) {
      if (!(error instanceof MasterFailed || error instanceof MasterStuck)) throw error;
      report({ kind: "warning", text: error.message });
      // Make `throwIfAnyExited` count this master, even if its process has not exited by then.
      if (error instanceof MasterFailed) started.addFailed(name);
    }
  }
}
