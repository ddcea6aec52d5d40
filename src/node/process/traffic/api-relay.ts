import { connect, isIPv4, type Socket } from "node:net";
import { isLoopback } from "../../../cluster/settings/index.ts";
import type { EndpointSlice } from "../../../kube/api/index.ts";
import { type ApiServers, serversOf } from "../../../kube/client/index.ts";
import { parseHostAndPort } from "../../../lib/base/index.ts";
import { type Listener, type NodeNetwork, openRelay, relayTo } from "../../../networking/network/index.ts";
import type { Backend } from "../../../networking/proxy/index.ts";

/** The namespace and name of the Service through which pods reach the API. */
export const API_SERVICE = "default/kubernetes";
/** The limit on concurrent connections from pods to the API. */
const CONNECTIONS_MAX = 4_096;
/**
 * The connect timeout before the next API server is tried. It is needed because a powered-off machine does not refuse
 * connections.
 */
const FAILOVER_TIMEOUT_MS = 1_000;
/** The last remaining API server gets a longer timeout, because there is no other to fail over to. */
const LAST_SERVER_TIMEOUT_MS = 10_000;

export interface ApiRelayOptions {
  readonly network: Pick<NodeNetwork, "listen">;
  /** The IP address on which the relay listens. The operating system chooses the port. */
  readonly address: string;
  /** The API servers that the node's own client uses. That client detects failures, and the relay follows its current choice. */
  readonly servers: Pick<ApiServers, "all" | "current" | "onChosen">;
}

/**
 * Opens a TCP relay behind the `kubernetes` Service, which forwards pods' connections to the API server that the node itself uses. It is
 * needed because pods cannot reach API servers that listen on loopback.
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
  // After a failover, close the connections to other servers. A server that hangs would keep them open, and client-go would take
  // 45 seconds to notice that it no longer responds.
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

/**
 * Returns an API server to which the `kubernetes` Service can point directly while the node process, and with it the relay, is stopped.
 * Pods cannot reach a loopback address, and a server on this machine may be stopping together with the node, so both are skipped.
 * `servers.all` lists the server that the node currently uses first, so that server is preferred.
 * `slice` is the Service's EndpointSlice. Only its servers qualify, because `servers` also remembers masters that are gone, or that
 * belong to the cluster from before a recovery.
 */
export function findRemoteApiServer(
  servers: Pick<ApiServers, "all">,
  slice: EndpointSlice | undefined,
  machineAddress: string,
): Backend | undefined {
  const liveServers = slice === undefined ? [] : serversOf(slice);
  const server = servers.all
    .filter((url) => liveServers.includes(url))
    .map(addressOf)
    .find(({ host }) => isIPv4(host) && !isLoopback(host) && host !== machineAddress);
  return server && { address: server.host, port: server.port };
}

function addressOf(server: string): { readonly host: string; readonly port: number } {
  const { host, port } = parseHostAndPort(server);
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
