import { controlPost } from "../../cluster/control/index.ts";
import {
  type ClusterFile,
  controlSocketPath,
  isNetworkedCluster,
  listLiveProcesses,
  readMachineFile,
} from "../../cluster/directory/index.ts";
import { type ClusterView, hasQuorum, listHollowNodes, type MemberView, observeFailedNodes } from "../../cluster/members/index.ts";
import { retryStoreRequest } from "../../cluster/membership/index.ts";
import { containerNodes, endProcesses, recordRemovedNode } from "../../cluster/processes/index.ts";
import { type Node, type PersistentVolume, RESOURCES } from "../../kube/api/index.ts";
import { deleteByName, type HttpsOptions } from "../../kube/client/index.ts";
import { isHollowNode } from "../../kube/meta/index.ts";
import { nearest } from "../../lib/base/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { releaseLeases } from "../../master/loops/index.ts";
import { forgetOldMaster, hostOf, isNameBound, releaseNodeName } from "../../master/machine/index.ts";
import { drainNode, findDrainObstacle, findStrandedClaims, withClient } from "../../node/process/index.ts";
import { Catalog } from "../../node/registry/catalog/index.ts";
import { OperationError, type Report, type Warning } from "../base/index.ts";
import { isNodeReady, waitForVoters } from "../machine/index.ts";
import { findAdminClientOptions } from "../observe/api/index.ts";
import { observeWholeCluster, requireClusterFile } from "../observe/index.ts";
import { removeMember, throwIfQuorumWouldBeLost, withStoreClients } from "./membership.ts";

// Removes a machine from the cluster. The command also accepts the name of an "old master". After `trimast recover` has replaced a
// cluster with a new one, the new cluster keeps a list of the old cluster's masters, and keeps trying to tell them to stop. Removing an
// old master only takes it off that list.

export interface RemoveOptions {
  readonly dataDir: string;
  /** The machine's name, or the address of a master that never started. */
  readonly name: string;
  /** Removes the machine even if its pods or volumes cannot be moved. */
  readonly force: boolean;
}

export type RemoveEvent =
  | Warning
  | { readonly kind: "oldMasterForgotten" | "drained" | "memberRemoved" | "nodeDeleted"; readonly name: string }
  /** After a master has left, the others promote or demote themselves to keep the number of voters odd. `view` is the state afterwards. */
  | { readonly kind: "votersSettled"; readonly view: ClusterView };

export type RemovedMachineKind = "thisMachine" | "otherMachine" | "oldMaster" | "hollowNode";

interface RemovalContext extends RemoveOptions {
  readonly view: ClusterView;
  /** The store member of the machine's master (control-plane process), or undefined if the machine is a worker. */
  readonly master: MemberView | undefined;
  /** The options for connecting to the Kubernetes API as an administrator. */
  readonly admin: HttpsOptions;
  readonly hasNode: boolean;
  /** True if a machine has joined under this name with a token. That binds the name to the machine's key, which must be revoked. */
  readonly hasKeyBinding: boolean;
}

/**
 * Implements `trimast remove`: it drains a machine's node, removes its store member if it is a master, and revokes its
 * certificate. It deletes nothing on that machine, and is idempotent.
 */
