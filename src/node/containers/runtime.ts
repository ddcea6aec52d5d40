import { existsSync } from "node:fs";
import { chmod } from "node:fs/promises";
import { release } from "node:os";
import { basename, dirname, join } from "node:path";
import type { Duplex } from "node:stream";
import { cgroups } from "../../lib/host/cgroups/index.ts";
import { requireExecution, requireFileOwners, takeFolder } from "../../lib/host/folders/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import { pause } from "../../lib/host/index.ts";
import {
  heldNetwork,
  linkGroup,
  machineNetwork,
  type NodeNetwork,
  type ReservedPorts,
  startRepairLoop,
} from "../../networking/network/index.ts";
import {
  type Container,
  type ContainerConfig,
  type ContainerEvent,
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
} from "../cri/api/index.ts";
import { type ImageStore, type PullOptions, readHighestIds } from "../images/index.ts";
import type { ImageService } from "../images/service/index.ts";
import { containerOf, containerStatusOf, imageOf, podOf, podStatusOf, selects } from "./answers.ts";
import { loadDefaultProfile } from "./apparmor.ts";
import { CDI_FOLDERS } from "./cdi/index.ts";
import { cgroupPathOf, isOwnCgroup, supervisorsPathOf } from "./cgroup-paths.ts";
import { tellSupervisor } from "./conmon.ts";
import { Containers } from "./containers.ts";
import { criErrors } from "./errors.ts";
import { Exits } from "./exits.ts";
import { openImages } from "./node-images.ts";
import { canMountReadOnlyBelow } from "./oci-features.ts";
import { OciProgram } from "./oci-program.ts";
import { PodNetwork } from "./pod-network.ts";
import { Pods } from "./pods.ts";
import { Processes } from "./processes.ts";
import { chooseProgram, neededPrograms, requireAll, requireProgram } from "./programs.ts";
import type { ContainerRecord } from "./records.ts";
import { lookAround, type Surroundings } from "./surroundings.ts";
import { removeTerminals } from "./terminals.ts";
import { UsageReader } from "./usage.ts";
import { whyNoUserNamespaces } from "./user-namespaces.ts";

export interface ContainerRuntimeOptions {
  /** Holds all images, containers and pods. One process has it open at a time. */
  readonly directory: string;
  readonly clock: Clock;
  readonly log?: Log;
  /** The version that the runtime reports. */
  readonly release?: string;
  /** `runc` or `crun`. Default: the one on the path that can work here. */
  readonly program?: string;
  /** File of a network namespace that counts as the machine's. Default: the one of this process. */
  readonly nodeNetwork?: string;
  /** Ports of the machine that no pod or service gets, even while their programs are down. */
  readonly reservedPorts?: ReservedPorts;
  /** How images are pulled: mirrors, certificates, the way out of this network. */
  readonly pull?: Omit<PullOptions, "credentials">;
  /** Where the machine's devices are described for the Container Device Interface. Default: its own two folders. */
  readonly cdiFolders?: readonly string[];
}

/** Seconds in which the containers of a pod that is stopped may end by themselves; kubelets stop them before. */
const POD_STOP_SECONDS = 0;
/** conmon's message in its control pipe. */
const REOPEN_LOG = "2 0 0\n";
const LOOK_MS = 10;
const REOPEN_MS_MAX = 2_000;
const SUPERVISOR_MS_MAX = 1_000;

/** Containers without an engine: all that it knows lies in files, and running containers need no process of it. */
export class ContainerRuntime implements CriApi {
  readonly #options: ContainerRuntimeOptions;
  readonly #surroundings: Surroundings;
  readonly #program: string;
  /** Names by which runtime classes may ask for the one way to run pods. */
  readonly #handlers: readonly string[];
  /** Found out at the first call of `info`. */
  #readOnlyBelow: Promise<boolean> | undefined;
  readonly images: ImageStore;
  /** Where pods' links end. */
  readonly network: NodeNetwork;
  readonly linkGroup: number;
  readonly #pods: Pods;
  readonly #tableKeeper: { stop(): void };
  readonly #containers: Containers;
  readonly #processes: Processes;
  readonly #exits: Exits;
  readonly #usage: UsageReader;
  readonly #imageService: ImageService;

