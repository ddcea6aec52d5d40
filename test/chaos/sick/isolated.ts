import { spawn } from "node:child_process";
import { once } from "node:events";
import { missingForNodeCluster } from "../../kit/node-cluster.ts";

export const MARK = "TRIMAST_CHAOS_ISOLATED";

/** This process has a network namespace of its own. */
export const isIsolated = process.env[MARK] === "1";
export const canIsolate = (): boolean => missingForNodeCluster() === undefined;

/** Runs this program again in a new network namespace, so that clients, masters and nodes with containers share it. Returns the exit code. */
export async function runIsolated(): Promise<number> {
  const command = ["sh", "-c", 'ip link set lo up && exec "$@"', "sh", process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const child = spawn("unshare", ["--net", ...command], { stdio: "inherit", env: { ...process.env, [MARK]: "1" } });
  process.once("exit", () => child.kill());
  const [code] = await once(child, "exit");
  return code ?? 1;
}
