import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { clientEnvironment } from "../../cluster/processes/index.ts";
import { type ApiRequest, type ApiResponse, listen, withPasswords } from "../../control-plane/apiserver/index.ts";
import type { Injector } from "../../faults/injector/index.ts";
import { withClientFaults } from "../../faults/store/index.ts";
import { ANONYMOUS_USER, type Side } from "../../faults/table/index.ts";
import { assertDefined } from "../../lib/base/index.ts";
import { createLocalUserFilter, createNodeLog, readAllowedUsers } from "../../lib/host/node/index.ts";
import { openLoopbackPort } from "../../master/process/index.ts";
import type { CallContext } from "../../store/etcd/api/index.ts";
import type { AwaitedPods } from "./awaited-pods.ts";
import { openMasterPort } from "./master-port.ts";
import type { Masters } from "./masters.ts";
import { type Endpoints, type LoopbackServer, openRelayEndpoints } from "./outages.ts";
import { createStoreProxy, requireInstance, routeToMaster, routeToServing, type StoreRoute } from "./proxies.ts";
import { HOST } from "./relay.ts";
import { UsedMasters } from "./used-masters.ts";
import { toServerTls, type World } from "./world.ts";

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
  /** How many store URLs `grpc()` returns: 1 or 3. With 3, each URL is a relay, even without `outages`. All lead to the serving master. */
  readonly endpoints?: number;
  /** Selects the store address of one master, given by name or as "leader" or "follower". The API has only a shared address. */
  readonly master?: string;
}

interface PortsOptions {
  /** The environment that the test cluster runs in: its clock, TLS keys and settings. */
  readonly world: World;
  readonly masters: Masters;
  readonly injector: Injector;
  readonly awaitedPods: AwaitedPods;
  /** Handles a request to the Kubernetes API. */
  readonly handle: (request: ApiRequest) => Promise<ApiResponse>;
  /** Whether clients of the store get each master's own address instead of the shared one. */
  readonly isPerMaster: boolean;
}

const OWNER_ONLY_FILE_MODE = 0o600;
/** Takes the place of a user name for the API port that all users share. */
const ALL_USERS = "";
/** The relay count of a client that connects to the server directly. */
const NO_RELAYS = 0;
const toEndpointsKey = (side: Side, user: string, relayCount: number): string => `${side} ${relayCount} ${user}`;
/** The store requires no credentials, so its relays accept only connections from this process's OS user. */
const createRelayFilter = () => createLocalUserFilter(readAllowedUsers(), createNodeLog({ level: "warn" }));