  private constructor(from: {
    options: ContainerRuntimeOptions;
    program: OciProgram;
    surroundings: Surroundings;
    images: ImageStore;
    network: NodeNetwork;
    links: PodNetwork;
    pods: Pods;
    containers: Containers;
    processes: Processes;
    exits: Exits;
    service: ImageService;
  }) {
    this.#options = from.options;
    this.#surroundings = from.surroundings;
    this.#program = from.program.path;
    this.#handlers = ["", basename(from.program.path)];
    this.images = from.images;
    this.network = from.network;
    this.linkGroup = linkGroup(from.options.directory);
    this.#pods = from.pods;
    this.#tableKeeper = startRepairLoop(() => from.links.tables, from.options);
    this.#containers = from.containers;
    this.#processes = from.processes;
    this.#exits = from.exits;
    this.#usage = new UsageReader(from.options.clock);
    this.#imageService = from.service;
  }

  /** Finds what an earlier process left: pods and containers go on, and what was half made is removed. */
  static async open(options: ContainerRuntimeOptions): Promise<ContainerRuntime> {
    const { directory, clock } = options;
    // Containers and images without a record are removed.
    takeFolder(directory, { owner: "a runtime", isFormer: () => existsSync(join(directory, "images/images.json")) });
    await chmod(directory, 0o711);
    await requireExecution(directory);
    if (readHighestIds().uid > 0) await requireFileOwners(directory);
    if (options.program === undefined) requireAll(neededPrograms());
    const program = new OciProgram(options.program ?? (await chooseProgram()), join(directory, "oci"));
    const conmon = { conmon: await requireProgram("conmon"), exits: join(directory, "exits"), sockets: join(directory, "sockets") };
    const exits = new Exits(conmon.exits, clock);
    await exits.open();
    let containers: Containers | undefined;
    const { images, service } = await openImages(directory, () => (containers?.all() ?? []).flatMap(({ layers }) => layers), options.pull);
    const surroundings = {
      ...lookAround(),
      whyNoUserNamespaces: await whyNoUserNamespaces(directory, images),
      defaultProfile: await loadDefaultProfile(),
    };
    const network =
      options.nodeNetwork === undefined ? machineNetwork(options.reservedPorts) : heldNetwork(options.nodeNetwork, options.reservedPorts);
    const links = new PodNetwork(network, linkGroup(directory));
    const pods = new Pods({
      directory: join(directory, "pods"),
      clock,
      program,
      network: links,
      surroundings,
      nodeNetwork: options.nodeNetwork,
    });
    await pods.open();
    containers = new Containers({
      cdiFolders: options.cdiFolders ?? CDI_FOLDERS,
      directory: join(directory, "containers"),
      clock,
      program,
      images,
      pods,
      exits,
      conmon,
      surroundings,
    });
    await containers.open();
    for (const { id } of containers.all()) await removeTerminals(containers.directory(id), id, conmon.sockets);
    const processes = new Processes({ containers, pods, program, conmon, clock });
    return criErrors(
      new ContainerRuntime({ options, program, surroundings, images, network, links, pods, containers, processes, exits, service }),
    );
  }
  /** Containers go on. */
  close(): void {
    this.#tableKeeper.stop();
    this.#exits.close();
    this.#imageService.close();
    this.network.close();
  }

  async info(): Promise<RuntimeInfo> {
    const hasRange = this.#pods.hasRange;
    const network = hasRange
      ? { isOk: true, reason: "", message: "" }
      : { isOk: false, reason: "NetworkPluginNotReady", message: "the node has no range of addresses for pods yet" };
    const userNamespaces = this.#surroundings.whyNoUserNamespaces === undefined;
    this.#readOnlyBelow ??= canMountReadOnlyBelow(this.#program, release());
    const recursiveReadOnlyMounts = await this.#readOnlyBelow;
    return {
      name: "trimast",
      version: this.#options.release ?? "0.1.0",
      conditions: [
        { type: "RuntimeReady", isOk: true, reason: "", message: "" },
        { type: "NetworkReady", ...network },
      ],
      cgroupDriver: this.#surroundings.hasCgroups ? "cgroupfs" : "none",
      hasGroupPolicies: true,
      handlers: this.#handlers.map((name) => ({ name, recursiveReadOnlyMounts, userNamespaces })),
    };
  }
  /** Pods get addresses of IPv6 where the node has a range of them. */
  get hasIpv6(): boolean {
    return this.#surroundings.hasIpv6;
  }
  async setPodCidr(cidr: string): Promise<void> {
    this.#pods.setRange(cidr);
  }

