import { mkdir, rm, rmdir } from "node:fs/promises";
import { connect, createServer, type Server, type Socket } from "node:net";
import { dirname, join } from "node:path";
import type { Pod } from "../../kube/api/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { shortSocketPath } from "../../lib/http/index.ts";
import { answerCalls, type ServedCall, STATUS } from "../../lib/wire/calls/index.ts";
import {
  type ContainerDevicesInit,
  GetPodResourcesRequest,
  PodResourcesListerService as LISTER,
  type PodResourcesInit,
} from "../../lib/wire/gen/devices-pod-resources.ts";
import { MESSAGE_BYTES_MAX } from "./limits.ts";
import type { GivenDevice, NodeDevices } from "./node-devices.ts";

export interface PodResourcesOptions {
  readonly log: Log;
  readonly devices: Pick<NodeDevices, "given" | "offered">;
  /** Those that have not ended. */
  readonly pods: () => readonly Pod[];
}
/** In a kubelet's folder. Source: pkg/kubelet/apis/podresources. */
const SOCKET = "pod-resources/kubelet.sock";
/** Older exporters ask under this name. Its answer lacks fields that they skip. */
const OLDER_LIST = "/v1alpha1.PodResourcesLister/List";

/** Tells exporters of metrics which devices the node's pods have. */
export class PodResourcesServer {
  readonly #o: PodResourcesOptions;
  readonly #sockets = new Set<Socket>();
  readonly #undo: (() => void)[] = [];
  readonly #calls: ReturnType<typeof answerCalls>;
  constructor(options: PodResourcesOptions) {
    this.#o = options;
    const statusOf = (error: unknown) => ({ code: STATUS.UNKNOWN, details: (error as Error).message });
    this.#calls = answerCalls(this.#served(), { messageBytesMax: MESSAGE_BYTES_MAX, statusOf });
  }

  /** Listens in each of these folders where no other program does. */
  async start(folders: readonly string[]): Promise<void> {
    for (const folder of folders) {
      const path = join(folder, SOCKET);
      if (await isServed(path)) this.#o.log.info("another node tells which devices pods have", { socket: path });
      else
        await this.#listen(path).catch(({ message }: Error) =>
          this.#o.log.warn("cannot tell which devices pods have", { socket: path, why: message }),
        );
    }
  }
  async #listen(path: string): Promise<void> {
    await mkdir(dirname(path), { recursive: true, mode: 0o750 });
    await rm(path, { force: true });
    const server: Server = createServer((socket) => {
      this.#sockets.add(socket);
      socket.once("close", () => this.#sockets.delete(socket));
      socket.on("error", () => socket.destroy());
      this.#calls.take(socket);
    });
    const place = shortSocketPath(path);
    this.#undo.push(() => {
      // Its file goes too.
      server.close();
      place.close();
    });
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen(place.path, resolve);
    });
  }
  stop(): void {
    for (const undo of this.#undo.splice(0)) undo();
    this.#calls.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #served(): readonly ServedCall[] {
    const list = async () => LISTER.list.response.encode({ podResources: this.#o.pods().map((pod) => this.#resourcesOf(pod)) });
    return [
      { path: LISTER.list.path, answer: list },
      { path: OLDER_LIST, answer: list },
      {
        path: LISTER.getAllocatableResources.path,
        answer: async () => LISTER.getAllocatableResources.response.encode({ devices: this.#o.devices.offered().flatMap(deviceMessages) }),
      },
      {
        path: LISTER.get.path,
        answer: async (request) => {
          const { podName, podNamespace } = GetPodResourcesRequest.decode(request);
          const pod = this.#o.pods().find(({ metadata }) => metadata.name === podName && metadata.namespace === podNamespace);
          if (pod === undefined) throw new Error(`pod ${podName} in namespace ${podNamespace} not found`);
          return LISTER.get.response.encode({ podResources: this.#resourcesOf(pod) });
        },
      },
    ];
  }
  /** Init containers that end are left out. */
  #resourcesOf({ metadata, spec }: Pod): PodResourcesInit {
    const given = this.#o.devices.given(metadata.uid);
    const lasting = [...(spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === "Always"), ...spec.containers];
    const containers = lasting.map(({ name }) => ({ name, devices: (given.get(name) ?? []).flatMap(deviceMessages) }));
    return { name: metadata.name, namespace: metadata.namespace ?? "", containers };
  }
}
/** One for each node of memory that the device is near to, as a kubelet tells them. */
function deviceMessages({ resource: resourceName, id, nodes }: GivenDevice): readonly ContainerDevicesInit[] {
  const device = { resourceName, deviceIds: [id] };
  return nodes.length === 0 ? [device] : nodes.map((number) => ({ ...device, topology: { nodes: [{ number }] } }));
}

/** Folders that were made outside of the node's own go unless another program uses them. */
export async function removeUsualFolders(folder: string): Promise<void> {
  for (const path of [dirname(join(folder, SOCKET)), folder]) await rmdir(path).catch(() => {});
}

/** One without a server is left of a process that was killed. */
const isServed = (path: string): Promise<boolean> =>
  new Promise((resolve) => {
    const place = (() => {
      try {
        return shortSocketPath(path);
      } catch {
        return undefined;
      }
    })();
    if (place === undefined) return resolve(false);
    const socket = connect(place.path);
    const end = (is: boolean): void => {
      socket.destroy();
      place.close();
      resolve(is);
    };
    socket.once("connect", () => end(true));
    socket.once("error", () => end(false));
  });
