import { existsSync } from "node:fs";
import {
  hasTrimastWal,
  type MachineFile,
  masterDirectory,
  readMachineFile,
  readStartRecord,
  replaceFile,
  writeMachineFile,
} from "../../cluster/directory/index.js";
import { installSharedKeys, prepareCertificates } from "../../cluster/pki/index.js";
import type { HttpsOptions } from "../../kube/client/index.js";
import { hexId, omitUndefined } from "../../lib/base/index.js";
import { type JoinToken, type MasterJoinResponse, settingsPath, type WorkerJoinResponse } from "../../master/machine/index.js";
import { enrollNode } from "../../node/process/index.js";
import { OperationError, type Report, type Warning } from "../base/index.js";
import {
  readLastSpec,
  readLocalMaster,
  recordSpec,
  resolveCheckedSettings,
  throwIfPortsInUse,
  throwIfSettingsUnusable,
} from "../machine/index.js";
import { joinKubeconfigPath, nodeRoot, stopService } from "../service/index.js";
import { validateNewlyReferencedFiles } from "../start/index.js";
import { type JoinEndpoint, sendJoinRequest } from "./inviter.js";
import { checkSecuritySettingsForJoin } from "./protections.js";

// These are the steps of `trimast join` that contact the cluster and change the data directory, for a worker and for a
// master (a control-plane machine with a store member).
//
// machine.json records a machine's setup. Its `phase` is "joining" during these steps and "ready" afterwards, and Trimast's systemd
// service starts only in the phase "ready". A machine that has joined before may join again, for example after it was removed.

export interface JoinContext {
  readonly dataDir: string;
  /**
   * The new contents of machine.json, in the phase "joining" and without the settings that the cluster will send. Its `token` holds the
   * ID of the join token, and `claim`, a random secret that lets this machine, and no other, use that token again for a retry.
   */
  readonly machine: MachineFile & Required<Pick<MachineFile, "token">>;
  /** The join token that the user passed to the command. */
  readonly token: JoinToken;
  readonly endpoint: JoinEndpoint;
}

export type JoinStepEvent =
  | Warning
  | { readonly kind: "workerJoined"; readonly machine: MachineFile }
  | {
      readonly kind: "masterJoined";
      readonly machine: MachineFile;
      /**
       * How the master joined the store. "member" means that it was still in the member list. "learner" means that it was added as a
       * new learner. "replacement" means that it was added as a learner in place of an unreachable master with the same name.
       */
      readonly as: "member" | "learner" | "replacement";
      /** The directory to which the member's earlier data was moved, or undefined if nothing was moved. */
      readonly setAside: string | undefined;
    };

export async function joinAsWorker({ dataDir, machine, endpoint }: JoinContext, report: Report<JoinStepEvent>): Promise<MachineFile> {
  const { name, address, node } = machine;
  const settings = await sendJoinRequest<WorkerJoinResponse>(endpoint, { role: "worker", name, address });
  if (node?.seccompDefault && !settings.seccompDefault)
    report({
      kind: "warning",
      text: "the cluster does not set seccompDefault, so this node's new containers run without a seccomp profile",
    });
  writeMachineFile(dataDir, machine);
  await stopService(dataDir);
  replaceFile(joinKubeconfigPath(dataDir), endpoint.kubeconfig);
  await enrollWorker(dataDir, machine);
  report({ kind: "workerJoined", machine });
  return writeMachineFile(dataDir, { ...machine, phase: { kind: "ready" }, node: { ...settings, images: node?.images ?? [] } });
}

/** Obtains the node's client certificate if it has none yet, and returns the options for connecting with it. */
export const enrollWorker = (dataDir: string, { name }: MachineFile): Promise<HttpsOptions> =>
  enrollNode({ kubeconfig: joinKubeconfigPath(dataDir), root: nodeRoot(dataDir), name }).catch((error: Error) => {
    throw new OperationError("cannotJoin", `${name} cannot get a certificate: ${error.message}`, { cause: error });
  });

