import type { ActiveFault, Injector } from "../../faults/injector/index.ts";
import { getFaultDefinition, matchesRequest, type RequestAttributes } from "../../faults/table/index.ts";
import { type Disposers, startOrUnwind } from "../../lib/host/index.ts";
import type { AdmitSocket } from "../../lib/host/node/index.ts";
import { Relay } from "./relay.ts";

// Injects connection faults for one client of an in-process test cluster. The client reaches the API server or the etcd
// store through TCP proxies (`Relay`) that no other client uses. To the client, each relay is one endpoint of the server.
//
// A test activates a fault in the `Injector`, which notifies this module. There are four kinds of connection fault:
// - "goaway": the server sends an HTTP/2 GOAWAY on the open connections.
// - "connection-dead": the open connections stop carrying data, but new connections work.
// - "server-away": the open connections are reset, and all endpoints refuse new ones.
// - "endpoint-down": the open connections are reset, and only the endpoint that the client used last refuses new ones.

/** The API server or the store, listening on a loopback port. */
export interface LoopbackServer {
  readonly port: number;
  /** Sends GOAWAY on all open connections. */
  sendAway(): void;
  close(): Promise<void>;
}

/** The loopback ports to which a client connects. */
export interface Endpoints {
  readonly ports: readonly number[];
  close(): Promise<void>;
}

/** Identifies the client by its user name and by the side of the cluster that it calls: the API server or the store. */
interface EndpointOptions extends Pick<RequestAttributes, "side" | "user"> {
  /** Holds the faults that the test has activated. */
  readonly injector: Injector;
  readonly endpointCount: number;
  readonly findRejectionReason: AdmitSocket | undefined;
}

/**
 * Opens the relays for one client. `server` must have no other client, because GOAWAY is sent on all its connections. It is
 * closed when the endpoints are closed, or when opening them fails.
 */
export const openRelayEndpoints = (server: LoopbackServer, options: EndpointOptions): Promise<Endpoints> =>
  startOrUnwind((disposers) => openRelays(server, options, disposers));

/** Registers its clean-up in `disposers`, which `startOrUnwind` runs if this function throws. */
async function openRelays(server: LoopbackServer, options: EndpointOptions, disposers: Disposers): Promise<Endpoints> {
  const { injector, endpointCount, findRejectionReason } = options;
  disposers.defer(() => server.close());

  const faults = new ConnectionFaults(server, options);
  const onActivity = (relay: Relay): void => faults.onClientActivity(relay);
  while (faults.relays.length < endpointCount) {
    const relay = await Relay.open({ serverPort: server.port, findRejectionReason, onActivity });
    faults.relays.push(relay);
    disposers.defer(() => relay.close());
  }

  const unsubscribe = injector.onSet((activeFault) => faults.onFaultSet(activeFault));
  disposers.defer(unsubscribe);
  return { ports: faults.relays.map(({ port }) => port), close: () => disposers.dispose() };
}

/** Applies one client's connection faults to its relays. */
class ConnectionFaults {
  readonly relays: Relay[] = [];
  readonly #server: LoopbackServer;
  readonly #injector: Injector;
  /** A fault selects its targets by request attributes. A connection is not a request, so it is matched as this made-up request. */
  readonly #connectRequest: RequestAttributes;
  readonly #faultsAwaitingClient = new Set<ActiveFault>();
  #lastUsedRelay: Relay | undefined;

  constructor(server: LoopbackServer, { injector, side, user }: EndpointOptions) {
    this.#server = server;
    this.#injector = injector;
    this.#connectRequest = { side, user, verb: "connect", resource: "", subresource: "", name: "" };
  }

  onFaultSet(activeFault: ActiveFault): void {
    const { fault } = activeFault;
    const isConnectionFault = getFaultDefinition(fault.kind).injectionPoint === "connection";
    if (!isConnectionFault || !matchesRequest(fault, this.#connectRequest)) return;

    const isClientConnected = this.#lastUsedRelay !== undefined && this.relays.some(({ hasClients }) => hasClients);
    if (isClientConnected) {
      this.#inject(activeFault);
    } else if (fault.kind === "goaway") {
      // GOAWAY applies only to connections that are open now. There are none, so the fault ends without any effect.
      this.#injector.end(activeFault.id);
    } else {
      // Delay the fault until the client connects. A closed port sees no connection attempts, so injecting the fault now would leave
      // it unknown whether the client was ever affected.
      this.#faultsAwaitingClient.add(activeFault);
      activeFault.whenEnded(() => this.#faultsAwaitingClient.delete(activeFault));
    }
  }

  /** Called when the client connects to a relay or sends data through it. */
  onClientActivity(relay: Relay): void {
    this.#lastUsedRelay = relay;
    for (const activeFault of this.#faultsAwaitingClient) this.#inject(activeFault);
  }

  #inject(activeFault: ActiveFault): void {
    this.#faultsAwaitingClient.delete(activeFault);
    const { kind } = activeFault.fault;
    if (kind === "goaway") {
      this.#server.sendAway();
    } else if (kind === "connection-dead") {
      for (const relay of this.relays) {
        const resetSilencedConnections = relay.silenceConnections();
        activeFault.whenEnded(resetSilencedConnections);
      }
    } else if (kind === "server-away") {
      this.#takeDownEndpoints(activeFault, () => true);
    } else if (kind === "endpoint-down") {
      this.#takeDownEndpoints(activeFault, (relay) => relay === this.#lastUsedRelay);
    }
    // Record that the fault has affected the client.
    this.#injector.hit(activeFault, this.#connectRequest);
  }

  /** Resets all connections. The relays that `isDown` selects also refuse new ones until the fault ends. */
  #takeDownEndpoints(activeFault: ActiveFault, isDown: (relay: Relay) => boolean): void {
    for (const relay of this.relays) {
      if (isDown(relay)) {
        const resumeListening = relay.refuseConnections();
        activeFault.whenEnded(resumeListening);
      }
      relay.resetConnections();
    }
  }
}
