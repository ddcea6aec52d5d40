import { isHealthy } from "../../cluster/control/index.ts";
import { controlSocketPath, type MachineFile } from "../../cluster/directory/index.ts";
import { pollUntil, statusOf } from "../../cluster/members/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import { type Node, RESOURCES } from "../../kube/api/index.ts";
import { type HttpsOptions, readKubeconfig } from "../../kube/client/index.ts";
import { withClient } from "../../node/process/index.ts";
import { OperationError, type Report } from "../base/index.ts";
import { hasSystemd, installUnit, readServiceProcesses, SYSTEMD_UNIT_NAME } from "../service/index.ts";
import type { UnitCommand } from "./place.ts";

// This is the last step of `trimast init`, `join` and `recover`: it installs and starts the machine's systemd service.

/** A master that has joined must receive the whole store before it is ready. */
const READY_TIMEOUT_MS = 10 * 60_000;
const POLL_MS = 200;

export type LaunchEvent =
  | { readonly kind: "unitStarted" }
  /** No systemd unit was installed and no service is running, so the user must start `trimast serve`. */
  | { readonly kind: "manualStartNeeded" }
  | { readonly kind: "ready"; readonly part: "master" | "node"; readonly name: string };

export interface LaunchOptions {
  readonly dataDir: string;
  readonly machine: MachineFile;
  /** The command of the systemd unit. If it is undefined, no unit is installed. */
  readonly systemdUnit: UnitCommand | undefined;
  /** The credentials for reading the Node object. A master defaults to the administrator's. */
  readonly credentials?: HttpsOptions;
}

/** Starts the service, and waits until its master and node are ready. Returns false if the user has to start the service. */
export async function launchService(
  { dataDir, machine, systemdUnit, credentials }: LaunchOptions,
  report: Report<LaunchEvent>,
): Promise<boolean> {
  if (systemdUnit !== undefined && hasSystemd()) {
    await installUnit({ dataDir, ...systemdUnit }).catch((error: Error) => {
      throw new OperationError("startFailed", `the service cannot be started: ${error.message}`, {
        fix: `systemctl status ${SYSTEMD_UNIT_NAME}`,
      });
    });
    report({ kind: "unitStarted" });
  } else if (readServiceProcesses(dataDir).service === undefined) {
    report({ kind: "manualStartNeeded" });
    return false;
  }
  const { name, role } = machine;
  const runsNode = machine.node !== undefined;
  if (role === "master") {
    await waitUntilReady(dataDir, `master ${name}`, () => statusOf({ socket: controlSocketPath(dataDir, name) }).then(isHealthy));
    report({ kind: "ready", part: "master", name });
  }
  if (runsNode) {
    await waitUntilReady(dataDir, `node ${name}`, () => isNodeReady(credentials ?? readKubeconfig(kubeconfigPath(dataDir)), name));
    report({ kind: "ready", part: "node", name });
  }
  return true;
}

/** The service counts as stable while its current process is older than this. */
const STABLE_AFTER_MS = 30_000;
/** If this much time passes in which the service is never stable, it is considered stopped or crash-looping. */
const UNSTABLE_MS_MAX = 2 * STABLE_AFTER_MS;

/** Returns a function to call at each poll. It tracks the service's PID, and returns true once the service is stopped or crash-looping. */
function createInstabilityCheck(dataDir: string): () => boolean {
  let lastPid: number | undefined;
  let pidChangedAtMs = performance.now();
  let lastStableAtMs = performance.now();
  return () => {
    const pid = readServiceProcesses(dataDir).service?.pid;
    const nowMs = performance.now();
    if (pid !== lastPid) pidChangedAtMs = nowMs;
    lastPid = pid;
    const isStable = pid !== undefined && nowMs - pidChangedAtMs > STABLE_AFTER_MS;
    if (isStable) lastStableAtMs = nowMs;
    return nowMs - lastStableAtMs > UNSTABLE_MS_MAX;
  };
}

async function waitUntilReady(dataDir: string, subject: string, isReady: () => Promise<boolean>): Promise<void> {
  const checkInstability = createInstabilityCheck(dataDir);
  const poll = async (): Promise<"ready" | "unstable" | undefined> => {
    const isUnstable = checkInstability();
    if (await isReady()) return "ready";
    return isUnstable ? "unstable" : undefined;
  };
  const outcome = await pollUntil(READY_TIMEOUT_MS, poll, POLL_MS);
  if (outcome === "ready") return;
  const reason = outcome === "unstable" ? "its service does not stay up" : "it may still be catching up";
  throw new OperationError("notReady", `${subject} is not ready: ${reason}`, { fix: `journalctl -u ${SYSTEMD_UNIT_NAME}` });
}

export function isNodeReady(credentials: HttpsOptions, name: string): Promise<boolean> {
  return withClient(credentials, "trimast", (client) => client.resource<Node>(RESOURCES.nodes).get(name)).then(
    ({ status }) => status?.conditions?.some((c) => c.type === "Ready" && c.status === "True") === true,
    () => false,
  );
}
