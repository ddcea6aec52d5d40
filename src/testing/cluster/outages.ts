import type { ActiveFault, Injector } from "../../faults/injector/index.js";
import { getFaultDefinition, matchesRequest, type RequestAttributes } from "../../faults/table/index.js";
import { type Disposers, startOrUnwind } from "../../lib/host/index.js";
import { createLocalUserFilter } from "../../lib/host/node/index.js";
import { Relay } from "./relay.js";

// Injects connection faults for one client of an in-process test cluster. The client reaches the API server or the etcd
// store through TCP proxies (`Relay`) that no other client uses. To the client, each relay is one endpoint of the server.
// There are four kinds of connection fault:
//
// - "goaway": the server sends an HTTP/2 GOAWAY frame on the open connections.
// - "connection-dead": the open connections stop carrying data, but new connections work.
// - "server-away": the open connections are reset, and all endpoints refuse new connections.
// - "endpoint-down": the open connections are reset, and the most recently used endpoint refuses new connections.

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
/** `side` is "api" for a client of the API server, and "store" for a client of the store. `user` is the client's user name. */
interface EndpointOptions extends Pick<RequestAttributes, "side" | "user"> {
  /** Holds the faults that the test has activated. */
  readonly injector: Injector;
  readonly endpointCount: number;
}

/**
 * Opens the relays for one client. `server` must have no other client, because GOAWAY is sent on all its connections. It is
 * closed when the endpoints are closed, or when opening them fails.
 */
export const openEndpoints = (server: LoopbackServer, options: EndpointOptions): Promise<Endpoints> =>
  startOrUnwind((disposers) => openRelays(server, options, disposers));

async function openRelays(
  server: LoopbackServer,
  { injector, side, user, endpointCount: endpoints }: EndpointOptions,
  disposers: Disposers,
): Promise<Endpoints> {
  // The injector matches faults against requests, so the client's connections are represented by a placeholder request.
  const connectRequest: RequestAttributes = { side, user, verb: "connect", resource: "", subresource: "", name: "" };
  const relays: Relay[] = [];
  /**
   * Holds the faults that were activated while the client was not connected. They are injected when it connects. If a relay
   * stopped listening earlier, it would not see the client's attempt, and could not report that the fault affected the client.
   */
  const pendingFaults = new Set<ActiveFault>();
  let lastUsedRelay: Relay | undefined;
  const inject = (activeFault: ActiveFault): void => {
    const { kind } = activeFault.fault;
    pendingFaults.delete(activeFault);
    if (kind === "goaway") server.sendAway();
    for (const relay of relays) {
      if (kind === "connection-dead") {
        const resetSilencedConnections = relay.silence();
        activeFault.whenEnded(resetSilencedConnections);
      }
      if (kind === "server-away" || (kind === "endpoint-down" && relay === lastUsedRelay)) {
        const resumeListening = relay.refuse();
        activeFault.whenEnded(resumeListening);
      }
      if (kind === "server-away" || kind === "endpoint-down") relay.reset();
    }
    // Record that the fault has affected the client.
    injector.hit(activeFault, connectRequest);
  };
  // A relay calls this when the client connects to it or sends data.
  const onActivity = (relay: Relay): void => {
    lastUsedRelay = relay;
    for (const activeFault of pendingFaults) inject(activeFault);
  };
  disposers.defer(() => server.close());
  // The store requires no credentials, so accept only connections from this process's OS user.
  const additionalUsers = [] as const;
  const connectionFilter = side === "store" ? createLocalUserFilter(additionalUsers) : undefined;
  while (relays.length < endpoints) {
    const relay = await Relay.open({ serverPort: server.port, admit: connectionFilter, onActivity });
    relays.push(relay);
    disposers.defer(() => relay.close());
  }
  const onFaultActivated = (activeFault: ActiveFault): void => {
    const isConnectionFault = getFaultDefinition(activeFault.fault.kind).injectionPoint === "connection";
    if (!isConnectionFault || !matchesRequest(activeFault.fault, connectRequest)) return;
    const isClientConnected = lastUsedRelay !== undefined && relays.some(({ hasClients }) => hasClients);
    if (isClientConnected) {
      inject(activeFault);
    } else if (activeFault.fault.kind === "goaway") {
      // GOAWAY applies only to connections that are open now. There are none, so the fault ends without any effect.
      injector.end(activeFault.id);
    } else {
      pendingFaults.add(activeFault);
      activeFault.whenEnded(() => pendingFaults.delete(activeFault));
    }
  };
  const unsubscribe = injector.onSet(onFaultActivated);
  disposers.defer(unsubscribe);
  return { ports: relays.map(({ port }) => port), close: () => disposers.dispose() };
}
