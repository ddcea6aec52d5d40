import { readdirSync, readFileSync, readlinkSync } from "node:fs";

/** Control groups that container engines and kubelets make. Services with mounts of their own are in others. */
const CONTAINER_GROUP =
  /\/(?:trimast|kubepods|docker|libpod|crio|cri-containerd|containerd|lxc|machine\.slice)[/.:_-]|\b(?:docker|libpod|crio|cri-containerd)-[0-9a-f]{12}/;
/** Files of that many links are read before something else runs here: a millisecond or two. */
const LINKS_AT_ONCE = 500;

/**
 * The sockets, by their inodes, that processes in containers have. Such a process can share the machine's network, and be root by its number, without being
 * the machine's root.
 */
export async function socketsOfContainers(): Promise<ReadonlySet<string>> {
  const own = spacesOf("self");
  const sockets = new Set<string>();
  let links = 0;
  for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    const files = isContained(pid, own) ? filesOf(pid) : [];
    for (const file of files) {
      const [, inode] = /^socket:\[(\d+)\]$/.exec(read(() => readlinkSync(`/proc/${pid}/fd/${file}`))) ?? [];
      if (inode !== undefined) sockets.add(inode);
    }
    links += 1 + files.length;
    if (links < LINKS_AT_ONCE) continue;
    links = 0;
    await new Promise((resolve) => setImmediate(resolve));
  }
  return sockets;
}

interface Spaces {
  readonly mounts: string;
  readonly processes: string;
}
const spacesOf = (pid: string): Spaces => ({
  mounts: read(() => readlinkSync(`/proc/${pid}/ns/mnt`)),
  processes: read(() => readlinkSync(`/proc/${pid}/ns/pid`)),
});

function isContained(pid: string, own: Spaces): boolean {
  const { mounts, processes } = spacesOf(pid);
  // Kernel threads, ended processes and those of other users tell nothing.
  if (mounts === "" || mounts === own.mounts) return false;
  return processes !== own.processes || CONTAINER_GROUP.test(read(() => readFileSync(`/proc/${pid}/cgroup`, "utf8")));
}
const filesOf = (pid: string): readonly string[] =>
  read(() => readdirSync(`/proc/${pid}/fd`).join("\n"))
    .split("\n")
    .filter((file) => file !== "");
/** These errors are expected: processes exit while they are inspected, and those of other users are not readable. */
const EXPECTED = ["ENOENT", "ESRCH", "EACCES", "EPERM", "EINVAL"];
/** Other errors, such as running out of descriptors, are thrown: a container must not pass the check because it could not be inspected. */
function read(text: () => string): string {
  try {
    return text();
  } catch (error) {
    if (EXPECTED.includes((error as NodeJS.ErrnoException).code ?? "")) return "";
    throw error;
  }
}
