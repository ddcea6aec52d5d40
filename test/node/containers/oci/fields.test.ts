import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { toOciConfig } from "../../../../src/node/containers/oci/index.ts";
import type { ContainerConfig, Mount, PodSandboxConfig } from "../../../../src/node/cri/api/index.ts";
import { FULL_CONTAINER, FULL_MOUNT } from "../../cri/fields/samples.ts";
import { CONTAINER } from "../samples.ts";
import { PARTS } from "./parts.ts";

// What our runtime does with each field of a container.

const FILES = "src/node/containers/container-files.ts";
const USER = "src/node/containers/oci/user.ts";
const SUPERVISOR = "src/node/containers/conmon.ts";
const ANSWERS = "src/node/containers/answers.ts";
const CONTAINERS = "src/node/containers/containers.ts";
/** Fields that count before or after the runtime program's configuration is written, by the source that reads them. */
const ELSEWHERE: Readonly<Record<string, string>> = {
  name: ANSWERS,
  attempt: ANSWERS,
  labels: ANSWERS,
  annotations: ANSWERS,
  image: CONTAINERS,
  cdiDevices: CONTAINERS,
  stopSignal: CONTAINERS,
  logPath: SUPERVISOR,
  stdin: SUPERVISOR,
  stdinOnce: SUPERVISOR,
  devices: FILES,
  "mounts.isIdMapped": FILES,
  "mounts.image": FILES,
  "namespaces.ipc": "src/node/containers/pods.ts",
  "namespaces.network": "src/node/containers/pods.ts",
  "namespaces.pid": FILES,
  "namespaces.users": "src/node/containers/pods.ts",
  "security.runAsUser": USER,
  "security.runAsUserName": USER,
  "security.runAsGroup": USER,
  "security.supplementalGroups": USER,
  "security.hasOnlyTheseGroups": USER,
  "security.selinux": "src/node/containers/surroundings.ts",
};
const IGNORED: Readonly<Record<string, string>> = {
  "mounts.isLabelled": "containers have no SELinux labels here, and are refused where the machine needs them",
};

/** Fields of a pod, by the source that reads them. The compiler names one that is missing. */
const OF_PODS: Readonly<Record<Exclude<keyof PodSandboxConfig, keyof typeof IGNORED_OF_PODS>, string>> = {
  identity: ANSWERS,
  labels: ANSWERS,
  annotations: ANSWERS,
  hostname: "src/node/containers/pods.ts",
  dns: "src/node/containers/pods.ts",
  ports: "src/node/containers/pods.ts",
  namespaces: "src/node/containers/pods.ts",
  sysctls: "src/node/containers/oci/oci-config.ts",
  logDirectory: CONTAINERS,
  cgroupParent: "src/node/containers/cgroup-paths.ts",
};
const IGNORED_OF_PODS = {
  security: "a pod has no process of its own, or one that can do nothing; each container says what it may do",
  size: "no machine is started for a pod, and its control group has its limits",
} as const;

const ORDINARY: ContainerConfig = {
  ...CONTAINER,
  command: ["x"],
  security: { ...CONTAINER.security, maskedPaths: [], readOnlyPaths: [] },
};
const MOUNT: Mount = { hostPath: "/files", containerPath: "/data", isReadOnly: false, propagation: "private" };
const textOf = (container: ContainerConfig): string => JSON.stringify(toOciConfig({ ...PARTS, container }));

/** An ordinary container with one field of the full one, by the field's path. */
function variants(): readonly (readonly [path: string, container: ContainerConfig])[] {
  const { mounts: _, security, resources, namespaces, ...plain } = FULL_CONTAINER;
  const each = (object: object): readonly (readonly [string, unknown])[] => Object.entries(object);
  return [
    ...each(plain).map(([name, value]) => [name, { ...ORDINARY, [name]: value }] as const),
    ...each({ security, resources, namespaces }).flatMap(([part, full]) =>
      each(full as object).map(([name, value]) => {
        const own = { ...ORDINARY[part as "security"], [name]: value };
        return [`${part}.${name}`, { ...ORDINARY, [part]: own }] as const;
      }),
    ),
    ...each(FULL_MOUNT).map(([name, value]) => [`mounts.${name}`, { ...ORDINARY, mounts: [{ ...MOUNT, [name]: value }] }] as const),
  ];
}

test("each field of a container changes its configuration, or is read elsewhere, or there is a reason why not", () => {
  const plain = [textOf(ORDINARY), textOf({ ...ORDINARY, mounts: [MOUNT] })];
  const without = variants().flatMap(([path, container]) => (plain.includes(textOf(container)) ? [path] : []));
  expect(without.sort()).toEqual([...Object.keys(ELSEWHERE), ...Object.keys(IGNORED)].sort());
});

test.each([...Object.entries(ELSEWHERE), ...Object.entries(OF_PODS)])("%s is read in %s", (path, source) => {
  expect(readFileSync(source, "utf8")).toMatch(new RegExp(`\\b${path.split(".").at(-1)}\\b`));
});
