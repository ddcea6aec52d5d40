import { type MachineFile, masterDirectory, writeMachineFile } from "../../cluster/directory/index.ts";
import { pollUntil } from "../../cluster/members/index.ts";
import { retryStoreRequest } from "../../cluster/membership/index.ts";
import { kubeconfigPath, prepareCertificates } from "../../cluster/pki/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { type HttpsOptions, readKubeconfig } from "../../kube/client/index.ts";
import { hexId } from "../../lib/base/index.ts";
import { SILENT } from "../../lib/host/index.ts";
import { updateRecoveryRecord } from "../../master/machine/index.ts";
import { OperationError } from "../base/index.ts";
import { createJoinCommand, type JoinCommand } from "../tokens/index.ts";
import { readLocalMaster, recordSpec } from "./settings.ts";

const POLL_MS = 200;
const API_READY_TIMEOUT_MS = 120_000;
/** The number of join tokens to create. Two more masters make a new cluster highly available. */
const INITIAL_TOKEN_COUNT = 2;

/**
 * Bootstraps a new cluster for `trimast init` and `trimast recover`, and then marks the machine as ready in machine.json.
 *
 * The cluster's first master (control plane) runs inside the command's process, just long enough to create the Raft log and
 * the join tokens for the next machines. From then on, the systemd service runs the master.
 *
 * The service itself never bootstraps a cluster. If it did, it would start an empty cluster after the data was lost.
 */
export async function bootstrapCluster(dataDir: string, { recovery, ...machine }: MachineFile): Promise<readonly JoinCommand[]> {
  // The member list is empty, because the cluster has no other masters yet.
  const { spec, master } = await readLocalMaster(dataDir, machine, []);
  const { name, apiUrl: server = "" } = master;
  prepareCertificates(dataDir, spec, [master]);
  recordSpec(dataDir, spec);

  const { startMaster } = await import("../../master/process/index.ts");
  let onFatalError: (error: unknown) => void = () => {};
  const runningMaster = await startMaster({
    cluster: toBootstrapSpec(spec),
    name,
    dataDir: masterDirectory(dataDir, name),
    clusterDir: dataDir,
    initialState: "new",
    // An interrupted run may have left a member in the directory. If so, take the member ID and the cluster ID from that data.
    dataDecides: true,
    log: SILENT,
    fatal: (error) => onFatalError(error),
  }).catch((error: unknown) => Promise.reject(new MasterStartError(name, error)));

  const joinTokens: JoinCommand[] = [];
  try {
    // Wait until the API server is ready. A fatal error or the timeout ends the wait early.
    await new Promise((resolve, reject) => {
      onFatalError = reject;
      setTimeout(reject, API_READY_TIMEOUT_MS, new OperationError("notReady", `the API of ${name} did not become ready`)).unref();
      runningMaster.serving?.then(resolve, reject);
    });

    if (recovery !== undefined) {
      // After `trimast recover`, record which clusters this one replaces, so that an old master that comes back can be told so.
      const record = { ...recovery, clusterId: hexId(runningMaster.member.parts.config.clusterId) };
      await retryStoreRequest((context) => updateRecoveryRecord(runningMaster.api, { ...context, user: "root" }, () => record));
    }

    const clientOptions = { ...readKubeconfig(kubeconfigPath(dataDir)), server };
    while (joinTokens.length < INITIAL_TOKEN_COUNT) joinTokens.push(await createJoinTokenWithRetry(dataDir, clientOptions));
  } finally {
    // There is no other member to transfer the leadership to.
    await runningMaster.stop({ transfer: false });
  }
  writeMachineFile(dataDir, { ...machine, phase: { kind: "ready" } });
  return joinTokens;
}

/**
 * Turns off what the short bootstrap run does not need: the API address that all masters share (`front`), the controllers and scheduler
 * (`loops`), backups and the dashboard.
 */
function toBootstrapSpec({ front: _front, holdFront: _holdFront, backups: _backups, ...spec }: ClusterSpec): ClusterSpec {
  return { ...spec, loops: [], dashboard: "off" };
}

/** Retries, because on a slow machine the API server is busy creating its initial objects for a while after it reports ready. */
async function createJoinTokenWithRetry(dataDir: string, clientOptions: HttpsOptions): Promise<JoinCommand> {
  let lastError = "";
  const attempt = (): Promise<JoinCommand | undefined> =>
    createJoinCommand(dataDir, clientOptions, "master").catch(({ message }: Error) => {
      lastError = message;
      return undefined;
    });
  const joinToken = await pollUntil(API_READY_TIMEOUT_MS, attempt, POLL_MS);
  if (joinToken === undefined)
    throw new OperationError("notReady", `cannot create a join token: ${lastError}`, { fix: "repeat the command" });
  return joinToken;
}

/** Thrown if a master fails to start in this process. `cause` is the underlying error. */
export class MasterStartError extends Error {
  override readonly name = "MasterNotStarted";
  readonly master: string;
  constructor(master: string, cause: unknown) {
    super(`${master}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
    this.master = master;
  }
}
