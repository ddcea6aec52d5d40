import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { isRemovedMaster, MACHINE_FORMAT, type MachineFile, readClusterFile, readMachineFile } from "../../cluster/directory/index.ts";
import type { ClusterView } from "../../cluster/members/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import { readKubeconfig } from "../../kube/client/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { type JoinToken, listLocalAddresses } from "../../master/machine/index.ts";
import { computeCaPin, isSavedCertificateRefused } from "../../node/process/index.ts";
import { OperationError, type Report, type Warning } from "../base/index.ts";
import {
  alreadySetUpError,
  chooseMachineSetup,
  type LaunchEvent,
  launchService,
  type MachineSetupOptions,
  runPreflightChecks,
  throwIfSetupDiffers,
  throwIfUninstalling,
  waitForVoters,
} from "../machine/index.ts";
import { joinKubeconfigPath, nodeRoot, readServiceProcesses, throwIfServiceInOtherContainer } from "../service/index.ts";
import { deleteToken } from "../tokens/index.ts";
import { enrollWorker, type JoinContext, type JoinStepEvent, joinAsMaster, joinAsWorker } from "./enter.ts";
import { connectToJoinEndpoint, type JoinEndpoint } from "./inviter.ts";

// machine.json records how far a join has come. The command can find a machine in these states:
// - New: it has no machine.json.
// - Interrupted: its phase is "joining". It counts as new, unless it is a master that has already received the cluster's settings.
// - Joined: its phase is "ready". It joins again only if it is given another token, or was removed from the cluster.

export interface JoinOptions extends MachineSetupOptions {
  /** The URL of a master's API. */
  readonly server: string;
  readonly token: JoinToken;
  readonly role: MachineFile["role"];
}

export type JoinEvent =
  | JoinStepEvent
  | LaunchEvent
  | { readonly kind: "joinedEarlier"; readonly name: string }
  /** The masters have adjusted the number of Raft voters to keep it odd, or the wait for that has timed out. */
  | { readonly kind: "votersSettled"; readonly view: ClusterView };

/**
 * Implements `trimast join`, which adds this machine to a cluster, as a worker or to run a master (control-plane process). It can be
 * repeated after an interruption at any step. A master whose data is lost or outdated becomes a new store member.
 */
export async function joinMachine(options: JoinOptions, report: Report<JoinEvent>): Promise<void> {
  const { dataDir, systemdUnit } = options;
  await throwIfServiceInOtherContainer(dataDir);
  const machine = await ensureJoined(options, report);
  if (machine.role === "worker") {
    // So far a worker has only its token, which it now exchanges for the node's client certificate.
    const credentials = await enrollWorker(dataDir, machine);
    await launchService({ dataDir, machine, systemdUnit, credentials }, report);
    return;
  }

  // A master's token gives access to the cluster's keys, so it is deleted after its use.
  await deleteUsedToken(options, report);
  const isServiceUp = await launchService({ dataDir, machine, systemdUnit }, report);
  if (isServiceUp) report({ kind: "votersSettled", view: await waitForVoters(dataDir) });
}

/** Joins the cluster, unless an earlier run with the same token has done so. Returns the machine's setup, as saved in machine.json. */
async function ensureJoined(options: JoinOptions, report: Report<JoinEvent>): Promise<MachineFile> {
  const existing = readJoinedMachineFile(options);
  const hasJoinedWithThisToken = existing?.phase.kind === "ready" && existing.token?.id === options.token.id;
  if (hasJoinedWithThisToken && !(await isRemoved(options.dataDir, existing))) {
    report({ kind: "joinedEarlier", name: existing.name });
    return existing;
  }
  const context = await prepareJoin(options, existing);
  return options.role === "master" ? joinAsMaster(context, report) : joinAsWorker(context, report);
}

/** Returns true if `trimast remove` has removed this machine. It must then join again, to replace its revoked certificate. */
const isRemoved = async (dataDir: string, { role, name }: MachineFile): Promise<boolean> =>
  role === "master"
    ? isRemovedMaster(dataDir, name)
    : isSavedCertificateRefused({ kubeconfig: joinKubeconfigPath(dataDir), name, directory: resolve(nodeRoot(dataDir), name) });

/**
 * Reads machine.json, and checks that the options match it. Returns undefined if the machine has never joined
 * successfully, in which case any options are accepted.
 */
