import { connect, type Socket } from "node:net";
import type { ApiServers } from "../../../kube/client/index.js";
import { placeOfUrl } from "../../../lib/base/index.js";
import { type Listener, type NodeNetwork, openRelay, relayTo } from "../../../networking/network/index.js";

export const API_SERVICE = "default/kubernetes";
/** Connections of pods to the API at a time. */
const CONNECTIONS_MAX = 4_096;
/** A machine without power does not refuse connections, so the next master is tried after this time. The last one gets longer. */
const NEXT_MS = 1_000;
const LAST_MS = 10_000;

export interface ApiRelayOptions {
  readonly network: Pick<NodeNetwork, "listen">;
  readonly address: string;
  /** These are the servers of the node's own client, whose watches detect when a master fails. */
  readonly servers: Pick<ApiServers, "all" | "current" | "onChosen">;
}

/** Relays connections from pods to the master that the node uses. Pods cannot reach masters that listen on loopback. */
export async function openApiRelay({ network, address, servers }: ApiRelayOptions): Promise<Listener> {
  const open = new Map<Socket, string>();
  const dialAny = async (): Promise<Socket> => {
    const untried = new Set(servers.all);
    for (;;) {
      const server = untried.has(servers.current) ? servers.current : ([...untried][0] as string);
      untried.delete(server);
      const socket = connect({ ...addressOf(server), allowHalfOpen: true });
      open.set(socket, server);
      socket.once("close", () => open.delete(socket));
      if (await isConnected(socket, untried.size === 0 ? LAST_MS : NEXT_MS)) return socket;
      if (untried.size === 0) throw new Error("no master accepts connections");
    }
  };
  const relay = relayTo(dialAny, { connectionsMax: CONNECTIONS_MAX });
  const listener = await openRelay(relay, (accept) => network.listen({ address, port: 0 }, accept));
  // A paused master closes no connections, and client-go would wait 45 s for it.
  const observer = servers.onChosen((chosen) => {
    for (const [socket, server] of open) if (server !== chosen) socket.destroy();
  });
  return {
    port: listener.port,
    close: () => {
      observer.stop();
      listener.close();
    },
  };
}

function addressOf(server: string): { readonly host: string; readonly port: number } {
  const { host, port } = placeOfUrl(server);
  return { host, port };
}

function isConnected(socket: Socket, msMax: number): Promise<boolean> {
  return new Promise((resolve) => {
    const late = setTimeout(() => socket.destroy(), msMax);
    const settle = (isOpen: boolean) => (): void => {
      clearTimeout(late);
      resolve(isOpen);
    };
    // `close` follows an error.
    socket.on("error", () => {});
    socket.once("connect", settle(true));
    socket.once("close", settle(false));
  });
}
