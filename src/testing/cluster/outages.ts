import type { ActiveFault, Injector } from "../../faults/injector/index.js";
import { getFaultDefinition, matchesRequest, type RequestAttributes } from "../../faults/table/index.js";
import { type Disposers, startOrUnwind } from "../../lib/host/index.js";
import { createLocalUserFilter } from "../../lib/host/node/index.js";
import { Relay } from "./relay.js";

// Injects connection faults, such as refused, reset or silent connections, for one client of an in-process test cluster.
// The client connects through its own TCP proxies (relays), each of which acts as one endpoint of the server. `side`
// says whether the server is the API server or the store.

/** A server's socket on loopback. */
export interface Port {
  readonly port: number;
  /** Sends GOAWAY on all open connections. */
  sendAway(): void;
  close(): Promise<void>;
}
export interface Endpoints {
  readonly ports: readonly number[];
  close(): Promise<void>;
}
interface Client extends Pick<RequestAttributes, "side" | "user"> {
  readonly injector: Injector;
  readonly endpoints: number;
}

/** Opens one client's endpoints, where connection faults are injected. They take ownership of `server`, which must have no other client. */
export const openEndpoints = (server: Port, client: Client): Promise<Endpoints> =>
  startOrUnwind((disposers) => assemble(server, client, disposers));

async function assemble(server: Port, { injector, side, user, endpoints }: Client, disposers: Disposers): Promise<Endpoints> {
  const connectRequest: RequestAttributes = { side, user, verb: "connect", resource: "", subresource: "", name: "" };
  const relays: Relay[] = [];
  /**
   * Holds the faults that were set while the client had no connection. They are injected only when it connects: a relay
   * that already refused connections would not see the attempt, and could not report that the fault hit the client.
   */
  const pendingFaults = new Set<ActiveFault>();
  let lastUsedRelay: Relay | undefined;
  const inject = (activeFault: ActiveFault): void => {
    const { kind } = activeFault.fault;
    pendingFaults.delete(activeFault);
    if (kind === "goaway") server.sendAway();
    // "server-away" takes down all endpoints, and "endpoint-down" keeps only the last used one from accepting connections.
    for (const relay of relays) {
      if (kind === "connection-dead") activeFault.whenEnded(relay.silence());
      if (kind === "server-away" || (kind === "endpoint-down" && relay === lastUsedRelay)) activeFault.whenEnded(relay.refuse());
      if (kind === "server-away" || kind === "endpoint-down") relay.reset();
    }
    injector.hit(activeFault, connectRequest);
  };
  const onActivity = (relay: Relay): void => {
    lastUsedRelay = relay;
    for (const activeFault of pendingFaults) inject(activeFault);
  };
  disposers.defer(() => server.close());
  // The store has no authentication, so accept only connections from this process's OS user.
  const admit = side === "store" ? createLocalUserFilter([]) : undefined;
  while (relays.length < endpoints) {
    const relay = await Relay.open({ serverPort: server.port, admit, onActivity });
    relays.push(relay);
    disposers.defer(() => relay.close());
  }
  const stopListening = injector.onSet((activeFault) => {
    if (getFaultDefinition(activeFault.fault.kind).at !== "connection" || !matchesRequest(activeFault.fault, connectRequest)) return;
    if (lastUsedRelay !== undefined && relays.some(({ hasClients }) => hasClients)) return inject(activeFault);
    if (activeFault.fault.kind === "goaway") return injector.end(activeFault.id);
    pendingFaults.add(activeFault);
    activeFault.whenEnded(() => pendingFaults.delete(activeFault));
  });
  disposers.defer(stopListening);
  return { ports: relays.map(({ port }) => port), close: () => disposers.dispose() };
}
