import type { Readable, Writable } from "node:stream";
import type { Bytes } from "../../../lib/base/index.ts";

/** Times are milliseconds since 1970; 0: not yet. */
export type TimeMs = number;
export type Labels = Readonly<Record<string, string>>;

// ---------------------------------------------------------------- pods

export interface PodIdentity {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  /** Grows with each sandbox that is made for the same pod. */
  readonly attempt: number;
}
export interface PortMapping {
  readonly protocol: "TCP" | "UDP" | "SCTP";
  readonly containerPort: number;
  readonly hostPort: number;
  readonly hostIp: string;
}
export interface DnsConfig {
  readonly servers: readonly string[];
  readonly searches: readonly string[];
  readonly options: readonly string[];
}
/** Whose namespace a container is in: its own, the pod's, the machine's, or that of another container (process namespaces alone). */
export type NamespaceMode = "container" | "pod" | "node" | { readonly target: string };
export interface Namespaces {
  readonly network: "pod" | "node";
  readonly pid: NamespaceMode;
  readonly ipc: "pod" | "node";
  /** undefined: the machine's. Otherwise ids of the container are mapped to these of the machine. */
  readonly users?: { readonly uids: readonly IdRange[]; readonly gids: readonly IdRange[] };
}
export interface IdRange {
  readonly hostId: number;
  readonly containerId: number;
  readonly length: number;
}

export interface PodSandboxConfig {
  readonly identity: PodIdentity;
  readonly hostname: string;
  /** Where the containers' `logPath` begin. */
  readonly logDirectory: string;
  readonly dns?: DnsConfig;
  readonly ports: readonly PortMapping[];
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly namespaces: Namespaces;
  readonly sysctls: Labels;
  /** Parent cgroup of all that runs in the pod; "" for none. */
  readonly cgroupParent: string;
  readonly security: Pick<
    SecurityContext,
    "privileged" | "runAsUser" | "runAsGroup" | "supplementalGroups" | "hasOnlyTheseGroups" | "seccomp" | "selinux"
  >;
  /** For runtimes that start a virtual machine for each pod: they cannot make it larger for every container. */
  readonly size?: PodSize;
}
export interface PodSize {
  /** What all containers may use together. */
  readonly containers: LinuxResources;
  /** What the pod's RuntimeClass adds for the runtime itself. */
  readonly overhead: LinuxResources;
}
export interface PodSandbox {
  readonly id: string;
  readonly identity: PodIdentity;
  readonly isReady: boolean;
  readonly createdMs: TimeMs;
  readonly labels: Labels;
  readonly annotations: Labels;
}
export interface PodSandboxStatus extends PodSandbox {
  /** The first is the pod's main one. Empty in the machine's network. */
  readonly ips: readonly string[];
  readonly namespaces: Namespaces;
}

// ---------------------------------------------------------------- containers

export interface Mount {
  readonly hostPath: string;
  readonly containerPath: string;
  readonly isReadOnly: boolean;
  /** Also what is mounted below it. */
  readonly isReadOnlyBelow?: boolean;
  readonly propagation: "private" | "hostToContainer" | "bidirectional";
  /** Gets the container's label where the machine has SELinux: no container could read it otherwise. */
  readonly isLabelled?: boolean;
  /** Owners are those that the pod's own users know. */
  readonly isIdMapped?: boolean;
  /** Instead of `hostPath`: the files of this image, or those below a path in it. */
  readonly image?: { readonly ref: string; readonly subPath: string };
}
export interface Device {
  readonly hostPath: string;
  readonly containerPath: string;
  /** Any of r, w and m. */
  readonly permissions: string;
}
export type SecurityProfile =
  { readonly kind: "runtimeDefault" } | { readonly kind: "unconfined" } | { readonly kind: "localhost"; readonly path: string };
export interface SecurityContext {
  readonly privileged: boolean;
  readonly addCapabilities: readonly string[];
  readonly dropCapabilities: readonly string[];
  /** undefined: the image's. */
  readonly runAsUser?: number;
  /** Instead of `runAsUser`: a name of the image's /etc/passwd. */
  readonly runAsUserName?: string;
  readonly runAsGroup?: number;
  readonly supplementalGroups: readonly number[];
  /** Without those that the image's /etc/group lists for the user. */
  readonly hasOnlyTheseGroups?: boolean;
  readonly readOnlyRoot: boolean;
  readonly noNewPrivileges: boolean;
  readonly maskedPaths: readonly string[];
  readonly readOnlyPaths: readonly string[];
  readonly seccomp: SecurityProfile;
  readonly apparmor: SecurityProfile;
  /** undefined: the runtime's own label, where the machine has SELinux. */
  readonly selinux?: SelinuxLabel;
}
export interface SelinuxLabel {
  readonly user: string;
  readonly role: string;
  readonly type: string;
  readonly level: string;
}
/** Zero: no limit. */
export interface LinuxResources {
  readonly cpuShares: number;
  readonly cpuQuotaMicros: number;
  readonly cpuPeriodMicros: number;
  readonly memoryLimitBytes: number;
  readonly swapLimitBytes: number;
  readonly oomScoreAdjust: number;
  readonly cpusetCpus: string;
  /** Nodes of memory, as `cpusetCpus` has processors. */
  readonly cpusetMemory?: string;
  readonly hugepageLimits: readonly { readonly pageSize: string; readonly limitBytes: number }[];
  /** Further files of cgroups v2 by name. */
  readonly unified: Labels;
}

