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
import { type Endpoints, type LoopbackServer, openRelayEndpoints } from "./outages.js";
import { HOST } from "./relay.js";
import { toServerTls, type World } from "./world.js";

// Opens the loopback ports through which programs outside this process reach the two sides of an in-process test cluster: the
// Kubernetes API server and the etcd-compatible store.
//
// A client normally connects to the server's port directly. To simulate outages for one user, that user connects through TCP relays
// instead. Each relay appears to the client as one endpoint.

/** Describes a client outside this process: the user that it acts as, and how it connects to the cluster. */
export interface Credentials {
  /** Defaults to the administrator in the API, and to system:anonymous in the store. */
  readonly user?: string;
  /** Defaults to system:masters, which may do everything. With [], RBAC decides. */
  readonly groups?: readonly string[];
  /**
   * If true, the user connects through its own relays, so that connection faults can be injected. This is off by default, because
   * forwarding all traffic through a relay adds overhead.
   */
  readonly outages?: boolean;
  /** How many store URLs `grpc()` returns: 1 or 3. With 3, each URL is a relay, even without `outages`. */
  readonly endpoints?: number;
}

interface PortsOptions {
  /** The environment that the test cluster runs in: its clock, TLS keys and settings. */
  readonly world: World;
  readonly masters: Masters;
  readonly injector: Injector;
  /** Handles a request to the Kubernetes API. */
  readonly handle: (request: ApiRequest) => Promise<ApiResponse>;
  readonly etcd: EtcdApi;
}

const OWNER_ONLY_FILE_MODE = 0o600;
/** Takes the place of a user name for the API port that all users share. */
const ALL_USERS = "";
/** The relay count of a client that connects to the server directly. */
const NO_RELAYS = 0;
const toEndpointsKey = (side: Side, user: string, relayCount: number): string => `${side} ${relayCount} ${user}`;

/** Holds a cluster's listening ports and the kubeconfig files that point to them. Each is created on first use. */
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

  /** Returns the API server's URL, and the text of a kubeconfig with which the user can access it. */
  async https({ user, groups, outages }: Credentials = {}): Promise<{ readonly server: string; readonly kubeconfig: string }> {
    if (outages && user === undefined) throw new TypeError("`outages` requires `user`");
    const needsOwnRelay = outages && user !== undefined;
    const { ports } = await (needsOwnRelay ? this.#open("api", user, 1) : this.#open("api", ALL_USERS, NO_RELAYS));
    const server = `https://${HOST}:${ports[0]}`;
    return { server, kubeconfig: this.#options.world.keys.kubeconfig(server, user, groups) };
  }

  /** Returns the store's URLs for this user, separated by commas. */
  async grpc({ user = ANONYMOUS_USER, outages, endpoints = 1 }: Credentials = {}): Promise<string> {
    if (endpoints !== 1 && endpoints !== 3) throw new RangeError(`endpoints must be 1 or 3, not ${endpoints}`);
    const needsRelays = outages || endpoints > 1;
    const relayCount = needsRelays ? endpoints : NO_RELAYS;
    const { ports } = await this.#open("store", user, relayCount);
    return ports.map((port) => `http://${HOST}:${port}`).join();
  }

  /** Returns the number of relays that were opened for this user: 0, 1 or 3. A user that has requested both 1 and 3 counts as 3. */
  countRelays(side: Side, user: string): number {
    if (this.#opened.has(toEndpointsKey(side, user, 3))) return 3;
    return this.#opened.has(toEndpointsKey(side, user, 1)) ? 1 : NO_RELAYS;
  }

  /** Returns this process's environment with variables that point clients to this cluster, and none that point to another. */
  async env(credentials: Credentials = {}): Promise<NodeJS.ProcessEnv> {
    const [{ kubeconfig }, endpoint] = await Promise.all([this.https(credentials), this.grpc(credentials)]);
    this.#throwIfClosed();
    this.#directory ??= mkdtempSync(join(this.#options.world.tempDir ?? tmpdir(), "trimast-testing-"));
    const file = join(this.#directory, `kubeconfig-${++this.#fileCount}`);
    writeFileSync(file, kubeconfig, { mode: OWNER_ONLY_FILE_MODE });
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

  /** Returns the ports to which this user connects, and opens them if they are not open yet. */
  #open(side: Side, user: string, relayCount: number): Promise<Endpoints> {
    this.#throwIfClosed();
    const open = async (): Promise<Endpoints> => {
      const server = await (side === "api" ? this.#openApi() : this.#openStore(user));
      if (relayCount === NO_RELAYS) return { ports: [server.port], close: () => server.close() };
      return openRelayEndpoints(server, { injector: this.#options.injector, side, user, endpointCount: relayCount });
    };
    const key = toEndpointsKey(side, user, relayCount);
    const opened = this.#opened.get(key) ?? open();
    this.#opened.set(key, opened);
    return opened;
  }

  async #openApi(): Promise<LoopbackServer> {
    const { world } = this.#options;
    // Image registry clients send their bearer token as a basic authentication password, so accept that too.
    const handle = withPasswords((request) => {
      world.onApiRequest?.();
      return this.#options.handle(request);
    });
    const [listener] = await listen({ handle, clock: world.clock, tls: toServerTls(world.keys) }, [{ host: HOST, port: 0 }]);
    const { port, leaving: connectionDrainer, close } = assertDefined(listener, "a listener");
    // A relay only forwards encrypted bytes, so the "goaway" fault needs the server to send the HTTP/2 GOAWAY frames.
    return { port, sendAway: () => connectionDrainer.sendAway(), close };
  }

  /** Opens a store port for one user. Fault injection attributes calls without credentials on this port to `portUser`. */
  #openStore(portUser: string): Promise<LoopbackServer> {
    const { world, masters, injector, etcd } = this.#options;
    const getServingMember = () => {
      if (masters.serving === undefined) throw new EtcdError("stopped");
      return masters.serving.store.member;
    };

    // While the authenticator is on, fault injection identifies a caller by its etcd auth token instead of by the port.
    const authenticator = {
      get on() {
        if (world.bypassesStoreAuth) return false;
        const etcdAuth = masters.serving?.store.member.gate;
        return etcdAuth?.on === true;
      },
      identify: (context: CallContext) => getServingMember().gate.identify(context),
    };
    const api = withClientFaults({ api: etcd, injector, clock: world.clock, authenticator, defaultUser: portUser });
    return openLoopbackPort({ api, member: getServingMember, nowMs: () => world.clock.monotonicMs() });
  }
}