export async function removeMachine(options: RemoveOptions, report: Report<RemoveEvent>): Promise<RemovedMachineKind> {
  const { dataDir, name } = options;
  const view = await observeWholeCluster(dataDir);
  checkClusterAllowsRemoval(dataDir, view, name);
  if (isListedHollowNode(view.file, name)) return removeHollowNode(options, view, report);
  const master = view.members.find((m) => m.state !== "removed" && hasNameOrAddress(m, name));
  if (master !== undefined) throwIfQuorumWouldBeLost(view, master);

  const remainingMasters = view.members.filter((m) => m !== master);
  const admin = await findAdminClientOptions(dataDir, remainingMasters);
  const { items: nodeObjects } = await withClient(admin, "trimast", (client) => client.resource<Node>(RESOURCES.nodes).listAll());
  const nodeNames = nodeObjects.map(({ metadata }) => metadata.name);
  const hasNode = nodeNames.includes(name);
  const hasKeyBinding = await withClient(admin, "trimast", (client) => isNameBound(client, name));

  const wasOldMaster = master === undefined && (await forgetIfOldMaster(dataDir, view, name));
  if (wasOldMaster) report({ kind: "oldMasterForgotten", name });
  const isInCluster = master !== undefined || hasNode || hasKeyBinding;
  if (!isInCluster) {
    if (wasOldMaster) return "oldMaster";
    throw unknownMachineError(name, [...view.members.map((m) => m.name), ...nodeNames]);
  }

  const volumes = await withClient(admin, "trimast", (client) => client.resource<PersistentVolume>(RESOURCES.persistentVolumes).listAll());
  checkStrandedClaims(options, findStrandedClaims(name, nodeObjects, volumes.items), report);
  // No process of this directory simulates this node any more, or one on another machine does.
  const isHollow = master === undefined && !hasKeyBinding && nodeObjects.some((node) => node.metadata.name === name && isHollowNode(node));
  if (isHollow && !(await isNodeReady(admin, name))) await checkPodsCanMove({ ...options, admin }, report);
  await runRemoval({ ...options, view, master, admin, hasNode, hasKeyBinding }, report);
  if (isHollow) return "hollowNode";

  if (readMachineFile(dataDir)?.name === name) return "thisMachine";
  if (master !== undefined) report({ kind: "votersSettled", view: await waitForVoters(dataDir) });
  return "otherMachine";
}

const numberOf = (name: string): number => Number(/^node-([1-9]\d*)$/.exec(name)?.[1]);
/** A node that is recorded as removed counts too, so that an interrupted removal can be repeated. */
const isListedHollowNode = (file: ClusterFile, name: string): boolean =>
  listHollowNodes(file).some((node) => node.name === name) || file.removedNodes?.includes(numberOf(name)) === true;

/** Drains the node if it can still end its pods, ends its simulation, and deletes its Node. */
async function removeHollowNode(options: RemoveOptions, view: ClusterView, report: Report<RemoveEvent>): Promise<"hollowNode"> {
  const { dataDir, name } = options;
  const admin = await findAdminClientOptions(dataDir, view.members);
  const number = numberOf(name);
  const process = listLiveProcesses(view.file).find(({ first = 0, count = 0 }) => number >= first && number < first + count);
  const { failed } = await observeFailedNodes(dataDir, view.file);
  const canEndPods = process !== undefined && !failed.some((node) => node.name === name);
  if (!view.file.removedNodes?.includes(number)) await (canEndPods ? drain : checkPodsCanMove)({ ...options, admin }, report);
  recordRemovedNode(dataDir, number);
  if (process !== undefined) {
    const hasOthers = listHollowNodes(requireClusterFile(dataDir)).some(({ processName }) => processName === process.name);
    await (hasOthers ? controlPost(controlSocketPath(dataDir, process.name), "/nodes/forget", { names: [name] }) : endProcesses([process]));
  }
  await withClient(admin, "trimast", (client) => deleteByName(client.resource<Node>(RESOURCES.nodes), name));
  report({ kind: "nodeDeleted", name });
  return "hollowNode";
}

function hasNameOrAddress({ name, peerUrl }: MemberView, nameOrAddress: string): boolean {
  // A member that never started has no name yet, and is listed under its peer URL.
  const isUnnamed = name === peerUrl;
  return name === nameOrAddress || (isUnnamed && hostOf(peerUrl) === nameOrAddress);
}

/**
 * Performs the removal. Each step is idempotent, and the Node is deleted last, so that a rerun after a crash still
 * finds the machine.
 */