/** Joins as a master. The writes are ordered so that the command can be rerun after a crash at any point. */
export async function joinAsMaster(
  { dataDir, machine, token, endpoint }: JoinContext,
  report: Report<JoinStepEvent>,
): Promise<MachineFile> {
  const { name, address } = machine;
  const { becomeMember } = await import("../member-data/index.js");
  const directory = masterDirectory(dataDir, name);
  const memberId = await findUsableMemberId(directory);
  const previous = readMachineFile(dataDir);
  // machine.json has `settings` only if a cluster has admitted this machine as a master before.
  const wasMaster = previous?.settings !== undefined;
  // Determine the configuration (spec) that such a master has used so far, to check later that joining does not weaken its security.
  // It comes from settings.yaml or, if that file is missing, from the spec that was recorded at the last startup.
  const configured = wasMaster && existsSync(settingsPath(dataDir)) ? await resolveCheckedSettings(dataDir, previous) : undefined;
  const previousSpec = configured?.spec ?? (wasMaster ? readLastSpec(dataDir) : undefined);

  // 1. Save the claim secret before sending it, so that a retry after a crash can send the same one.
  if (wasMaster) {
    // Change nothing else, so that the master can keep running until the cluster has responded. In particular, keep the old token ID
    // ("" if there is none): a rerun treats the join as finished if it finds the phase "ready" together with the new token's ID.
    writeMachineFile(dataDir, { ...previous, token: { ...machine.token, id: previous.token?.id ?? "" } });
  } else {
    writeMachineFile(dataDir, machine);
  }
  // `proof` is an HMAC in the token, which shows that the token was created on a master.
  const request = { role: "master", name, address, proof: token.proof ?? "", claim: machine.token.claim } as const;
  const response = await sendJoinRequest<MasterJoinResponse>(endpoint, { ...request, ...omitUndefined({ memberId }) });
  const warnings = [...(configured?.warnings ?? []), ...(await checkSecuritySettingsForJoin(dataDir, response, previousSpec))];
  for (const text of warnings) report({ kind: "warning", text });

  // 2. Save `machine`, whose phase is "joining". The service then cannot start, so settings, keys and data can be replaced safely.
  const joining = writeMachineFile(dataDir, { ...machine, settings: response.settings });
  await stopService(dataDir);
  await writeSettingsAndKeys(dataDir, joining, response);
  // Unless the cluster still lists this member, move its old data aside and write the new member ID.
  const oldDataDir = response.isMember ? undefined : await becomeMember(directory, response);

  // 3. Mark the setup as complete, which allows the service to start.
  const ready = writeMachineFile(dataDir, { ...joining, phase: { kind: "ready" } });
  const newMemberRole = response.hasReplaced ? "replacement" : "learner";
  report({ kind: "masterJoined", machine: ready, as: response.isMember ? "member" : newMemberRole, setAside: oldDataDir });
  return ready;
}

/**
 * Returns the member ID to rejoin with, if any. A member that has lost its WAL must not reuse its ID, because it could
 * vote twice.
 */
async function findUsableMemberId(directory: string): Promise<string | undefined> {
  const ids = await (await import("../member-data/index.js")).storedIds(directory);
  if (ids === undefined) return undefined;
  // A member saves its ID in a "start record" when it starts. That file is outside the member's directory, so it still shows that the
  // member once had a WAL after the WAL is lost.
  const hasLostWal = !hasTrimastWal(directory) && readStartRecord(directory)?.id === hexId(ids.id);
  return hasLostWal ? undefined : hexId(ids.id);
}

/** Writes the cluster's settings and keys, and certificates for this machine's address. */
async function writeSettingsAndKeys(
  dataDir: string,
  machine: MachineFile,
  { settingsFile, keys, masters }: MasterJoinResponse,
): Promise<void> {
  // Never overwrite an existing file, which may have machine-specific settings.
  if (settingsFile !== undefined && !existsSync(settingsPath(dataDir))) replaceFile(settingsPath(dataDir), settingsFile);
  const { spec, master } = await readLocalMaster(dataDir, machine, masters);
  throwIfSettingsUnusable(spec);
  await throwIfPortsInUse(master);
  await validateNewlyReferencedFiles({ ...spec, masters: [master] }, readLastSpec(dataDir));
  installSharedKeys(dataDir, keys);
  prepareCertificates(dataDir, spec, [master]);
  recordSpec(dataDir, spec);
}
