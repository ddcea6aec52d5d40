import { chmod, mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, isAbsolute } from "node:path";
import type { Container, EphemeralContainer, Pod } from "../../../kube/api/index.ts";
import { utf8Text } from "../../../lib/base/index.ts";
import type { ContainerConfig, Device, Image, Mount, Namespaces } from "../../cri/api/index.ts";
import type { DeviceParts } from "../../devices/index.ts";
import {
  ConfigError,
  type Data,
  environmentOf,
  expand,
  hostNamesOf,
  hostsFile,
  refuseRoot,
  resourcesOf,
  type Sources,
  securityOf,
  serviceVariables,
  type Variables,
} from "../config/index.ts";
import { logName } from "../log-folders/index.ts";
import type { ContainerRun, ObservedSandbox } from "../plan/index.ts";
import { isReadOnly, PodObjects, type PodVolumes } from "../volumes/index.ts";
import type { NodeContext } from "./context.ts";
import { hostsPath, messageFile } from "./folders.ts";
import { LABELS, podLabels, runAnnotations } from "./labels.ts";
import { isReadOnlyBelow } from "./read-only-below.ts";
import { podNamespaces } from "./user-ranges.ts";

export interface Starting {
  readonly pod: Pod;
  readonly container: Container | EphemeralContainer;
  readonly attempt: number;
  readonly crashes: number;
  readonly isWithAll: boolean;
  readonly knownAllMs: number | undefined;
  readonly sandbox: ObservedSandbox;
  readonly runs: ReadonlyMap<string, readonly ContainerRun[]>;
  readonly volumes: PodVolumes;
}

/** What is on the node already: the container's image, and those of volumes by the volume's name. */
export interface StartingImages {
  readonly image: Image;
  readonly volumeImages: ReadonlyMap<string, string>;
}

/** A container as the runtime is to make it. Rejects with a ConfigError where the pod asks for what is not there. */
export async function containerConfig(context: NodeContext, starting: Starting, images: StartingImages): Promise<ContainerConfig> {
  const { image } = images;
  const { pod, container, attempt, crashes, isWithAll, knownAllMs } = starting;
  refuseRoot(pod, container, image.user);
  const variables = await variablesOf(context, starting);
  const lookUp = (name: string): string | undefined => variables.get(name);
  const mounts = await mountsOf(context, starting, variables, images);
  const parts = await context.devices.partsFor(pod, container.name);
  const given = parts.flatMap(({ envs }) => envs).filter(({ key }) => !variables.has(key));
  const isIdMapped = pod.spec.hostUsers === false;
  const notes = { attempt, crashes, isWithAll, knownAllMs, image: container.image ?? "" };
  return {
    name: container.name,
    attempt,
    image: { requested: container.image ?? "", ref: image.id },
    command: (container.command ?? []).map((word) => expand(word, lookUp)),
    args: (container.args ?? []).map((word) => expand(word, lookUp)),
    workingDirectory: container.workingDir ?? "",
    env: [...given.map(({ key, value }) => [key, value] as const), ...variables],
    mounts: [...parts.flatMap(deviceMounts), ...mounts].map((mount) => (isIdMapped ? { ...mount, isIdMapped } : mount)),
    devices: [...parts.flatMap(({ devices }) => devices), ...(await blockDevices(starting))],
    cdiDevices: [
      ...parts.flatMap(({ cdiDevices = [] }) => cdiDevices.map(({ name }) => name)),
      ...context.claimDevices.cdiIdsFor(pod, container),
    ],
    labels: { ...podLabels(pod, context.nodeName), [LABELS.container]: container.name },
    annotations: {
      ...Object.fromEntries(parts.flatMap((part) => part.annotations.map(({ key, value }) => [key, value]))),
      ...runAnnotations(notes),
    },
    logPath: logName(container.name, attempt),
    stdin: container.stdin === true,
    stdinOnce: container.stdinOnce === true,
    tty: container.tty === true,
    namespaces: namespacesFor(context, starting),
    resources: resourcesOf(pod, container, context.limitFacts),
    security: securityOf(pod, container, { user: image.user, seccomp: context.seccomp }),
    stopSignal: container.lifecycle?.stopSignal ?? "",
  };
}

const deviceMounts = ({ mounts }: DeviceParts): readonly Mount[] =>
  mounts.map(({ hostPath, containerPath, readOnly }) => ({ hostPath, containerPath, isReadOnly: readOnly, propagation: "private" }));

function blockDevices({ pod, container, volumes }: Starting): Promise<readonly Device[]> {
  const devices = (container.volumeDevices ?? []).map(async ({ name, devicePath }): Promise<Device> => {
    const isFixed = pod.spec.volumes?.some((volume) => volume.name === name && isReadOnly(volume)) === true;
    return { hostPath: await volumes.pathOf(name), containerPath: devicePath, permissions: isFixed ? "r" : "rwm" };
  });
  return Promise.all(devices);
}

/** A container for debugging may see the processes of another one. */
function namespacesFor({ root }: NodeContext, { pod, container, runs }: Starting): Namespaces {
  const target = "targetContainerName" in container ? runs.get(container.targetContainerName ?? "")?.[0] : undefined;
  const namespaces = podNamespaces(root, pod);
  return target === undefined ? namespaces : { ...namespaces, pid: { target: target.id } };
}

