import { createServer } from "node:net";
import { descriptorOf } from "../host/index.ts";
import { getMemoryBudget, OpenSockets, serveHttp1, trackHttp1Memory } from "../wire/socket/index.ts";
import { type ListenAt, type TakenAddress, withAddress } from "./address.ts";
import { http1Server } from "./http1.ts";
import type { ListenerOptions } from "./listener.ts";

export type PlainOptions = Pick<ListenerOptions, "handle" | "limits" | "errors">;
export interface PlainListener {
  readonly port: number;
  close(): Promise<void>;
}

/**
 * HTTP/1.1 without TLS, upgrades included: for pages on loopback, where browsers would warn of a certificate that they do not know. Each request has a
 * connection of its own: several processes share the port, and a browser would go on asking one that is paused, even to resume it.
 */
export const listenPlain = (options: PlainOptions, at: ListenAt): Promise<PlainListener> =>
  withAddress(at, (taken) => listenWith(options, taken));

function listenWith(options: PlainOptions, at: TakenAddress): Promise<PlainListener> {
  const { limits } = options;
  const http1 = http1Server(options);
  http1.maxRequestsPerSocket = 1;
  const sockets = new OpenSockets(limits.connectionsMax);
  const server = createServer({ noDelay: true, keepAlive: true, keepAliveInitialDelay: limits.silenceMs }, (socket) => {
    if (!sockets.admit(socket, descriptorOf(socket))) return;
    socket.on("error", () => socket.destroy());
    trackHttp1Memory(socket, getMemoryBudget(limits.connectionsBytesMax));
    serveHttp1(http1, socket);
  });
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(at, () => {
      server.off("error", reject);
      server.on("error", () => {});
      const address = server.address();
      const close = async (): Promise<void> => {
        const closed = new Promise<void>((done) => server.close(() => done()));
        http1.close();
        for (const socket of sockets) socket.destroy();
        await closed;
      };
      resolve({ port: typeof address === "object" && address ? address.port : 0, close });
    });
  });
}
