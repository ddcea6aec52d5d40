import { controlPost, type FaultRequest, type FaultRequests } from "../../cluster/control/index.js";
import { type ClusterFile, listLiveMasters, readClusterFile, signal } from "../../cluster/directory/index.js";
import { restartMasters, startMasters } from "../../cluster/members/index.js";
import { containerNodes, getNodeView } from "../../cluster/processes/index.js";
import type { MasterActionName } from "../../dashboard/server/feed/index.js";
import { killNode, restartNode, startNode } from "../../node/lifecycle/index.js";
import { runDetachedCli } from "./command.js";
import { ANSWER_LEAVES_MS } from "./limits.js";

/** What cannot be done, in words for the page. */
export class ActionRejectedError extends Error {
  override readonly name = "ActRefused";
}
export interface Asked {
  readonly act: MasterActionName;
  readonly name: string;
  /** The delay for `slow` and `slowDisk`. */
  readonly delayMs?: number;
  /** The other end of the link, for `cutLink` and `cutOneWay`. */
  readonly peer?: string;
}

/** Does to one master what the command line's verb of that name does. */
export async function actOn(dataDir: string, { act, name, delayMs = SLOW_MS, peer }: Asked): Promise<void> {
  const file = readClusterFile(dataDir);
  if (file?.spec.masters.some((m) => m.name === name) !== true) throw new ActionRejectedError(`no master named ${name}`);
  const others = file.spec.masters.map((m) => m.name).filter((n) => n !== name);
  switch (act) {
    case "kill":
      return send(file, name, "SIGKILL");
    case "pause":
      return send(file, name, "SIGSTOP");
    case "resume":
      return send(file, name, "SIGCONT");
    case "cut":
      return bothWays(file, { name, others, fault: { drop: true } });
    case "slow":
      return inject(file, [name], { peers: "all", delayMs });
    case "cutLink":
      return bothWays(file, { name, others: [otherEnd(others, peer)], fault: { drop: true } });
    case "cutOneWay":
      return injectInto(file, name, "/faults/one-way", { peer: otherEnd(others, peer) });
    case "slowDisk":
      return injectInto(file, name, "/faults/disk", { fault: { kind: "slow", delayMs } });
    case "hangDisk":
      return injectInto(file, name, "/faults/disk", { fault: { kind: "hang" } });
    case "jumpClock":
      return injectInto(file, name, "/faults/clock", { offsetMs: JUMP_MS });
    case "heal":
      return inject(file, [name, ...others], { clear: true });
    case "start":
      return startMasters(dataDir, { file, spec: file.spec }, [name]);
    case "restart":
      // This master could stop itself but not start itself again, so a separate process restarts it.
      if (listLiveMasters(file).some((m) => m.name === name && m.pid === process.pid))
        return void runDetachedCli(["restart", name, `--data-dir=${dataDir}`]);
      return restartMasters(dataDir, { file, spec: file.spec }, [name]);
  }
}
const SLOW_MS = 200;
const JUMP_MS = 5 * 60_000;

function otherEnd(others: readonly string[], peer: string | undefined): string {
  if (peer === undefined || !others.includes(peer)) throw new ActionRejectedError(`"peer" must be one of ${others.join(", ")}`);
  return peer;
}

async function injectInto<Path extends keyof FaultRequests>(
  file: ClusterFile,
  name: string,
  path: Path,
  request: FaultRequests[Path],
): Promise<void> {
  const master = listLiveMasters(file).find((m) => m.name === name);
  if (master === undefined) throw new ActionRejectedError(`${name} does not run on this machine`);
  await controlPost(master.socket, path, request);
}

/** The same for a node that runs containers. */
export async function actOnNode(dataDir: string, { act, name }: Asked): Promise<void> {
  const file = readClusterFile(dataDir);
  const node = file && containerNodes(dataDir, file.spec).find((one) => one.name === name);
  if (file === undefined || node === undefined) throw new ActionRejectedError(`no node named ${name} runs containers on this machine`);
  switch (act) {
    case "kill":
      if ((await killNode(dataDir, file, node)) === "down") throw new ActionRejectedError(`${name} is down already`);
      return;
    case "start":
      if (getNodeView(file, node).state === "running") throw new ActionRejectedError(`${name} is running already`);
      return startNode(dataDir, file, node);
    case "restart":
      return restartNode(dataDir, file, node);
    default:
      throw new ActionRejectedError(`a node can be killed, started and restarted: ${act} is for masters`);
  }
}

function send(file: ClusterFile, name: string, how: NodeJS.Signals): void {
  const master = listLiveMasters(file).find((m) => m.name === name);
  if (master === undefined) throw new ActionRejectedError(`${name} does not run on this machine`);
  if (process.platform === "win32" && how !== "SIGKILL")
    throw new ActionRejectedError("Windows cannot pause a process: cut it off instead");
  if (master.pid === process.pid) setTimeout(() => signal(master, how), ANSWER_LEAVES_MS);
  else signal(master, how);
}

async function bothWays(
  file: ClusterFile,
  { name, others, fault }: { readonly name: string; readonly others: readonly string[]; readonly fault: { readonly drop: boolean } },
): Promise<void> {
  await Promise.all([inject(file, [name], { peers: others, ...fault }), inject(file, others, { peers: [name], ...fault })]);
}
/** A master that is down or paused gets nothing: it has no connections that could be cut. */
async function inject(file: ClusterFile, names: readonly string[], request: FaultRequest): Promise<void> {
  const living = listLiveMasters(file).filter((m) => names.includes(m.name));
  await Promise.all(living.map((m) => controlPost(m.socket, "/faults", request).catch(() => undefined)));
}