  // ---------------------------------------------------------------- pods

  async runPodSandbox(config: PodSandboxConfig, handler: string): Promise<string> {
    if (!this.#handlers.includes(handler)) throw new CriError("invalid", `no runtime for ${JSON.stringify(handler)} is configured`);
    if (config.namespaces.users !== undefined && this.#surroundings.whyNoUserNamespaces !== undefined)
      throw new CriError("unimplemented", `this machine has no user namespaces for pods: ${this.#surroundings.whyNoUserNamespaces}`);
    const { uids = [], gids = [] } = config.namespaces.users ?? {};
    if (config.namespaces.users !== undefined && [uids, gids].some((ranges) => ranges.length !== 1 || ranges[0]?.containerId !== 0))
      throw new CriError("invalid", "the users of a pod are one range of ids that begins with 0");
    return this.#pods.run(config);
  }
  async stopPodSandbox(id: string): Promise<void> {
    if (!this.#pods.has(id)) return;
    await Promise.all(this.#containers.inPod(id).map((container) => this.#containers.stop(container.id, POD_STOP_SECONDS)));
    await this.#pods.stop(id);
  }
  async removePodSandbox(id: string): Promise<void> {
    if (!this.#pods.has(id)) return;
    // Read first: a second call may remove the pod while this one waits.
    const pod = this.#pods.get(id);
    const supervisors = supervisorsPathOf(pod);
    await this.stopPodSandbox(id);
    for (const container of this.#containers.inPod(id)) await this.#containers.remove(container.id);
    await this.#pods.remove(id);
    // The kubelet's cgroup holds the pod's limits, which its next sandbox needs even while that has no process yet.
    await this.#removeSupervisorGroup(supervisors, pod.config.cgroupParent === "" ? undefined : dirname(supervisors));
  }
  /**
   * Stops a pod as a machine shutdown would. No process or mount is left, but the records stay, so that the next kubelet knows which
   * containers have run. Containers get `timeoutSeconds` after their stop signal.
   */
  async shutDownPodSandbox(id: string, timeoutSeconds: number): Promise<void> {
    if (!this.#pods.has(id)) return;
    const supervisors = supervisorsPathOf(this.#pods.get(id));
    const ends = await Promise.allSettled(this.#containers.inPod(id).map((one) => this.#containers.shutDown(one.id, timeoutSeconds)));
    await this.stopPodSandbox(id);
    await this.#removeSupervisorGroup(supervisors);
    for (const end of ends) if (end.status === "rejected") throw end.reason;
  }
  async #removeSupervisorGroup(supervisors: string, keptParent?: string): Promise<void> {
    // Also a group that a node of ours made. Any other is removed by the program that made it.
    if (!this.#surroundings.hasCgroups || !isOwnCgroup(supervisors)) return;
    // A supervisor ends a moment after its container.
    await this.#wait(() => cgroups.processes(supervisors).length === 0, SUPERVISOR_MS_MAX);
    await cgroups.remove(supervisors, keptParent);
  }
  async podSandboxStatus(id: string): Promise<PodSandboxStatus> {
    return podStatusOf(this.#pods.get(id));
  }
  async listPodSandboxes(labels: Labels = {}): Promise<readonly PodSandbox[]> {
    return this.#pods.all().map(podOf).filter(selects(labels));
  }

  // ---------------------------------------------------------------- containers

  async createContainer(podSandboxId: string, config: ContainerConfig): Promise<string> {
    return this.#containers.create(podSandboxId, config);
  }
  async startContainer(id: string): Promise<void> {
    await this.#containers.start(id);
  }
  async stopContainer(id: string, timeoutSeconds: number): Promise<void> {
    await this.#containers.stop(id, timeoutSeconds);
  }
  async removeContainer(id: string): Promise<void> {
    await this.#containers.remove(id);
  }
  async containerStatus(id: string): Promise<ContainerStatus> {
    const record = this.#containers.get(id);
    const { logDirectory } = this.#pods.get(record.podSandboxId).config;
    return containerStatusOf(record, { state: this.#containers.stateOf(record), end: this.#containers.endOf(record), logDirectory });
  }
  async listContainers(filter: { readonly podSandboxId?: string; readonly labels?: Labels } = {}): Promise<readonly Container[]> {
    const records = filter.podSandboxId ? this.#containers.inPod(filter.podSandboxId) : this.#containers.all();
    return records.map((record) => containerOf(record, this.#containers.stateOf(record))).filter(selects(filter.labels ?? {}));
  }
  async updateContainerResources(id: string, resources: LinuxResources): Promise<void> {
    await this.#containers.update(id, resources);
  }
  async reopenContainerLog(id: string): Promise<void> {
    const record = this.#containers.get(id);
    if (this.#containers.stateOf(record) !== "running") throw new CriError("unknown", `container ${id} is not running`);
    await tellSupervisor(this.#containers.directory(id), REOPEN_LOG);
    const { logPath } = await this.containerStatus(id);
    // The supervisor answers nothing, but a log that was moved away begins anew.
    await this.#wait(() => logPath === "" || existsSync(logPath), REOPEN_MS_MAX);
  }
  async #wait(isDone: () => boolean, msMax: number): Promise<void> {
    for (let waitedMs = 0; !isDone() && waitedMs < msMax; waitedMs += LOOK_MS) await pause(this.#options.clock, LOOK_MS);
  }

  execSync(id: string, command: readonly string[], timeoutSeconds: number): Promise<ExecResult> {
    return this.#processes.execSync(id, command, timeoutSeconds);
  }
  exec(id: string, command: readonly string[], streams: ProcessStreams): Promise<number> {
    return this.#processes.exec(id, command, streams);
  }
  attach(id: string, streams: ProcessStreams): Promise<void> {
    return this.#processes.attach(id, streams);
  }
  portForward(podSandboxId: string, port: number): Promise<Duplex> {
    return this.#processes.portForward(podSandboxId, port);
  }

  get connect(): CriApi["connect"] {
    return this.#options.nodeNetwork === undefined ? undefined : (address, port) => this.network.connect({ address, port });
  }

  async listContainerUsage(): Promise<readonly ContainerUsage[]> {
    const running = this.#containers.all().filter((record) => this.#containers.stateOf(record) === "running");
    const cgroup = (record: ContainerRecord): string | undefined =>
      this.#surroundings.hasCgroups ? cgroupPathOf(this.#pods.get(record.podSandboxId), record.id) : undefined;
    return this.#usage.read(
      running.map((record) => ({ record, directory: this.#containers.directory(record.id), cgroup: cgroup(record) })),
    );
  }
  events(on: { event(event: ContainerEvent): void; broken(error: Error): void }): { stop(): void } {
    const stop = this.#exits.listen((id) => {
      if (!this.#containers.has(id)) return;
      const { podSandboxId } = this.#containers.get(id);
      on.event({ containerId: id, podSandboxId, kind: "stopped", atMs: this.#options.clock.wallMs() });
    });
    return { stop };
  }

  // ---------------------------------------------------------------- images

  async listImages(): Promise<readonly Image[]> {
    return this.images.list().map(imageOf);
  }
  async imageStatus(image: string): Promise<Image | undefined> {
    const stored = this.images.find(image);
    return stored && { ...imageOf(stored), isImported: this.images.findArchived(image) !== undefined };
  }
  /** An imported image is used as it is: `latest` is always pulled, and offline there is no registry. */
  async pullImage(image: string, credentials: RegistryCredentials | undefined): Promise<string> {
    const archived = this.images.findArchived(image);
    if (archived !== undefined) return archived.id;
    return (await this.images.pull(image, { ...this.#options.pull, credentials })).id;
  }
  async removeImage(image: string): Promise<void> {
    await this.images.remove(image);
  }
  async imageFilesystem(): Promise<FilesystemUsage> {
    const { path, bytes, inodes } = await this.images.usage();
    return { path, usedBytes: bytes, usedInodes: inodes };
  }
}