function readJoinedMachineFile(options: JoinOptions): MachineFile | undefined {
  const machine = readMachineFile(options.dataDir);
  if (machine === undefined) return undefined;
  // Only masters store `settings`. They receive them when they are admitted, and keep them if they later join again.
  const isAwaitingAdmission = machine.phase.kind === "joining" && machine.settings === undefined;
  if (isAwaitingAdmission) return undefined;

  throwIfUninstalling(machine);
  // The error names the flag that differs, and the role is selected by --worker.
  if (machine.role !== options.role) throw alreadySetUpError(machine, "--worker");
  const { address: _mayHaveChanged, ...fixedOptions } = options;
  throwIfSetupDiffers(fixedOptions, machine);
  return machine;
}

async function prepareJoin(options: JoinOptions, existing: MachineFile | undefined): Promise<JoinContext> {
  const { dataDir, token, server, role } = options;
  const endpoint = await connectToJoinEndpoint(server, token);
  if (existing !== undefined) throwIfOtherCluster(dataDir, existing, endpoint);

  // A machine that joins again keeps its name, and whether it runs a Kubernetes node.
  const existingSetup = existing && { name: existing.name, hasNode: existing.node !== undefined };
  const stillHasPreviousAddress = listLocalAddresses().some(({ address }) => address === existing?.address);
  const defaultAddress = stillHasPreviousAddress ? existing?.address : endpoint.localAddress;
  const setup = chooseMachineSetup({ ...options, ...existingSetup }, defaultAddress);
  await runPreflightChecks(dataDir, setup, options.systemdUnit);

  // A random secret, the `claim`, lets this machine and no other retry with the same token. A retry must therefore reuse the saved claim.
  // It is read from the file, because `existing` is undefined after an interrupted first join.
  const previousToken = readMachineFile(dataDir)?.token;
  const machine = {
    formatVersion: MACHINE_FORMAT,
    phase: { kind: "joining" },
    role,
    ...setup,
    ...omitUndefined({ settings: existing?.settings, node: existing?.node }),
    token: { id: token.id, claim: previousToken?.claim ?? randomUUID() },
  } as const;
  return { dataDir, machine, token, endpoint };
}

/** Guards against running the command on a machine that belongs to a different cluster, as indicated by a different CA. */
function throwIfOtherCluster(dataDir: string, { role, name, phase }: MachineFile, endpoint: JoinEndpoint): void {
  const { server, ca: serverCa } = endpoint.clientOptions;
  const kubeconfig = role === "master" ? kubeconfigPath(dataDir) : joinKubeconfigPath(dataDir);
  const belongsToCluster = existsSync(kubeconfig) && phase.kind !== "joining" && !isRemovedMaster(dataDir, name);
  if (!belongsToCluster) return;
  const hasSameCa = computeCaPin(readKubeconfig(kubeconfig).ca ?? "") === computeCaPin(serverCa ?? "");
  if (hasSameCa) return;

  // The CA also differs if this machine was down during a CA rotation. If the server is one of its known peers, that is the likely cause.
  const isKnownPeer = readClusterFile(dataDir)?.spec.masters.some((m) => m.name !== name && m.apiUrl === server);
  if (role === "master" && isKnownPeer) return;
  // A worker cannot tell a rotation from another cluster, so the operator confirms the new CA by stopping Trimast's service first.
  if (role === "worker" && readServiceProcesses(dataDir).service === undefined) return;

  throw new OperationError(
    "wrongMachineState",
    `this machine is already set up as ${role} "${name}", and its cluster CA differs from that of ${server}`,
    {
      fix:
        role === "master"
          ? "after a CA rotation, join through a master that this machine knows; to change clusters, run trimast uninstall and retry"
          : "to accept the new CA, run systemctl stop trimast, and then repeat this command",
    },
  );
}

async function deleteUsedToken({ dataDir, server, token }: JoinOptions, report: Report<Warning>): Promise<void> {
  const adminConfig = { ...readKubeconfig(kubeconfigPath(dataDir)), server };
  await deleteToken(adminConfig, token.id).catch(({ message }: Error) =>
    report({ kind: "warning", text: `could not delete the used join token: ${message}   fix: trimast token rm ${token.id}` }),
  );
}
