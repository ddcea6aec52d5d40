import type { ContainerConfig, Mount, PodSandboxConfig } from "../../../../src/node/cri/api/index.ts";
import { CONTAINER, POD } from "../../containers/samples.ts";

/** With all that may be left out: a new field has to get a value here. */
type Full<T> = T extends string | number | boolean | readonly unknown[]
  ? T
  : { readonly [Field in keyof T]-?: Full<Exclude<T[Field], undefined>> };

const ids = [{ hostId: 100_000, containerId: 1, length: 65_536 }];
const namespaces = { network: "node", pid: { target: "c1" }, ipc: "node", users: { uids: ids, gids: ids } } as const;
const profile = { kind: "localhost", path: "/profile" } as const;
const selinux = { user: "u", role: "r", type: "t", level: "s0" };
const resources: Full<ContainerConfig["resources"]> = {
  cpuShares: 2,
  cpuQuotaMicros: 1_000,
  cpuPeriodMicros: 100_000,
  memoryLimitBytes: 2 ** 40,
  swapLimitBytes: 2 ** 40,
  oomScoreAdjust: -997,
  cpusetCpus: "0-1",
  cpusetMemory: "0",
  hugepageLimits: [{ pageSize: "2MB", limitBytes: 2 ** 21 }],
  unified: { "memory.high": "1" },
};
const common = {
  privileged: true,
  runAsUser: 7,
  runAsGroup: 8,
  supplementalGroups: [9],
  hasOnlyTheseGroups: true,
  seccomp: profile,
  selinux,
};

export const FULL_POD: Full<PodSandboxConfig> = {
  identity: { name: "web", namespace: "default", uid: "u-1", attempt: 1 },
  hostname: "web",
  logDirectory: "/logs",
  dns: { servers: ["192.0.2.1"], searches: ["example.com"], options: ["ndots:5"] },
  ports: [{ protocol: "UDP", containerPort: 53, hostPort: 5_353, hostIp: "127.0.0.1" }],
  labels: POD.labels,
  annotations: POD.annotations,
  namespaces,
  sysctls: { "net.core.somaxconn": "10" },
  cgroupParent: "/kubepods/pod1",
  security: common,
  size: { containers: resources, overhead: resources },
};

export const FULL_MOUNT: Full<Mount> = {
  hostPath: "/a",
  containerPath: "/b",
  isReadOnly: true,
  isReadOnlyBelow: true,
  isLabelled: true,
  isIdMapped: true,
  propagation: "bidirectional",
  image: { ref: "x", subPath: "y" },
};
const { runAsUserName, ...security }: Full<ContainerConfig["security"]> = {
  ...common,
  runAsUserName: "web",
  addCapabilities: ["NET_ADMIN"],
  dropCapabilities: ["ALL"],
  readOnlyRoot: true,
  noNewPrivileges: true,
  maskedPaths: ["/proc/kcore"],
  readOnlyPaths: ["/proc/sys"],
  apparmor: profile,
};
export const FULL_CONTAINER: Full<ContainerConfig> = {
  name: "main",
  attempt: 1,
  image: { requested: "test:1", ref: "sha256:1" },
  command: ["a", ""],
  args: ["b"],
  workingDirectory: "/work",
  env: [["A", "b=c"]],
  mounts: [FULL_MOUNT],
  devices: [{ hostPath: "/dev/fuse", containerPath: "/dev/fuse", permissions: "rw" }],
  cdiDevices: ["vendor.example/gpu=0"],
  labels: { a: "b" },
  annotations: { c: "d" },
  logPath: "main/0.log",
  stdin: true,
  stdinOnce: true,
  tty: true,
  namespaces,
  resources,
  security: { ...security, runAsUserName },
  stopSignal: "SIGRTMIN+3",
};
const { runAsUser: _, ...named } = security;
/** A user has a number or a name. */
export const FULL_CONTAINERS: readonly ContainerConfig[] = [
  { ...FULL_CONTAINER, security },
  { ...CONTAINER, security: { ...named, runAsUserName } },
];
