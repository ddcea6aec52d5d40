import { statSync } from "node:fs";
import { VERBS } from "../../faults/table/index.ts";
import { freeBytesAt } from "../../lib/host/folders/index.ts";
import { rssBytesOf } from "../../lib/host/process/index.ts";
import { ControlRefused, ControlUnreachable, controlGet, type FailedNode, type MasterStatus, STOPPING } from "../control/index.ts";
import {
  argumentsPath,
  type ClusterFile,
  detectClusterKind,
  diagnoseRestoreInPlace,
  findPathBeforeMove,
  findUnfinishedSetup,
  hasLostData,
  hasTrimastWal,
  isRemoteMaster,
  isRemovedMaster,
  listLiveMasters,
  listLiveProcesses,
  masterDirectory,
  processState,
} from "../directory/index.ts";
import { listMastersInOtherContainers } from "../lock/index.ts";
import { containerNodes, getNodeView, processPlans } from "../processes/index.ts";
import { advise, type ClusterKind, type ClusterSpec } from "../settings/index.ts";
import { findApiProblems, findSupervisorProblems } from "./api-problems.ts";
import { findBackupProblems } from "./backup-problems.ts";
import { diagnoseUnfinishedChange, findResizeProblems, findRetiredVoterProblems } from "./change-problems.ts";
import { describeClientFault, listClientFaults, listMastersWithout } from "./client-faults.ts";
import { findClockProblems } from "./clock-problems.ts";
import { findDeadlockProblems } from "./deadlock.ts";
import { FREE_DISK_BYTES_MIN, START_TIMEOUT_MS, STATUS_TIMEOUT_MS } from "./limits.ts";
import { describeLinkProblems, findLinkProblems } from "./link-problems.ts";
import { clusterMembers, computeQuorum, hasQuorum, isSameMember, isUnreachableRemote, votersOf } from "./quorum.ts";
import { findSplitBrainProblems } from "./split-brain.ts";
import { findStoreProblems } from "./store-problems.ts";
import type { ClusterProblem, ClusterView, MemberView } from "./view.ts";

/** Asks all masters of this machine how they are. */
export async function observeMembers(dataDir: string, file: ClusterFile): Promise<ClusterView> {
  const views = await Promise.all(file.spec.masters.map((m) => memberView(dataDir, file, m)));
  const reported = clusterMembers(views);
  const elsewhere = new Set(file.spec.masters.filter((m) => isRemoteMaster(dataDir, m)).map((m) => m.name));
  // Masters that were started by hand may share the directory from several containers. Only one that its peers hear is worth a probe.
  const heard = views.filter((m) => m.state === "down" && !elsewhere.has(m.name) && isSeenBy(views, m.name)).map((m) => m.name);
  for (const name of await listMastersInOtherContainers(dataDir, heard)) elsewhere.add(name);
  // A master that its peers hear, but that has never had data in this directory, runs on this machine with another one.
  for (const name of heard) if (!hasTrimastWal(masterDirectory(dataDir, name)) && !hasLostData(dataDir, name)) elsewhere.add(name);
  const members = views.map((m): MemberView => {
    const isRemoved = reported === undefined ? isRemovedMaster(dataDir, m.name) : !reported.some((member) => isSameMember(m, member));
    if (isRemoved) return { ...m, state: "removed" };
    return elsewhere.has(m.name) ? { ...m, state: isSeenBy(views, m.name) ? "connected" : "unreachable" } : m;
  });
  const nodes = containerNodes(dataDir, file.spec).map((node) => getNodeView(file, node));
  const freeBytes = freeBytesAt(dataDir);
  return { dataDir, file, members, quorum: computeQuorum(members), nodes, ...(freeBytes === undefined ? {} : { freeBytes }) };
}

const isSeenBy = (views: readonly MemberView[], name: string): boolean =>
  views.some((m) => m.status?.peers.some((peer) => peer.name === name && peer.up && !peer.isSilent) === true);

