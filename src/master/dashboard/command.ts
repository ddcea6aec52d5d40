import { bundled } from "../../cluster/processes/index.js";
import { startChild } from "../../lib/host/programs/index.js";

/** Runs the CLI in a process that outlives this master, for actions during which the master may exit. Resolves with whether it succeeded. */
export function runDetachedCli(args: readonly string[]): Promise<boolean> {
  return new Promise((resolve) => {
    const child = startChild(process.execPath, [bundled("trimast.js"), ...args], { detached: true, stdio: "ignore", windowsHide: true });
    child.on("error", () => resolve(false));
    child.on("exit", (code) => resolve(code === 0));
    child.unref();
  });
}
