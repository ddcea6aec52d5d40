import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type ProcessRef, parseRef, stateOf } from "../../lib/host/process/index.ts";
import {
  type ClusterFile,
  DirectoryLocked,
  findStoreFolder,
  listLiveMasters,
  masterDirectory,
  supervisorSocketPath,
} from "../directory/index.ts";
import { isMemberInUse } from "./member-lock.ts";

/** The directory's processes run in another PID namespace, where this process can neither see nor signal them. */
export class RunsInOtherContainer extends DirectoryLocked {
  constructor(dataDir: string, names: readonly string[]) {
    super(`${names.join(", ")} of ${dataDir} ${names.length === 1 ? "runs" : "run"} in another container, or outside this one`);
  }
}

/** Returns those of the named masters whose lock is held although its owner is no process of this PID namespace. */
export async function listMastersInOtherContainers(dataDir: string, names: readonly string[]): Promise<readonly string[]> {
  const found: string[] = [];
  if (process.platform !== "linux") return found;
  for (const name of names) if (await hasInvisibleOwner(masterDirectory(dataDir, name))) found.push(name);
  return found;
}

/** Throws RunsInOtherContainer if a master or the supervisor of the cluster runs where this process cannot see it. */
export async function throwIfInOtherContainer(dataDir: string, file: ClusterFile | undefined): Promise<void> {
  if (file === undefined) return;
  const visible = listLiveMasters(file).map(({ name }) => name);
  const others = file.spec.masters.map(({ name }) => name).filter((name) => !visible.includes(name));
  const names = await listMastersInOtherContainers(dataDir, others);
  if (names.length > 0) throw new RunsInOtherContainer(dataDir, names);
  if (await hasInvisibleSupervisor(dataDir, file)) throw new RunsInOtherContainer(dataDir, ["trimast up"]);
}

/** A foreground `up` runs on while all its masters are down. It holds no lock, but its socket in the directory accepts connections. */
async function hasInvisibleSupervisor(dataDir: string, { supervisor, detachedSupervisor }: ClusterFile): Promise<boolean> {
  if (process.platform !== "linux" || supervisor === undefined) return false;
  if ([supervisor, detachedSupervisor].some((ref) => ref !== undefined && stateOf(ref) !== "gone")) return false;
  const socket = connect(supervisorSocketPath(dataDir));
  return new Promise<boolean>((resolve) => socket.on("connect", () => resolve(true)).on("error", () => resolve(false))).finally(() =>
    socket.destroy(),
  );
}

/** A lock is also held for a moment under the name of a dead owner: while that process is torn down, or its successor has just locked. */
const SETTLE_MS = 250;

async function hasInvisibleOwner(directory: string): Promise<boolean> {
  const check = async (): Promise<boolean> => {
    const owner = readOwner(directory);
    return owner !== undefined && stateOf(owner) === "gone" && (await isMemberInUse(directory));
  };
  if (!(await check())) return false;
  await sleep(SETTLE_MS);
  return check();
}

/** An owner clears its name when it releases the lock, so a cleanly stopped master needs no probe. */
function readOwner(directory: string): ProcessRef | undefined {
  try {
    return parseRef(readFileSync(join(findStoreFolder(directory), "LOCK"), "latin1"));
  } catch {
    // The master has never run here, or belongs to another user. A command that changes its data takes the lock itself.
    return undefined;
  }
}
