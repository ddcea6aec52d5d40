import { dirname, join } from "node:path";
import { OWN_MARK_PREFIX } from "../../../lib/host/process/index.ts";
import { type Child, signalChild, startChild } from "../../../lib/host/programs/index.ts";
import { getOwnArchive } from "../../../lib/host/start/index.ts";

let preloaded: Child | undefined;

/** The process has a group of its own, so that a signal to this process's group does not kill it. */
const spawnKeeper = (program: string): Child =>
  startChild(process.execPath, [program, OWN_MARK_PREFIX], {
    stdio: ["ignore", "ignore", "ignore", "ipc"],
    detached: true,
    windowsHide: true,
  });

/** Starts a cleanup process, which loads while this command does. Does nothing if the command runs from its source. */
export function preloadKeeper(): void {
  const archive = getOwnArchive();
  if (archive === undefined) return;
  preloaded = spawnKeeper(join(dirname(archive.folder), "keeper.js"));
  // A command that prints its help or refuses a flag never uses it, and it has created nothing by then.
  process.once("exit", () => preloaded && signalChild(preloaded, "SIGKILL"));
}

/** Returns the preloaded cleanup process if it is still unused, and otherwise starts `program`. */
export function startKeeper(program: string): Child {
  const child = preloaded ?? spawnKeeper(program);
  preloaded = undefined;
  return child;
}
