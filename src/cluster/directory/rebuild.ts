import { readdirSync, readFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { parseRef } from "../../lib/host/process/index.ts";
import type { MasterArguments } from "../settings/index.ts";
import { isOtherDirectory } from "./copied-directory.ts";
import type { ClusterFile, MasterProcess } from "./formats.ts";
import { findStoreFolder, hasTrimastWal } from "./member-layout.ts";
import { argumentsPath, clusterFilePath, controlSocketPath, masterDirectory } from "./paths.ts";
import { isAlive } from "./process-state.ts";

/** The contents of cluster.json, from the arguments of the masters' last start. undefined where no master's log is there: without
 *  one there is no cluster, whatever a start that failed has left. */
export function rebuildClusterFile(dataDir: string): ClusterFile | undefined {
  const spec = readLastStart(dataDir)?.cluster;
  if (!spec?.masters.some((m) => hasTrimastWal(masterDirectory(dataDir, m.name)))) return undefined;
  const masters = spec.masters.flatMap((m) => livingMaster(dataDir, m.name) ?? []);
  return { formatVersion: 1, spec, origin: `${clusterFilePath(dataDir)}, made again`, masters };
}

/** For a cluster.json that is lost for good: directories with a master's log, and the processes that have them open. */
export function findMasters(dataDir: string): readonly { readonly name: string; readonly process: MasterProcess | undefined }[] {
  return namesIn(dataDir)
    .filter((name) => hasTrimastWal(masterDirectory(dataDir, name)))
    .map((name) => ({ name, process: livingMaster(dataDir, name) }));
}

function readLastStart(dataDir: string): Partial<MasterArguments> | undefined {
  const run = dirname(argumentsPath(dataDir, ""));
  const starts = namesIn(run)
    .filter((name) => name.endsWith(".json"))
    .flatMap((name) => {
      const args = readArguments(join(run, name));
      return args === undefined ? [] : [{ args, at: statSync(join(run, name)).mtimeMs }];
    });
  return starts.sort((a, b) => b.at - a.at)[0]?.args;
}

/** Arguments of other components have no cluster in them, and a power cut can leave an empty file. */
function readArguments(path: string): Partial<MasterArguments> | undefined {
  try {
    const value = JSON.parse(readFileSync(path, "utf8")) as Partial<MasterArguments> | null;
    return Array.isArray(value?.cluster?.masters) ? (value ?? undefined) : undefined;
  } catch {
    return undefined;
  }
}

/** A member's lock names the process that has it open. */
function livingMaster(dataDir: string, name: string): MasterProcess | undefined {
  try {
    const owner = isCopiedLock(dataDir, name) ? undefined : parseRef(lockText(dataDir, name));
    const process = owner && { ...owner, name, socket: controlSocketPath(dataDir, name) };
    return process !== undefined && isAlive(process) ? process : undefined;
  } catch {
    return undefined;
  }
}

const lockText = (dataDir: string, name: string): string =>
  readFileSync(join(findStoreFolder(masterDirectory(dataDir, name)), "LOCK"), "latin1");

/** In a copied directory the lock names a master of the original, whose own lock then has the same text. */
function isCopiedLock(dataDir: string, name: string): boolean {
  const startedIn = readArguments(argumentsPath(dataDir, name))?.startedIn;
  try {
    return startedIn !== undefined && isOtherDirectory(startedIn, dataDir) && lockText(startedIn, name) === lockText(dataDir, name);
  } catch {
    return false;
  }
}

function namesIn(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
