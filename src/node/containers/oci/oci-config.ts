import type { ContainerConfig, Mount, PodSandboxConfig } from "../../cri/api/index.ts";
import type { ImageConfig } from "../../images/format/index.ts";
import { capabilitiesOf } from "./capabilities.ts";
import { openFilesLimit } from "./open-files.ts";
import { toOciResources } from "./resources.ts";
import { defaultSeccomp } from "./seccomp.ts";
import type { OciConfig, OciDevice, OciDeviceRule, OciLinux, OciMount, OciNamespace, OciProcess, OciUser } from "./types.ts";
import { mappingsOf, type OciUsers, userNamespace } from "./users.ts";

/** What a container is made of, besides what its pod says. */
export interface ContainerParts {
  readonly container: ContainerConfig;
  readonly pod: PodSandboxConfig;
  readonly image: ImageConfig;
  readonly user: OciUser;
  /** Directory of its files. */
  readonly root: string;
  /** Files of the pod's namespaces. `network`, `ipc` and `uts` undefined: the machine's; `pid` undefined: a new one. */
  readonly namespaces: { readonly network?: string; readonly ipc?: string; readonly uts?: string; readonly pid?: string };
  /** undefined: those of this process. */
  readonly users?: OciUsers;
  /** Files and directories of the pod, by their paths in the container. */
  readonly podMounts: readonly { readonly path: string; readonly source: string }[];
  /** undefined: this process may not make cgroups, so there are no limits. */
  readonly cgroupPath: string | undefined;
  /** Version 2 shows the whole machine's groups otherwise, and programs do not find their own limits. */
  readonly seesOwnCgroupAlone: boolean;
  /** Requested ones; for privileged containers all of the machine. */
  readonly devices: readonly OciDevice[];
  readonly architecture: string;
  /** Without their prefix. */
  readonly possibleCapabilities: readonly string[];
  /** There is no other user or group than 0, so terminals belong to that one and not to `tty`. */
  readonly hasOneUser: boolean;
  /** False in a user namespace, which may mount the kernel's file systems for its own processes and queues alone. */
  readonly mountsMachineState: boolean;
  /** The lowest that this process may set. */
  readonly oomScoreAdjustMin: number;
  /** The most files that this process can let another one open. */
  readonly openFilesMax: number;
  /** AppArmor's, for containers that name none. undefined: there is none. */
  readonly defaultProfile: string | undefined;
  /** Content of a `localhost` profile. */
  readonly seccompProfile?: unknown;
}

const DEFAULT_PATH = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

export class NoCommandError extends Error {
  override readonly name = "NoCommandError";
}

export function toOciConfig(parts: ContainerParts): OciConfig {
  const { container, pod, namespaces } = parts;
  const capabilities = capabilitiesOf(container.security, parts.possibleCapabilities);
  return {
    ociVersion: "1.0.2",
    ...(namespaces.uts === undefined ? {} : { hostname: pod.hostname }),
    process: toProcess(parts, capabilities),
    root: { path: parts.root, readonly: container.security.readOnlyRoot },
    mounts: toMounts(parts),
    linux: toLinux(parts, capabilities),
  };
}

/** A process of `exec`: the container's own, with another command. */
export const toExecProcess = (own: OciProcess, command: readonly string[], terminal: boolean): OciProcess => ({
  ...own,
  args: command,
  terminal,
  env: terminal && !own.env.some((one) => one.startsWith("TERM=")) ? [...own.env, "TERM=xterm"] : own.env,
});

function toProcess(parts: ContainerParts, capabilities: readonly string[]): OciProcess {
  const { container, pod, image, user, oomScoreAdjustMin, openFilesMax } = parts;
  const { security, resources, tty } = container;
  const profile = apparmorOf(parts);
  return {
    terminal: tty,
    user,
    args: argumentsOf(container, image),
    env: environmentOf(container, image, pod.hostname),
    cwd: [container.workingDirectory, image.workingDirectory, "/"].find((path) => path !== "") ?? "/",
    capabilities: { bounding: capabilities, effective: capabilities, permitted: capabilities },
    noNewPrivileges: security.noNewPrivileges,
    oomScoreAdj: Math.max(resources.oomScoreAdjust, oomScoreAdjustMin),
    ...(profile === undefined ? {} : { apparmorProfile: profile }),
    rlimits: [openFilesLimit(openFilesMax)],
  };
}

function apparmorOf({ container, defaultProfile }: ContainerParts): string | undefined {
  const { privileged, apparmor } = container.security;
  if (apparmor.kind === "localhost") return apparmor.path;
  return apparmor.kind === "runtimeDefault" && !privileged ? defaultProfile : undefined;
}

/** A command replaces the image's entry point and its arguments, arguments replace the image's arguments alone. */
function argumentsOf({ command, args }: ContainerConfig, image: ImageConfig): readonly string[] {
  const own = args.length > 0 || command.length > 0 ? args : image.command;
  const all = [...(command.length > 0 ? command : image.entrypoint), ...own];
  if (all.length === 0) throw new NoCommandError("no command specified");
  return all;
}

/** Later definitions replace earlier ones, in their places. A name alone takes the variable away, as with containerd. */
function environmentOf({ env, tty }: ContainerConfig, image: ImageConfig, hostname: string): readonly string[] {
  const defaults = [DEFAULT_PATH, `HOSTNAME=${hostname}`, ...(tty ? ["TERM=xterm"] : [])];
  const all = [...defaults, ...image.env, ...env.map(([name, value]) => `${name}=${value}`)];
  return [...new Map(all.map((one) => [one.split("=", 1)[0], one])).values()].filter((one) => one.includes("="));
}

