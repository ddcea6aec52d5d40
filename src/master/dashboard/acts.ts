import { resolve } from "node:path";
import { detectClusterKind, readClusterFile, signal } from "../../cluster/directory/index.ts";
import {
  actOnHollowNodes,
  type ClusterView,
  checkFault,
  checkPauseOrResume,
  findHollowNodes,
  healMasters,
  type InjectedFault,
  injectFault,
  type MasterFault,
  type MemberView,
  repairHollowNodes,
  restartMasters,
  startMasters,
  stopsWrites,
} from "../../cluster/members/index.ts";
import { containerNodes, getNodeView } from "../../cluster/processes/index.ts";
import { advise, nameClusterInHint } from "../../cluster/settings/index.ts";
import type { MasterActionName } from "../../dashboard/server/feed/index.ts";
import { isNodeVerb } from "../../faults/table/index.ts";
import { killNode, restartNode, startNode } from "../../node/lifecycle/index.ts";
import { runDetachedCli } from "./command.ts";
import { ANSWER_LEAVES_MS } from "./limits.ts";
import { observeCluster } from "./quorum.ts";

/** What cannot be done, in words for the page. */
export class ActionRejectedError extends Error {
  override readonly name = "ActRefused";
}
/** Nothing was done, because the action would stop writes or end the page, and the request did not allow that. */
export class ConfirmationNeededError extends Error {
  override readonly name = "ConfirmationNeeded";
}
export interface Asked {
  readonly act: MasterActionName;
  readonly name: string;
  /** The delay for `slow` and `slowDisk`. */
  readonly delayMs?: number;
  /** The other end of the link, for `cutLink` and `cutOneWay`. */
  readonly peer?: string;
  /** If true, an action that would stop writes or end the page is refused with that warning. */
  readonly onlyIfHarmless?: boolean;
}

const SLOW_MS = 200;
const JUMP_MS = 5 * 60_000;

/** Does to one master what the command of that name does. */
export async function actOn(dataDir: string, asked: Asked): Promise<void> {
  const { act, name } = asked;
  const view = await observeCluster(dataDir);
  const member = view.members.find((m) => m.name === name);
  if (member === undefined) throw new ActionRejectedError(`no master named ${name}`);
  const cluster = { file: view.file, spec: view.file.spec };
  const confirm = (fault: MasterFault): void => (asked.onlyIfHarmless ? throwIfHarmful(dataDir, view, act, fault) : undefined);
  switch (act) {
    case "kill":
      confirm({ kind: act, name });
      return send(member, "SIGKILL");
    case "pause":
      checkPauseOrResume(view, name, act);
      confirm({ kind: act, name });
      return send(member, "SIGSTOP");
    case "resume":
      checkPauseOrResume(view, name, act);
      return send(member, "SIGCONT");
    case "heal": {
      const unhealed = [
        ...(await healMasters(() => observeCluster(dataDir))),
        ...(await repairHollowNodes(dataDir, view.file, "heal")).silentProcesses,
      ];
      if (unhealed.length > 0) throw new ActionRejectedError(`ended the injected faults of all masters but ${unhealed.join(", ")}`);
      return;
    }
    case "start":
      return startMasters(dataDir, cluster, [name]);
    case "restart":
      confirm({ kind: "kill", name });
      // This master could stop itself but not start itself again, so a separate process restarts it.
      if (member.process?.pid === process.pid) return void runDetachedCli(["restart", name, `--data-dir=${dataDir}`]);
      return restartMasters(dataDir, cluster, [name]);
    default: {
      const fault = toFault(view, { ...asked, act });
      checkFault(view, fault);
      confirm(fault);
      return injectFault(view, fault);
    }
  }
}

type FaultAction = Exclude<MasterActionName, "kill" | "pause" | "resume" | "heal" | "start" | "restart">;

function toFault(view: ClusterView, { act, name, delayMs = SLOW_MS, peer }: Asked & { readonly act: FaultAction }): InjectedFault {
  switch (act) {
    case "cut":
      return { kind: "partition", names: [name] };
    case "slow":
      return { kind: "slow", names: [name], delayMs };
    case "cutLink":
    case "cutOneWay": {
      const others = view.members.map((m) => m.name).filter((other) => other !== name);
      if (peer === undefined || !others.includes(peer)) throw new ActionRejectedError(`"peer" must be one of ${others.join(", ")}`);
      return { kind: "cut", from: name, to: peer, isOneWay: act === "cutOneWay" };
    }
    case "slowDisk":
      return { kind: "disk", name, disk: { kind: "slow", delayMs } };
    case "hangDisk":
      return { kind: "disk", name, disk: { kind: "hang" } };
    case "jumpClock":
      return { kind: "clock", name, offsetMs: JUMP_MS };
  }
}

/** Throws a warning if the fault would stop writes or end the page. */
export function throwIfHarmful(dataDir: string, view: ClusterView, act: MasterActionName, fault: MasterFault): void {
  const running = view.members.filter(({ state }) => state === "running").map(({ name }) => name);
  const endsLastMaster = (act === "kill" || act === "pause") && "name" in fault && running.join() === fault.name;
  if (endsLastMaster) {
    const command = nameClusterInHint(
      act === "kill" ? advise("down", detectClusterKind(dataDir), fault) : `trimast resume ${fault.name}`,
      resolve(dataDir),
    );
    throw new ConfirmationNeededError(`No other master serves this page, so it ends too. To get back, run: ${command}`);
  }
  if (stopsWrites(view, fault))
    throw new ConfirmationNeededError(
      `${view.quorum.members === 1 ? "There is no other master" : "The other masters have no quorum"}, so this stops all writes${act === "restart" ? " until it is back" : ""}.`,
    );
}

/** The same for a node that runs containers, a hollow node or a zone. */
export async function actOnNode(dataDir: string, { act, name }: Asked): Promise<void> {
  const file = readClusterFile(dataDir);
  const hollowNodes = file && findHollowNodes(file, [name]);
  if (file !== undefined && hollowNodes !== undefined) {
    if (!isNodeVerb(act) && act !== "start" && act !== "resume" && act !== "heal")
      throw new ActionRejectedError(`a hollow node can be killed, paused and cut off: ${act} is for masters`);
    return void (await actOnHollowNodes({ dataDir, file }, hollowNodes, act));
  }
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

function send({ name, process: master }: MemberView, how: NodeJS.Signals): void {
  if (master === undefined) throw new ActionRejectedError(`${name} does not run on this machine`);
  if (master.pid === process.pid) setTimeout(() => signal(master, how), ANSWER_LEAVES_MS);
  else signal(master, how);
}
