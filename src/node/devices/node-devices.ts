import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Container, Pod, ResourceStatus } from "../../kube/api/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import type { ContainerAllocateResponse } from "../../lib/wire/gen/devices-plugin.ts";
import type { Plugin } from "./plugin.ts";
import { Plugins } from "./plugins.ts";

export interface NodeDevicesOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** The node's folder. */
  readonly root: string;
  readonly changed: () => void;
  /** Pods that ended need their devices no longer, though their folders are still there. */
  readonly hasEnded: (uid: string) => boolean;
}
/** What a container is given besides what its pod says. */
export type DeviceParts = Pick<ContainerAllocateResponse, "envs" | "mounts" | "devices" | "annotations"> &
  // Absent in files of earlier releases.
  Partial<Pick<ContainerAllocateResponse, "cdiDevices">>;

/** One device, and the machine's nodes of memory that it is near to. */
export interface GivenDevice {
  readonly resource: string;
  readonly id: string;
  readonly nodes: readonly number[];
}
interface Share {
  readonly ids: readonly string[];
  readonly parts: DeviceParts;
}
/** By the names of containers, then by resources. */
type Shares = Readonly<Record<string, Readonly<Record<string, Share>>>>;

/** The devices of this node: how many there are, and which pod has which. */
export class NodeDevices {
  readonly #o: NodeDevicesOptions;
  readonly #plugins: Plugins;
  /** One pod after another: two must not choose the same. */
  #busy: Promise<void> = Promise.resolve();
  constructor(options: NodeDevicesOptions) {
    this.#o = options;
    this.#plugins = new Plugins({ ...options, folder: join(options.root, "device-plugins") });
  }
  start(): Promise<void> {
    return this.#plugins.start();
  }
  stop(): void {
    this.#plugins.stop();
  }

