import { closeSync, mkdirSync, openSync, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { Readable } from "node:stream";
import { type Child, signalChild, startChild } from "../../lib/host/programs/index.ts";
import type { MasterMessage, MasterProgram } from "../control/index.ts";
import { argumentsPath, controlSocketPath, hasRemoteMasters, logDirectory, logPath, masterDirectory } from "../directory/index.ts";
import { DIRECTORY_MODE, FILE_MODE } from "../limits/index.ts";
import type { ClusterSpec, MasterArguments } from "../settings/index.ts";
import type { SharedAddresses } from "./addresses.ts";
import { confirmRecord } from "./child-start.ts";
import { MASTER_ENVIRONMENT, selectEngineFlags } from "./engine-settings.ts";
import { turnOver } from "./own-log.ts";
import { programPath } from "./release.ts";
import { offerSockets } from "./shared-sockets.ts";

export interface SpawnOptions {
  readonly dataDir: string;
  readonly cluster: ClusterSpec;
  /** Attached: its log comes through pipes and it ends with this process. Otherwise it is a daemon that writes its own log file. */
  readonly attached: boolean;
  readonly addresses: SharedAddresses;
  /** True if other masters already accept connections on the shared socket. */
  readonly joinsFront: boolean;
  readonly program: MasterProgram;
}

/** The arguments of a master that a supervisor starts. */
export interface SpawnArguments extends MasterArguments {
  /** The master requests the shared sockets from its parent, and must not outlive it before it is recorded. */
  readonly isSupervised?: boolean;
  readonly lacksSharedSocket?: boolean;
}

export interface SpawnHandlers {
  message(message: MasterMessage): void;
  line(text: string): void;
  exit(code: number | null, signal: NodeJS.Signals | null): void;
}

export interface SpawnedMaster {
  readonly name: string;
  readonly pid: number;
  readonly socket: string;
  kill(signal: NodeJS.Signals): void;
  confirmRecord(): void;
  /** Lets go of a daemon, so that this process can end. */
  release(): void;
}

/** Returns what this process starts masters with. That is the installed release, which may have been rolled back since its own start. */
export function ownProgram(): MasterProgram {
  return { node: process.execPath, file: programPath("master-process"), environment: process.env };
}

/**
 * A group of its own: Ctrl-C in the terminal is for `up`, which stops its masters in order. Windows has no groups, and ends what is not detached together
 * with the command that started it: right for those that belong to `up`.
 */
export const isDetached = (isAttached: boolean, platform: string = process.platform): boolean => platform !== "win32" || !isAttached;

export function spawnMaster(name: string, options: SpawnOptions, handlers: SpawnHandlers): SpawnedMaster {
  const socket = controlSocketPath(options.dataDir, name);
  const file = writeArguments(name, socket, options);
  const { program, addresses } = options;
  const child = startChild(program.node, [...selectEngineFlags(program.node), program.file, file], {
    stdio: stdioOf(name, options),
    detached: isDetached(options.attached),
    windowsHide: true,
    env: { ...MASTER_ENVIRONMENT, ...program.environment },
  });
  offerSockets(child, addresses.sockets);
  child.on("message", (message) => handlers.message(message as MasterMessage));
  child.on("exit", (code, signal) => handlers.exit(code, signal));
  child.on("error", (error) => {
    handlers.line(String(error));
    handlers.exit(1, null);
  });
  for (const stream of [child.stdout, child.stderr]) if (stream) eachLine(stream, handlers.line);
  return {
    name,
    pid: child.pid ?? 0,
    socket,
    kill: (signal) => signalChild(child, signal),
    confirmRecord: () => confirmRecord(child),
    release: () => releaseChild(child),
  };
}

function writeArguments(name: string, controlSocket: string, options: SpawnOptions): string {
  const file = argumentsPath(options.dataDir, name);
  mkdirSync(dirname(file), { recursive: true, mode: DIRECTORY_MODE });
  const { dashboardUrl, isFrontInUse } = options.addresses;
  const args: SpawnArguments = {
    cluster: options.cluster,
    name,
    dataDir: masterDirectory(options.dataDir, name),
    initialState: "new",
    controlSocket,
    attached: options.attached,
    clusterDir: options.dataDir,
    startedIn: resolve(options.dataDir),
    // Machines are replaced while the others keep their data: the cluster's file then names other founders than the log.
    ...(options.cluster.masters.some((m) => m.name === name && hasRemoteMasters(options.cluster, m)) ? { dataDecides: true } : {}),
    isSupervised: true,
    joinsFront: options.joinsFront,
    ...(isFrontInUse && { lacksSharedSocket: true }),
    ...(dashboardUrl !== undefined && { dashboard: dashboardUrl }),
  };
  writeFileSync(file, JSON.stringify(args), { mode: FILE_MODE });
  return file;
}

/** For a process that outlives this one. Logs may quote keys and values. */
export function openLog(dataDir: string, name: string): number {
  mkdirSync(logDirectory(dataDir), { recursive: true, mode: DIRECTORY_MODE });
  turnOver(logPath(dataDir, name));
  return openSync(logPath(dataDir, name), "a", FILE_MODE);
}

function stdioOf(name: string, options: SpawnOptions): ("ignore" | "pipe" | "ipc" | number)[] {
  if (options.attached) return ["ignore", "pipe", "pipe", "ipc"];
  const log = openLog(options.dataDir, name);
  // The child has its own copy by the time the loop turns.
  setImmediate(() => closeSync(log));
  return ["ignore", log, log, "ipc"];
}

export function releaseChild(child: Child): void {
  if (child.connected) child.disconnect();
  child.unref();
}

function eachLine(stream: Readable, take: (line: string) => void): void {
  let rest = "";
  stream.setEncoding("utf8");
  stream.on("data", (text: string) => {
    const lines = (rest + text).split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) take(line);
  });
  stream.on("end", () => {
    if (rest !== "") take(rest);
  });
}
