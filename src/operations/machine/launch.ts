import { isHealthy } from "../../cluster/control/index.js";
import { controlSocketPath, type MachineFile } from "../../cluster/directory/index.js";
import { pollUntil, statusOf } from "../../cluster/members/index.js";
import { kubeconfigPath } from "../../cluster/pki/index.js";
import { type Node, RESOURCES } from "../../kube/api/index.js";
import { type HttpsOptions, readKubeconfig } from "../../kube/client/index.js";
import { withClient } from "../../node/process/index.js";
import { OperationError, type Report } from "../base/index.js";
import { hasSystemd, installUnit, readServiceProcesses, SYSTEMD_UNIT_NAME } from "../service/index.js";
import type { UnitCommand } from "./place.js";

// This is the last step of `trimast init`, `join` and `recover`: it installs and starts the machine's systemd service.

/** A master that has joined must receive the whole store before it is ready. */
const READY_TIMEOUT_MS = 10 * 60_000;

export type LaunchEvent =
  | { readonly kind: "unitStarted" }
  /** No systemd unit was installed and no service is running, so the user must start `trimast serve`. */
  | { readonly kind: "serviceNeeded" }
  | { readonly kind: "ready"; readonly part: "master" | "node"; readonly name: string };

export interface LaunchOptions {
  readonly dataDir: string;
  readonly machine: MachineFile;
  /** The command of the systemd unit. If it is undefined, no unit is installed. */
  readonly unit: UnitCommand | undefined;
  /** The credentials for reading the Node object. A master defaults to the administrator's. */
  readonly access?: HttpsOptions;
}

/** Starts the service, and waits until its master and node are ready. Returns false if the user has to start the service. */
export async function launchService({ dataDir, machine, unit, access }: LaunchOptions, report: Report<LaunchEvent>): Promise<boolean> {
  if (unit !== undefined && hasSystemd()) {
    await installUnit({ dataDir, ...unit }).catch((error: Error) => {
      throw new OperationError("startFailed", `the service cannot be started: ${error.message}`, {
        fix: `systemctl status ${SYSTEMD_UNIT_NAME}`,
      });
    });
    report({ kind: "unitStarted" });
  } else if (readServiceProcesses(dataDir).service === undefined) {
    report({ kind: "serviceNeeded" });
    return false;
  }
  const { name, role } = machine;
  const runsNode = machine.node !== undefined;
  if (role === "master") {
    await waitUntilReady(dataDir, `master ${name}`, () => statusOf({ socket: controlSocketPath(dataDir, name) }).then(isHealthy));
    report({ kind: "ready", part: "master", name });
  }
  if (runsNode) {
    await waitUntilReady(dataDir, `node ${name}`, () => isNodeReady(access ?? readKubeconfig(kubeconfigPath(dataDir)), name));
    report({ kind: "ready", part: "node", name });
  }
  return true;
}

/** If the service has not run stably for this long, it is considered stopped or crash-looping. */
const UNSTABLE_MS_MAX = 60_000;
/** The service counts as running stably once its process has been up for this long. */
const STABLE_AFTER_MS = UNSTABLE_MS_MAX / 2;

async function waitUntilReady(dataDir: string, subject: string, isReady: () => Promise<boolean>): Promise<void> {
  let lastProcess = { pid: 0, sinceMs: performance.now() };
  let lastStableMs = performance.now();
  const outcome = await pollUntil(
    READY_TIMEOUT_MS,
    async () => {
      const pid = readServiceProcesses(dataDir).service?.pid ?? 0;
      const nowMs = performance.now();
      if (pid !== lastProcess.pid) lastProcess = { pid, sinceMs: nowMs };
      const isStable = pid !== 0 && nowMs - lastProcess.sinceMs > STABLE_AFTER_MS;
      if (isStable) lastStableMs = nowMs;
      if (await isReady()) return "ready";
      return nowMs - lastStableMs > UNSTABLE_MS_MAX ? "unstable" : undefined;
    },
    POLL_MS,
  );
  const why = outcome === "unstable" ? "its service does not stay up" : "it may still be catching up";
  if (outcome !== "ready")
    throw new OperationError("notReady", `${subject} is not ready: ${why}`, { fix: `journalctl -u ${SYSTEMD_UNIT_NAME}` });
}
const POLL_MS = 200;

export function isNodeReady(credentials: HttpsOptions, name: string): Promise<boolean> {
  return withClient(credentials, "trimast", (client) => client.resource<Node>(RESOURCES.nodes).get(name)).then(
    ({ status }) => status?.conditions?.some((c) => c.type === "Ready" && c.status === "True") === true,
    () => false,
  );
}
