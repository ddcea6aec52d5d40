import { readFileSync } from "node:fs";
import { type ControlServer, type MasterFailure, type MasterMessage, STOPPING } from "../../cluster/control/index.ts";
import { DirectoryLocked, StartRefused, watchForDirectoryRemoval } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import {
  closeStrayDescriptors,
  exitUnlessRecorded,
  isRunningProgram,
  keepOwnLogShort,
  receiveSockets,
  type SpawnArguments,
} from "../../cluster/processes/index.ts";
import { longestShutdownDelayMs, type MasterArguments } from "../../cluster/settings/index.ts";
import { omitUndefined, setYoungCollector } from "../../lib/base/index.ts";
import { classifyWriteFailure, resolveIfOutsideCwd } from "../../lib/host/folders/index.ts";
import { type Disposers, type Log, startOrUnwind } from "../../lib/host/index.ts";
import { replaceNodeLookup } from "../../lib/host/lookup/index.ts";
import { createNodeLog } from "../../lib/host/node/index.ts";
import { BackendTooNew } from "../../store/backend/index.ts";
import { CannotRecover, WrongDirectory } from "../../store/etcd/member/index.ts";
import { WalCorrupt, WalTooNew } from "../../store/wal/index.ts";
import { type ControlledMaster, nameOf, openControl } from "./control.ts";
import { startMaster } from "./master.ts";
import type { MasterOptions, RunningMaster } from "./master-options.ts";
import { supervisorRoutes } from "./supervisor-routes.ts";
import { collectYoungGeneration } from "./young-collector.ts";

export type { MasterArguments } from "../../cluster/settings/index.ts";

type ProcessArguments = MasterArguments & Pick<MasterOptions, "checkNextStart">;
interface Hooks extends Pick<MasterOptions, "inspect" | "beforeServing"> {
  /** Returns the command line's code for an error that stops the running member, if there is one. */
  readonly errorCodeOf?: (error: unknown) => string | undefined;
}

/** The body of a master process: a specification in, signals honoured, one exit. Resolves when it serves; rejects when it cannot start. */
export async function runMaster(
  args: ProcessArguments & Hooks,
  log: Log = createNodeLog(logOptions(args)),
  /** Called when the control socket is listening, which may be long before the master serves. */
  controlled: () => void = () => {},
): Promise<RunningMaster> {
  return startOrUnwind((disposers) => startProcess(args, log, controlled, disposers));
}

async function startProcess(
  args: ProcessArguments & SpawnArguments & Hooks,
  log: Log,
  controlled: () => void,
  disposers: Disposers,
): Promise<RunningMaster> {
  setYoungCollector(collectYoungGeneration);
  const running: { master?: RunningMaster; control?: ControlServer; watched?: ControlledMaster } = {};
  const stop = stopper(running, longestShutdownDelayMs(args.cluster));
  for (const event of ["SIGTERM", "SIGINT", ...(args.attached ? ["disconnect"] : [])]) {
    const handler = (): void => stop({ transfer: event !== "disconnect" });
    process.on(event, handler);
    disposers.defer(() => process.off(event, handler));
  }
  disposers.defer(() => running.control?.close());
  const removed = (): void => stop({ transfer: true });
  const restart = (): void => {
    log.info("exiting to restart; the service manager will start the installed version", { member: args.name });
    stop({ transfer: true });
  };
  const frontFd = () => (running.master === undefined ? args.frontFd : running.master.frontFd());
  // A socket that a master has bound itself is closed when it steps aside, so that suffices only for a single master.
  const lacksSharedSocket = () => args.lacksSharedSocket === true && (args.cluster.masters.length > 1 || frontFd() === undefined);
  const control = async (): Promise<void> => {
    if (args.controlSocket === undefined || running.watched === undefined || running.control !== undefined) return;
    running.control = await openControl({
      ...running.watched,
      socket: args.controlSocket,
      moreRoutes: supervisorRoutes(args, frontFd),
      stop,
    });
    controlled();
  };
  // The wait lasts as long as the other members are down, so `status` must be able to report it.
  const waiting = (): Promise<void> => {
    log.info("waiting for the state from the other members: no client is served until then", { member: args.name });
    tell({ kind: "waiting" });
    return control();
  };
  const opened = (watched: ControlledMaster): void => {
    running.watched = watched;
  };
  let isServing = false;
  const locked = (): void => {
    if (args.isSupervised) tell({ kind: "locked" });
  };
  const fatal = (error: unknown): never => {
    // The API loads after this function has returned, so its failure may still be that of a start which `up` is waiting for.
    if (!isServing) tell({ kind: "failed", failure: startFailureOf(error) });
    return die(log, error, args.errorCodeOf?.(error));
  };
  const master = await startMaster({
    ...args,
    dataDir: resolveIfOutsideCwd(args.dataDir),
    log,
    locked,
    opened,
    waiting,
    fatal,
    removed,
    restart,
    isWithoutSharedSocket: lacksSharedSocket,
  });
  disposers.defer(() => master.stop({ transfer: false }));
  running.master = master;
  const { member } = master;
  await control();
  const report = (): void => {
    const { leader, term } = member.status;
    tell({ kind: "leader", leader: nameOf(member, leader), term });
  };
  let told = "";
  member.observe(({ leader, term }) => {
    if (told === `${leader} ${term}`) return;
    told = `${leader} ${term}`;
    report();
  });
  tell({ kind: "listening" });
  report();
  void master.serving?.then(() => {
    isServing = true;
    tell({ kind: "serving" });
  });
  return master;
}

