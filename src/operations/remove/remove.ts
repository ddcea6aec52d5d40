import { isHealthy } from "../../cluster/control/index.js";
import { isOnNetwork, readMachineFile } from "../../cluster/directory/index.js";
import { type ClusterView, hasQuorum, type MemberView, majority } from "../../cluster/members/index.js";
import { containerNodes, nodeGroupsOf } from "../../cluster/processes/index.js";
import { type Node, type PersistentVolume, RESOURCES } from "../../kube/api/index.js";
import { deleteByName, type HttpsOptions } from "../../kube/client/index.js";
import { filled, nearest } from "../../lib/base/index.js";
import { createNodeClock } from "../../lib/host/node/index.js";
import { releaseLeases } from "../../master/loops/index.js";
import { forgetOldMaster, freeName, hostOf, isNameBound, untilAccepted } from "../../master/machine/index.js";
import { drainNode, findStrandedClaims, withClient } from "../../node/process/index.js";
import { Catalog } from "../../node/registry/catalog/index.js";
import { adminOf } from "../observe/api/index.js";
import { observeEverywhere } from "../observe/index.js";
import { tlsFor } from "../store-tls/index.js";
import type { CallContext, Member } from "../../store/etcd/api/index.js";
import { RemoteEtcd } from "../../store/etcd/rpc/client/index.js";
import { CliError, EXIT, type ExitCode } from "../../cli/errors.js";
import type { Out } from "../../cli/out.js";
import { dataDirOf } from "../../cli/resolve.js";
import { ok, warn } from "../../cli/style.js";
import { isNodeReady } from "../machine/index.js";
import { printSettled } from "../machine/index.js";

export interface RemoveFlags {
  readonly dataDir?: string;
  readonly force?: boolean;
}

/** Takes a master or a worker out of the cluster. It deletes nothing on that machine, and can be repeated. */
export async function remove(name: string, flags: RemoveFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const view = await observeEverywhere(dataDir);
  refuseCluster(dataDir, view, name);
  // A member that never started has no name, and is shown with its address.
  const master = view.members.find(
    (m) => m.state !== "removed" && (m.name === name || (m.name === m.peerUrl && hostOf(m.peerUrl) === name)),
  );
  if (master !== undefined) refuseLoss(view, master);
  const admin = await adminOf(
    dataDir,
    view.members.filter((m) => m !== master),
  );
  const { items } = await withClient(admin, "trimast", (client) => client.resource<Node>(RESOURCES.nodes).listAll());
  const nodes = items.map(({ metadata }) => metadata.name);
  const isBound = await withClient(admin, "trimast", (client) => isNameBound(client, name));
  const wasOld = master === undefined && (await endNotices(dataDir, view, name));
  if (wasOld) out.print(ok(out.style, `the old master ${name} is no longer told of the recovery: make sure that it never starts again`));
  if (master === undefined && !nodes.includes(name) && !isBound) {
    if (wasOld) return EXIT.done;
    throw unknownMachine(name, [...view.members.map((m) => m.name), ...nodes]);
  }
  const volumes = await withClient(admin, "trimast", (client) => client.resource<PersistentVolume>(RESOURCES.persistentVolumes).listAll());
  refuseStranding(name, findStrandedClaims(name, items, volumes.items), flags, out);
  const isRunning = master?.status !== undefined || (master === undefined && (await isNodeReady(admin, name)));
  if (isRunning && nodes.includes(name)) await drain(admin, name, flags, out);
  await withStoreOf(dataDir, view, async (clientOf) => {
    const others = clientOf(view.members.filter((m) => m !== master));
    if (master !== undefined) await removeMember(view, master, clientOf);
    if (master !== undefined) out.print(ok(out.style, `${master.name} is no master any more`));
    await untilAccepted(() => new Catalog(others, createNodeClock()).forget(name));
  });
  // A removed master can no longer give up the scheduler and controllers itself.
  if (master !== undefined) await withClient(admin, "trimast", (client) => releaseLeases(client, name));
  // First, or a running node would register again.
  await withClient(admin, "trimast", (client) => freeName(client, name));
  if (nodes.includes(name) || isBound) await deleteNode(admin, name, out);
  const isOwn = readMachineFile(dataDir)?.name === name;
  if (master !== undefined && !isOwn) await printSettled(dataDir, out);
  const next = isOwn ? "trimast uninstall" : `trimast uninstall on ${name}, which still has its data and credentials`;
  out.print(
    `    next: ${next}. If that machine is not to be trusted: trimast token rm for its token, trimast rotate authority, and trimast rotate tokens`,
  );
  return EXIT.done;
}

const startedByUp = (dataDir: string, { file, members }: ClusterView): readonly string[] => [
  ...[...members, ...containerNodes(dataDir, file.spec)].map(({ name }) => name),
  ...nodeGroupsOf(file).flatMap(({ first, count }) => Array.from({ length: count }, (_, i) => `node-${first + i}`)),
];