async function memberView(dataDir: string, file: ClusterFile, spec: ClusterSpec["masters"][number]): Promise<MemberView> {
  const entry = file.masters.find((m) => m.name === spec.name);
  const at = { name: spec.name, clientUrl: spec.advertiseClientUrls[0] ?? "", peerUrl: spec.advertisePeerUrls[0] ?? "" };
  const alive = entry === undefined ? "gone" : processState(entry);
  if (entry === undefined || alive === "gone") return { ...at, process: undefined, state: "down", status: undefined, rssBytes: 0 };
  const rssBytes = rssBytesOf(entry.pid);
  if (alive === "paused") return { ...at, process: entry, state: "paused", status: undefined, rssBytes };
  try {
    const status = await controlGet<MasterStatus>(entry.socket, "/status", { timeoutMs: STATUS_TIMEOUT_MS });
    return { ...at, process: entry, state: "running", status, rssBytes: status.rssBytes ?? rssBytes };
  } catch (error) {
    const isStarting = error instanceof ControlUnreachable && error.isClosed && wasJustSpawned(dataDir, spec.name);
    const isStopping = error instanceof ControlRefused && error.message === STOPPING;
    return { ...at, process: entry, state: "unreachable", status: undefined, rssBytes, isStarting, ...(isStopping && { isStopping }) };
  }
}

