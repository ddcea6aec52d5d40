import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { isRemovedMaster, MACHINE_FORMAT, type MachineFile, readClusterFile, readMachineFile } from "../../cluster/directory/index.js";
import type { ClusterView } from "../../cluster/members/index.js";
import { kubeconfigPath } from "../../cluster/pki/index.js";
import { readKubeconfig } from "../../kube/client/index.js";
import { filled } from "../../lib/base/index.js";
import { type JoinToken, ownAddresses } from "../../master/machine/index.js";
import { isSavedCertificateRefused, pinOf } from "../../node/process/index.js";
import { OperationError, type Report, type Warning } from "../base/index.js";
import {
  alreadySetUp,
  choosePlace,
  type LaunchEvent,
  launch,
  type PlaceOptions,
  refuseOtherPlace,
  refuseUnfitMachine,
  refuseUninstalled,
  waitForVoters,
} from "../machine/index.js";
import { joinKubeconfigPath, nodeRoot, serviceProcesses } from "../service/index.js";
import { deleteToken } from "../tokens/index.js";
import { type EnterEvent, enroll, enterAsMaster, enterAsWorker, type Joining } from "./enter.js";
import { type Inviter, reachInviter } from "./inviter.js";

export interface JoinOptions extends PlaceOptions {
  /** The URL of a master's API. */
  readonly server: string;
  readonly token: JoinToken;
  readonly role: MachineFile["role"];
}

export type JoinEvent =
  | EnterEvent
  | LaunchEvent
  | { readonly kind: "joinedEarlier"; readonly name: string }
  | { readonly kind: "votersSettled"; readonly view: ClusterView };

/** Adds this machine to a cluster. It can be repeated after any step. A master whose data is lost or outdated becomes a new member. */
export async function joinMachine(options: JoinOptions, report: Report<JoinEvent>): Promise<void> {
  const { dataDir, token, unit } = options;
  const existing = readEstablishedMachine(options);
  const isDone = existing?.phase.kind === "ready" && existing.token?.id === token.id && !(await isRemoved(dataDir, existing));
  const enter = options.role === "master" ? enterAsMaster : enterAsWorker;
  const machine = isDone ? existing : await enter(await prepare(options, existing), report);
  if (isDone) report({ kind: "joinedEarlier", name: machine.name });
  if (machine.role === "master") await endToken(options, report);
  const access = machine.role === "worker" ? await enroll(dataDir, machine) : undefined;
  const isUp = await launch({ dataDir, machine, unit, ...filled({ access }) }, report);
  if (isUp && machine.role === "master") report({ kind: "votersSettled", view: await waitForVoters(dataDir) });
}

/** A removed machine joins again, which also stops its service: a running node would keep its revoked certificate. */
const isRemoved = async (dataDir: string, { role, name }: MachineFile): Promise<boolean> =>
  role === "master"
    ? isRemovedMaster(dataDir, name)
    : isSavedCertificateRefused({ kubeconfig: joinKubeconfigPath(dataDir), name, directory: resolve(nodeRoot(dataDir), name) });

/** After a failed first join, only the token claim is kept; all options may change. */
function readEstablishedMachine(options: JoinOptions): MachineFile | undefined {
  const machine = readMachineFile(options.dataDir);
  if (machine === undefined || (machine.phase.kind === "joining" && machine.settings === undefined)) return undefined;
  refuseUninstalled(machine);
  if (machine.role !== options.role) throw alreadySetUp(machine, "--worker");
  const { address: _mayHaveChanged, ...lasting } = options;
  refuseOtherPlace(lasting, machine);
  return machine;
}

async function prepare(options: JoinOptions, existing: MachineFile | undefined): Promise<Joining> {
  const { dataDir, token, server, role } = options;
  const inviter = await reachInviter(server, token);
  if (existing !== undefined) refuseOtherCluster(dataDir, existing, inviter);
  const kept = existing && { name: existing.name, hasNode: existing.node !== undefined };
  const hasOldAddress = ownAddresses().some(({ address }) => address === existing?.address);
  const place = choosePlace({ ...options, ...kept }, hasOldAddress ? existing?.address : inviter.ownAddress);
  await refuseUnfitMachine(dataDir, place, options.unit);
  const earlier = readMachineFile(dataDir)?.token;
  const machine = {
    formatVersion: MACHINE_FORMAT,
    phase: { kind: "joining" },
    role,
    ...place,
    ...filled({ settings: existing?.settings, node: existing?.node }),
    token: { id: token.id, claim: earlier?.claim ?? randomUUID() },
  } as const;
  return { dataDir, machine, token, inviter };
}

/** A command that is pasted on the wrong machine must not take it out of its cluster. One that missed a CA rotation may still join. */
function refuseOtherCluster(dataDir: string, { role, name, phase }: MachineFile, { access }: Inviter): void {
  const kubeconfig = role === "master" ? kubeconfigPath(dataDir) : joinKubeconfigPath(dataDir);
  if (!existsSync(kubeconfig) || phase.kind === "joining" || isRemovedMaster(dataDir, name)) return;
  if (pinOf(readKubeconfig(kubeconfig).ca ?? "") === pinOf(access.ca ?? "")) return;
  const isFellow = readClusterFile(dataDir)?.spec.masters.some((m) => m.name !== name && m.apiUrl === access.server) === true;
  if (role === "master" ? isFellow : serviceProcesses(dataDir).service === undefined) return;
  throw new OperationError(
    "wrongMachineState",
    `this machine is the ${role} ${name}, and has joined with another CA than that of ${access.server}`,
    {
      fix:
        role === "master"
          ? "after a rotation, join at a master that this one knows; for another cluster: trimast uninstall, then again"
          : "if that is meant: systemctl stop trimast, then again",
    },
  );
}

async function endToken({ dataDir, server, token }: JoinOptions, report: Report<Warning>): Promise<void> {
  const admin = { ...readKubeconfig(kubeconfigPath(dataDir)), server };
  await deleteToken(admin, token.id).catch(({ message }: Error) =>
    report({ kind: "warning", text: `the token is used up, but still listed: ${message}   fix: trimast token rm ${token.id}` }),
  );
}
