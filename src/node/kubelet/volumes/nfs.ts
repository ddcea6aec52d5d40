import { execFile } from "node:child_process";
import { mkdir } from "node:fs/promises";
import { promisify } from "node:util";
import type { NFSVolumeSource } from "../../../kube/api/index.ts";
import { ConfigError } from "../config/index.ts";
import { isMounted } from "./mounts.ts";

/** A server that does not answer is waited for by `mount` itself; this ends it after a while. Source: the kubelet's time for a mount. */
const MOUNT_MS_MAX = 2 * 60_000;

/** What a machine may lack, by what `mount` says then. */
const FIXES = [
  { when: "unknown filesystem type", fix: "this machine's kernel has no NFS" },
  { when: "helper program", fix: "mount.nfs is not installed (apt-get install nfs-common)" },
] as const;

/** Mounts a folder of another machine. It goes with the pod's other mounts. */
export async function mountNfs(
  target: string,
  { server, path, readOnly }: NFSVolumeSource,
  flags: readonly string[] = [],
): Promise<string> {
  if (await isMounted(target)) return target;
  await mkdir(target, { recursive: true, mode: 0o750 });
  const options = [...flags, ...(readOnly ? ["ro"] : [])];
  const host = server.includes(":") ? `[${server}]` : server;
  const args = ["-t", "nfs", ...(options.length === 0 ? [] : ["-o", options.join()]), "--", `${host}:${path}`, target];
  try {
    await promisify(execFile)("mount", args, { timeout: MOUNT_MS_MAX });
  } catch (error) {
    const { stderr = "", message } = error as Error & { readonly stderr?: string };
    const why = stderr.trim() === "" ? message : stderr.trim();
    const fix = FIXES.find(({ when }) => why.includes(when))?.fix;
    throw new ConfigError(`mount failed: ${fix === undefined ? "" : `${fix}: `}${why}`, { cause: error });
  }
  return target;
}
