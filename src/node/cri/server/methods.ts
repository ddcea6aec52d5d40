import type { ServedCall as ServedMethod } from "../../../lib/wire/calls/index.ts";
import {
  CgroupDriver,
  type ContainerStatsInit,
  ImageServiceService as IMAGES,
  RuntimeServiceService as RUNTIME,
  type StatusResponseInit,
} from "../../../lib/wire/gen/cri-runtime.ts";
import type { Reader, Writer } from "../../../lib/wire/index.ts";
import { type CriApi, CriError, type Labels } from "../api/index.ts";
import { labelsOf, resourcesOf, toNanos } from "../messages/index.ts";
import { containerMessage, containerStatusMessage, imageMessage, podMessage, podStatusMessage, usageMessage } from "./answers.ts";
import { containerConfigOf, credentialsOf, podConfigOf } from "./configs.ts";
import type { StreamingServer } from "./streaming.ts";

interface Method<Q, A> {
  readonly path: string;
  readonly request: { decode(reader: Reader): Q };
  readonly response: { encode(message: A): Writer };
}
function served<Q, A>(method: Method<Q, A>, answer: (request: Q) => Promise<A>): ServedMethod {
  return { path: method.path, answer: async (reader) => method.response.encode(await answer(method.request.decode(reader))) };
}
/** Version of the kubelet's interface, not of the runtime. */
const INTERFACE_VERSION = "0.1.0";
const NOTHING = {};
const ID_CHARS = 64;

export function criMethods(api: CriApi, streaming: StreamingServer): readonly ServedMethod[] {
  return [...runtimeMethods(api), ...podMethods(api), ...containerMethods(api), ...processMethods(api, streaming), ...imageMethods(api)];
}

const runtimeMethods = (api: CriApi): readonly ServedMethod[] => [
  served(RUNTIME.version, async () => {
    const { name, version } = await api.info();
    return { version: INTERFACE_VERSION, runtimeName: name, runtimeVersion: version, runtimeApiVersion: "v1" };
  }),
  served(RUNTIME.status, async (): Promise<StatusResponseInit> => {
    const { conditions, handlers: [handler] = [] } = await api.info();
    const { recursiveReadOnlyMounts = false, userNamespaces = false } = handler ?? {};
    return {
      status: { conditions: conditions.map(({ isOk, ...condition }) => ({ ...condition, status: isOk })) },
      runtimeHandlers: [{ name: "", features: { recursiveReadOnlyMounts, userNamespaces } }],
      features: { supplementalGroupsPolicy: true },
    };
  }),
  served(RUNTIME.runtimeConfig, async () => {
    const { cgroupDriver } = await api.info();
    return { linux: { cgroupDriver: cgroupDriver === "systemd" ? CgroupDriver.SYSTEMD : CgroupDriver.CGROUPFS } };
  }),
  served(RUNTIME.updateRuntimeConfig, async ({ runtimeConfig }) => {
    const cidr = runtimeConfig?.networkConfig?.podCidr ?? "";
    if (cidr !== "") await api.setPodCidr(cidr);
    return NOTHING;
  }),
];

const podMethods = (api: CriApi): readonly ServedMethod[] => [
  served(RUNTIME.runPodSandbox, async ({ config, runtimeHandler }) => ({
    podSandboxId: await api.runPodSandbox(podConfigOf(config), runtimeHandler),
  })),
  served(RUNTIME.stopPodSandbox, async ({ podSandboxId }) => {
    await api.stopPodSandbox(await podId(api, podSandboxId));
    return NOTHING;
  }),
  served(RUNTIME.removePodSandbox, async ({ podSandboxId }) => {
    await api.removePodSandbox(await podId(api, podSandboxId));
    return NOTHING;
  }),
  served(RUNTIME.podSandboxStatus, async ({ podSandboxId }) => ({
    status: podStatusMessage(await api.podSandboxStatus(await podId(api, podSandboxId))),
  })),
  served(RUNTIME.listPodSandbox, async ({ filter }) => {
    const pods = (await api.listPodSandboxes(labelsOf(filter?.labelSelector ?? []))).map(podMessage);
    const fits = ({ id, state }: (typeof pods)[number]): boolean =>
      (id ?? "").startsWith(filter?.id ?? "") && (filter?.state === undefined || state === filter.state.state);
    return { items: pods.filter(fits) };
  }),
];

