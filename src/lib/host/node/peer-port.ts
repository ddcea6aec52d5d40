import { createServer, type Socket } from "node:net";
import { addressOf, type Endpoint } from "../index.js";
import { PEER_CONNECTIONS_MAX, TCP_KEEP_ALIVE_MS } from "./limits.js";
import { openAtEachAddress } from "./name-addresses.js";
import type { AdmitSocket } from "./socket-owner.js";
import { admitByProof } from "./user-proof.js";

interface PeerPortOptions {
  /**
   * Checks that a connection comes from the same OS user, and resolves with the reason if it does not. It is skipped
   * for a client that proves this with the user's key (user-proof.ts). If undefined, all connections are served.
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
  // Limit the connections that unknown clients can open. Above the limit new ones are closed, and idle ones time out.
  server.maxConnections = PEER_CONNECTIONS_MAX;
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(addressOf(endpoint), () => {
      server.removeListener("error", reject);
      resolve();
    });
  });
  // This must follow `listen`, because only proofs that were made after the port was bound may be accepted.
  if (admit !== undefined) admit = admitByProof(admit);
  return {
    close: async () => {
      for (const socket of sockets) socket.destroy();
      await new Promise<void>((resolve) => server.close(() => resolve()));
    },
  };
}