function refuseCluster(dataDir: string, view: ClusterView, name: string): void {
  if (!isOnNetwork(view.file.spec) && startedByUp(dataDir, view).includes(name))
    throw new CliError("TE1001", `the masters of ${dataDir} are all on this machine, and ${name} starts with them`, {
      fix: "for a node: kubectl delete node NAME",
    });
  if (!hasQuorum(view.quorum))
    throw new CliError("TE0401", `a removal needs a quorum: ${view.quorum.up} of ${view.quorum.members} masters are known to be up`, {
      fix: "start the others; if a majority is lost for good: trimast recover",
    });
}

const isVoter = ({ status }: MemberView): boolean => status !== undefined && status.role !== "learner";

function refuseLoss({ members, quorum }: ClusterView, leaving: MemberView): void {
  if (!isVoter(leaving)) return;
  const healthy = members.filter((m) => m !== leaving && isHealthy(m.status));
  if (quorum.members === 1 && healthy.length === 0)
    throw new CliError("TE1003", `${leaving.name} is the only master that could go on`, { fix: "to end the cluster: trimast uninstall" });
  if (quorum.members === 1 || healthy.filter(isVoter).length >= majority(quorum.members - 1)) return;
  const down = members.filter((m) => m.state !== "removed" && !isHealthy(m.status)).map((m) => m.name);
  throw new CliError("TE1003", `without ${leaving.name} there would be no quorum: ${down.join(", ")} not healthy`, {
    fix: `start that first, or remove it first: trimast remove ${down[0] ?? "NAME"}`,
  });
}

function refuseStranding(name: string, claims: readonly string[], { force }: RemoveFlags, out: Out): void {
  if (claims.length === 0) return;
  const what = `only ${name} has the volumes of these PVCs, so their pods cannot run elsewhere: ${claims.join(", ")}`;
  if (!force)
    throw new CliError("TE1003", what, { fix: "copy the data and delete the PVCs, or add --force: the data stays on that machine" });
  out.complain(warn(out.errorStyle, what));
}

function unknownMachine(name: string, known: readonly string[]): CliError {
  const near = nearest(name, known);
  return new CliError("TE0202", `no master or node is named ${name}${near === undefined ? "" : `. Did you mean ${near}?`}`);
}

async function drain(admin: HttpsOptions, name: string, { force }: RemoveFlags, out: Out): Promise<void> {
  const why = await drainNode(admin, name);
  if (why === undefined) return out.print(ok(out.style, `${name} is drained`));
  if (!force) throw new CliError("TE1003", `${name} cannot be drained: ${why}`, { fix: "delete or move that pod, or add --force" });
  out.complain(warn(out.errorStyle, `${name} is not drained: ${why}`));
}

type ClientOf = (members: readonly MemberView[]) => RemoteEtcd;

const endNotices = (dataDir: string, view: ClusterView, name: string): Promise<boolean> =>
  withStoreOf(dataDir, view, (clientOf) => untilAccepted((context) => forgetOldMaster(clientOf(view.members), context, name)));

async function withStoreOf<T>(dataDir: string, { file }: ClusterView, work: (clientOf: ClientOf) => Promise<T>): Promise<T> {
  const clients: RemoteEtcd[] = [];
  const clientOf: ClientOf = (members) => {
    const answering = members.filter(({ status }) => status !== undefined);
    // A learner refuses changes. If only one is left, it is about to be promoted.
    const endpoints = (answering.some(isVoter) ? answering.filter(isVoter) : members).map((m) => m.clientUrl || m.peerUrl);
    const client = new RemoteEtcd({ endpoints, ignoreProxy: true, ...filled({ tls: tlsFor({}, endpoints, { dataDir, file }) }) });
    clients.push(client);
    return client;
  };
  return work(clientOf).finally(() => {
    for (const client of clients) client.close();
  });
}

/** The only voter first gives a learner a vote. A leader that is removed hands over by itself. */
async function removeMember({ members, quorum }: ClusterView, master: MemberView, clientOf: ClientOf): Promise<void> {
  const others = clientOf(members.filter((m) => m !== master));
  const heir = quorum.members === 1 && isVoter(master) ? members.find((m) => m !== master && isHealthy(m.status)) : undefined;
  const only = clientOf([master]);
  const entryOf = async (context: CallContext, client: RemoteEtcd, { name, peerUrl }: MemberView): Promise<Member | undefined> =>
    (await client.memberList(context, { linearizable: true })).members.find((m) => m.name === name || m.peerUrls.includes(peerUrl));
  await untilAccepted(async (context) => {
    const learner = heir && (await entryOf(context, only, heir));
    if (learner?.isLearner) await only.memberPromote(context, learner.id);
    const member = await entryOf(context, others, master);
    if (member !== undefined) await others.memberRemove(context, member.id);
  });
}

async function deleteNode(admin: HttpsOptions, name: string, out: Out): Promise<void> {
  await withClient(admin, "trimast", (client) => deleteByName(client.resource<Node>(RESOURCES.nodes), name));
  out.print(ok(out.style, `node ${name} is deleted`));
}
