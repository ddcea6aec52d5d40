import { PassThrough } from "node:stream";
import type {
  Container,
  ContainerConfig,
  ContainerEvent,
  ContainerState,
  ContainerStatus,
  ContainerUsage,
  CriApi,
  ExecResult,
  Image,
  Labels,
  LinuxResources,
  PodSandboxConfig,
  PodSandboxStatus,
} from "../../src/node/cri/api/index.ts";
import { CriError } from "../../src/node/cri/api/index.ts";

interface MemoryContainer {
  readonly id: string;
  readonly podSandboxId: string;
  readonly config: ContainerConfig;
  state: ContainerState;
  startedMs: number;
  finishedMs: number;
  exitCode: number;
  /** Changed while it ran. */
  limits?: LinuxResources;
}
const KILLED = 137;

/** A container runtime that remembers and runs nothing. Containers run until a test, or the kubelet, ends them. */
export class MemoryCri implements CriApi {
  readonly sandboxes = new Map<string, PodSandboxStatus>();
  readonly containers = new Map<string, MemoryContainer>();
  /** What commands in containers answer, by their words. */
  readonly commands = new Map<string, number>();
  /** What containers have written, by their names. */
  readonly diskBytes = new Map<string, number>();
  readonly #nowMs: () => number;
  readonly #listeners = new Set<(event: ContainerEvent) => void>();
  #lastId = 0;
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** The runs of a container, the newest last. */
  runs(name: string): readonly MemoryContainer[] {
    return [...this.containers.values()].filter(({ config }) => config.name === name);
  }
  /** The newest run ends by itself. */
  exit(name: string, code: number): void {
    const run = this.runs(name).at(-1);
    if (run === undefined) throw new Error(`${name} does not run`);
    this.#end(run, code);
  }
  #end(container: MemoryContainer, code: number): void {
    if (container.state !== "running") return;
    Object.assign(container, { state: "exited", exitCode: code, finishedMs: this.#nowMs() });
    const { id, podSandboxId } = container;
    for (const tell of this.#listeners) tell({ containerId: id, podSandboxId, kind: "stopped", atMs: this.#nowMs() });
  }
  #container(id: string): MemoryContainer {
    const container = this.containers.get(id);
    if (container === undefined) throw new CriError("notFound", `no container ${id}`);
    return container;
  }

  async info() {
    const conditions = ["RuntimeReady", "NetworkReady"].map((type) => ({ type, isOk: true, reason: "", message: "" }));
    return { name: "memory", version: "1", conditions, cgroupDriver: "systemd" as const, hasGroupPolicies: true };
  }
  async setPodCidr(): Promise<void> {}

  async runPodSandbox(config: PodSandboxConfig): Promise<string> {
    const id = `sandbox-${++this.#lastId}`;
    const { identity, labels, annotations, namespaces } = config;
    const ips = [`10.0.${this.#lastId >> 8}.${this.#lastId & 255}`];
    this.sandboxes.set(id, { id, identity, isReady: true, createdMs: this.#nowMs(), labels, annotations, ips, namespaces });
    return id;
  }
  async stopPodSandbox(id: string): Promise<void> {
    const sandbox = this.sandboxes.get(id);
    if (sandbox === undefined) return;
    for (const container of this.containers.values()) if (container.podSandboxId === id) this.#end(container, KILLED);
    this.sandboxes.set(id, { ...sandbox, isReady: false });
  }
  async removePodSandbox(id: string): Promise<void> {
    for (const container of this.containers.values()) if (container.podSandboxId === id) this.containers.delete(container.id);
    this.sandboxes.delete(id);
  }
  async podSandboxStatus(id: string): Promise<PodSandboxStatus> {
    const sandbox = this.sandboxes.get(id);
    if (sandbox === undefined) throw new CriError("notFound", `no sandbox ${id}`);
    return sandbox;
  }
  async listPodSandboxes(labels: Labels = {}): Promise<readonly PodSandboxStatus[]> {
    return [...this.sandboxes.values()].filter((s) => has(s.labels, labels));
  }

  async createContainer(podSandboxId: string, config: ContainerConfig): Promise<string> {
    const id = `container-${++this.#lastId}`;
    this.containers.set(id, { id, podSandboxId, config, state: "created", startedMs: 0, finishedMs: 0, exitCode: 0 });
    return id;
  }
  async startContainer(id: string): Promise<void> {
    Object.assign(this.#container(id), { state: "running", startedMs: this.#nowMs() });
  }
  async stopContainer(id: string): Promise<void> {
    this.#end(this.#container(id), KILLED);
  }
  async removeContainer(id: string): Promise<void> {
    this.containers.delete(id);
  }
  async containerStatus(id: string): Promise<ContainerStatus> {
    const { config, startedMs, finishedMs, exitCode, ...container } = this.#container(id);
    return {
      ...listed({ config, startedMs, finishedMs, exitCode, ...container }),
      image: config.image.requested,
      startedMs,
      finishedMs,
      exitCode,
      reason: "",
      message: "",
      mounts: config.mounts,
      logPath: "",
      resources: undefined,
      user: undefined,
    };
  }
  async listContainers(filter: { readonly podSandboxId?: string; readonly labels?: Labels } = {}): Promise<readonly Container[]> {
    return [...this.containers.values()].map(listed).filter(({ labels }) => has(labels, filter.labels ?? {}));
  }
  async updateContainerResources(id: string, limits: LinuxResources): Promise<void> {
    this.#container(id).limits = limits;
  }
  async reopenContainerLog(): Promise<void> {}

  async execSync(_id: string, command: readonly string[]): Promise<ExecResult> {
    return { exitCode: this.commands.get(command.join(" ")) ?? 0, stdout: Buffer.from(""), stderr: Buffer.from("") };
  }
  async exec(_id: string, command: readonly string[]): Promise<number> {
    return this.commands.get(command.join(" ")) ?? 0;
  }
  async attach(): Promise<void> {}
  async portForward(): Promise<PassThrough> {
    return new PassThrough();
  }
  /** Each uses half a processor and 1 MiB. */
  async listContainerUsage(): Promise<readonly ContainerUsage[]> {
    const atMs = this.#nowMs();
    return [...this.containers.values()].map(({ id, podSandboxId, config, startedMs }) => ({
      id,
      podSandboxId,
      name: config.name,
      atMs,
      cpuNanos: (atMs - startedMs) * 500_000,
      memoryWorkingSetBytes: 1_048_576,
      memoryRssBytes: 4_096,
      diskBytes: this.diskBytes.get(config.name) ?? 0,
      inodes: 1,
    }));
  }

  events(on: { event(event: ContainerEvent): void }): { stop(): void } {
    this.#listeners.add(on.event);
    return { stop: () => this.#listeners.delete(on.event) };
  }

  async listImages(): Promise<readonly Image[]> {
    return [];
  }
  /** It has every image but those of the registries "absent" and "slow". */
  async imageStatus(image: string): Promise<Image | undefined> {
    if (/^(absent|slow)\//.test(image)) return undefined;
    return { id: `sha256:${image}`, tags: [image], digests: [], sizeBytes: 1, user: undefined, isPinned: false };
  }
  async pullImage(image: string): Promise<string> {
    // Never done.
    if (image.startsWith("slow/")) return new Promise(() => {});
    if (image.startsWith("absent/")) throw new CriError("notFound", `${image}: not found`);
    return image;
  }
  async removeImage(): Promise<void> {}
  async imageFilesystem() {
    return { path: "/", usedBytes: 0, usedInodes: 0 };
  }
}

const has = (labels: Labels, wanted: Labels): boolean => Object.entries(wanted).every(([key, value]) => labels[key] === value);
const listed = ({ id, podSandboxId, config, state }: MemoryContainer): Container => ({
  id,
  podSandboxId,
  name: config.name,
  attempt: config.attempt,
  imageRef: config.image.ref,
  imageId: "",
  state,
  createdMs: 0,
  labels: config.labels,
  annotations: config.annotations,
});
