import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import type { Clock } from "../../lib/host/index.ts";
import { isAlive, type ProcessRef } from "../../lib/host/process/index.ts";
import { CriError, type PodSandboxConfig, type PortMapping } from "../cri/api/index.ts";
import { unmountAll } from "../images/index.ts";
import { type AddressRange, nextAddress, parseRange, parseSecondRange, type SecondRange, secondAddress } from "./addresses.ts";
import { cgroupPathOf } from "./cgroup-paths.ts";
import { isNamespace, makeNamespaces, mountSharedMemory, type NamespaceFiles, type NamespaceKind, namespaceFiles } from "./namespaces.ts";
import type { OciUsers } from "./oci/index.ts";
import type { OciProgram } from "./oci-program.ts";
import { pauseName, startPause } from "./pause.ts";
import type { PodNetwork } from "./pod-network.ts";
import { type PodRecord, Records } from "./records.ts";
import { resolverText } from "./resolver-text.ts";
import { routedAddresses } from "./routed-addresses.ts";
import type { Surroundings } from "./surroundings.ts";
import { makeMappedNamespaces, removeMappedPlaces } from "./user-namespaces.ts";

export interface PodsParts {
  readonly directory: string;
  readonly clock: Clock;
  readonly program: OciProgram;
  readonly network: PodNetwork;
  readonly surroundings: Surroundings;
  /** File of the network of pods that have none of their own; undefined: this process's. */
  readonly nodeNetwork: string | undefined;
}

/** Namespaces, network and files that the containers of a pod share. */
export class Pods {
  readonly #parts: PodsParts;
  readonly #records: Records<PodRecord>;
  #range: AddressRange | undefined;
  /** The pods' IPv6 range; undefined: they have IPv4 addresses only. */
  #second: SecondRange | undefined;
  #lastAddress: string | undefined;
  /** Concurrent stops share one promise. Otherwise both would write the same record, perhaps after it was removed. */
  readonly #stopping = new Map<string, Promise<void>>();
  /** Addresses of pods that are being made. */
  readonly #reserved = new Set<string>();

