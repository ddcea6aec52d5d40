import { type ServiceError, SocketCalls, statusName } from "../../lib/wire/calls/index.ts";
import {
  type NodeExpandVolumeRequestInit as Growing,
  NodeService,
  type NodePublishVolumeRequestInit as Publishing,
  type NodeStageVolumeRequestInit as Staging,
} from "../../lib/wire/gen/csi-csi.ts";
import type { PluginKind } from "../plugins/index.ts";
import { ANSWER_BYTES_MAX, CALL_MS_MAX } from "./limits.ts";

/** What a driver may do besides publishing. Numbers of the interface. */
const CAPABILITIES = { stages: 1, grows: 3, sharesOnNode: 5, setsGroup: 6 } as const;
export type Capabilities = { readonly [name in keyof typeof CAPABILITIES]: boolean };

/** The node as its driver describes it. */
export interface DriverNode {
  readonly nodeId: string;
  /** 0: no limit. */
  readonly volumesMax: number;
  /** Labels that say from where its volumes can be reached. */
  readonly topology: Readonly<Record<string, string>>;
}

/** As Go prints codes, and so Kubernetes' events: NotFound for NOT_FOUND. */
const codeName = (code: number): string =>
  statusName(code)
    .toLowerCase()
    .replace(/(?:^|_)([a-z])/g, (_, letter: string) => letter.toUpperCase());
const errorOf = (error: ServiceError): Error =>
  new Error(`rpc error: code = ${codeName(error.code)} desc = ${error.details === "" ? error.message : error.details}`, { cause: error });
const driverCalls = (socketPath: string): SocketCalls =>
  new SocketCalls(socketPath, { answerBytesMax: ANSWER_BYTES_MAX, timeoutMs: CALL_MS_MAX, errorOf });

/** A driver that runs on this node. */
export class Driver {
  readonly name: string;
  readonly #calls: SocketCalls;
  #node: DriverNode;
  readonly can: Capabilities;

  private constructor(name: string, calls: SocketCalls, node: DriverNode, can: Capabilities) {
    this.name = name;
    this.#calls = calls;
    this.#node = node;
    this.can = can;
  }
  static async open(name: string, socketPath: string): Promise<Driver> {
    const calls = driverCalls(socketPath);
    try {
      const info = await calls.unary(NodeService.nodeGetInfo, {});
      const { capabilities } = await calls.unary(NodeService.nodeGetCapabilities, {});
      const has = new Set(capabilities.map(({ rpc }) => rpc?.type));
      const node = {
        nodeId: info.nodeId,
        volumesMax: info.maxVolumesPerNode,
        topology: Object.fromEntries((info.accessibleTopology?.segments ?? []).map(({ key, value }) => [key, value])),
      };
      const can = {
        stages: has.has(CAPABILITIES.stages),
        grows: has.has(CAPABILITIES.grows),
        sharesOnNode: has.has(CAPABILITIES.sharesOnNode),
        setsGroup: has.has(CAPABILITIES.setsGroup),
      };
      return new Driver(name, calls, node, can);
    } catch (error) {
      calls.close();
      throw error;
    }
  }
  get node(): DriverNode {
    return this.#node;
  }
  /** Asks again how many volumes the node can take. True: another number than before. */
  async measureRoom(): Promise<boolean> {
    const { maxVolumesPerNode: volumesMax } = await this.#calls.unary(NodeService.nodeGetInfo, {});
    if (volumesMax === this.#node.volumesMax) return false;
    this.#node = { ...this.#node, volumesMax };
    return true;
  }
  close(): void {
    this.#calls.close();
  }

  async stage(request: Staging): Promise<void> {
    await this.#calls.unary(NodeService.nodeStageVolume, request);
  }
  async unstage(volumeId: string, stagingTargetPath: string): Promise<void> {
    await this.#calls.unary(NodeService.nodeUnstageVolume, { volumeId, stagingTargetPath });
  }
  async publish(request: Publishing): Promise<void> {
    await this.#calls.unary(NodeService.nodePublishVolume, request);
  }
  async grow(request: Growing): Promise<void> {
    await this.#calls.unary(NodeService.nodeExpandVolume, request);
  }
  async unpublish(volumeId: string, targetPath: string): Promise<void> {
    await this.#calls.unary(NodeService.nodeUnpublishVolume, { volumeId, targetPath });
  }
}

/** What such drivers say of themselves when they announce themselves. */
export const VOLUME_DRIVERS: PluginKind<Driver> = {
  type: "CSIPlugin",
  title: "CSI driver",
  open: ({ name, endpoint }) => Driver.open(name, endpoint),
};