/** Holds a cluster's listening ports and the kubeconfig files that point to them. Each is created on first use. */
export class Ports {
  readonly used = new UsedMasters();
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
  async https({ user, groups, outages, master }: Credentials = {}): Promise<{ readonly server: string; readonly kubeconfig: string }> {
    if (master !== undefined) throw new TypeError("the API has one address for all masters: pass `master` to grpc() or env()");
    if (outages && user === undefined) throw new TypeError("`outages` requires `user`");
    const needsOwnRelay = outages && user !== undefined;
    const { ports } = await (needsOwnRelay ? this.#open("api", user, 1) : this.#open("api", ALL_USERS, NO_RELAYS));
    const server = `https://${HOST}:${ports[0]}`;
    return { server, kubeconfig: this.#options.world.keys.kubeconfig(server, user, groups) };
  }

  /** Returns the store's URLs for this user, separated by commas. */
  async grpc(credentials: Credentials = {}): Promise<string> {
    const isShared = !this.#options.isPerMaster && credentials.master === undefined;
    const ports = await (isShared ? this.#openSharedStorePorts(credentials) : this.#openMasterPorts(credentials));
    return ports.map((port) => `http://${HOST}:${port}`).join();
  }

  /** Returns the number of relays that were opened for this user: 0, 1 or 3. A user that has requested both 1 and 3 counts as 3. */
  countRelays(side: Side, user: string): number {
    if (this.#opened.has(toEndpointsKey(side, user, 3))) return 3;
    return this.#opened.has(toEndpointsKey(side, user, 1)) ? 1 : NO_RELAYS;
  }

  /** Returns this process's environment with variables that point clients to this cluster, and none that point to another. */
  async env(credentials: Credentials = {}): Promise<NodeJS.ProcessEnv> {
    const { master, ...apiCredentials } = credentials;
    const [file, endpoint] = await Promise.all([this.kubeconfigFile(apiCredentials), this.grpc(credentials)]);
    this.#throwIfClosed();
    return clientEnvironment({ kubeconfig: file, endpoints: [endpoint], tempDir: dirname(file) });
  }

  async kubeconfigFile(credentials?: Credentials): Promise<string> {
    const { kubeconfig } = await this.https(credentials);
    this.#throwIfClosed();
    this.#directory ??= mkdtempSync(join(this.#options.world.tempDir ?? tmpdir(), "trimast-testing-"));
    const file = join(this.#directory, `kubeconfig-${++this.#fileCount}`);
    writeFileSync(file, kubeconfig, { mode: OWNER_ONLY_FILE_MODE });
    return file;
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

  async #openSharedStorePorts({ user = ANONYMOUS_USER, outages, endpoints = 1 }: Credentials): Promise<readonly number[]> {
    if (endpoints !== 1 && endpoints !== 3) throw new RangeError(`endpoints must be 1 or 3, not ${endpoints}`);
    const needsRelays = outages || endpoints > 1;
    return (await this.#open("store", user, needsRelays ? endpoints : NO_RELAYS)).ports;
  }

  async #openMasterPorts({ user = ANONYMOUS_USER, outages, endpoints, master }: Credentials): Promise<readonly number[]> {
    if (outages || endpoints !== undefined)
      throw new TypeError("`outages` and `endpoints` apply only to shared addresses: a master's own address fails with kill() and pause()");
    const { masters } = this.#options;
    const openPort = async (name: string): Promise<Endpoints> => {
      const server = await this.#openStore(user, this.used.follow(routeToMaster(masters, name), user, name));
      return openMasterPort(server, { masters, name, findRejectionReason: createRelayFilter() });
    };
    const listNames = () => (master === undefined ? masters.namesFromLeader : [masters.nameOf(master)]);
    const names = await masters.afterElection(master ?? "leader", listNames);
    const opened = await Promise.all(names.map((name) => this.#openOnce(`master ${name} ${user}`, () => openPort(name))));
    return opened.flatMap(({ ports }) => ports);
  }

  /** Returns the ports through which this user reaches the serving master. */
  #open(side: Side, user: string, relayCount: number): Promise<Endpoints> {
    const { injector, masters } = this.#options;
    return this.#openOnce(toEndpointsKey(side, user, relayCount), async () => {
      const server = await (side === "api" ? this.#openApi() : this.#openStore(user, routeToServing(masters)));
      if (relayCount === NO_RELAYS) return { ports: [server.port], close: () => server.close() };
      const findRejectionReason = side === "store" ? createRelayFilter() : undefined;
      return openRelayEndpoints(server, { injector, side, user, endpointCount: relayCount, findRejectionReason });
    });
  }

  #openOnce(key: string, open: () => Promise<Endpoints>): Promise<Endpoints> {
    this.#throwIfClosed();
    const opened = this.#opened.get(key) ?? open();
    this.#opened.set(key, opened);
    return opened;
  }

  async #openApi(): Promise<LoopbackServer> {
    const { world } = this.#options;
    // Image registry clients send their bearer token as a basic authentication password, so accept that too.
    const handle = withPasswords((request) => {
      world.onApiRequest?.();
      // A virtual second would never pass while the test waits for kubectl.
      if (!world.hasVirtualTime) this.#options.awaitedPods.noteRequest(request);
      return this.#options.handle(request);
    });
    const [listener] = await listen({ handle, clock: world.clock, tls: toServerTls(world.keys) }, [{ host: HOST, port: 0 }]);
    const { port, leaving: connectionDrainer, close } = assertDefined(listener, "a listener");
    // A relay only forwards encrypted bytes, so the "goaway" fault needs the server to send the HTTP/2 GOAWAY frames.
    return { port, sendAway: () => connectionDrainer.sendAway(), close };
  }

  /** Opens a store port for one user. Fault injection attributes calls without credentials on this port to `portUser`. */
  #openStore(portUser: string, route: StoreRoute): Promise<LoopbackServer> {
    const { world, injector } = this.#options;
    const etcd = createStoreProxy(route, world);
    const getMember = () => requireInstance(route).store.member;

    // While the authenticator is on, fault injection identifies a caller by its etcd auth token instead of by the port.
    const authenticator = {
      get on() {
        if (world.bypassesStoreAuth) return false;
        const etcdAuth = route.findInstance()?.store.member.gate;
        return etcdAuth?.on === true;
      },
      identify: (context: CallContext) => getMember().gate.identify(context),
    };
    const api = withClientFaults({ api: etcd, injector, clock: world.clock, authenticator, defaultUser: portUser });
    return openLoopbackPort({ api, member: getMember, nowMs: () => world.clock.monotonicMs() });
  }
}
