import { shortSocketPath } from "../../lib/http/index.ts";
import { SocketCalls } from "../../lib/wire/calls/index.ts";
import {
  type ContainerAllocateResponse,
  type DevicePluginOptions,
  DevicePluginService as SERVICE,
} from "../../lib/wire/gen/devices-plugin.ts";
import { CALL_MS_MAX, MESSAGE_BYTES_MAX } from "./limits.ts";

export interface PluginEvents {
  readonly changed: () => void;
  readonly ended: (why: string) => void;
}

/** A program that knows devices of one kind. */
export class Plugin {
  readonly #calls: SocketCalls;
  readonly #events: PluginEvents;
  readonly #release: () => void;
  #options: DevicePluginOptions = { preStartRequired: false, getPreferredAllocationAvailable: false };
  /** By id: whether it works. */
  #devices: ReadonlyMap<string, boolean> = new Map();
  /** By id: the machine's nodes of memory that it is near to. */
  #nodes: ReadonlyMap<string, readonly number[]> = new Map();
  #following: { stop(): void } | undefined;

  private constructor(socketPath: string, events: PluginEvents) {
    const place = shortSocketPath(socketPath);
    const errorOf = ({ details, message }: { readonly details: string; readonly message: string }): Error => new Error(details || message);
    this.#calls = new SocketCalls(place.path, { answerBytesMax: MESSAGE_BYTES_MAX, timeoutMs: CALL_MS_MAX, errorOf });
    this.#events = events;
    this.#release = () => place.close();
  }
  static async open(socketPath: string, events: PluginEvents): Promise<Plugin> {
    const plugin = new Plugin(socketPath, events);
    try {
      plugin.#options = await plugin.#calls.unary(SERVICE.getDevicePluginOptions, {});
      return plugin;
    } catch (error) {
      plugin.close();
      throw error;
    }
  }
  /** Learns which devices there are, from now on. */
  follow(): void {
    this.#following = this.#calls.follow(
      SERVICE.listAndWatch,
      {},
      {
        answer: ({ devices }) => {
          this.#devices = new Map(devices.map(({ id, health }) => [id, health === "Healthy"]));
          this.#nodes = new Map(devices.map(({ id, topology }) => [id, (topology?.nodes ?? []).map(({ number }) => number)]));
          this.#events.changed();
        },
        ended: (error) => {
          this.#devices = new Map([...this.#devices.keys()].map((id) => [id, false]));
          this.#events.ended(error?.message ?? "it lists no devices any more");
        },
      },
    );
  }
  close(): void {
    this.#following?.stop();
    this.#calls.close();
    this.#release();
  }

  get devices(): ReadonlyMap<string, boolean> {
    return this.#devices;
  }
  nodesOf(id: string): readonly number[] {
    return this.#nodes.get(id) ?? [];
  }
  get healthy(): readonly string[] {
    return [...this.#devices].flatMap(([id, isHealthy]) => (isHealthy ? [id] : []));
  }

  /** Which of them fit together best; undefined: the plugin has no opinion. */
  async prefer(available: readonly string[], count: number): Promise<readonly string[] | undefined> {
    if (!this.#options.getPreferredAllocationAvailable) return undefined;
    const request = { availableDeviceIds: available, mustIncludeDeviceIds: [], allocationSize: count };
    const { containerResponses } = await this.#calls.unary(SERVICE.getPreferredAllocation, { containerRequests: [request] });
    return containerResponses[0]?.deviceIds;
  }
  /** What a container needs to use them. */
  async allocate(devicesIds: readonly string[]): Promise<ContainerAllocateResponse> {
    const { containerResponses } = await this.#calls.unary(SERVICE.allocate, { containerRequests: [{ devicesIds }] });
    const [response] = containerResponses;
    if (response === undefined) throw new Error("the device plugin did not say how to use its devices");
    return response;
  }
  async prepareStart(devicesIds: readonly string[]): Promise<void> {
    if (this.#options.preStartRequired) await this.#calls.unary(SERVICE.preStartContainer, { devicesIds });
  }
}
