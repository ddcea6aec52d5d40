// `trimast try --for --isolate` runs a controller locally in place of its pod. This file gives that process a mount
// namespace in which the pod's volumes appear at the same paths as in the pod.
//
// The host may have no mount points at those paths. So the process gets a new root directory, which mirrors the host's root:
// 1. `prepareMounts` creates the mount points in DIRECTORY/root, and lists the bind mounts in DIRECTORY/fstab. It mounts nothing yet.
// 2. Each start of the controller goes through `ENTER_SCRIPT`, which performs the mounts in a new namespace and enters the new root.
import { type Dirent, existsSync, mkdirSync, readdirSync, readlinkSync, realpathSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { tryProgram } from "../../../lib/host/programs/index.ts";

export interface Mount {
  /** The local directory or file to bind-mount. */
  readonly source: string;
  /** The path in the pod. */
  readonly target: string;
}

/**
 * The script's first argument is DIRECTORY, and the others are the controller's command. It uses one fstab file, because a `mount`
 * process for each entry would slow every start of the controller.
 */
const ENTER_SCRIPT =
  'mount --all --no-mtab --fstab "$1/fstab" && root="$1/root" && shift && exec unshare --root="$root" --wd="$PWD" -- "$@"';

const isBelow = (path: string, folder: string): boolean => path.startsWith(join(folder, "/"));
/** Resolves symlinks, because `/var/run` is one on most machines and the mount belongs at its target. */
const resolveLinks = (path: string): string => (existsSync(path) ? realpathSync(path) : join(resolveLinks(dirname(path)), basename(path)));
const escapeFstabField = (path: string): string => path.replace(/[\s\\#]/g, (c) => `\\${c.charCodeAt(0).toString(8).padStart(3, "0")}`);

/** Returns the entry of `folder` that leads to `target`. For /var and /var/run/secrets, that is /var/run. */
function findChildTowards(folder: string, target: string): string {
  const [name = ""] = target.slice(join(folder, "/").length).split("/");
  return join(folder, name);
}

function listEntries(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    // The directory does not exist on this machine, or the controller could not read it either.
    return [];
  }
}

/**
 * Builds a new root in `directory`, and returns the command prefix that runs a command in it. For the target /etc/config, the folders
 * / and /etc are recreated. All their other entries, such as /usr and /etc/hosts, are bind-mounted from the host.
 */
export function prepareMounts(directory: string, requested: readonly Mount[]): readonly string[] {
  const resolved = requested.map(({ source, target }) => ({ source, target: resolveLinks(target) }));
  // Keep only the outermost mounts. The sources are nested like their targets, so the source for /data already contains /data/cache.
  const mounts = resolved.filter(({ target }) => !resolved.some((other) => other.target !== target && isBelow(target, other.target)));

  const root = join(directory, "root");
  // The root is marked unbindable, so that recursive bind mounts leave it out. If the root is inside /tmp, the bind mount of /tmp would
  // otherwise include the root's /usr, which is the host's. A controller that empties /tmp would then delete the host's files.
  const lines = [`${escapeFstabField(root)} ${escapeFstabField(root)} none bind,unbindable 0 0`];
  const bind = (source: string, target: string, isFolder: boolean, options: string): void => {
    if (isFolder) mkdirSync(join(root, target));
    else writeFileSync(join(root, target), "");
    lines.push(`${escapeFstabField(source)} ${escapeFstabField(join(root, target))} none ${options} 0 0`);
  };

  // Recreates the host's `folder` in the new root, with the requested mounts in place.
  const mirror = (folder: string): void => {
    mkdirSync(join(root, folder), { recursive: true });
    // Mount targets and their ancestors must not be bind-mounted from the host.
    const targetsBelow = mounts.map(({ target }) => target).filter((target) => isBelow(target, folder));
    const overridden = new Set(targetsBelow.map((target) => findChildTowards(folder, target)));
    for (const entry of listEntries(folder)) {
      const path = join(folder, entry.name);
      if (overridden.has(path)) continue;
      // An entry of a directory such as /tmp may be gone by the time of the mount.
      if (!entry.isSymbolicLink()) bind(path, path, entry.isDirectory(), "rbind,nofail");
      else if (existsSync(path)) symlinkSync(readlinkSync(path), join(root, path));
    }
    for (const path of overridden) {
      const source = mounts.find(({ target }) => target === path)?.source;
      if (source === undefined) mirror(path);
      else bind(source, path, statSync(source).isDirectory(), "bind");
    }
  };

  mirror("/");
  writeFileSync(join(directory, "fstab"), `${lines.join("\n")}\n`);
  return ["unshare", "--mount", "--propagation", "private", "sh", "-c", ENTER_SCRIPT, "sh", directory];
}

/** Returns the reason why this machine cannot create such mounts, or undefined if it can. */
export async function findMountProblem(directory: string): Promise<string | undefined> {
  const userNamespaceFlags = process.getuid?.() === 0 ? [] : ["--user", "--map-root-user"];
  const [, ...unshareArgs] = prepareMounts(directory, []);
  const { exitCode, stderr } = await tryProgram("unshare", [...userNamespaceFlags, ...unshareArgs, "true"]).catch((error: Error) => ({
    exitCode: 1,
    stderr: error.message,
  }));
  return exitCode === 0 ? undefined : (stderr.trim().split("\n")[0] ?? "");
}