const containerMethods = (api: CriApi): readonly ServedMethod[] => [
  served(RUNTIME.createContainer, async ({ podSandboxId, config, sandboxConfig }) => {
    if (config === undefined) throw new CriError("invalid", "the container's configuration is missing");
    return {
      containerId: await api.createContainer(await podId(api, podSandboxId), containerConfigOf(config), podConfigOf(sandboxConfig)),
    };
  }),
  served(RUNTIME.startContainer, async ({ containerId }) => {
    await api.startContainer(await fullId(api, containerId));
    return NOTHING;
  }),
  served(RUNTIME.stopContainer, async ({ containerId, timeout }) => {
    await api.stopContainer(await fullId(api, containerId), timeout);
    return NOTHING;
  }),
  served(RUNTIME.removeContainer, async ({ containerId }) => {
    await api.removeContainer(await fullId(api, containerId));
    return NOTHING;
  }),
  served(RUNTIME.containerStatus, async ({ containerId }) => ({
    status: containerStatusMessage(await api.containerStatus(await fullId(api, containerId))),
  })),
  served(RUNTIME.listContainers, async ({ filter }) => {
    const labels = labelsOf(filter?.labelSelector ?? []);
    const containers = (await api.listContainers({ podSandboxId: await podId(api, filter?.podSandboxId ?? ""), labels })).map(
      containerMessage,
    );
    const fits = ({ id, state }: (typeof containers)[number]): boolean =>
      (id ?? "").startsWith(filter?.id ?? "") && (filter?.state === undefined || state === filter.state.state);
    return { containers: containers.filter(fits) };
  }),
  served(RUNTIME.updateContainerResources, async ({ containerId, linux }) => {
    await api.updateContainerResources(await fullId(api, containerId), resourcesOf(linux));
    return NOTHING;
  }),
  served(RUNTIME.reopenContainerLog, async ({ containerId }) => {
    await api.reopenContainerLog(await fullId(api, containerId));
    return NOTHING;
  }),
  served(RUNTIME.containerStats, async ({ containerId }) => {
    const id = await fullId(api, containerId);
    const [stats] = await statsOf(api, { podSandboxId: "", id, labels: {} });
    if (stats === undefined) throw new CriError("notFound", `container ${id} does not run`);
    return { stats };
  }),
  served(RUNTIME.listContainerStats, async ({ filter }) => {
    const podSandboxId = await podId(api, filter?.podSandboxId ?? "");
    return { stats: await statsOf(api, { podSandboxId, id: filter?.id ?? "", labels: labelsOf(filter?.labelSelector ?? []) }) };
  }),
];

async function statsOf(
  api: CriApi,
  { id: begin, ...filter }: { readonly podSandboxId: string; readonly id: string; readonly labels: Labels },
): Promise<readonly ContainerStatsInit[]> {
  const containers = new Map((await api.listContainers(filter)).map((container) => [container.id, container]));
  const usages = (await api.listContainerUsage()).filter(({ id }) => containers.has(id) && id.startsWith(begin));
  return usages.map((usage) => usageMessage(usage, containers.get(usage.id)));
}

const processMethods = (api: CriApi, streaming: StreamingServer): readonly ServedMethod[] => [
  served(RUNTIME.execSync, async ({ containerId, cmd, timeout }) => api.execSync(await fullId(api, containerId), cmd, timeout)),
  served(RUNTIME.exec, async ({ containerId, cmd, ...wanted }) => {
    const id = await fullId(api, containerId);
    return { url: streaming.offer({ kind: "command", wanted, run: (streams) => api.exec(id, cmd, streams) }) };
  }),
  served(RUNTIME.attach, async ({ containerId, ...wanted }) => {
    const id = await fullId(api, containerId);
    return { url: streaming.offer({ kind: "command", wanted, run: async (streams) => api.attach(id, streams).then(() => 0) }) };
  }),
  served(RUNTIME.portForward, async ({ podSandboxId }) => {
    const id = await podId(api, podSandboxId);
    return { url: streaming.offer({ kind: "ports", connect: (port) => api.portForward(id, port) }) };
  }),
];

const imageMethods = (api: CriApi): readonly ServedMethod[] => [
  served(IMAGES.listImages, async ({ filter }) => {
    const name = filter?.image?.image ?? "";
    if (name === "") return { images: (await api.listImages()).map(imageMessage) };
    const image = await api.imageStatus(name);
    return { images: image === undefined ? [] : [imageMessage(image)] };
  }),
  served(IMAGES.imageStatus, async ({ image }) => {
    const status = await api.imageStatus(image?.image ?? "");
    return { image: status && imageMessage(status) };
  }),
  served(IMAGES.pullImage, async ({ image, auth }) => {
    return { imageRef: await api.pullImage(image?.image ?? "", auth && credentialsOf(auth)) };
  }),
  served(IMAGES.removeImage, async ({ image }) => {
    await api.removeImage(image?.image ?? "");
    return NOTHING;
  }),
  served(IMAGES.imageFsInfo, async () => {
    const { path, usedBytes, usedInodes } = await api.imageFilesystem();
    const timestamp = toNanos(Date.now());
    const usage = { timestamp, fsId: { mountpoint: path }, usedBytes: { value: usedBytes }, inodesUsed: { value: usedInodes } };
    return { imageFilesystems: [usage], containerFilesystems: [usage] };
  }),
];

async function podId(api: CriApi, id: string): Promise<string> {
  return id === "" || id.length >= ID_CHARS ? id : complete(id, await api.listPodSandboxes());
}
async function fullId(api: CriApi, id: string): Promise<string> {
  return id === "" || id.length >= ID_CHARS ? id : complete(id, await api.listContainers());
}
function complete(begin: string, items: readonly { readonly id: string }[]): string {
  const candidates = items.filter(({ id }) => id.startsWith(begin));
  if (candidates.length > 1) throw new CriError("invalid", `${candidates.length} ids begin with ${begin}`);
  return candidates[0]?.id ?? begin;
}
