import { createServer, type Socket } from "node:net";
import { addressOf, type Endpoint } from "../index.ts";
import { PEER_CONNECTIONS_MAX, TCP_KEEP_ALIVE_MS } from "./limits.ts";
import { openAtEachAddress } from "./name-addresses.ts";
import type { AdmitSocket } from "./socket-owner.ts";
import { admitByProof } from "./user-proof.ts";

interface PeerPortOptions {
  /**
   * Checks that a connection comes from the same OS user as this process. It resolves with undefined to accept the connection, or
   * with the reason for rejecting it. If this option is undefined, all connections are served.
   */
  readonly admit: AdmitSocket | undefined;
  readonly serve: (socket: Socket) => void;
}
interface PeerPort {
  close(): Promise<void>;
}

/**
 * Listens on a store member's peer port, at every address that the endpoint resolves to, and passes admitted sockets to
 * `serve`.
 */
export async function openPeerPort(endpoint: Endpoint, options: PeerPortOptions): Promise<PeerPort> {
  const servers = await openAtEachAddress(endpoint, (address) => listen(address, options));
  return {
    close: async () => {
      await Promise.all(servers.map((server) => server.close()));
    },
  };
}

async function listen(endpoint: Endpoint, options: PeerPortOptions): Promise<PeerPort> {
  const sockets = new Set<Socket>();
  let { admit } = options;
  const server = createServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: TCP_KEEP_ALIVE_MS }, (socket) => {
    sockets.add(socket);
    socket.on("close", () => sockets.delete(socket));
    socket.on("error", () => socket.destroy());
    if (admit === undefined) options.serve(socket);
    else
      void admit(socket).then((rejectionReason) =>
        rejectionReason === undefined && !socket.destroyed ? options.serve(socket) : socket.destroy(),
      );
  });
  // Limit the connections that unknown clients can open. Node closes new connections above the limit.
  server.maxConnections = PEER_CONNECTIONS_MAX;
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(addressOf(endpoint), () => {
      server.removeListener("error", reject);
      resolve();
    });
  });
  // The `admit` check is slow, so a client may instead prove its OS user by sending the current time, signed with that user's secret key.
  // `admitByProof` adds this shortcut, and accepts only proofs that are signed from now on. It must be called after the port is bound.
  // Otherwise, a process that listened on the port earlier could replay a proof that it had received from a client.
  if (admit !== undefined) admit = admitByProof(admit);
  return {
    close: async () => {
      for (const socket of sockets) socket.destroy();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}
