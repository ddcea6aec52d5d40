import { existsSync } from "node:fs";
import {
  hasTrimastWal,
  type MachineFile,
  masterDirectory,
  readMachineFile,
  readStartRecord,
  replaceFile,
  writeMachineFile,
} from "../../cluster/directory/index.ts";
import { installSharedKeys, prepareCertificates } from "../../cluster/pki/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import type { HttpsOptions } from "../../kube/client/index.ts";
import { hexId, omitUndefined } from "../../lib/base/index.ts";
import { type JoinToken, type MasterJoinResponse, settingsPath, type WorkerJoinResponse } from "../../master/machine/index.ts";
import { enrollNode } from "../../node/process/index.ts";
import { OperationError, type Report, type Warning } from "../base/index.ts";
import {
  readLastSpec,
  readLocalMaster,
  recordSpec,
  resolveCheckedSettings,
  throwIfPortsInUse,
  throwIfSettingsUnusable,
} from "../machine/index.ts";
import { joinKubeconfigPath, nodeRoot, stopService } from "../service/index.ts";
import { validateNewlyReferencedFiles } from "../start/index.ts";
import { type JoinEndpoint, sendJoinRequest } from "./inviter.ts";
import { checkSecuritySettingsForJoin } from "./protections.ts";

// These are the steps of `trimast join` that contact the cluster and change the data directory. A machine joins either as a worker, or
// to run a master (a control-plane process with a store member).
//
// The file machine.json (`MachineFile`) records a machine's setup. Three of its fields make it safe to run the command again:
// - `phase` is "joining" while files are being replaced, and "ready" afterwards. Trimast's systemd service starts only in "ready".
// - `token.id` identifies the join token that was used. In the phase "ready", it shows that the join with this token has finished.
// - `token.claim` is a retry secret, which this machine generates at random. A token for masters is valid for only one machine, so the
//   cluster accepts a used token again only with the same retry secret.
//
// A machine that is or was a master may join again, for example after it was removed. It then already has a machine.json and data.

export interface JoinContext {
  readonly dataDir: string;
  /** The new contents of machine.json, in the phase "joining". Any cluster settings in it are left from the machine's previous setup. */
  readonly machine: MachineFile & Required<Pick<MachineFile, "token">>;
  /** The full join token that the user passed. A token for masters includes `proof`, an HMAC that shows that a master issued it. */
  readonly token: JoinToken;
  /** The connection to the existing master that handles the join request. */
  readonly endpoint: JoinEndpoint;
}

export type JoinStepEvent =
  | Warning
  | { readonly kind: "workerJoined"; readonly machine: MachineFile }
  | {
      readonly kind: "masterJoined";
      readonly machine: MachineFile;
      /** A "replacement" is a learner that takes the place of an unreachable master with the same name. */
      readonly joinedAs: "existingMember" | "learner" | "replacement";
      /** The directory to which the member's earlier data was moved, or undefined if nothing was moved. */
      readonly oldDataDir: string | undefined;
    };

