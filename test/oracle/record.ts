// Records the responses of Kubernetes' own programs again.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import type { Missing } from "../kit/missing.ts";
import { API_FOLDERS, type ApiFolder, LOOPS_FOLDER, missingForApi } from "./api.ts";

/** `node` needs a kubelet and a container runtime, and `etcd` has releases of its own. The player records those by hand. */
export const RECORDABLE_FOLDERS: readonly ApiFolder[] = [...API_FOLDERS, LOOPS_FOLDER];

export function missingForRecording(folder: ApiFolder, peers: string): Missing {
  const programs = ["etcd", "kube-apiserver", ...(folder === LOOPS_FOLDER ? ["kube-controller-manager", "kube-scheduler"] : [])];
  const absent = programs.filter((program) => !existsSync(join(peers, program)));
  return absent.length > 0 ? `${peers} lacks ${absent.join(", ")}` : missingForApi(folder);
}

export const hasOnlyLoopback = (): boolean =>
  Object.values(networkInterfaces()).every((addresses = []) => addresses.every(({ internal }) => internal));

/**
 * Runs this command again in a new network namespace, and returns its exit code. Scenarios register webhooks and Services, and
 * kube-apiserver would call their addresses, which lead out of the machine.
 */
export function rerunOnLoopback(): number {
  const namespaces = process.getuid?.() === 0 ? ["--net"] : ["--net", "--map-root-user"];
  const command = ["sh", "-c", 'ip link set lo up && exec "$@"', "sh", process.execPath, ...process.argv.slice(1)];
  const { status, error } = spawnSync("unshare", [...namespaces, ...command], { stdio: "inherit" });
  if (error !== undefined) console.error(`recording needs a network namespace: ${error.message}`);
  return status ?? 1;
}
