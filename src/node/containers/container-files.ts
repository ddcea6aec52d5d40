import { chmodSync, chownSync, existsSync, mkdirSync, readdirSync, readFileSync, statSync } from "node:fs";
import { mkdir, readdir, readFile } from "node:fs/promises";
import { basename, join, posix, relative } from "node:path";
import { cgroups } from "../../lib/host/cgroups/index.ts";
import { type ContainerConfig, CriError, type Mount } from "../cri/api/index.ts";
import { findInRoot, type ImageStore, makeInRoot, type RootUsers, type StoredImage } from "../images/index.ts";
import { availableUser } from "./available-user.ts";
import { cgroupPathOf } from "./cgroup-paths.ts";
import { machineDevices, toDevice } from "./devices.ts";
import { CAPABILITIES, type ContainerParts, type OciUsers, resolveUser, type UserFiles } from "./oci/index.ts";
import type { Pods } from "./pods.ts";
import type { PodRecord } from "./records.ts";
import { refuseUnshared } from "./sharing.ts";
import { possibleLimits, type Surroundings } from "./surroundings.ts";
import { makeMappedPlace, mountMapped, removeMappedPlaces, rootIdOf } from "./user-namespaces.ts";

export interface NewContainer {
  readonly directory: string;
  readonly config: ContainerConfig;
  readonly image: StoredImage;
  readonly pod: PodRecord;
  /** Whose process namespace it joins, if it names a container. */
  readonly targetPid: number | undefined;
}

const USER_FILE_BYTES_MAX = 1024 * 1024;
/** The OCI runtime mounts the kernel's file systems here first. They hide a volume's source in the root, and a volume would hide them. */
const KERNEL_DIRECTORIES: ReadonlySet<string> = new Set(["dev", "proc", "sys"]);

/** The files of containers: their roots and what is mounted into them. */
export class ContainerFiles {
  readonly #images: ImageStore;
  readonly #pods: Pods;
  readonly #surroundings: Surroundings;
  constructor(from: { readonly images: ImageStore; readonly pods: Pods; readonly surroundings: Surroundings }) {
    this.#images = from.images;
    this.#pods = from.pods;
    this.#surroundings = from.surroundings;
  }

