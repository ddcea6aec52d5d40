// Records the responses of Kubernetes' own programs again.
import { execFileSync, spawnSync } from "node:child_process";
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
  if (absent.length > 0) return `${peers} lacks ${absent.join(", ")}`;
  if (folder === "http" && !reportsWatchProgress(join(peers, "etcd"))) return "http needs etcd 3.4.31, 3.5.13 or later";
  return missingForApi(folder);
}

/** On an older etcd, kube-apiserver refuses `sendInitialEvents`, and the recording would hold that refusal. */
function reportsWatchProgress(etcd: string): boolean {
  const [, minor = 0, patch = 0] = /\b3\.(\d+)\.(\d+)/.exec(execFileSync(etcd, ["--version"], { encoding: "utf8" }))?.map(Number) ?? [];
  return minor > 5 || (minor === 5 && patch >= 13) || (minor === 4 && patch >= 31);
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