async function runRemoval(removal: RemovalContext, report: Report<RemoveEvent>): Promise<void> {
  const { dataDir, name, view, master, admin, hasNode, hasKeyBinding } = removal;
  const hasMasterResponded = master?.status !== undefined;
  const isRunning = master === undefined ? await isNodeReady(admin, name) : hasMasterResponded;
  if (isRunning && hasNode) await drain(removal, report);

  await withStoreClients(dataDir, view, async (clients) => {
    const others = clients.connectTo(view.members.filter((m) => m !== master));
    if (master !== undefined) {
      await removeMember(view, master, clients);
      report({ kind: "memberRemoved", name: master.name });
    }
    // Also remove the master from the built-in image registry, which tracks the masters that hold its blobs.
    await retryStoreRequest(() => new Catalog(others, createNodeClock()).forget(name));
  });

  // Release its leader election Leases, which a removed master can no longer do itself.
  if (master !== undefined) await withClient(admin, "trimast", (client) => releaseLeases(client, name));
  // Releasing the name revokes the node's certificates. Do that before deleting the Node, or a running kubelet would register it again.
  await withClient(admin, "trimast", (client) => releaseNodeName(client, name));
  if (!hasNode && !hasKeyBinding) return;
  await withClient(admin, "trimast", (client) => deleteByName(client.resource<Node>(RESOURCES.nodes), name));
  report({ kind: "nodeDeleted", name });
}

/** Lists the names of the masters and container nodes that `trimast up` starts on this machine. */
function namesStartedByUp(dataDir: string, { file, members }: ClusterView): readonly string[] {
  const containerNodeNames = containerNodes(dataDir, file.spec).map(({ name }) => name);
  return [...members.map(({ name }) => name), ...containerNodeNames];
}

function checkClusterAllowsRemoval(dataDir: string, view: ClusterView, name: string): void {
  const isSingleMachineCluster = !isNetworkedCluster(view.file.spec);
  if (isSingleMachineCluster && namesStartedByUp(dataDir, view).includes(name))
    throw new OperationError("wrongMachineState", `the masters of ${dataDir} are all on this machine, and ${name} starts with them`, {
      fix: "for a node: kubectl delete node NAME; for a master: trimast resize N",
    });
  if (!hasQuorum(view.quorum))
    throw new OperationError(
      "noQuorum",
      `a removal needs a quorum: ${view.quorum.up} of ${view.quorum.members} masters are known to be up`,
      {
        fix: "start the others; if a majority is lost for good: trimast recover",
      },
    );
}

/** Throws, or warns with --force, if PVCs have their only copy on the machine. */
function checkStrandedClaims({ name, force }: RemoveOptions, claims: readonly string[], report: Report<Warning>): void {
  if (claims.length === 0) return;
  const message = `only ${name} has the volumes of these PVCs, so their pods cannot run elsewhere: ${claims.join(", ")}`;
  if (!force)
    throw new OperationError("machineNeeded", message, {
      fix: "copy the data and delete the PVCs, or add --force: the data stays on that machine",
    });
  report({ kind: "warning", text: message });
}

function unknownMachineError(name: string, knownNames: readonly string[]): OperationError {
  const suggestion = nearest(name, knownNames);
  return new OperationError(
    "noSuchMaster",
    `no master or node is named ${name}${suggestion === undefined ? "" : `. Did you mean ${suggestion}?`}`,
  );
}

type DrainContext = Pick<RemovalContext, "admin" | "name" | "force">;

async function drain(context: DrainContext, report: Report<RemoveEvent>): Promise<void> {
  const drainFailure = await drainNode(context.admin, context.name);
  if (drainFailure === undefined) report({ kind: "drained", name: context.name });
  else refuseUnlessForced(context, drainFailure, report);
}

/** A hollow node that has failed cannot be drained, but its removal would delete a pod without a controller all the same. */
async function checkPodsCanMove(context: DrainContext, report: Report<RemoveEvent>): Promise<void> {
  const obstacle = await findDrainObstacle(context.admin, context.name);
  if (obstacle !== undefined) refuseUnlessForced(context, obstacle, report);
}

function refuseUnlessForced({ name, force }: DrainContext, drainFailure: string, report: Report<Warning>): void {
  if (!force)
    throw new OperationError("machineNeeded", `${name} cannot be drained: ${drainFailure}`, {
      fix: "delete or move that pod, or add --force",
    });
  report({ kind: "warning", text: `${name} is not drained: ${drainFailure}` });
}

/** Drops the name from the masters that `trimast recover` has replaced. Returns false if it was not one of them. */
const forgetIfOldMaster = (dataDir: string, view: ClusterView, name: string): Promise<boolean> =>
  withStoreClients(dataDir, view, ({ connectTo }) =>
    retryStoreRequest((context) => forgetOldMaster(connectTo(view.members), context, name)),
  );
