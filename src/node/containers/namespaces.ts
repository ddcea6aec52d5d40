import { statSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { runProgram } from "../../lib/host/programs/index.ts";

const KINDS = ["net", "ipc", "uts", "user"] as const;
export type NamespaceKind = (typeof KINDS)[number];
/** Files that keep namespaces alive without a process in them. */
export type NamespaceFiles = Readonly<Partial<Record<NamespaceKind, string>>>;

const SHARED_MEMORY = "mode=1777,size=67108864";

/** Where the namespaces of a pod are; they need not exist. */
export function namespaceFiles(podDirectory: string, kinds: readonly NamespaceKind[]): NamespaceFiles {
  return Object.fromEntries(kinds.map((kind) => [kind, join(podDirectory, "namespaces", kind)]));
}

/** False for the empty file that is left when its namespace is gone: a namespace lies on a file system of the kernel's own. */
export const isNamespace = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.dev !== statSync(join(path, ".."), { throwIfNoEntry: false })?.dev;

export async function makeNamespaces(files: NamespaceFiles): Promise<void> {
  const paths = Object.values(files);
  if (paths.length === 0) return;
  await mkdir(join(paths[0] as string, ".."), { recursive: true });
  for (const path of paths) await writeFile(path, "");
  await runProgram("unshare", [...Object.entries(files).map(([kind, path]) => `--${kind}=${path}`), "true"]);
}
/** /dev/shm of all containers of a pod. */
export async function mountSharedMemory(directory: string): Promise<void> {
  await mkdir(directory, { recursive: true });
  await runProgram("mount", ["-t", "tmpfs", "-o", `nosuid,nodev,noexec,${SHARED_MEMORY}`, "trimast-shm", directory]);
}
