import type { Duplex } from "node:stream";
import type { SocketCalls } from "../../../lib/wire/calls/index.ts";
import { ImageServiceService as IMAGES, RuntimeServiceService as RUNTIME } from "../../../lib/wire/gen/cri-runtime.ts";
import {
  type Container,
  type ContainerConfig,
  type ContainerStatus,
  type ContainerUsage,
  type CriApi,
  CriError,
  type ExecResult,
  type FilesystemUsage,
  type Image,
  type Labels,
  type LinuxResources,
  type PodSandbox,
  type PodSandboxConfig,
  type PodSandboxStatus,
  type ProcessStreams,
  type RegistryCredentials,
  type RuntimeInfo,
} from "../api/index.ts";
import { toEntries, toResources } from "../messages/index.ts";
import { containerOf, containerStatusOf, imageOf, sandboxOf, sandboxStatusOf, usageOf } from "./answers.ts";
import { runtimeCalls } from "./calls.ts";
import { EXTRA_MS, PULL_MS_MAX, SANDBOX_MS_MAX } from "./limits.ts";
import { cgroupDriver, containerConfig, sandboxConfig } from "./requests.ts";
import { followCommand, followPort } from "./streams.ts";

/** Of containerd 1, whose own name for it has changed its letters. */
const SYSTEMD_SETTING = /"SystemdCgroup":\s*true/i;

/** containerd, CRI-O, or any other server of the Container Runtime Interface, behind a unix socket. */
export class RemoteCri implements CriApi {
  readonly #calls: SocketCalls;
  constructor(socketPath: string) {
    this.#calls = runtimeCalls(socketPath);
  }
  close(): void {
    this.#calls.close();
  }

