import { describe, expect, test } from "vitest";
import { ContainerConfig, PodSandboxConfig } from "../../../../src/lib/wire/gen/cri-runtime.ts";
import { Reader } from "../../../../src/lib/wire/index.ts";
import { containerConfig, sandboxConfig } from "../../../../src/node/cri/client/requests.ts";
import { containerConfigOf, podConfigOf } from "../../../../src/node/cri/server/configs.ts";
import { changed, decode, encode, fullMessage, type Message, pathsOf, valueAt } from "./messages.ts";
import { FULL_CONTAINERS, FULL_POD } from "./samples.ts";

// What kubelets ask of runtimes: our node as a client of containerd, and our runtime as a server of any kubelet.

/** By paths; what is in such a field is not asked about. */
type Reasons = Readonly<Record<string, string>>;
const OLDER = "runtimes since containerd 1.6 take the field that replaced it";
const POD = "it is the pod's, which is 0 and takes no byte";
const SECURITY = "linux.securityContext";

/** Fields that our node sends to no runtime. */
const NOT_SENT: Readonly<Record<string, Reasons>> = {
  PodSandboxConfig: {
    [`${SECURITY}.readonlyRootfs`]: "kubelets leave it to the runtime: only its own process runs in a sandbox",
    [`${SECURITY}.apparmor`]: "the same",
    [`${SECURITY}.seccompProfilePath`]: OLDER,
    [`${SECURITY}.namespaceOptions.usernsOptions.mode`]: POD,
  },
  ContainerConfig: {
    "image.annotations": "kubelets have none for an image",
    "image.runtimeHandler": "for nodes that keep other images for other handlers, which Kubernetes has in alpha",
    "image.imageRef": "runtimes answer it, in a container's status",
    "mounts.image.annotations": "kubelets have none for an image",
    "mounts.image.userSpecifiedImage": "the image of a volume is on the node already",
    "mounts.image.runtimeHandler": "as for the container's image",
    "mounts.image.imageRef": "as for the container's image",
    [`${SECURITY}.capabilities.addAmbientCapabilities`]: "no field of a pod asks for them",
    [`${SECURITY}.apparmorProfile`]: OLDER,
    [`${SECURITY}.seccompProfilePath`]: OLDER,
    [`${SECURITY}.namespaceOptions.usernsOptions.mode`]: POD,
  },
};

/** Fields that our runtime takes and does nothing with. */
const NOT_READ: Readonly<Record<string, Reasons>> = {
  PodSandboxConfig: {
    [`${SECURITY}.readonlyRootfs`]: "a sandbox has no process of its own, or one in an empty root",
    [`${SECURITY}.apparmor`]: "the same",
  },
  ContainerConfig: {
    "image.annotations": "images are found by their name or id alone, by containerd too",
    "image.runtimeHandler": "there is one store of images for all handlers",
    "image.imageRef": "runtimes answer it, in a container's status",
    "mounts.image.annotations": "as for the container's image",
    "mounts.image.userSpecifiedImage": "as for the container's image",
    "mounts.image.runtimeHandler": "as for the container's image",
    "mounts.image.imageRef": "as for the container's image",
    [`${SECURITY}.capabilities.addAmbientCapabilities`]:
      "containerd gives none either: what they mean for users other than root is not settled",
  },
};

const isIn = (reasons: Reasons, path: string): boolean =>
  Object.keys(reasons).some((field) => path === field || path.startsWith(`${field}.`));

const SENT: Readonly<Record<string, readonly Message[]>> = {
  PodSandboxConfig: [decode("PodSandboxConfig", PodSandboxConfig.encode(sandboxConfig(FULL_POD)).finish())],
  ContainerConfig: FULL_CONTAINERS.map((one) => decode("ContainerConfig", ContainerConfig.encode(containerConfig(one)).finish())),
};

describe.each(Object.keys(SENT))("%s", (type) => {
  const paths = pathsOf(type);
  test("our node sends each field, or there is a reason why not", () => {
    const missing = paths.filter((path) => !SENT[type]?.some((message) => valueAt(message, path) !== undefined));
    expect(missing).toEqual(paths.filter((path) => isIn(NOT_SENT[type] ?? {}, path)));
  });

  test("our runtime reads each field, or there is a reason why not", () => {
    const ignored = paths.filter((path) => !FULL_MESSAGES[type]?.some((message) => isRead(type, message, path)));
    expect(ignored).toEqual(paths.filter((path) => isIn(NOT_READ[type] ?? {}, path)));
  });
});

/** Numbers of Localhost, TARGET and POD; names of profiles as older clients write them. */
const VALUES = { profileType: 2, pid: 3, mode: 0, seccompProfilePath: "runtime/default", apparmorProfile: "unconfined" };
const withoutThose = (message: Message, ...paths: readonly string[]): Message =>
  paths.reduce((rest, path) => changed(rest, path, undefined), message);
const fullContainer = fullMessage("ContainerConfig", VALUES);
const fullPod = fullMessage("PodSandboxConfig", VALUES);
/** Some fields count only where others are missing. */
const FULL_MESSAGES: Readonly<Record<string, readonly Message[]>> = {
  PodSandboxConfig: [fullPod, withoutThose(fullPod, `${SECURITY}.seccomp`)],
  ContainerConfig: [
    fullContainer,
    withoutThose(fullContainer, `${SECURITY}.seccomp`, `${SECURITY}.apparmor`, `${SECURITY}.runAsUsername`, "image.userSpecifiedImage"),
  ],
};

/** Without the field, or with another value, the runtime is asked for something else, or refuses. */
function isRead(type: string, message: Message, path: string): boolean {
  const before = readAs(type, message);
  const value = valueAt(message, path);
  const others = typeof value === "number" ? [undefined, value + 1, 2] : [undefined];
  return others.some((other) => readAs(type, changed(message, path, other)) !== before);
}
function readAs(type: string, message: Message): string {
  const reader = Reader.create(encode(type, message));
  try {
    return JSON.stringify(
      type === "ContainerConfig" ? containerConfigOf(ContainerConfig.decode(reader)) : podConfigOf(PodSandboxConfig.decode(reader)),
    );
  } catch (error) {
    return String(error);
  }
}
