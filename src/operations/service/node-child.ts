import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type MachineFile, ownedPath, readMachineFile } from "../../cluster/directory/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import { programPath, WORKER_VARIABLE, whyNotInstalled } from "../../cluster/processes/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { nextBackoffMs } from "../../lib/base/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { startChild, waitForEnd } from "../../lib/host/programs/index.ts";
import { NODE_RESTART_MS_MAX, NODE_RESTART_MS_MIN } from "../../master/machine/index.ts";
import { readServiceProcesses, recordProcess } from "./processes.ts";

// `trimast serve`, the service of a machine that has joined a cluster, runs the node (kubelet and container runtime) as
// a child process. This module builds its arguments and restarts it when it exits.

export const nodeRoot = (dataDir: string): string => join(dataDir, "node");
/** On a worker, this kubeconfig has the cluster's address and CA, and the token that the worker joined with. */
export const joinKubeconfigPath = (dataDir: string): string => ownedPath(dataDir, "join.kubeconfig");

/**
 * Returns the `trimast` arguments that start the node. `cluster` is passed only on a master, and overrides the node's
 * own settings.
 */
export function buildNodeArguments(dataDir: string, { role, name, address, node }: MachineFile, cluster?: ClusterSpec): readonly string[] {
  const kubeconfig = role === "master" ? kubeconfigPath(dataDir) : joinKubeconfigPath(dataDir);
  const images = [...(node?.images ?? []), ...(cluster?.images ?? [])];
  const { podLogsDir, containerLogsDir, seccompDefault } = cluster ?? node ?? {};
  return [
    "node",
    ...["--kubeconfig", kubeconfig],
    ...["--runtime", "containers"],
    ...["--root-dir", nodeRoot(dataDir)],
    ...["--name", name],
    ...["--address", address],
    ...(seccompDefault ? ["--seccomp-default"] : []),
    ...(podLogsDir === undefined ? [] : ["--pod-logs-dir", podLogsDir]),
    ...(containerLogsDir === undefined ? [] : ["--container-logs-dir", containerLogsDir]),
    ...(images.length === 0 ? [] : ["--images", ...images]),
  ];
}

let supervisionLoop: Promise<never> | undefined;

/**
 * Keeps the node process running for the lifetime of this process. The node exits when its IPC channel to this process
 * closes.
 */
export function superviseNode(dataDir: string, getArgs: () => readonly string[], log: Log): Promise<never> {
  // This may be called twice if a master's startup fails on a full disk after it has started the node. Start only one
  // loop.
  supervisionLoop ??= runNodeWithRestarts(dataDir, getArgs, log);
  return supervisionLoop;
}

async function runNodeWithRestarts(dataDir: string, getArgs: () => readonly string[], log: Log): Promise<never> {
  // Wait for the node process of the previous service instance to exit.
  while (readServiceProcesses(dataDir).node !== undefined) await sleep(NODE_RESTART_MS_MIN / 10);
  // `trimast restart` writes a request into the Node object. The node passes it on to this process, which restarts the whole service.
  // WORKER_VARIABLE enables that, and is set only on workers. On masters, it would let anyone who may patch Nodes break the quorum.
  const env = { ...process.env, [WORKER_VARIABLE]: readMachineFile(dataDir)?.role === "worker" ? "1" : undefined };
  let loggedRefusal: string | undefined;
  for (let backoffMs = NODE_RESTART_MS_MIN; ;) {
    const startedAtMs = performance.now();
    const child = startChild(process.execPath, [programPath("trimast"), ...getArgs()], {
      env,
      stdio: ["ignore", "inherit", "inherit", "ipc"],
    });
    // The only message that the node sends is a restart request from `trimast restart`.
    child.on("message", () => {
      const why = whyNotInstalled(process.argv[1]);
      if (why !== undefined && why !== loggedRefusal) log.error("the restart waits until a release is installed", { why });
      loggedRefusal = why;
      if (why !== undefined) return;
      log.info("exiting to restart; the service manager will start the installed version", {});
      process.kill(process.pid, "SIGTERM");
    });
    if (child.pid !== undefined) recordProcess(dataDir, "node", child.pid);
    await waitForEnd(child);
    const wasStable = performance.now() - startedAtMs > NODE_RESTART_MS_MAX;
    backoffMs = nextBackoffMs(wasStable ? undefined : backoffMs, NODE_RESTART_MS_MIN, NODE_RESTART_MS_MAX);
    log.warn("the node process exited, restarting it", { code: child.exitCode ?? child.signalCode ?? "", afterMs: backoffMs });
    await sleep(backoffMs);
  }
}