  async info(): Promise<RuntimeInfo> {
    const [version, status, config] = await Promise.all([
      this.#calls.unary(RUNTIME.version, {}),
      this.#calls.unary(RUNTIME.status, {}),
      this.#calls.unary(RUNTIME.runtimeConfig, {}).catch(unlessOlder),
    ]);
    const driver = config === undefined ? await this.#driverOfOlder() : cgroupDriver(config.linux?.cgroupDriver);
    return {
      name: version.runtimeName,
      version: version.runtimeVersion,
      conditions: (status.status?.conditions ?? []).map(({ status: isOk, ...condition }) => ({ ...condition, isOk })),
      cgroupDriver: driver,
      hasGroupPolicies: status.features?.supplementalGroupsPolicy === true,
      handlers: status.runtimeHandlers.map(({ name, features }) => ({
        name,
        recursiveReadOnlyMounts: features?.recursiveReadOnlyMounts === true,
        userNamespaces: features?.userNamespaces === true,
      })),
    };
  }
  /** They tell it among their settings alone. */
  async #driverOfOlder(): Promise<RuntimeInfo["cgroupDriver"]> {
    const { info } = await this.#calls.unary(RUNTIME.status, { verbose: true });
    return info.some(({ value }) => SYSTEMD_SETTING.test(value)) ? "systemd" : "cgroupfs";
  }
  async setPodCidr(cidr: string): Promise<void> {
    await this.#calls.unary(RUNTIME.updateRuntimeConfig, { runtimeConfig: { networkConfig: { podCidr: cidr } } });
  }

  // ---------------------------------------------------------------- pods

  async runPodSandbox(config: PodSandboxConfig, handler: string): Promise<string> {
    const request = { config: sandboxConfig(config), runtimeHandler: handler };
    return (await this.#calls.unary(RUNTIME.runPodSandbox, request, SANDBOX_MS_MAX)).podSandboxId;
  }
  async stopPodSandbox(id: string): Promise<void> {
    await this.#calls.unary(RUNTIME.stopPodSandbox, { podSandboxId: id }).catch(unlessGone);
  }
  async removePodSandbox(id: string): Promise<void> {
    await this.#calls.unary(RUNTIME.removePodSandbox, { podSandboxId: id }).catch(unlessGone);
  }
  async podSandboxStatus(id: string): Promise<PodSandboxStatus> {
    const { status } = await this.#calls.unary(RUNTIME.podSandboxStatus, { podSandboxId: id });
    return sandboxStatusOf(existing(status, id));
  }
  async listPodSandboxes(labels: Labels = {}): Promise<readonly PodSandbox[]> {
    const { items } = await this.#calls.unary(RUNTIME.listPodSandbox, { filter: { labelSelector: toEntries(labels) } });
    return items.map(sandboxOf);
  }

  // ---------------------------------------------------------------- containers

  async createContainer(podSandboxId: string, config: ContainerConfig, pod: PodSandboxConfig): Promise<string> {
    const request = { podSandboxId, config: containerConfig(config), sandboxConfig: sandboxConfig(pod) };
    return (await this.#calls.unary(RUNTIME.createContainer, request)).containerId;
  }
  async startContainer(id: string): Promise<void> {
    await this.#calls.unary(RUNTIME.startContainer, { containerId: id });
  }
  async stopContainer(id: string, timeoutSeconds: number): Promise<void> {
    const request = { containerId: id, timeout: timeoutSeconds };
    await this.#calls.unary(RUNTIME.stopContainer, request, timeoutSeconds * 1_000 + SANDBOX_MS_MAX).catch(unlessGone);
  }
  async removeContainer(id: string): Promise<void> {
    await this.#calls.unary(RUNTIME.removeContainer, { containerId: id }).catch(unlessGone);
  }
  async containerStatus(id: string): Promise<ContainerStatus> {
    const { status } = await this.#calls.unary(RUNTIME.containerStatus, { containerId: id });
    return containerStatusOf(existing(status, id));
  }
  async listContainers(filter: { readonly podSandboxId?: string; readonly labels?: Labels } = {}): Promise<readonly Container[]> {
    const { podSandboxId = "", labels = {} } = filter;
    const request = { filter: { podSandboxId, labelSelector: toEntries(labels) } };
    return (await this.#calls.unary(RUNTIME.listContainers, request)).containers.map(containerOf);
  }
  async updateContainerResources(id: string, limits: LinuxResources): Promise<void> {
    await this.#calls.unary(RUNTIME.updateContainerResources, { containerId: id, linux: toResources(limits) });
  }
  async checkpointContainer(id: string, location: string, timeoutSeconds: number): Promise<void> {
    const request = { containerId: id, location, timeout: timeoutSeconds };
    await this.#calls.unary(RUNTIME.checkpointContainer, request, Math.max(timeoutSeconds * 1_000, SANDBOX_MS_MAX));
  }
  async reopenContainerLog(id: string): Promise<void> {
    await this.#calls.unary(RUNTIME.reopenContainerLog, { containerId: id });
  }

  // ---------------------------------------------------------------- processes in containers

  execSync(id: string, command: readonly string[], timeoutSeconds: number): Promise<ExecResult> {
    const request = { containerId: id, cmd: command, timeout: timeoutSeconds };
    return this.#calls.unary(RUNTIME.execSync, request, timeoutSeconds === 0 ? undefined : timeoutSeconds * 1_000 + EXTRA_MS);
  }
  async exec(id: string, command: readonly string[], streams: ProcessStreams): Promise<number> {
    const { url } = await this.#calls.unary(RUNTIME.exec, { containerId: id, cmd: command, ...wantedOf(streams) });
    return followCommand(url, streams);
  }
  async attach(id: string, streams: ProcessStreams): Promise<void> {
    const { url } = await this.#calls.unary(RUNTIME.attach, { containerId: id, ...wantedOf(streams) });
    await followCommand(url, streams);
  }
  async portForward(podSandboxId: string, port: number): Promise<Duplex> {
    const { url } = await this.#calls.unary(RUNTIME.portForward, { podSandboxId, port: [port] });
    return followPort(url, port);
  }

  async listContainerUsage(): Promise<readonly ContainerUsage[]> {
    return (await this.#calls.unary(RUNTIME.listContainerStats, {})).stats.map(usageOf);
  }

  // ---------------------------------------------------------------- images

  async listImages(): Promise<readonly Image[]> {
    return (await this.#calls.unary(IMAGES.listImages, {})).images.map(imageOf);
  }
  async imageStatus(image: string): Promise<Image | undefined> {
    const answer = await this.#calls.unary(IMAGES.imageStatus, { image: { image } });
    return answer.image === undefined ? undefined : imageOf(answer.image);
  }
  async pullImage(image: string, credentials: RegistryCredentials | undefined): Promise<string> {
    const auth = credentials && {
      username: credentials.username,
      password: credentials.password,
      identityToken: credentials.token,
      registryToken: credentials.registryToken,
    };
    return (await this.#calls.unary(IMAGES.pullImage, { image: { image }, auth }, PULL_MS_MAX)).imageRef;
  }
  async removeImage(image: string): Promise<void> {
    await this.#calls.unary(IMAGES.removeImage, { image: { image } }).catch(unlessGone);
  }
  async imageFilesystem(): Promise<FilesystemUsage> {
    const [first] = (await this.#calls.unary(IMAGES.imageFsInfo, {})).imageFilesystems;
    return {
      path: first?.fsId?.mountpoint ?? "",
      usedBytes: first?.usedBytes?.value ?? 0,
      usedInodes: first?.inodesUsed?.value ?? 0,
    };
  }
}

const wantedOf = ({ stdin, stdout, stderr, tty }: ProcessStreams) => ({
  stdin: stdin !== undefined,
  stdout: stdout !== undefined,
  stderr: stderr !== undefined && !tty,
  tty,
});
function existing<T>(status: T | undefined, id: string): T {
  if (status === undefined) throw new CriError("notFound", `${id} has no status`);
  return status;
}
/** Removing twice is no error. */
function unlessGone(error: unknown): void {
  if (!(error instanceof CriError && error.code === "notFound")) throw error;
}
/** Runtimes before containerd 2 do not know the call. */
function unlessOlder(error: unknown): undefined {
  if (!(error instanceof CriError && error.code === "unimplemented")) throw error;
  return undefined;
}
