import type { Armed, Injector } from "../../faults/injector/index.js";
import { getFaultDefinition, isAimedAt, type Subject } from "../../faults/table/index.js";
import { type Disposers, startOrUnwind } from "../../lib/host/index.js";
import { admitOwner } from "../../lib/host/node/index.js";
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
interface Client extends Pick<Subject, "side" | "user"> {
  readonly injector: Injector;
  readonly endpoints: number;
}

/** Opens one client's endpoints, where connection faults are injected. They take ownership of `server`, which must have no other client. */
export const openEndpoints = (server: Port, client: Client): Promise<Endpoints> =>
  startOrUnwind((disposers) => assemble(server, client, disposers));

async function assemble(server: Port, { injector, side, user, endpoints }: Client, disposers: Disposers): Promise<Endpoints> {
  const subject: Subject = { side, user, verb: "connect", resource: "", subresource: "", name: "" };
  const relays: Relay[] = [];
  /**
   * A refused connection cannot be observed, so a fault for a client that is not connected is kept here and injected
   * when the client connects.
   */
  const pendingFaults = new Set<Armed>();
  let lastUsedRelay: Relay | undefined;
  const inject = (armed: Armed): void => {
    const { kind } = armed.fault;
    pendingFaults.delete(armed);
    if (kind === "goaway") server.sendAway();
    for (const relay of relays) {
      if (kind === "connection-dead") armed.whenEnded(relay.silence());
      if (kind === "server-away" || (kind === "endpoint-down" && relay === lastUsedRelay)) armed.whenEnded(relay.refuse());
      if (kind === "server-away" || kind === "endpoint-down") relay.reset();
    }
    injector.hit(armed, subject);
  };
  const onActivity = (relay: Relay): void => {
    lastUsedRelay = relay;
    for (const armed of pendingFaults) inject(armed);
  };
  disposers.defer(() => server.close());
  const admit = side === "store" ? admitOwner([]) : undefined;
  while (relays.length < endpoints) {
    const relay = await Relay.open({ serverPort: server.port, admit, onActivity });
    relays.push(relay);
    disposers.defer(() => relay.close());
  }
  const stopListening = injector.onSet((armed) => {
    if (getFaultDefinition(armed.fault.kind).at !== "connection" || !isAimedAt(armed.fault, subject)) return;
    if (lastUsedRelay !== undefined && relays.some(({ hasClients }) => hasClients)) return inject(armed);
    if (armed.fault.kind === "goaway") return injector.end(armed.id);
    pendingFaults.add(armed);
    armed.whenEnded(() => pendingFaults.delete(armed));
  });
  disposers.defer(stopListening);
  return { ports: relays.map(({ port }) => port), close: () => disposers.dispose() };
}
