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

export interface JoinContext {
  readonly dataDir: string;
  /** The new contents of machine.json, without the settings that the cluster will send. */
  readonly machine: MachineFile & Required<Pick<MachineFile, "token">>;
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
       * `member` means that the machine was still in the member list. `replacement` means that it joined as a learner
       * in place of an unreachable master with the same name.
       */
      readonly as: "member" | "learner" | "replacement";
      /** The directory to which the member's earlier data was moved. */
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
  // Determine this machine's current settings, to check later that joining does not weaken them. Without a
  // settings.yaml, use those of the last startup.
  const current = previous?.settings && existsSync(settingsPath(dataDir)) ? await resolveCheckedSettings(dataDir, previous) : undefined;
  const effectiveSpec = current?.spec ?? (previous?.settings && readLastSpec(dataDir));

  // 1. Save `token.claim`, the random secret that lets this machine retry with the same token, before sending it. An
  // existing master keeps its setup phase, so it keeps running until the cluster has responded. It also keeps its old
  // token ID ("" if it never had one), so that a rerun does not mistake this join for a finished one.
  writeMachineFile(
    dataDir,
    previous?.settings === undefined ? machine : { ...previous, token: { ...machine.token, id: previous.token?.id ?? "" } },
  );
  // `proof` is an HMAC in the token, which shows that the token was created on a master.
  const request = { role: "master", name, address, proof: token.proof ?? "", claim: machine.token.claim } as const;
  const response = await sendJoinRequest<MasterJoinResponse>(endpoint, { ...request, ...omitUndefined({ memberId }) });
  const warnings = [...(current?.warnings ?? []), ...(await checkSecuritySettingsForJoin(dataDir, response, effectiveSpec))];
  for (const text of warnings) report({ kind: "warning", text });

  // 2. Enter the phase "joining". The service cannot start in it, so settings, keys and data can be replaced safely.
  const admitted = writeMachineFile(dataDir, { ...machine, settings: response.settings });
  await stopService(dataDir);
  await writeSettingsAndKeys(dataDir, admitted, response);
  // Unless the cluster still lists this member, move its old data aside and write the new member ID.
  const oldDataDir = response.isMember ? undefined : await becomeMember(directory, response);

  // 3. Mark the setup as complete, which allows the service to start.
  const ready = writeMachineFile(dataDir, { ...admitted, phase: { kind: "ready" } });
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
  // The start record is kept outside the member's directory, and shows that a member with this ID once had a WAL.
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
