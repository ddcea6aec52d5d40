import { type FSWatcher, watch } from "node:fs";
import { mkdir, readdir } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, DelayedTask, type Log } from "../../lib/host/index.ts";
import { type ServiceError, SocketCalls } from "../../lib/wire/calls/index.ts";
import { RegistrationService } from "../../lib/wire/gen/csi-registration.ts";
import { ANSWER_BYTES_MAX, CALL_MS_MAX, LOOK_MS, PLUGINS_MAX } from "./limits.ts";

/** A registered plugin. */
export interface Plugin {
  readonly name: string;
  close(): void;
}
/** What it says of itself. */
export interface Announcement {
  readonly name: string;
  /** Its own socket. */
  readonly endpoint: string;
  readonly versions: readonly string[];
}
export interface PluginKind<P extends Plugin> {
  /** As such programs name it. */
  readonly type: string;
  /** In log lines. */
  readonly title: string;
  /** Rejects where the program cannot be used. */
  open(announced: Announcement): Promise<P>;
}

export interface PluginRegistryOptions<P extends Plugin> {
  readonly kind: PluginKind<P>;
  readonly clock: Clock;
  readonly log: Log;
  /** Where programs put the sockets by which they announce themselves. */
  readonly folder: string;
  /** Called before a program is notified of its registration. */
  readonly changed: (plugins: readonly P[]) => Promise<void>;
}

const SETTLE_MS = 50;

/** Programs of one kind on this node: one for each socket in the folder, for as long as the socket exists. */
export class PluginRegistry<P extends Plugin> {
  readonly #o: PluginRegistryOptions<P>;
  readonly #plugins = new Map<string, P>();
  readonly #looking: DelayedTask;
  #watcher: FSWatcher | undefined;
  /** False: one was removed, and `changed` has not succeeded since. */
  #isReported = true;
  #isStopped = false;

  constructor(options: PluginRegistryOptions<P>) {
    this.#o = options;
    const failed = (error: Error): void => options.log.warn(`cannot search for ${options.kind.title}s`, { why: error.message });
    this.#looking = new DelayedTask({
      clock: options.clock,
      onError: failed,
      rerunDelayMs: LOOK_MS,
      run: () => this.#look().then(() => false),
    });
  }
  async start(): Promise<void> {
    await mkdir(this.#o.folder, { recursive: true, mode: 0o750 });
    this.#watcher = watch(this.#o.folder, { persistent: false }, () => this.#looking.scheduleAfter(SETTLE_MS));
    this.#watcher.on("error", () => {});
    this.#looking.scheduleAfter(0);
  }
  stop(): void {
    this.#isStopped = true;
    this.#watcher?.close();
    this.#looking.stop();
    for (const plugin of this.#plugins.values()) plugin.close();
  }
  get plugins(): readonly P[] {
    return [...this.#plugins.values()];
  }
  find(name: string): P | undefined {
    return this.plugins.find((plugin) => plugin.name === name);
  }

  async #look(): Promise<void> {
    const sockets = (await readdir(this.#o.folder)).filter((name) => name.endsWith(".sock"));
    for (const [socket, plugin] of this.#plugins) {
      if (sockets.includes(socket)) continue;
      this.#plugins.delete(socket);
      plugin.close();
      this.#isReported = false;
    }
    if (!this.#isReported) await this.#o.changed(this.plugins);
    this.#isReported = true;
    for (const socket of sockets) {
      if (this.#isStopped) return;
      if (!this.#plugins.has(socket) && this.#plugins.size < PLUGINS_MAX) await this.#register(socket);
    }
  }

  /** One that cannot be used is notified of the reason, and tried again later. */
  async #register(socket: string): Promise<void> {
    const { kind, log } = this.#o;
    const calls = announcements(join(this.#o.folder, socket));
    try {
      const { type, name, endpoint, supportedVersions: versions } = await calls.unary(RegistrationService.getInfo, {});
      if (type !== kind.type) return;
      let error = "";
      try {
        const plugin = await kind.open({ name, endpoint, versions });
        // `stop` has closed the others already.
        if (this.#isStopped) return plugin.close();
        this.#plugins.set(socket, plugin);
        await this.#o.changed(this.plugins);
        log.info(`${kind.title} registered`, { driver: name });
      } catch (failure) {
        error = (failure as Error).message;
        this.#plugins.get(socket)?.close();
        this.#plugins.delete(socket);
        log.warn(`cannot register a ${kind.title}`, { driver: name, why: error });
      }
      await calls.unary(RegistrationService.notifyRegistrationStatus, { pluginRegistered: error === "", error });
    } catch (error) {
      // The socket of a program that ended stays, and refuses connections.
      log.debug(`no ${kind.title} announced`, { socket, why: (error as Error).message });
    } finally {
      calls.close();
    }
  }
}

const announcements = (socketPath: string): SocketCalls =>
  new SocketCalls(socketPath, {
    answerBytesMax: ANSWER_BYTES_MAX,
    timeoutMs: CALL_MS_MAX,
    errorOf: (error: ServiceError) => new Error(error.details === "" ? error.message : error.details, { cause: error }),
  });
