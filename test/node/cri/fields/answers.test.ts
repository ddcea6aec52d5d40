import { expect, test } from "vitest";
import * as messages from "../../../../src/lib/wire/gen/cri-runtime.ts";
import { Reader } from "../../../../src/lib/wire/index.ts";
import type { Container, ContainerStatus, ContainerUsage, Image, PodSandboxStatus } from "../../../../src/node/cri/api/index.ts";
import { containerOf, containerStatusOf, imageOf, sandboxStatusOf, usageOf } from "../../../../src/node/cri/client/answers.ts";
import {
  containerMessage,
  containerStatusMessage,
  imageMessage,
  podStatusMessage,
  usageMessage,
} from "../../../../src/node/cri/server/answers.ts";
import { decode, pathsOf, valueAt } from "./messages.ts";
import { FULL_CONTAINER, FULL_MOUNT, FULL_POD } from "./samples.ts";

// What our runtime answers to any kubelet, and what our node reads of such an answer.

const labels = { a: "b" };
const POD: PodSandboxStatus = {
  ...{ id: "p", identity: FULL_POD.identity, isReady: false, createdMs: 5, labels, annotations: labels },
  ips: ["192.0.2.1", "2001:db8::1"],
  namespaces: FULL_POD.namespaces,
};
const CONTAINER: Container = {
  ...{ id: "c", podSandboxId: "p", name: "main", attempt: 1, imageRef: "r", imageId: "i", state: "exited", createdMs: 5 },
  labels,
  annotations: labels,
};
const STATUS: ContainerStatus = {
  ...{ ...CONTAINER, podSandboxId: "", image: "web:1", startedMs: 6, finishedMs: 7, exitCode: 3, reason: "Error", message: "m" },
  mounts: [{ ...FULL_MOUNT, isIdMapped: false }],
  logPath: "/log",
  resources: FULL_CONTAINER.resources,
  user: { uid: 1, gid: 2, supplementalGroups: [3] },
};
const USAGE: ContainerUsage = {
  ...{ id: "c", podSandboxId: "", name: "main", atMs: 5, cpuNanos: 6 },
  ...{ memoryWorkingSetBytes: 7, memoryRssBytes: 8, diskBytes: 9, inodes: 10 },
};
const IMAGE: Image = { id: "i", tags: ["a"], digests: ["d"], sizeBytes: 5, user: { uid: 6 }, isPinned: true };

const HANDLER = "there is one way to run pods";
/** Of images that a container names. */
const nameAlone = (path: string): Readonly<Record<string, string>> =>
  Object.fromEntries(
    ["annotations", "userSpecifiedImage", "runtimeHandler", "imageRef"].map((name) => [`${path}.${name}`, "kubelets read the name alone"]),
  );
/** Fields that our runtime leaves empty. */
const EMPTY: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  PodSandboxStatus: { runtimeHandler: HANDLER, "linux.namespaces.options.usernsOptions.mode": "it is the pod's, which is 0" },
  Container: nameAlone("image"),
  ContainerStatus: {
    ...nameAlone("image"),
    ...nameAlone("mounts.image"),
    "mounts.uidMappings": "the pod's status has them",
    "mounts.gidMappings": "the pod's status has them",
  },
  ContainerStats: {
    "memory.availableBytes": "kubelets take the limit less what is used",
    "memory.usageBytes": "kubelets count without the kernel's caches",
    "writableLayer.fsId": "that of all images",
  },
  Image: { username: "a user has a number or a name", spec: "for nodes that keep other images for other handlers" },
};

test.each([
  ["PodSandboxStatus", messages.PodSandboxStatus, podStatusMessage(POD), sandboxStatusOf, POD],
  ["Container", messages.Container, containerMessage(CONTAINER), containerOf, CONTAINER],
  ["ContainerStatus", messages.ContainerStatus, containerStatusMessage(STATUS), containerStatusOf, STATUS],
  ["ContainerStats", messages.ContainerStats, usageMessage(USAGE, CONTAINER), usageOf, USAGE],
  ["Image", messages.Image, imageMessage(IMAGE), imageOf, IMAGE],
] as const)("%s has each field, or there is a reason why not, and our node reads all that it uses", (type, codec, message, read, value) => {
  const bytes = codec.encode(message as never).finish();
  const paths = pathsOf(type);
  const sent = decode(type, bytes);
  const isEmpty = (path: string): boolean => Object.keys(EMPTY[type] ?? {}).some((one) => path === one || path.startsWith(`${one}.`));
  expect(paths.filter((path) => valueAt(sent, path) === undefined)).toEqual(paths.filter(isEmpty));
  expect(read(codec.decode(Reader.create(bytes)) as never)).toMatchObject(
    JSON.parse(JSON.stringify(value, (key, one) => (key === "isIdMapped" ? undefined : one))),
  );
});
