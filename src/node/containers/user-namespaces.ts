import { once } from "node:events";
import { chown, mkdir, mkdtemp, readdir, rm, rmdir, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ignoreFullDisk } from "../../lib/host/folders/index.ts";
import { runProgram, signalChild, startProgram } from "../../lib/host/programs/index.ts";
import { CriError, type IdRange, type Namespaces } from "../cri/api/index.ts";
import { type ImageStore, type MappedMount, mountIdMapped, readUserIds, unmountAll } from "../images/index.ts";
import type { NamespaceFiles } from "./namespaces.ts";
import type { OciUsers } from "./oci/index.ts";

/** The users of user namespaces may not enter the runtime's own directories: what they see of the machine is mounted here. */
const PLACES = "/run/trimast-pods";
export const rootIdOf = ({ uids }: OciUsers): number => uids[0]?.hostId ?? 0;
/** Folder with the mapped mounts of a container or a pod. */
const mappedPlace = (id: string): string => join(PLACES, id);

/** `rootId`: the machine's id of the pod's root user. Only that id may enter, since secrets of the pod are mounted there. */
export async function makeMappedPlace(id: string, rootId: number): Promise<string> {
  const place = mappedPlace(id);
  await mkdir(PLACES, { recursive: true, mode: 0o711 });
  await mkdir(place, { recursive: true, mode: 0o700 });
  await chown(place, rootId, rootId);
  return place;
}
/**
 * Also those of a container's volumes, whose names begin with its id. What was mounted there may be the machine's own files, so nothing is removed but
 * empty files and directories.
 */
export async function removeMappedPlaces(id: string): Promise<void> {
  // There are none, or they are those of root's nodes on the same machine, which an ordinary user may not see.
  const names = await readdir(PLACES).catch(() => []);
  for (const place of names.filter((name) => name.startsWith(id)).map(mappedPlace)) {
    const paths = (await readdir(place)).map((name) => join(place, name));
    if (paths.length > 0) await unmountAll(...paths);
    for (const path of paths) await ((await stat(path)).isDirectory() ? rmdir(path) : rm(path));
    await rmdir(place);
  }
  await rmdir(PLACES).catch(() => {});
}

/** Mounts files and directories for a container; returns where each is. */
export async function mountMapped(users: OciUsers, id: string, sources: readonly string[]): Promise<readonly string[]> {
  const place = await makeMappedPlace(id, rootIdOf(users));
  const mounts: MappedMount[] = [];
  for (const [i, from] of sources.entries()) {
    const to = join(place, `${i}`);
    await ((await stat(from)).isDirectory() ? mkdir(to) : writeFile(to, ""));
    mounts.push({ from, to });
  }
  await mountIdMapped(users.namespace, mounts);
  return mounts.map(({ to }) => to);
}

const idMap = (ranges: readonly IdRange[]): string =>
  ranges.map(({ containerId, hostId, length }) => `${containerId} ${hostId} ${length}\n`).join("");

/** Makes a user namespace, and then the others as its root: they belong to it, so that its root may use them. */
export async function makeMappedNamespaces(files: NamespaceFiles, users: NonNullable<Namespaces["users"]>): Promise<void> {
  const { user = "", ...others } = files;
  await mkdir(join(user, ".."), { recursive: true });
  for (const path of [user, ...Object.values(others)]) await writeFile(path, "");
  const keep = (pid: number, kind: string, path: string): Promise<unknown> =>
    runProgram("mount", ["--bind", `/proc/${pid}/ns/${kind}`, path]);
  await whileHeld(["unshare", "--user"], async (pid) => {
    // In one write each, as the kernel wants it.
    await writeFile(`/proc/${pid}/uid_map`, idMap(users.uids));
    await writeFile(`/proc/${pid}/gid_map`, idMap(users.gids));
    await keep(pid, "user", user);
  });
  const kinds = Object.entries(others);
  if (kinds.length === 0) return;
  const enter = ["nsenter", `--user=${user}`, "--setuid", "0", "--setgid", "0"];
  await whileHeld([...enter, "unshare", ...kinds.map(([kind]) => `--${kind}`)], async (pid) => {
    for (const [kind, path] of kinds) await keep(pid, kind, path);
  });
}

/** Works on the namespaces of a process that does nothing, and ends it. */
async function whileHeld([program = "", ...args]: readonly string[], work: (pid: number) => Promise<void>): Promise<void> {
  const holder = await startProgram(program, [...args, "sh", "-c", "echo; read -r end"], { stdio: "pipe" });
  let why = "";
  holder.stderr.on("data", (text: Buffer) => {
    why += text.toString();
  });
  const failed = once(holder, "close").then(() =>
    Promise.reject(new CriError("unavailable", `no user namespace can be made: ${why.trim()}`)),
  );
  try {
    await Promise.race([once(holder.stdout, "data"), failed]);
    await work(holder.pid ?? 0);
  } finally {
    failed.catch(() => {});
    signalChild(holder, "SIGKILL");
  }
}

/** Why pods cannot have users of their own here; undefined if they can. */
export async function whyNoUserNamespaces(directory: string, images: ImageStore): Promise<string | undefined> {
  if (readUserIds() !== "all") return "only root can give them";
  const probe = await mkdtemp(join(directory, "users-")).catch(ignoreFullDisk);
  if (probe === undefined) return "the disk was full when the node started";
  const id = `probe-${process.pid}`;
  const ids: readonly IdRange[] = [{ containerId: 0, hostId: PROBE_ID, length: 1 }];
  const user = join(probe, "user");
  try {
    await makeMappedNamespaces({ user }, { uids: ids, gids: ids });
    await images.mountRoot([], probe, { namespace: user, rootId: PROBE_ID, place: await makeMappedPlace(id, PROBE_ID) });
    return undefined;
  } catch (error) {
    return (error as Error).message;
  } finally {
    await removeMappedPlaces(id).catch(() => {});
    await unmountAll(user).catch(() => {});
    await rm(probe, { recursive: true, force: true });
  }
}
const PROBE_ID = 65_536;