  /** Mounts the root, and gathers all that the configuration for the runtime program needs. */
  async prepare({ directory, config, image, pod, targetPid }: NewContainer): Promise<ContainerParts> {
    const users = this.#pods.users(pod);
    const id = basename(directory);
    const root = await this.#images.mountRoot(image.layers, directory, await rootUsers(users, id));
    const { security } = config;
    const { ipc, uts } = this.#pods.namespaces(pod);
    const mounted = await this.#mounts(directory, config.mounts, users);
    const files = { podMounts: this.#pods.files(pod), mounts: mounted };
    const { podMounts, mounts } = users === undefined ? files : await seenBy(users, id, files);
    const network = this.#pods.networkFile(pod);
    const pid = targetPid ?? (config.namespaces.pid === "pod" ? pod.pause?.pid : undefined);
    return {
      container: {
        ...config,
        mounts,
        resources: possibleLimits(config.resources, this.#surroundings),
      },
      pod: { ...pod.config, hostname: this.#pods.hostname(pod), sysctls: { ...this.#openSysctls(pod), ...pod.config.sysctls } },
      image: image.config,
      user: availableUser(resolveUser(image.config.user, security, readUserFiles(root)), this.#surroundings.highestIds),
      root,
      namespaces: {
        ...(network === undefined ? {} : { network }),
        ...(ipc === undefined ? {} : { ipc }),
        ...(uts === undefined ? {} : { uts }),
        ...(pid === undefined ? {} : { pid: `/proc/${pid}/ns/pid` }),
      },
      podMounts: [...declaredVolumes(root, { directory, config, image, pod, targetPid }, users, podMounts), ...podMounts],
      ...(users === undefined ? {} : { users }),
      cgroupPath: this.#surroundings.hasCgroups ? cgroupPathOf(pod, id) : undefined,
      seesOwnCgroupAlone: cgroups.isVersion2 && !security.privileged,
      devices: security.privileged ? machineDevices() : config.devices.flatMap(toDevice),
      architecture: this.#surroundings.architecture,
      // In a user namespace the kernel gives all, since they concern that one alone.
      possibleCapabilities: users === undefined ? this.#surroundings.possibleCapabilities : CAPABILITIES,
      hasOneUser: this.#surroundings.users === "one",
      mountsMachineState: this.#surroundings.users === "all",
      oomScoreAdjustMin: this.#surroundings.oomScoreAdjustMin,
      openFilesMax: this.#surroundings.openFilesMax,
      defaultProfile: this.#surroundings.defaultProfile,
      ...(security.seccomp.kind === "localhost" ? { seccompProfile: await readProfile(security.seccomp.path) } : {}),
    };
  }

  async release(directory: string): Promise<void> {
    await this.#images.unmountRoot(directory);
    await removeMappedPlaces(basename(directory));
    const volumes = join(directory, "volumes");
    if (existsSync(volumes)) for (const name of await readdir(volumes)) await this.#images.unmountRoot(join(volumes, name));
  }

  /**
   * In a network of its own a pod may use all ports, and `ping`, without root: images rely on it, since containerd and Docker let them. The kernel takes no groups
   * that the user of this process does not have.
   */
  #openSysctls({ config }: PodRecord): Readonly<Record<string, string>> {
    if (config.namespaces.network === "node") return {};
    const hasAllGroups = this.#surroundings.users === "all" && config.namespaces.users === undefined;
    return {
      "net.ipv4.ip_unprivileged_port_start": "0",
      ...(hasAllGroups ? { "net.ipv4.ping_group_range": "0 2147483647" } : {}),
    };
  }
  async #mounts(directory: string, mounts: readonly Mount[], users: OciUsers | undefined): Promise<readonly Mount[]> {
    const ready: Mount[] = [];
    for (const [i, mount] of mounts.entries()) {
      if (mount.isReadOnlyBelow && (!mount.isReadOnly || mount.propagation !== "private"))
        throw new CriError("invalid", `${mount.containerPath}: a recursive read-only mount must be read-only and private`);
      const place = { directory: join(directory, "volumes", `${i}`), users: await rootUsers(users, `${basename(directory)}-${i}`, mount) };
      const hostPath = mount.image === undefined ? mount.hostPath : await this.#mountImage(place, mount.image);
      // The runtime program needs a source; as other runtimes do, a missing one becomes a directory.
      if (!existsSync(hostPath)) await mkdir(hostPath, { recursive: true });
      refuseUnshared({ ...mount, hostPath });
      ready.push({ ...mount, hostPath });
    }
    return ready;
  }
  async #mountImage(
    { directory, users }: { readonly directory: string; readonly users: RootUsers | undefined },
    { ref, subPath }: NonNullable<Mount["image"]>,
  ): Promise<string> {
    const image = this.#images.find(ref);
    if (image === undefined) throw new CriError("notFound", `image ${JSON.stringify(ref)}: not found`);
    const root = await this.#images.mountRoot(image.layers, directory, users);
    const path = findInRoot(root, subPath);
    if (path === undefined) throw new CriError("invalid", `image ${JSON.stringify(ref)} has no ${JSON.stringify(subPath)}`);
    return path;
  }
}

/** Where the users of a pod find the files of an image: a container's root, or a volume. */
async function rootUsers(users: OciUsers | undefined, id: string, mount?: Mount): Promise<RootUsers | undefined> {
  if (users === undefined || (mount !== undefined && mount.image === undefined)) return undefined;
  const rootId = rootIdOf(users);
  return { namespace: users.namespace, rootId, place: await makeMappedPlace(id, rootId) };
}
interface SeenFiles {
  readonly podMounts: ContainerParts["podMounts"];
  readonly mounts: readonly Mount[];
}
/** The same files with owners that the pod's users know. */
async function seenBy(users: OciUsers, id: string, { podMounts, mounts }: SeenFiles): Promise<SeenFiles> {
  const isMapped = (mount: Mount): boolean => mount.isIdMapped === true && mount.image === undefined;
  const sources = [...podMounts.map(({ source }) => source), ...mounts.filter(isMapped).map(({ hostPath }) => hostPath)];
  const places = [...(await mountMapped(users, id, sources))];
  const next = (): string => places.shift() ?? "";
  return {
    podMounts: podMounts.map((mount) => ({ ...mount, source: next() })),
    mounts: mounts.map((mount) => (isMapped(mount) ? { ...mount, hostPath: next() } : mount)),
  };
}

/**
 * Creates the volumes that an image declares, even if no layer contains them. They are writable in a read-only root too, because a
 * separate mount has its own flags. For a privileged container they lie outside the root's overlay, since nested container engines mount
 * overlays there and the kernel does not allow one on another. Otherwise writes go to the root itself. The pod's mounts take precedence.
 */
function declaredVolumes(
  root: string,
  { directory, config, image }: NewContainer,
  users: OciUsers | undefined,
  podMounts: ContainerParts["podMounts"],
): ContainerParts["podMounts"] {
  const { readOnlyRoot, privileged } = config.security;
  const isOutside = privileged && users === undefined;
  const owner = users === undefined ? 0 : rootIdOf(users);
  // As in containerd, another mount at the same path replaces the volume. It may be a file, which cannot be mounted on a directory.
  const mounted = [...podMounts.map(({ path }) => path), ...config.mounts.map(({ containerPath }) => posix.resolve("/", containerPath))];
  const paths = image.config.volumes.map((path) => posix.resolve("/", path)).filter((path) => !mounted.includes(path));
  return paths.flatMap((path, i) => {
    const inRoot = makeInRoot(root, path, owner);
    // The resolved path decides, since images have links such as /run/shm to /dev/shm.
    const [topDirectory = ""] = relative(root, inRoot).split("/");
    if (topDirectory === "" || KERNEL_DIRECTORIES.has(topDirectory)) return [];
    if (isOutside) return [{ path, source: emptyLike(inRoot, join(directory, "declared", `${i}`)) }];
    return readOnlyRoot ? [{ path, source: inRoot }] : [];
  });
}
/** A directory with the owner and mode of another. One that has files stays where it is: they would have to be copied. */
function emptyLike(original: string, path: string): string {
  const existing = statSync(original);
  if (!existing.isDirectory() || readdirSync(original).length > 0) return original;
  mkdirSync(path, { recursive: true });
  chownSync(path, existing.uid, existing.gid);
  chmodSync(path, existing.mode & 0o7777);
  return path;
}

/** The files are the image's, so links in it must not lead to those of the machine. */
function readUserFiles(root: string): UserFiles {
  const read = (path: string): string => {
    const real = findInRoot(root, path);
    const isSmall = real !== undefined && statSync(real).isFile() && statSync(real).size <= USER_FILE_BYTES_MAX;
    return isSmall ? readFileSync(real, "utf8") : "";
  };
  return { passwd: read("etc/passwd"), group: read("etc/group") };
}

async function readProfile(path: string): Promise<unknown> {
  try {
    return JSON.parse(await readFile(path, "utf8"));
  } catch (error) {
    throw new CriError("invalid", `cannot load seccomp profile ${JSON.stringify(path)}`, { cause: error });
  }
}