export interface ContainerConfig {
  readonly name: string;
  readonly attempt: number;
  /** As the pod names it, and as the node knows it after a pull. */
  readonly image: { readonly requested: string; readonly ref: string };
  /** Empty: the image's. */
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly workingDirectory: string;
  readonly env: readonly (readonly [name: string, value: string])[];
  readonly mounts: readonly Mount[];
  readonly devices: readonly Device[];
  /** Names of the Container Device Interface, `vendor.com/class=device`: what stands for them is described on the machine. Absent: none. */
  readonly cdiDevices?: readonly string[];
  readonly labels: Labels;
  readonly annotations: Labels;
  /** Below the pod's `logDirectory`. */
  readonly logPath: string;
  readonly stdin: boolean;
  /** Standard input closes with the first client that leaves. */
  readonly stdinOnce: boolean;
  readonly tty: boolean;
  readonly namespaces: Namespaces;
  readonly resources: LinuxResources;
  readonly security: SecurityContext;
  /** "" : the image's, or SIGTERM. */
  readonly stopSignal: string;
}
export type ContainerState = "created" | "running" | "exited" | "unknown";
export interface Container {
  readonly id: string;
  readonly podSandboxId: string;
  readonly name: string;
  readonly attempt: number;
  readonly imageRef: string;
  /** As the image's own id; "" from runtimes that do not say it. */
  readonly imageId: string;
  readonly state: ContainerState;
  readonly createdMs: TimeMs;
  readonly labels: Labels;
  readonly annotations: Labels;
}
export interface ContainerStatus extends Container {
  readonly image: string;
  readonly startedMs: TimeMs;
  readonly finishedMs: TimeMs;
  readonly exitCode: number;
  /** "OOMKilled", "Error", "Completed", "StartError", ... */
  readonly reason: string;
  readonly message: string;
  readonly mounts: readonly Mount[];
  /** Absolute. */
  readonly logPath: string;
  readonly resources: LinuxResources | undefined;
  readonly user: { readonly uid: number; readonly gid: number; readonly supplementalGroups: readonly number[] } | undefined;
}

// ---------------------------------------------------------------- processes in containers

/** The streams of a process that runs beside others in a container, or of the container's own one. Those that are not wanted are undefined. */
export interface ProcessStreams {
  readonly stdin: Readable | undefined;
  readonly stdout: Writable | undefined;
  /** Undefined with a terminal: it has one output. */
  readonly stderr: Writable | undefined;
  readonly tty: boolean;
  /** The terminal has a size, or a new one. */
  onResize(listener: (size: { readonly width: number; readonly height: number }) => void): void;
  /** Aborts when the caller leaves: the streams end, but a process that does not notice it goes on. */
  readonly signal: AbortSignal;
}
export interface ExecResult {
  readonly exitCode: number;
  readonly stdout: Bytes;
  readonly stderr: Bytes;
}

// ---------------------------------------------------------------- usage, images, the runtime itself

export interface ContainerUsage {
  readonly id: string;
  readonly podSandboxId: string;
  readonly name: string;
  readonly atMs: TimeMs;
  readonly cpuNanos: number;
  readonly memoryWorkingSetBytes: number;
  readonly memoryRssBytes: number;
  readonly diskBytes: number;
  readonly inodes: number;
}
export interface Image {
  /** Digest of its configuration. */
  readonly id: string;
  readonly tags: readonly string[];
  readonly digests: readonly string[];
  readonly sizeBytes: number;
  /** A number, or a name that stands in the image's /etc/passwd. */
  readonly user: { readonly uid: number } | { readonly name: string } | undefined;
  readonly isPinned: boolean;
  /** Under the name that was asked for, it came from an archive and from no registry. Runtimes behind a socket do not say so. */
  readonly isImported?: boolean;
}
export interface RegistryCredentials {
  readonly username: string;
  readonly password: string;
  /** An identity token, which the runtime exchanges for access tokens. */
  readonly token: string;
  /** An access token, which the runtime sends to the registry as it is. */
  readonly registryToken?: string;
}
export interface FilesystemUsage {
  readonly path: string;
  readonly usedBytes: number;
  readonly usedInodes: number;
}
export interface RuntimeInfo {
  readonly name: string;
  readonly version: string;
  /** What it lacks to run pods, and to give them a network. */
  readonly conditions: readonly { readonly type: string; readonly isOk: boolean; readonly reason: string; readonly message: string }[];
  /** What makes the control groups of pods; `none`: there are none. */
  readonly cgroupDriver: "cgroupfs" | "systemd" | "none";
  /** Groups that an image's files name for a user can be left out. */
  readonly hasGroupPolicies: boolean;
  /** Ways to run pods that runtime classes can name; "" is the usual one. undefined: the runtime does not say. */
  readonly handlers?: readonly RuntimeHandler[];
}
export interface RuntimeHandler {
  readonly name: string;
  readonly recursiveReadOnlyMounts: boolean;
  readonly userNamespaces: boolean;
}
export interface ContainerEvent {
  readonly containerId: string;
  readonly kind: "created" | "started" | "stopped" | "deleted";
  readonly atMs: TimeMs;
  readonly podSandboxId: string;
}