async function variablesOf(context: NodeContext, { pod, container, sandbox, volumes }: Starting): Promise<Variables> {
  const objects = new PodObjects(context.client, pod);
  const { env = [], envFrom = [] } = container;
  const refs = [...env.map(({ valueFrom }) => valueFrom?.configMapKeyRef), ...envFrom.map((from) => from.configMapRef)];
  const secretRefs = [...env.map(({ valueFrom }) => valueFrom?.secretKeyRef), ...envFrom.map((from) => from.secretRef)];
  await objects.load(
    "configMap",
    refs.flatMap((ref) => (ref === undefined ? [] : [ref.name])),
  );
  await objects.load(
    "secret",
    secretRefs.flatMap((ref) => (ref === undefined ? [] : [ref.name])),
  );
  const files = new Map<string, { readonly path: string; readonly text: string | undefined }>();
  for (const { fileKeyRef } of env.flatMap(({ valueFrom }) => valueFrom ?? [])) {
    if (fileKeyRef === undefined) continue;
    const path = `${await volumes.pathOf(fileKeyRef.volumeName)}/${fileKeyRef.path}`;
    const bytes = await volumes.readKeyFile(fileKeyRef.volumeName, fileKeyRef.path);
    files.set(`${fileKeyRef.volumeName}/${fileKeyRef.path}`, { path, text: bytes?.toString("utf8") });
  }
  const sources: Sources = {
    configMap: (name) => texts(objects.configMap(name)),
    secret: (name) => texts(objects.secret(name)),
    file: (volume, path) => files.get(`${volume}/${path}`) ?? { path, text: undefined },
  };
  const node = { hostIps: context.hostIps(), podIps: ipsOf(context, pod, sandbox), allocatable: context.allocatable() };
  return environmentOf(pod, container, { node, sources, services: serviceVariables(pod, context.services()) });
}
const texts = (data: Data | undefined): Readonly<Record<string, string>> | undefined =>
  data && Object.fromEntries([...data].map(([key, bytes]) => [key, utf8Text(bytes)]));
export const ipsOf = ({ hostIps }: Pick<NodeContext, "hostIps">, pod: Pod, sandbox: ObservedSandbox): readonly string[] =>
  pod.spec.hostNetwork ? hostIps() : sandbox.ips;

const PROPAGATIONS = { None: "private", HostToContainer: "hostToContainer", Bidirectional: "bidirectional" } as const;

async function mountsOf(
  context: NodeContext,
  starting: Starting,
  variables: Variables,
  { volumeImages }: StartingImages,
): Promise<readonly Mount[]> {
  const { pod, container, attempt, volumes } = starting;
  const { uid } = pod.metadata;
  const mounts: Mount[] = [];
  for (const [index, mount] of (container.volumeMounts ?? []).entries()) {
    const subPath = mount.subPathExpr === undefined ? mount.subPath : expandWhole(mount.subPathExpr, variables);
    const containerPath = isAbsolute(mount.mountPath) ? mount.mountPath : `/${mount.mountPath}`;
    const ref = volumeImages.get(mount.name);
    if (ref !== undefined) {
      mounts.push({ hostPath: "", containerPath, isReadOnly: true, propagation: "private", image: { ref, subPath: subPath ?? "" } });
      continue;
    }
    const propagation = PROPAGATIONS[mount.mountPropagation ?? "None"];
    const volume = pod.spec.volumes?.find(({ name }) => name === mount.name);
    const part = { volume: mount.name, container: container.name, index, isShared: propagation === "bidirectional" };
    mounts.push({
      hostPath: await (subPath ? volumes.partOf({ ...part, subPath }) : volumes.pathOf(mount.name)),
      containerPath,
      isReadOnly: mount.readOnly === true || (volume !== undefined && isReadOnly(volume)),
      ...((await isReadOnlyBelow(context, pod, mount)) ? { isReadOnlyBelow: true } : {}),
      propagation,
      ...(volume !== undefined && volumes.isLabelled(volume) ? { isLabelled: true } : {}),
    });
  }
  const writable = { isReadOnly: false, propagation: "private", isLabelled: true } as const;
  if (!mounts.some(({ containerPath }) => containerPath === "/etc/hosts"))
    mounts.push({ hostPath: await writeHosts(context, starting), containerPath: "/etc/hosts", ...writable });
  const message = messageFile(context.root, uid, container.name, attempt);
  await mkdir(dirname(message), { recursive: true, mode: 0o755 });
  await writeFile(message, "");
  // Whatever user the container runs as may write its last words.
  await chmod(message, 0o666);
  return [...mounts, { hostPath: message, containerPath: container.terminationMessagePath, ...writable }];
}

/** A path with a variable that is not there would be another one than was meant. */
const expandWhole = (text: string, variables: Variables): string =>
  expand(text, (name) => {
    const value = variables.get(name);
    if (value === undefined) throw new ConfigError(`missing value for ${name}`);
    return value;
  });

/** Written for each container: a pod may have got a new address. */
async function writeHosts(context: NodeContext, { pod, sandbox }: Starting): Promise<string> {
  const path = hostsPath(context.root, pod.metadata.uid);
  const machine = pod.spec.hostNetwork ? await readFile("/etc/hosts", "utf8").catch(() => "") : "";
  await mkdir(dirname(path), { recursive: true, mode: 0o755 });
  await writeFile(path, hostsFile(pod, hostNamesOf(pod, context.dns), ipsOf(context, pod, sandbox), machine), { mode: 0o644 });
  return path;
}
