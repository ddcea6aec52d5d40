import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { clientEnvironment } from "../../cluster/processes/index.js";
import { type ApiRequest, type ApiResponse, listen, withPasswords } from "../../control-plane/apiserver/index.js";
import type { Injector } from "../../faults/injector/index.js";
import { withClientFaults } from "../../faults/store/index.js";
import { ANONYMOUS_USER, type Side } from "../../faults/table/index.js";
import { assertDefined } from "../../lib/base/index.js";
import { openLoopbackPort } from "../../master/process/index.js";
import { type CallContext, type EtcdApi, EtcdError } from "../../store/etcd/api/index.js";
import type { Masters } from "./masters.js";
import { type Endpoints, openEndpoints, type Port } from "./outages.js";
import { HOST } from "./relay.js";
import { toServerTls, type World } from "./world.js";

// Opens the loopback ports through which programs outside this process reach an in-process test cluster. `side` selects
// the API server or the etcd-compatible store. A relay is a TCP proxy in front of such a port, at which connection
// faults can be injected.

/** The identity of a client outside this process, and the ports that it gets. */
export interface Credentials {
  /** Defaults to the administrator in the API, and to system:anonymous in the store. */
  readonly user?: string;
  /** Defaults to system:masters, which may do everything. With [], RBAC decides. */
  readonly groups?: readonly string[];
  /** Gives the user its own ports, where connection faults can be injected. This costs a copy of all its traffic. */
  readonly outages?: boolean;
  /** How many store URLs `grpc()` returns, separated by commas: 1 or 3. With 3, connection faults can be injected at each. */
  readonly endpoints?: number;
}

interface PortsOptions {
  /** The cluster's clock, keys and settings. */
  readonly world: World;
  readonly masters: Masters;
  readonly injector: Injector;
  readonly handle: (request: ApiRequest) => Promise<ApiResponse>;
  readonly etcd: EtcdApi;
}

const OWNER_ONLY = 0o600;
const toEndpointsKey = (side: Side, user: string, relays: number): string => `${side} ${relays} ${user}`;

/** Holds a cluster's sockets and files. Each is created on first use. */
export class Ports {
  readonly #options: PortsOptions;
  /**
   * Caches the open ports. Each user gets its own store port, because the port is what identifies an etcd client
   * without credentials. API users share one port, unless they need connection faults (`outages`).
   */
  readonly #opened = new Map<string, Promise<Endpoints>>();
  #directory: string | undefined;
  #fileCount = 0;
  #isClosed = false;

  constructor(options: PortsOptions) {
    this.#options = options;
  }

  async https({ user, groups, outages }: Credentials = {}): Promise<{ readonly server: string; readonly kubeconfig: string }> {
    if (outages && user === undefined) throw new TypeError("`outages` requires `user`");
    const { ports } = await (outages && user !== undefined ? this.#open("api", user, 1) : this.#open("api", "", 0));
    const server = `https://${HOST}:${ports[0]}`;
    return { server, kubeconfig: this.#options.world.keys.kubeconfig(server, user, groups) };
  }

  async grpc({ user = ANONYMOUS_USER, outages, endpoints = 1 }: Credentials = {}): Promise<string> {
    if (endpoints !== 1 && endpoints !== 3) throw new RangeError(`endpoints must be 1 or 3, not ${endpoints}`);
    const { ports } = await this.#open("store", user, outages || endpoints > 1 ? endpoints : 0);
    return ports.map((port) => `http://${HOST}:${port}`).join();
  }

  /** Returns the number of endpoints at which connection faults can hit this user. */
  countRelays(side: Side, user: string): number {
    return [3, 1].find((relays) => this.#opened.has(toEndpointsKey(side, user, relays))) ?? 0;
  }

  /** Returns this process's environment with variables that point clients to this cluster, and none that point to another. */
  async env(credentials: Credentials = {}): Promise<NodeJS.ProcessEnv> {
    const [{ kubeconfig }, endpoint] = await Promise.all([this.https(credentials), this.grpc(credentials)]);
    this.#throwIfClosed();
    this.#directory ??= mkdtempSync(join(this.#options.world.tempDir ?? tmpdir(), "trimast-testing-"));
    const file = join(this.#directory, `kubeconfig-${++this.#fileCount}`);
    writeFileSync(file, kubeconfig, { mode: OWNER_ONLY });
    return clientEnvironment({ kubeconfig: file, endpoints: [endpoint], tempDir: this.#directory });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const opened = await Promise.allSettled(this.#opened.values());
    await Promise.all(opened.map((port) => port.status === "fulfilled" && port.value.close()));
    if (this.#directory !== undefined) rmSync(this.#directory, { recursive: true, force: true });
  }

  #throwIfClosed(): void {
    if (this.#isClosed) throw new Error("the cluster is stopped");
  }
  /** With 0 `relays`, clients connect to the server's port directly. The user "" stands for the API port that all users share. */
  #open(side: Side, user: string, relays: number): Promise<Endpoints> {
    this.#throwIfClosed();
    const open = async (): Promise<Endpoints> => {
      const server = await (side === "api" ? this.#openApi() : this.#openStore(user));
      if (relays === 0) return { ports: [server.port], close: () => server.close() };
      return openEndpoints(server, { injector: this.#options.injector, side, user, endpoints: relays });
    };
    const opened = this.#opened.get(toEndpointsKey(side, user, relays)) ?? open();
    this.#opened.set(toEndpointsKey(side, user, relays), opened);
    return opened;
  }
  async #openApi(): Promise<Port> {
    const { world } = this.#options;
    const handle = withPasswords((request) => {
      world.onApiRequest?.();
      return this.#options.handle(request);
    });
    const [listener] = await listen({ handle, clock: world.clock, tls: toServerTls(world.keys) }, [{ host: HOST, port: 0 }]);
    // `leaving.sendAway` sends GOAWAY on all open connections.
    const { port, leaving, close } = assertDefined(listener, "a listener");
    return { port, sendAway: () => leaving.sendAway(), close };
  }
  #openStore(portUser: string): Promise<Port> {
    const { world, masters, injector, etcd } = this.#options;
    const member = () => {
      if (masters.serving === undefined) throw new EtcdError("stopped");
      return masters.serving.store.member;
    };
    // While etcd's authentication is on, the gate resolves tokens to user names. Otherwise, and always with `ownsStore`,
    // faults identify a caller by its port.
    const gate = {
      get on() {
        return !world.ownsStore && masters.serving?.store.member.gate.on === true;
      },
      identify: (context: CallContext) => member().gate.identify(context),
    };
    const api = withClientFaults({ api: etcd, injector, clock: world.clock, gate, portUser });
    return openLoopbackPort({ api, member, nowMs: () => world.clock.monotonicMs() });
  }
}
