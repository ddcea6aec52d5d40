import { connect, type Socket } from "node:net";
import type { ApiServers } from "../../../kube/client/index.js";
import { placeOfUrl } from "../../../lib/base/index.js";
import { type Listener, type NodeNetwork, openRelay, relayTo } from "../../../networking/network/index.js";

export const API_SERVICE = "default/kubernetes";
/** The limit on concurrent connections from pods to the API. */
const CONNECTIONS_MAX = 4_096;
/** A machine without power does not refuse connections, so the next master is tried after this time. */
const FAILOVER_TIMEOUT_MS = 1_000;
/** The last untried master gets more time, because there is no other to fail over to. */
const LAST_SERVER_TIMEOUT_MS = 10_000;

export interface ApiRelayOptions {
  readonly network: Pick<NodeNetwork, "listen">;
  readonly address: string;
  /** The API servers of the node's own client. Its watches detect a failed master, and the relay follows its choice. */
  readonly servers: Pick<ApiServers, "all" | "current" | "onChosen">;
}

/**
 * Opens a TCP proxy behind the `kubernetes` Service, which forwards pods' connections to the API server that the node
 * itself uses. It is needed because pods cannot reach API servers that listen on loopback.
 */
export async function openApiRelay({ network, address, servers }: ApiRelayOptions): Promise<Listener> {
  const serverBySocket = new Map<Socket, string>();
  const dialAnyServer = async (): Promise<Socket> => {
    const untried = new Set(servers.all);
    for (;;) {
      const server = untried.has(servers.current) ? servers.current : ([...untried][0] as string);
      untried.delete(server);
      const socket = connect({ ...addressOf(server), allowHalfOpen: true });
      serverBySocket.set(socket, server);
      socket.once("close", () => serverBySocket.delete(socket));
      if (await waitForConnect(socket, untried.size === 0 ? LAST_SERVER_TIMEOUT_MS : FAILOVER_TIMEOUT_MS)) return socket;
      if (untried.size === 0) throw new Error("no master accepts connections");
    }
  };
  const relay = relayTo(dialAnyServer, { connectionsMax: CONNECTIONS_MAX });
  const listener = await openRelay(relay, (accept) => network.listen({ address, port: 0 }, accept));
  // After a failover, drop connections to other masters: a paused master closes none, and client-go would wait 45 s.
  const subscription = servers.onChosen((chosen) => {
    for (const [socket, server] of serverBySocket) if (server !== chosen) socket.destroy();
  });
  return {
    port: listener.port,
    close: () => {
      subscription.stop();
      listener.close();
    },
  };
}

function addressOf(server: string): { readonly host: string; readonly port: number } {
  const { host, port } = placeOfUrl(server);
  return { host, port };
}

function waitForConnect(socket: Socket, timeoutMs: number): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => socket.destroy(), timeoutMs);
    const settle = (isOpen: boolean) => (): void => {
      clearTimeout(timer);
      resolve(isOpen);
    };
    // Errors need no handling here, because `close` always follows.
    socket.on("error", () => {});
    socket.once("connect", settle(true));
    socket.once("close", settle(false));
  });
}
