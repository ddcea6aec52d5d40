import { bundled } from "../../cluster/processes/index.js";
import { startChild } from "../../lib/host/programs/index.js";

/** Runs the command line in a process that outlives this master: for orders in the middle of which the master may end. Resolves with whether it succeeded. */
export function runApart(args: readonly string[]): Promise<boolean> {
  return new Promise((resolve) => {
    const child = startChild(process.execPath, [bundled("trimast.js"), ...args], { detached: true, stdio: "ignore", windowsHide: true });
    child.on("error", () => resolve(false));
    child.on("exit", (code) => resolve(code === 0));
    child.unref();
  });
}
