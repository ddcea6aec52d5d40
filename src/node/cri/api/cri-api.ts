import type { Duplex } from "node:stream";
import type {
  Container,
  ContainerConfig,
  ContainerEvent,
  ContainerStatus,
  ContainerUsage,
  ExecResult,
  FilesystemUsage,
  Image,
  Labels,
  LinuxResources,
  PodSandbox,
  PodSandboxConfig,
  PodSandboxStatus,
  ProcessStreams,
  RegistryCredentials,
  RuntimeInfo,
} from "./types.ts";

/**
 * The one interface of containers and images: the operations of Kubernetes' Container Runtime Interface. A client of containerd or CRI-O is one,
 * our own runtime is one, and a CRI server is a function from one. Everything rejects with CriError; what is asked for twice is done once, and
 * what is gone already is removed without an error.
 */
export interface CriApi {
  info(): Promise<RuntimeInfo>;
  /** The pod range of this node, once the cluster has given it one; with a comma between them, one of each family. */
  setPodCidr(cidr: string): Promise<void>;

  /** Makes the pod's namespaces and network. `handler` names a kind of runtime; "" is the usual one. */
  runPodSandbox(config: PodSandboxConfig, handler: string): Promise<string>;
  /** Ends all that runs in it and gives back its address. */
  stopPodSandbox(id: string): Promise<void>;
  removePodSandbox(id: string): Promise<void>;
  podSandboxStatus(id: string): Promise<PodSandboxStatus>;
  listPodSandboxes(labels?: Labels): Promise<readonly PodSandbox[]>;

  createContainer(podSandboxId: string, config: ContainerConfig, pod: PodSandboxConfig): Promise<string>;
  startContainer(id: string): Promise<void>;
  /** Sends the stop signal, and kills after `timeoutSeconds`. */
  stopContainer(id: string, timeoutSeconds: number): Promise<void>;
  removeContainer(id: string): Promise<void>;
  containerStatus(id: string): Promise<ContainerStatus>;
  listContainers(filter?: { readonly podSandboxId?: string; readonly labels?: Labels }): Promise<readonly Container[]>;
  updateContainerResources(id: string, resources: LinuxResources): Promise<void>;
  /** After its log file was moved away. */
  reopenContainerLog(id: string): Promise<void>;
  /** Writes what the container is now into an archive. undefined: the runtime cannot. `timeoutSeconds` 0: its own limit. */
  checkpointContainer?(id: string, path: string, timeoutSeconds: number): Promise<void>;

  execSync(id: string, command: readonly string[], timeoutSeconds: number): Promise<ExecResult>;
  /** Resolves with the exit code when the process has ended and its output was written. The streams are left open. */
  exec(id: string, command: readonly string[], streams: ProcessStreams): Promise<number>;
  /** Resolves when the container has ended, or its output. */
  attach(id: string, streams: ProcessStreams): Promise<void>;
  /** One connection to a port inside of the pod, also to one that is open on its loopback alone. */
  portForward(podSandboxId: string, port: number): Promise<Duplex>;
  /** Connects to a pod's address. undefined: this process is in the node's network, and can do so itself. */
  readonly connect?: ((ip: string, port: number) => Promise<Duplex>) | undefined;

  listContainerUsage(): Promise<readonly ContainerUsage[]>;
  /** Until `stop`; `broken` when the runtime ends the stream. undefined: it has no events, and must be asked. */
  events?(on: { event(event: ContainerEvent): void; broken(error: Error): void }): { stop(): void };

  listImages(): Promise<readonly Image[]>;
  /** undefined: the node does not have it. */
  imageStatus(image: string): Promise<Image | undefined>;
  /** Resolves with the reference by which containers name it. */
  pullImage(image: string, credentials: RegistryCredentials | undefined): Promise<string>;
  removeImage(image: string): Promise<void>;
  imageFilesystem(): Promise<FilesystemUsage>;
}

/** The gRPC codes that kubelets tell apart. */
export type CriCode = "notFound" | "invalid" | "alreadyExists" | "deadline" | "unavailable" | "unimplemented" | "unknown";

export class CriError extends Error {
  override readonly name = "CriError";
  readonly code: CriCode;
  constructor(code: CriCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}