  /** For the Node's status. A resource whose plugin is gone counts 0 and does not vanish: the API keeps what it is not told. */
  resources(): Readonly<Record<"capacity" | "allocatable", Readonly<Record<string, string>>>> {
    const kinds = [...this.#plugins.all()];
    return {
      capacity: Object.fromEntries(kinds.map(([name, { plugin }]) => [name, String(plugin?.devices.size ?? 0)])),
      allocatable: Object.fromEntries(kinds.map(([name, { plugin }]) => [name, String(plugin?.healthy.length ?? 0)])),
    };
  }

  /** What a pod's containers have, by their names. */
  given(uid: string): ReadonlyMap<string, readonly GivenDevice[]> {
    const shares = Object.entries(this.#read(uid));
    return new Map(
      shares.map(([container, own]) => [
        container,
        Object.entries(own).flatMap(([resource, { ids }]) => ids.map((id) => this.#device(resource, id))),
      ]),
    );
  }
  /** Returns the health of a container's devices, for its status. A device that its plugin does not list counts as healthy, as in the kubelet. */
  resourceStatuses({ metadata }: Pod, container: Pick<Container, "name" | "resources">): readonly ResourceStatus[] {
    // Most containers have no extended resource, and their status must not cost a file read.
    if (!Object.keys(container.resources?.limits ?? {}).some((resource) => resource.includes("/"))) return [];
    return Object.entries(this.#read(metadata.uid)[container.name] ?? {}).map(([name, { ids }]) => {
      const devices = this.#plugins.find(name)?.plugin?.devices;
      return { name, resources: ids.map((id) => ({ resourceID: id, health: devices?.get(id) === false ? "Unhealthy" : "Healthy" })) };
    });
  }
  /** All that work, given or not. */
  offered(): readonly GivenDevice[] {
    return [...this.#plugins.all()].flatMap(([resource, { plugin }]) => (plugin?.healthy ?? []).map((id) => this.#device(resource, id)));
  }
  #device(resource: string, id: string): GivenDevice {
    return { resource, id, nodes: this.#plugins.find(resource)?.plugin?.nodesOf(id) ?? [] };
  }

  /** Gives a pod its devices, once. Rejects with the kubelet's words if they cannot be had. */
  allocate(pod: Pod): Promise<void> {
    const next = this.#busy.then(() => this.#allocate(pod));
    this.#busy = next.catch(() => {});
    return next;
  }
  async #allocate(pod: Pod): Promise<void> {
    const { uid } = pod.metadata;
    const { initContainers = [], containers } = pod.spec;
    const wishes = [...initContainers, ...containers].flatMap((container) =>
      this.#wishesOf(container).map((wish) => ({ container, ...wish })),
    );
    if (wishes.length === 0 || existsSync(this.#fileOf(uid))) return;
    const shares: Record<string, Record<string, Share>> = {};
    /** Devices of init containers that end before the others begin. */
    const free = new Map<string, Set<string>>();
    for (const { container, resource, count } of wishes) {
      const plugin = this.#plugins.find(resource)?.plugin;
      if (plugin === undefined) throw new Error(`cannot allocate unregistered device ${resource}`);
      const reusable = free.get(resource) ?? new Set();
      free.set(resource, reusable);
      const ownIds = Object.values(shares).flatMap((own) => own[resource]?.ids ?? []);
      const taken = new Set([...this.#taken(resource, uid), ...ownIds.filter((id) => !reusable.has(id))]);
      const ids = await chooseDevices(plugin, { resource, count, taken, reusable });
      const { envs, mounts, devices, annotations, cdiDevices } = await plugin.allocate(ids);
      shares[container.name] = {
        ...shares[container.name],
        [resource]: { ids, parts: { envs, mounts, devices, annotations, cdiDevices } },
      };
      const endsFirst = initContainers.includes(container) && container.restartPolicy !== "Always";
      for (const id of ids) endsFirst ? reusable.add(id) : reusable.delete(id);
    }
    this.#write(uid, shares);
  }

  /** For one of the pod's containers, each time it starts. */
  async partsFor({ metadata }: Pod, container: string): Promise<readonly DeviceParts[]> {
    const own = Object.entries(this.#read(metadata.uid)[container] ?? {});
    for (const [resource, { ids }] of own) await this.#plugins.find(resource)?.plugin?.prepareStart(ids);
    return own.map(([, { parts }]) => parts);
  }

  #wishesOf({ resources }: Pick<Container, "resources">): readonly { readonly resource: string; readonly count: number }[] {
    const limits = Object.entries(resources?.limits ?? {});
    // A resource that no plugin has offered is the administrator's own count.
    return limits.flatMap(([resource, text]) =>
      this.#plugins.find(resource) === undefined || Number(text) === 0 ? [] : [{ resource, count: Number(text) }],
    );
  }
  #taken(resource: string, except: string): readonly string[] {
    const pods = join(this.#o.root, "pods");
    const others = existsSync(pods) ? readdirSync(pods).filter((uid) => uid !== except && !this.#o.hasEnded(uid)) : [];
    return others.flatMap((uid) => Object.values(this.#read(uid)).flatMap((own) => own[resource]?.ids ?? []));
  }
  readonly #fileOf = (uid: string): string => join(this.#o.root, "pods", uid, "devices.json");
  #read(uid: string): Shares {
    const file = this.#fileOf(uid);
    return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Shares) : {};
  }
  #write(uid: string, shares: Shares): void {
    const file = this.#fileOf(uid);
    mkdirSync(join(file, ".."), { recursive: true, mode: 0o755 });
    writeFileSync(`${file}.new`, JSON.stringify(shares), { mode: 0o600 });
    renameSync(`${file}.new`, file);
  }
}

interface Choice {
  readonly resource: string;
  readonly count: number;
  readonly taken: ReadonlySet<string>;
  /** Taken first. */
  readonly reusable: ReadonlySet<string>;
}
async function chooseDevices(plugin: Plugin, { resource, count, taken, reusable }: Choice): Promise<readonly string[]> {
  const { healthy } = plugin;
  if (healthy.length === 0) throw new Error(`no healthy devices present; cannot allocate unhealthy devices ${resource}`);
  const again = healthy.filter((id) => reusable.has(id)).slice(0, count);
  const available = healthy.filter((id) => !taken.has(id) && !reusable.has(id));
  const needed = count - again.length;
  if (needed > available.length)
    throw new Error(`requested number of devices unavailable for ${resource}. Requested: ${needed}, Available: ${available.length}`);
  if (needed === 0) return again;
  const preferred = (await plugin.prefer(available, needed))?.filter((id) => available.includes(id)) ?? [];
  return [...again, ...new Set([...preferred, ...available])].slice(0, count);
}