function logOptions(args: MasterArguments): Parameters<typeof createNodeLog>[0] {
  return {
    ...(args.logFormat === undefined ? {} : { format: args.logFormat }),
    ...(args.logLevel === undefined ? {} : { level: args.logLevel }),
  };
}

/** The parent process may have ended: a channel that closes during a send is no error. */
function tell(message: MasterMessage): void {
  if (process.connected) process.send?.(message, undefined, undefined, () => {});
}

function die(log: Log, error: unknown, code?: string): never {
  log.error("member failed", { ...omitUndefined({ code }), why: String(error), stack: error instanceof Error ? error.stack : undefined });
  process.exit(1);
}

/** The second request ends the process at once. */
function stopper(running: { readonly master?: RunningMaster; readonly control?: ControlServer }, shutdownDelayMs: number) {
  let stopping = false;
  return ({ transfer }: { readonly transfer: boolean }): void => {
    if (stopping || !running.master) process.exit(running.master ? 1 : 0);
    stopping = true;
    setTimeout(() => process.exit(0), transfer ? shutdownDelayMs + CLUSTER_LIMITS.HAND_OVER_MS_MAX : CLUSTER_LIMITS.STOP_MS_MAX).unref();
    // Where the system cannot identify a process, commands take a master for ended as soon as its socket is closed.
    running.control?.refuseAll(STOPPING);
    process.once("exit", () => void running.control?.close());
    running.master.stop({ transfer }).then(
      () => process.exit(0),
      () => process.exit(1),
    );
  };
}

/** Why a master could not start, for the parent process. */
export function startFailureOf(error: unknown): MasterFailure {
  const message = error instanceof Error ? error.message : String(error);
  if (error instanceof StartRefused) return { code: "other", message, refusal: error.refusal };
  if (error instanceof DirectoryLocked) return { code: "locked", message };
  if (error instanceof WrongDirectory) return { code: "wrongDirectory", message };
  if (error instanceof WalTooNew || error instanceof BackendTooNew) return { code: "tooNew", message };
  if (error instanceof WalCorrupt || error instanceof CannotRecover) return { code: "corrupt", message };
  if (/EADDRINUSE|No address added out of total/.test(message)) return { code: "portInUse", message };
  return { code: classifyWriteFailure(error) ?? "other", message };
}

async function withSharedSockets(args: SpawnArguments): Promise<SpawnArguments> {
  // Without a channel, there is no parent that records this process or has sockets for it.
  if (process.send === undefined) return args;
  exitUnlessRecorded();
  const { front, dashboard } = await receiveSockets();
  return { ...args, ...omitUndefined({ frontFd: front?.fd, dashboardFd: dashboard?.fd }) };
}

async function main(file: string): Promise<void> {
  closeStrayDescriptors();
  replaceNodeLookup();
  keepOwnLogShort(file);
  const args = await withSharedSockets(JSON.parse(readFileSync(file, "utf8")) as SpawnArguments);
  const log = createNodeLog(logOptions(args));
  try {
    await runMaster(args, log);
    // Exit without a graceful stop, which would write into the directory again.
    if (args.clusterDir !== undefined)
      watchForDirectoryRemoval(args.clusterDir, () => die(log, `its directory ${args.clusterDir} is gone`));
  } catch (error) {
    const failure = startFailureOf(error);
    log.error("the master cannot start", { member: args.name, code: failure.code, why: failure.message });
    if (process.connected) await new Promise((sent) => process.send?.({ kind: "failed", failure }, undefined, undefined, sent));
    process.exit(1);
  }
}

if (isRunningProgram("master-process")) {
  const file = process.argv[2];
  if (file === undefined) throw new Error("master-process needs the file of its arguments");
  void main(file);
}