  constructor(parts: PodsParts) {
    this.#parts = parts;
    this.#records = new Records(parts.directory, "pod.json");
  }
  async open(): Promise<void> {
    for (const id of await this.#records.load()) await this.#clear(id);
    // After a restart of the machine a kubelet must learn that it has to make them anew.
    for (const pod of this.all()) if (!pod.isStopped && !this.#isWhole(pod)) await this.stop(pod.id);
    for (const { id, isStopped, config, address, secondAddress } of this.all())
      if (!isStopped) await this.#parts.network.resume({ id, ports: config.ports, address, secondAddress });
  }
  #isWhole(pod: PodRecord): boolean {
    return Object.values(this.namespaces(pod)).every(isNamespace) && (pod.pause === undefined || isAlive(pod.pause));
  }

  /** One range, or one of each family. */
  setRange(cidrs: string): void {
    const each = cidrs.split(",");
    const range = each.map(parseRange).find((one) => one !== undefined);
    if (range === undefined) throw new CriError("invalid", `${JSON.stringify(cidrs)} is not a range of IPv4 addresses for pods`);
    this.#range = range;
    this.#second = this.#parts.surroundings.hasIpv6 ? each.map(parseSecondRange).find((one) => one !== undefined) : undefined;
  }
  get hasRange(): boolean {
    return this.#range !== undefined;
  }
  all(): readonly PodRecord[] {
    return this.#records.all();
  }
  get(id: string): PodRecord {
    const pod = this.#records.get(id);
    if (pod === undefined) throw new CriError("notFound", `an error occurred when try to find sandbox: not found: ${id}`);
    return pod;
  }
  has(id: string): boolean {
    return this.#records.get(id) !== undefined;
  }
  namespaces(pod: PodRecord): NamespaceFiles {
    return namespaceFiles(this.#records.directory(pod.id), kindsOf(pod.config));
  }
  /** undefined: it is in the network of this process. */
  networkFile(pod: PodRecord): string | undefined {
    return this.namespaces(pod).net ?? this.#parts.nodeNetwork;
  }
  /** undefined: it has the machine's users. */
  users(pod: PodRecord): OciUsers | undefined {
    const { users } = pod.config.namespaces;
    const { user } = this.namespaces(pod);
    return users === undefined || user === undefined ? undefined : { ...users, namespace: user };
  }
  /** What each container of the pod gets, by its path there. */
  files(pod: PodRecord): readonly { readonly path: string; readonly source: string }[] {
    const directory = this.#records.directory(pod.id);
    const sharedMemory = pod.config.namespaces.ipc === "node" ? "/dev/shm" : join(directory, "shm");
    return [
      { path: "/etc/resolv.conf", source: join(directory, "resolv.conf") },
      { path: "/etc/hostname", source: join(directory, "hostname") },
      { path: "/dev/shm", source: sharedMemory },
    ];
  }

  async run(config: PodSandboxConfig): Promise<string> {
    const id = randomBytes(32).toString("hex");
    const address = config.namespaces.network === "node" ? undefined : this.#reserveAddress();
    const made = { id, config, address, createdMs: this.#parts.clock.wallMs(), isStopped: false };
    const record: PodRecord = { ...made, ...this.#secondOf(address) };
    try {
      const directory = this.#records.directory(id);
      await mkdir(join(directory, "shm"), { recursive: true, mode: 0o711 });
      await Promise.all([this.#makeFiles(record), this.#connect(record)]);
      const pause = config.namespaces.pid === "pod" ? await this.#startPause(record) : undefined;
      await this.#records.save({ ...record, ...(pause === undefined ? {} : { pause }) });
      return id;
    } catch (error) {
      await this.#clear(id);
      throw error;
    } finally {
      if (address !== undefined) this.#reserved.delete(address);
    }
  }
  /** After its containers ended. */
  async stop(id: string): Promise<void> {
    const pod = this.#records.get(id);
    if (pod === undefined || pod.isStopped) return;
    const stopping = this.#stopping.get(id) ?? this.#stop(pod).finally(() => this.#stopping.delete(id));
    this.#stopping.set(id, stopping);
    await stopping;
  }
  async #stop(pod: PodRecord): Promise<void> {
    await this.#release(pod.id, pod.config.ports);
    await this.#records.saveIfRoom({ ...pod, isStopped: true });
  }
  async remove(id: string): Promise<void> {
    await this.stop(id);
    if (this.has(id)) await this.#records.remove(id);
  }

  #reserveAddress(): string {
    if (this.#range === undefined) throw new CriError("unavailable", "the node has no range of addresses for pods yet");
    const used = new Set([
      ...this.#reserved,
      ...this.all().flatMap((pod) => (pod.isStopped || pod.address === undefined ? [] : [pod.address])),
      // The first node of each cluster has the same range.
      ...(this.#parts.nodeNetwork === undefined ? routedAddresses() : []),
    ]);
    const address = nextAddress(this.#range, used, this.#lastAddress);
    if (address === undefined) throw new CriError("unavailable", "all addresses for pods of this node are in use");
    this.#reserved.add(address);
    this.#lastAddress = address;
    return address;
  }
  #secondOf(address: string | undefined): Pick<PodRecord, "secondAddress"> {
    if (address === undefined || this.#range === undefined || this.#second === undefined) return {};
    return { secondAddress: secondAddress(this.#second, this.#range, address) };
  }
  /** In the machine's network a pod has the machine's name. */
  hostname({ config }: PodRecord): string {
    return config.hostname || hostname();
  }
  async #makeFiles(pod: PodRecord): Promise<void> {
    const { id, config } = pod;
    const directory = this.#records.directory(id);
    await writeFile(join(directory, "resolv.conf"), await resolverText(config.dns));
    await writeFile(join(directory, "hostname"), `${this.hostname(pod)}\n`);
    if (config.namespaces.ipc !== "node") await mountSharedMemory(join(directory, "shm"));
  }
  #startPause(pod: PodRecord): Promise<ProcessRef> {
    const cgroupPath = this.#parts.surroundings.hasCgroups ? cgroupPathOf(pod, "pause") : undefined;
    const users = this.users(pod);
    const mapped = users === undefined ? {} : { users };
    return startPause(this.#parts.program, { podId: pod.id, directory: this.#records.directory(pod.id), cgroupPath, ...mapped });
  }
  async #connect(pod: PodRecord): Promise<void> {
    const files = this.namespaces(pod);
    const { users } = pod.config.namespaces;
    await (users === undefined ? makeNamespaces(files) : makeMappedNamespaces(files, users));
    if (pod.address === undefined || files.net === undefined || this.#range === undefined) return;
    await this.#parts.network.connect({
      id: pod.id,
      address: pod.address,
      gateway: this.#range.gateway,
      ...(pod.secondAddress && this.#second ? { second: { address: pod.secondAddress, gateway: this.#second.gateway } } : {}),
      namespace: files.net,
      ports: pod.config.ports,
    });
  }
  async #release(id: string, ports: readonly PortMapping[]): Promise<void> {
    const directory = this.#records.directory(id);
    if (existsSync(join(directory, "pause"))) await this.#parts.program.delete(pauseName(id));
    await this.#parts.network.disconnect(id, ports);
    const namespaces = Object.values(namespaceFiles(directory, ["net", "ipc", "uts", "user"]));
    await unmountAll(...namespaces, join(directory, "shm"));
    await removeMappedPlaces(id);
  }
  /** Without a record its ports are unknown: all that it may have had goes. */
  async #clear(id: string): Promise<void> {
    await this.#release(id, UNKNOWN_PORTS);
    await this.#records.remove(id);
  }
}

const UNKNOWN_PORTS: readonly PortMapping[] = [{ protocol: "TCP", containerPort: 1, hostPort: 1, hostIp: "" }];

/** The machine's network comes with the machine's host name. */
const kindsOf = ({ namespaces }: PodSandboxConfig): readonly NamespaceKind[] => [
  ...(namespaces.network === "pod" ? (["net", "uts"] as const) : []),
  ...(namespaces.ipc === "pod" ? (["ipc"] as const) : []),
  ...(namespaces.users === undefined ? [] : (["user"] as const)),
];