export async function joinAsWorker({ dataDir, machine, endpoint }: JoinContext, report: Report<JoinStepEvent>): Promise<MachineFile> {
  const { name, address, node } = machine;
  const settings = await sendJoinRequest<WorkerJoinResponse>(endpoint, { role: "worker", name, address });
  const losesSeccompDefault = node?.seccompDefault && !settings.seccompDefault;
  if (losesSeccompDefault)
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
  { dataDir, machine: newMachineFile, token: joinToken, endpoint }: JoinContext,
  report: Report<JoinStepEvent>,
): Promise<MachineFile> {
  const { name, address } = newMachineFile;
  const { resetToNewMember } = await import("../member-data/index.ts");
  const memberDirectory = masterDirectory(dataDir, name);
  const memberId = await findUsableMemberId(memberDirectory);
  const previousMachineFile = readMachineFileIfMaster(dataDir);
  const previousSettings = previousMachineFile && (await readPreviousSettings(dataDir, previousMachineFile));

  // 1. Send the join request. The retry secret is saved first, so that this machine can use the token again after a crash.
  const retrySecret = newMachineFile.token.claim;
  writeMachineFile(dataDir, previousMachineFile === undefined ? newMachineFile : withRetrySecret(previousMachineFile, retrySecret));
  const request = { role: "master", name, address, proof: joinToken.proof ?? "", claim: retrySecret } as const;
  const response = await sendJoinRequest<MasterJoinResponse>(endpoint, { ...request, ...omitUndefined({ memberId }) });
  const securityWarnings = await checkSecuritySettingsForJoin(dataDir, response, previousSettings?.spec);
  for (const text of [...(previousSettings?.warnings ?? []), ...securityWarnings]) report({ kind: "warning", text });

  // 2. Enter the phase "joining". The service then cannot start, so settings, keys and data can be replaced safely.
  const joiningFile = writeMachineFile(dataDir, { ...newMachineFile, settings: response.settings });
  await stopService(dataDir);
  await writeSettingsAndKeys(dataDir, joiningFile, response);
  // If the cluster still lists `memberId`, the member keeps its data. Otherwise it was added with a new ID, and old data is moved aside.
  const oldDataDir = response.isMember ? undefined : await resetToNewMember(memberDirectory, response);

  // 3. Enter the phase "ready", which allows the service to start.
  const readyFile = writeMachineFile(dataDir, { ...joiningFile, phase: { kind: "ready" } });
  const newMemberRole = response.hasReplaced ? "replacement" : "learner";
  report({ kind: "masterJoined", machine: readyFile, joinedAs: response.isMember ? "existingMember" : newMemberRole, oldDataDir });
  return readyFile;
}

/** Returns machine.json if this machine has been a master before. Only then does the file contain a cluster's settings. */
function readMachineFileIfMaster(dataDir: string): MachineFile | undefined {
  const machine = readMachineFile(dataDir);
  return machine?.settings === undefined ? undefined : machine;
}

/**
 * Reads the configuration (`spec`) that this master has used so far, because joining must not make it less secure. If the machine has no
 * settings.yaml, the result is the configuration that was saved at the last startup.
 */
async function readPreviousSettings(
  dataDir: string,
  machine: MachineFile,
): Promise<{ readonly spec: ClusterSpec | undefined; readonly warnings: readonly string[] }> {
  if (existsSync(settingsPath(dataDir))) return resolveCheckedSettings(dataDir, machine);
  return { spec: readLastSpec(dataDir), warnings: [] };
}

/**
 * Changes only the retry secret in an existing master's machine.json. The phase may stay "ready", so that the master keeps running until
 * the cluster has responded. The old token ID must then stay too, because "ready" with the new ID would mark this join as finished.
 */
function withRetrySecret(machine: MachineFile, retrySecret: string): MachineFile {
  return { ...machine, token: { id: machine.token?.id ?? "", claim: retrySecret } };
}

/**
 * Returns the member ID to rejoin with, if any. A member that has lost its WAL must not reuse its ID, because it could
 * vote twice.
 */
async function findUsableMemberId(directory: string): Promise<string | undefined> {
  const { readStoredIds } = await import("../member-data/index.ts");
  const ids = await readStoredIds(directory);
  if (ids === undefined) return undefined;
  // A member records each start outside its directory. If it has started before but has no WAL now, the WAL was lost.
  const hasLostWal = !hasTrimastWal(directory) && readStartRecord(directory)?.id === hexId(ids.id);
  return hasLostWal ? undefined : hexId(ids.id);
}

/** Writes the cluster's settings and keys, and certificates for this machine's address. */
async function writeSettingsAndKeys(
  dataDir: string,
  machine: MachineFile,
  { settingsFile, keys, masters }: MasterJoinResponse,
): Promise<void> {
  // Never overwrite an existing settings.yaml, which may have machine-specific settings.
  if (settingsFile !== undefined && !existsSync(settingsPath(dataDir))) replaceFile(settingsPath(dataDir), settingsFile);
  const { spec, master } = await readLocalMaster(dataDir, machine, masters);
  throwIfSettingsUnusable(spec);
  await throwIfPortsInUse(master);
  await validateNewlyReferencedFiles({ ...spec, masters: [master] }, readLastSpec(dataDir));
  installSharedKeys(dataDir, keys);
  prepareCertificates(dataDir, spec, [master]);
  recordSpec(dataDir, spec);
}
