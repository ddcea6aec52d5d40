import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type Server, type Socket } from "node:net";
import { join } from "node:path";
import type { Clock, Log, Timer } from "../../lib/host/index.ts";
import { shortSocketPath } from "../../lib/http/index.ts";
import { answerCalls, STATUS } from "../../lib/wire/calls/index.ts";
import { Empty, RegisterRequest, RegistrationService } from "../../lib/wire/gen/devices-plugin.ts";
import { GONE_MS_MAX, MESSAGE_BYTES_MAX, PLUGINS_MAX } from "./limits.ts";
import { Plugin } from "./plugin.ts";

export interface PluginsOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly folder: string;
  /** The node has other devices than before. */
  readonly changed: () => void;
}
/** The devices of one kind. No plugin: it has not come back since the node started, or is long gone. */
interface Kind {
  readonly plugin: Plugin | undefined;
  readonly gone?: Timer;
}
const VERSION = "v1beta1";
/** A domain that is not Kubernetes' own, and a name. */
const RESOURCE = /^(?!requests\.)[a-z0-9][a-z0-9.-]*\/[A-Za-z0-9][\w.-]*$/;
const isExtended = (name: string): boolean => RESOURCE.test(name) && !(name.split("/")[0] ?? "").endsWith("kubernetes.io");

/** The plugins of this node, by the resource that each offers. */
export class Plugins {
  readonly #o: PluginsOptions;
  readonly #kinds = new Map<string, Kind>();
  readonly #sockets = new Set<Socket>();
  #server: Server | undefined;
  #release: () => void = () => {};
  constructor(options: PluginsOptions) {
    this.#o = options;
  }

  async start(): Promise<void> {
    const { folder } = this.#o;
    await mkdir(folder, { recursive: true, mode: 0o750 });
    for (const name of await readResources(folder)) this.#kinds.set(name, { plugin: undefined });
    for (const name of await readdir(folder)) if (name !== RESOURCES) await rm(join(folder, name), { recursive: true, force: true });
    const register = async (request: RegisterRequest): Promise<void> => this.#register(request);
    const served = {
      path: RegistrationService.register.path,
      answer: async (reader: Parameters<typeof RegisterRequest.decode>[0]) => {
        await register(RegisterRequest.decode(reader));
        return Empty.encode({});
      },
    };
    const statusOf = (error: unknown) => ({ code: STATUS.UNKNOWN, details: (error as Error).message });
    const calls = answerCalls([served], { messageBytesMax: MESSAGE_BYTES_MAX, statusOf });
    const server = createServer((socket) => {
      this.#sockets.add(socket);
      socket.once("close", () => this.#sockets.delete(socket));
      socket.on("error", () => socket.destroy());
      calls.take(socket);
    });
    const place = shortSocketPath(join(folder, "kubelet.sock"));
    this.#server = server;
    this.#release = () => {
      place.close();
      calls.close();
    };
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen(place.path, resolve);
    });
  }
  stop(): void {
    this.#server?.close();
    for (const socket of this.#sockets) socket.destroy();
    this.#release();
    for (const { plugin, gone } of this.#kinds.values()) {
      gone?.cancel();
      plugin?.close();
    }
  }

  /** undefined: no plugin has ever offered it here. */
  find(resource: string): Kind | undefined {
    return this.#kinds.get(resource);
  }
  all(): ReadonlyMap<string, Kind> {
    return this.#kinds;
  }

  async #register({ version, endpoint, resourceName }: RegisterRequest): Promise<void> {
    const { log, folder, changed } = this.#o;
    if (version !== VERSION)
      throw new Error(`requested API version ${JSON.stringify(version)} is not supported by kubelet. Supported version is ["${VERSION}"]`);
    if (!isExtended(resourceName)) throw new Error(`the ResourceName ${JSON.stringify(resourceName)} is invalid`);
    if (!this.#kinds.has(resourceName) && this.#kinds.size >= PLUGINS_MAX)
      throw new Error(`a node takes no more than ${PLUGINS_MAX} device plugins`);
    if (endpoint.includes("/")) throw new Error(`the endpoint ${JSON.stringify(endpoint)} is not the name of a socket beside this one`);
    const plugin = await Plugin.open(join(folder, endpoint), { changed, ended: (why) => this.#leave(resourceName, plugin, why) });
    const before = this.#kinds.get(resourceName);
    before?.gone?.cancel();
    before?.plugin?.close();
    this.#kinds.set(resourceName, { plugin });
    await this.#remember();
    log.info("device plugin registered", { resource: resourceName });
    plugin.follow();
  }
  /** Its devices cannot be given to pods any more; a plugin that is only started anew gets them back. */
  #leave(resource: string, plugin: Plugin, why: string): void {
    const { clock, log, changed } = this.#o;
    if (this.#kinds.get(resource)?.plugin !== plugin) return;
    log.warn("device plugin ended", { resource, why });
    const forget = (): void => {
      this.#kinds.set(resource, { plugin: undefined });
      changed();
    };
    this.#kinds.set(resource, { plugin, gone: clock.after(GONE_MS_MAX, forget) });
    changed();
  }
  #remember(): Promise<void> {
    return writeFile(join(this.#o.folder, RESOURCES), JSON.stringify([...this.#kinds.keys()]), { mode: 0o600 });
  }
}

const RESOURCES = "resources.json";
async function readResources(folder: string): Promise<readonly string[]> {
  try {
    const names: unknown = JSON.parse(await readFile(join(folder, RESOURCES), "utf8"));
    return Array.isArray(names) ? names.map(String).filter(isExtended) : [];
  } catch {
    // There is none yet, or it was cut off: its plugins will tell.
    return [];
  }
}
