import { type MachineFile, masterDirectory, writeMachineFile } from "../../cluster/directory/index.js";
import { pollUntil } from "../../cluster/members/index.js";
import { kubeconfigPath, prepareCertificates } from "../../cluster/pki/index.js";
import { type HttpsOptions, readKubeconfig } from "../../kube/client/index.js";
import { hexId } from "../../lib/base/index.js";
import { SILENT } from "../../lib/host/index.js";
import { retryMembershipChange, updateRecoveryRecord } from "../../master/machine/index.js";
import { OperationError } from "../base/index.js";
import { createJoinCommand, type JoinCommand } from "../tokens/index.js";
import { readLocalMaster, recordSpec } from "./settings.js";

const POLL_MS = 200;
const API_READY_TIMEOUT_MS = 120_000;
/** The number of join tokens to create. Two more masters make a new cluster highly available. */
const INITIAL_TOKEN_COUNT = 2;

/**
 * Bootstraps a new cluster for `trimast init` and `trimast recover`, and moves the machine from the setup phase
 * `founding` to `ready`. It runs the only master in this process, just long enough to create join tokens for the next
 * machines. Only this startup may create a new Raft log; the service never does.
 */
export async function bootstrapCluster(dataDir: string, { recovery, ...machine }: MachineFile): Promise<readonly JoinCommand[]> {
  const { spec, master } = await readLocalMaster(dataDir, machine, []);
  const { name, apiUrl: server = "" } = master;
  prepareCertificates(dataDir, spec, [master]);
  recordSpec(dataDir, spec);
  const { startMaster } = await import("../../master/process/index.js");
  let fail: (error: unknown) => void = () => {};
  // This short run needs no shared API address (`front`, `holdFront`), no scheduled backups, and no controllers or
  // scheduler (`loops`).
  const { front: _front, holdFront: _held, backups: _backups, ...bootstrapSpec } = spec;
  const runningMaster = await startMaster({
    cluster: { ...bootstrapSpec, loops: [], dashboard: "off" },
    name,
    dataDir: masterDirectory(dataDir, name),
    clusterDir: dataDir,
    initialState: "new",
    // If data exists from an interrupted run, take the member's identity from it.
    dataDecides: true,
    log: SILENT,
    fatal: (error) => fail(error),
  }).catch((error: unknown) => Promise.reject(new MasterStartError(name, error)));
  const joinTokens: JoinCommand[] = [];
  try {
    await new Promise((resolve, reject) => {
      fail = reject;
      setTimeout(reject, API_READY_TIMEOUT_MS, new OperationError("notReady", `the API of ${name} did not become ready`)).unref();
      runningMaster.serving?.then(resolve, reject);
    });
    // After `trimast recover`, save the information about the replaced clusters in the new store.
    const record = recovery && { ...recovery, clusterId: hexId(runningMaster.member.parts.config.clusterId) };
    if (record !== undefined)
      await retryMembershipChange((context) => updateRecoveryRecord(runningMaster.api, { ...context, user: "root" }, () => record));
    const clientOptions = { ...readKubeconfig(kubeconfigPath(dataDir)), server };
    while (joinTokens.length < INITIAL_TOKEN_COUNT) joinTokens.push(await createJoinTokenWithRetry(dataDir, clientOptions));
  } finally {
    // There is no other member to transfer the leadership to.
    await runningMaster.stop({ transfer: false });
  }
  writeMachineFile(dataDir, { ...machine, phase: { kind: "ready" } });
  return joinTokens;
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