function toMounts({ container, podMounts, hasOneUser, mountsMachineState }: ContainerParts): readonly OciMount[] {
  const access = container.security.privileged ? "rw" : "ro";
  const own = new Set(container.mounts.map(({ containerPath }) => containerPath));
  const ofPod = podMounts.filter(({ path }) => !own.has(path));
  const isForeign = (namespace: "pid" | "ipc"): boolean => container.namespaces[namespace] === "node" && !mountsMachineState;
  return [
    isForeign("pid") ? MACHINE_PROCESSES : special("/proc", "proc", "nosuid", "noexec", "nodev"),
    { ...special("/dev", "tmpfs", "nosuid", "strictatime", "mode=755", "size=65536k") },
    special("/dev/pts", "devpts", "nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620", ...(hasOneUser ? [] : ["gid=5"])),
    ...(isForeign("ipc") ? [] : [special("/dev/mqueue", "mqueue", "nosuid", "noexec", "nodev")]),
    special("/sys", "sysfs", "nosuid", "noexec", "nodev", access),
    special("/sys/fs/cgroup", "cgroup", "nosuid", "noexec", "nodev", "relatime", access),
    ...ofPod.map(({ path, source }) => ({ destination: path, type: "bind", source, options: ["rbind", "rprivate", "rw"] })),
    // Those above come first, so that none covers another that lies inside of it.
    ...container.mounts.map(toBind).sort((a, b) => depthOf(a) - depthOf(b)),
  ];
}
const special = (destination: string, type: string, ...options: readonly string[]): OciMount => ({
  destination,
  type,
  source: type,
  options,
});
const MACHINE_PROCESSES: OciMount = {
  destination: "/proc",
  type: "bind",
  source: "/proc",
  options: ["rbind", "rprivate", "nosuid", "noexec", "nodev"],
};
const depthOf = ({ destination }: OciMount): number => destination.split("/").filter((part) => part !== "").length;
const PROPAGATION = { private: "rprivate", hostToContainer: "rslave", bidirectional: "rshared" } as const;
const toBind = ({ containerPath, hostPath, isReadOnly, isReadOnlyBelow, propagation }: Mount): OciMount => ({
  destination: containerPath,
  type: "bind",
  source: hostPath,
  options: ["rbind", PROPAGATION[propagation], isReadOnlyBelow ? "rro" : isReadOnly ? "ro" : "rw"],
});

function toLinux(parts: ContainerParts, capabilities: readonly string[]): OciLinux {
  const { container, pod, cgroupPath, devices } = parts;
  const { privileged, maskedPaths, readOnlyPaths } = container.security;
  const seccomp = seccompOf(parts, capabilities);
  const isShared = container.mounts.some(({ propagation }) => propagation === "bidirectional");
  const followsHost = container.mounts.some(({ propagation }) => propagation === "hostToContainer");
  return {
    ...mappingsOf(parts.users),
    namespaces: toNamespaces(parts),
    ...(cgroupPath === undefined ? {} : { cgroupsPath: cgroupPath, resources: toOciResources(container.resources, deviceRules(parts)) }),
    devices,
    sysctl: pod.sysctls,
    maskedPaths: privileged ? [] : maskedPaths,
    readonlyPaths: privileged ? [] : readOnlyPaths,
    rootfsPropagation: isShared ? "shared" : followsHost ? "slave" : "private",
    ...(seccomp === undefined ? {} : { seccomp }),
  };
}

function toNamespaces({ container, namespaces, users, seesOwnCgroupAlone }: ContainerParts): readonly OciNamespace[] {
  const shared = (type: OciNamespace["type"], path: string | undefined): OciNamespace[] => (path === undefined ? [] : [{ type, path }]);
  const isOfNode = container.namespaces.pid === "node";
  return [
    { type: "mount" },
    ...(seesOwnCgroupAlone ? [{ type: "cgroup" as const }] : []),
    ...userNamespace(users),
    ...shared("network", namespaces.network),
    ...shared("ipc", namespaces.ipc),
    ...shared("uts", namespaces.uts),
    ...(isOfNode ? [] : [{ type: "pid" as const, ...(namespaces.pid === undefined ? {} : { path: namespaces.pid }) }]),
  ];
}

/** The usual ones (null, zero, random, ...) are always added by the runtime program. */
function deviceRules({ container, devices }: ContainerParts): readonly OciDeviceRule[] {
  if (container.security.privileged) return [{ allow: true, access: "rwm" }];
  const accessOf = (path: string): string => container.devices.find(({ containerPath }) => containerPath === path)?.permissions || "rwm";
  const requested = devices.map(({ path, type, major, minor }) => ({ allow: true, access: accessOf(path), type, major, minor }));
  return [{ allow: false, access: "rwm" }, ...requested];
}

function seccompOf({ container, architecture, seccompProfile }: ContainerParts, capabilities: readonly string[]): unknown {
  const { privileged, seccomp } = container.security;
  if (privileged || seccomp.kind === "unconfined") return undefined;
  return seccomp.kind === "runtimeDefault" ? defaultSeccomp(capabilities, architecture) : seccompProfile;
}
