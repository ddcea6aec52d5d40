import { programPath } from "../../cluster/processes/index.ts";
import { startChild } from "../../lib/host/programs/index.ts";

/**
 * Runs the `trimast` CLI in a detached process, for dashboard actions during which this master (the control-plane process
 * that serves the dashboard) may exit. Resolves with whether the command succeeded.
 */
export function runDetachedCli(args: readonly string[]): Promise<boolean> {
  return new Promise((resolve) => {
    const cliPath = programPath("trimast");
    const child = startChild(process.execPath, [cliPath, ...args], { detached: true, stdio: "ignore", windowsHide: true });
    child.on("error", () => resolve(false));
    child.on("exit", (code) => resolve(code === 0));
    child.unref();
  });
}