/** A supervisor writes a master's argument file at each start. */
function wasJustSpawned(dataDir: string, name: string): boolean {
  const writtenMs = statSync(argumentsPath(dataDir, name), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return Math.abs(Date.now() - writtenMs) < START_TIMEOUT_MS;
}

export const statusOf = (process: { readonly socket: string }, timeoutMs = STATUS_TIMEOUT_MS): Promise<MasterStatus | undefined> =>
  controlGet<MasterStatus>(process.socket, "/status", { timeoutMs }).catch(() => undefined);

export interface Fault {
  readonly members: readonly [string, string];
  readonly drop: boolean;
  readonly delayMs: number;
  /** If set, only the messages that this master sends are lost. */
  readonly onlyFrom?: string;
  /** If set, only the messages that this master sends are delayed. */
  readonly lateFrom?: string;
}

/** Injected faults, each pair once. */
export function faultsIn(view: ClusterView): readonly Fault[] {
  const faults = new Map<string, Fault>();
  for (const m of view.members) {
    for (const f of m.status?.faults ?? []) {
      const pair = [m.name, f.peer].sort() as [string, string];
      const before = faults.get(pair.join());
      const drop = f.drop || before?.drop === true;
      const onlyFrom = f.drop ? (f.isOneWay && !before?.drop ? m.name : undefined) : before?.onlyFrom;
      const delayMs = Math.max(f.delayMs, before?.delayMs ?? 0);
      const lateFrom = f.delayMs > 0 ? (f.isDelayOneWay && !before?.delayMs ? m.name : undefined) : before?.lateFrom;
      const directions = { ...(onlyFrom !== undefined && { onlyFrom }), ...(lateFrom !== undefined && { lateFrom }) };
      faults.set(pair.join(), { members: pair, drop, delayMs, ...directions });
    }
  }
  return [...faults.values()];
}

function describeFault({ members, drop, delayMs, onlyFrom, lateFrom }: Fault): string {
  if (onlyFrom !== undefined) return `what ${onlyFrom} sends to ${members.find((name) => name !== onlyFrom)} is lost`;
  if (!drop && lateFrom !== undefined)
    return `what ${lateFrom} sends to ${members.find((name) => name !== lateFrom)} is ${delayMs} ms late`;
  return `${members.join(" and ")} are ${drop ? "cut off from each other" : `slowed by ${delayMs} ms`}`;
}

function describeOwnFaults({ name, status }: MemberView): readonly string[] {
  const { disk, clockOffsetMs: ms } = status?.ownFaults ?? {};
  return [
    ...(disk === undefined ? [] : [`the disk of ${name} ${disk.kind === "hang" ? "hangs" : `is slowed by ${disk.delayMs} ms`}`]),
    ...(ms === undefined ? [] : [`the clock of ${name} is ${Math.abs(ms) / 1_000} s ${ms > 0 ? "ahead" : "behind"}`]),
  ];
}

/** Returns the nodes and other components that are down while masters run. Nodes with containers are known by their own names. */
export function findComponentProblems({ file, nodes = [], hollowNodes }: ClusterView, kind: ClusterKind): readonly ClusterProblem[] {
  if (listLiveMasters(file).length === 0) return [];
  const running = new Set(listLiveProcesses(file).map(({ name }) => name));
  const plans = processPlans(file).filter(({ name, component }) => component !== "container node" && !running.has(name));
  return [
    ...plans.map(({ component }) => ({ what: `the process of ${component} is down`, fix: advise("mastersDown", kind) })),
    ...nodes.filter(({ state }) => state === "down").map(({ name }) => ({ what: `${name} is down`, fix: advise("down", kind, { name }) })),
    ...describeFailedNodes(hollowNodes?.failed ?? []),
  ];
}

/** A fault of a zone may have hit thousands of nodes, so more than this many with one fault share a line. */
const FAILED_NODES_LISTED_MAX = 5;

function describeFailedNodes(failed: readonly FailedNode[]): readonly ClusterProblem[] {
  return [...Map.groupBy(failed, ({ fault }) => fault)].flatMap(([fault, nodes]) => {
    const { participle, endedBy } = VERBS[fault];
    if (nodes.length > FAILED_NODES_LISTED_MAX)
      return { what: `${nodes.length} hollow nodes are ${participle}`, fix: endedBy === "start" ? "trimast start --all" : "trimast heal" };
    return nodes.map(({ name }) => ({
      what: `${name} is ${participle}`,
      fix: endedBy === "heal" ? "trimast heal" : `trimast ${endedBy} ${name}`,
    }));
  });
}

/** A member can be added only with a quorum, so the masters that may still have their data must be a majority. */
function adviseForLostData({ members }: ClusterView, dataDir: string, kind: ClusterKind, name: string): string {
  const voters = votersOf(members, clusterMembers(members));
  const survivors = voters.filter((member) => !hasLostData(dataDir, member.name));
  const rejoin = advise("memberLost", kind, { name });
  if (2 * survivors.length > voters.length) return rejoin;
  const [survivor, ...others] = survivors;
  if (survivor === undefined) return advise("allDataLost", kind);
  const force = advise("majorityLost", kind, others.length === 0 ? { name: survivor.name } : {});
  const choice = others.length === 0 || kind === "init" ? "" : "choose NAME as docs/operations/recovery.md says, then ";
  return `put the data back, or: ${choice}${force}; then ${rejoin}`;
}

function downMaster(view: ClusterView, kind: ClusterKind, name: string): ClusterProblem {
  const { dataDir, file, certificatesInvalidUntil } = view;
  if (dataDir !== undefined && hasLostData(dataDir, name))
    return { what: `${name} is down, and its data is gone`, fix: adviseForLostData(view, dataDir, kind, name) };
  const entry = file.masters.find((master) => master.name === name);
  const oldPath = entry && dataDir !== undefined ? findPathBeforeMove(entry, dataDir) : undefined;
  if (oldPath !== undefined)
    return { what: `${name} is down: its data directory was moved from ${oldPath}, which ends a master`, fix: advise("mastersDown", kind) };
  return { what: `${name} is down`, fix: certificatesInvalidUntil === undefined ? advise("down", kind, { name }) : "set the clock first" };
}

function rotationFaults({ members }: ClusterView): readonly ClusterProblem[] {
  const [newest] = members.flatMap(({ status }) => status ?? []).sort((a, b) => b.appliedIndex - a.appliedIndex);
  if (newest?.rotation === undefined) return [];
  const { kind, phase } = newest.rotation;
  const what = `a rotation of the ${kind} is unfinished, in phase ${phase}: the old keys may still be trusted`;
  return [{ what, fix: `unless that command still runs: trimast rotate ${kind}` }];
}

/** Returns the end of the advice for an unreachable machine of `init`. A member can be removed only while there is a leader. */
function adviseIfGone({ quorum, urlsWithInvalidCertificate }: ClusterView, { name, clientUrl }: MemberView): string {
  if (urlsWithInvalidCertificate?.includes(clientUrl)) return "";
  if (quorum.leader !== null) return `; if it is gone for good: trimast remove ${name}`;
  return hasQuorum(quorum) ? "" : `; if a majority is gone for good: ${advise("majorityLost", "init")}`;
}

const MEGABYTE = 1024 * 1024;
/** Every fault, each with its fix. */
export function brokenNow(view: ClusterView): readonly { readonly what: string; readonly fix: string }[] {
  const broken: { what: string; fix: string }[] = [];
  const { freeBytes = Number.POSITIVE_INFINITY, dataDir = "" } = view;
  const kind = detectClusterKind(view.dataDir);
  const isService = kind === "init";
  const isDiskFull = freeBytes < FREE_DISK_BYTES_MIN;
  if (isDiskFull) {
    const what = `the disk of ${dataDir} is full: ${Math.floor(freeBytes / MEGABYTE)} MB free`;
    broken.push({ what, fix: isService ? advise("diskFull", kind) : `free some space there; then ${advise("mastersDown", kind)}` });
  }
  const unfinished = isService ? findUnfinishedSetup(dataDir) : view.dataDir === undefined ? undefined : diagnoseRestoreInPlace(dataDir);
  if (unfinished !== undefined) broken.push(unfinished);
  broken.push(...rotationFaults(view), ...findClockProblems(view));
  const retiredVoters = findRetiredVoterProblems(view, kind);
  broken.push(...(retiredVoters.length > 0 ? retiredVoters : findDeadlockProblems(view, kind)));
  for (const m of view.members) {
    if (m.state === "down" && unfinished === undefined)
      broken.push(diagnoseUnfinishedChange(view, kind, m) ?? downMaster(view, kind, m.name));
    // After --force-new-cluster its directory may have the only copy of some writes.
    if (m.state === "removed")
      broken.push({
        what: `${m.name} was removed from the cluster`,
        fix: `none needed; to bring it back: ${advise("memberLost", kind, m)}`,
      });
    if (m.status?.hasLeft && m.state !== "removed")
      broken.push({
        what: `${m.name} has sent its clients away, because it was about to be removed`,
        fix: `repeat the command that removes it; to keep it: ${advise("needsRestart", kind, m)}`,
      });
    if (m.state === "paused") broken.push({ what: `${m.name} is paused`, fix: `trimast resume ${m.name}` });
    if (isUnreachableRemote(m))
      broken.push({
        what: `no connection to ${m.name} at ${m.peerUrl}: its state is unknown from here`,
        fix: `see the log of its machine${isService ? "; if it has a new address: trimast join ADDRESS" : ""}${isService ? adviseIfGone(view, m) : ""}`,
      });
    else if (m.isStarting) broken.push({ what: `${m.name} is starting`, fix: "trimast wait --for ready" });
    else if (m.isStopping) broken.push({ what: `${m.name} is stopping`, fix: `once it has ended: ${advise("down", kind, m)}` });
    else if (m.state === "unreachable") broken.push({ what: `${m.name} does not answer`, fix: advise("needsRestart", kind, m) });
    broken.push(...findStoreProblems(m, { view, isDiskFull }), ...findBackupProblems(m), ...findSplitBrainProblems(m, view.members));
    if (m.status?.front?.failure !== undefined)
      broken.push({
        what: `${m.name} cannot hold the front: ${m.status.front.failure}`,
        fix: "check the links of its machine: ip address",
      });
  }
  for (const what of [
    ...faultsIn(view).map(describeFault),
    ...view.members.flatMap(describeOwnFaults),
    ...listClientFaults(view).map((fault) => describeClientFault(fault, listMastersWithout(view, fault))),
  ])
    broken.push({ what, fix: "trimast heal" });
  const isInjected = (...pair: readonly string[]): boolean => faultsIn(view).some((f) => f.members.every((name) => pair.includes(name)));
  const troubles = findLinkProblems(view.members).filter(({ from, to }) => !isInjected(from, to));
  broken.push(...describeLinkProblems(troubles, view.members));
  // These come last, because their fixes need a quorum, and nodes also need the API.
  broken.push(...findSupervisorProblems(view), ...findResizeProblems(view));
  broken.push(...findApiProblems(view, kind), ...findComponentProblems(view, kind));
  return broken.filter((b, i) => broken.findIndex((x) => x.what === b.what) === i);
}
