import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import type { AdmitSocket } from "./socket-owner.ts";

const HOST = "127.0.0.1";

/** Opens a connection to this process, and resolves with the reason for which `admit` refuses it. Rejects if it cannot be opened. */
export async function testOwnConnection(admit: AdmitSocket): Promise<string | undefined> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket.on("error", () => {})));
  try {
    await once(server.listen(0, HOST), "listening");
    const client = connect((server.address() as AddressInfo).port, HOST);
    sockets.push(client);
    await once(client, "connect");
    // Another user could connect first, and make the test fail on purpose.
    const isOwn = (socket: Socket): boolean => socket.remotePort === client.localPort && socket.remoteAddress === client.localAddress;
    for (;;) {
      const accepted = sockets.find(isOwn);
      if (accepted !== undefined) return await admit(accepted);
      await once(server, "connection");
    }
  } finally {
    for (const socket of sockets) socket.destroy();
    server.close();
  }
}
