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
import type { ClusterSpec } from "../../cluster/settings/index.js";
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

// These are the steps of `trimast join` that contact the cluster and change the data directory. A machine joins either as a worker, or
// to run a master (a control-plane process with a store member).
//
// machine.json records a machine's setup. Its `phase` is "joining" during these steps and "ready" afterwards, and Trimast's systemd
// service starts only in the phase "ready". A machine that has joined before may join again, for example after it was removed.

export interface JoinContext {
  readonly dataDir: string;
  /** The new contents of machine.json, in the phase "joining" and without the settings that the cluster will send. */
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
      /** A "replacement" is a learner that takes the place of an unreachable master with the same name. */
      readonly joinedAs: "existingMember" | "learner" | "replacement";
      /** The directory to which the member's earlier data was moved, or undefined if nothing was moved. */
      readonly oldDataDir: string | undefined;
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
  const { resetToNewMember } = await import("../member-data/index.js");
  const directory = masterDirectory(dataDir, name);
  const memberId = await findUsableMemberId(directory);
  const existingMaster = readExistingMaster(dataDir);
  const previousSettings = existingMaster && (await readPreviousSettings(dataDir, existingMaster));

  // 1. Send the join request. It includes `claim`, a random secret, and the cluster accepts a used token again only with the same claim.
  // The claim is therefore saved before it is sent, so that this machine can retry after a crash.
  const { claim } = machine.token;
  writeMachineFile(dataDir, existingMaster === undefined ? machine : withClaim(existingMaster, claim));
  const request = { role: "master", name, address, proof: token.proof ?? "", claim } as const;
  const response = await sendJoinRequest<MasterJoinResponse>(endpoint, { ...request, ...omitUndefined({ memberId }) });
  const securityWarnings = await checkSecuritySettingsForJoin(dataDir, response, previousSettings?.spec);
  for (const text of [...(previousSettings?.warnings ?? []), ...securityWarnings]) report({ kind: "warning", text });

  // 2. Enter the phase "joining". The service then cannot start, so settings, keys and data can be replaced safely.
  const joining = writeMachineFile(dataDir, { ...machine, settings: response.settings });
  await stopService(dataDir);
  await writeSettingsAndKeys(dataDir, joining, response);
  const oldDataDir = response.isMember ? undefined : await resetToNewMember(directory, response);

  // 3. Enter the phase "ready", which allows the service to start.
  const ready = writeMachineFile(dataDir, { ...joining, phase: { kind: "ready" } });
  const newMemberRole = response.hasReplaced ? "replacement" : "learner";
  report({ kind: "masterJoined", machine: ready, joinedAs: response.isMember ? "existingMember" : newMemberRole, oldDataDir });
  return ready;
}

/** Returns machine.json if this machine has been a master before. Only then does the file contain a cluster's settings. */
function readExistingMaster(dataDir: string): MachineFile | undefined {
  const machine = readMachineFile(dataDir);
  return machine?.settings === undefined ? undefined : machine;
}

/** Reads the settings that a master has used so far. Joining must not make them less secure. */
async function readPreviousSettings(
  dataDir: string,
  master: MachineFile,
): Promise<{ readonly spec: ClusterSpec | undefined; readonly warnings: readonly string[] }> {
  if (existsSync(settingsPath(dataDir))) return resolveCheckedSettings(dataDir, master);
  return { spec: readLastSpec(dataDir), warnings: [] };
}

/** Changes only the claim. The phase stays as it is, so that the master can keep running until the cluster has responded. */
function withClaim(master: MachineFile, claim: string): MachineFile {
  // Keep the old token ID. If a rerun found the new ID in the phase "ready", it would conclude that the join had finished.
  return { ...master, token: { id: master.token?.id ?? "", claim } };
}

/**
 * Returns the member ID to rejoin with, if any. A member that has lost its WAL must not reuse its ID, because it could
 * vote twice.
 */
async function findUsableMemberId(directory: string): Promise<string | undefined> {
  const { readStoredIds } = await import("../member-data/index.js");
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
