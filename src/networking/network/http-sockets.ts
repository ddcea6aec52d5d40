import type { Server } from "node:http";
import type { Socket } from "node:net";
import { OpenSockets } from "./open-sockets.ts";

/** Gives an HTTP server the sockets of listeners in any network: a limited number at a time. */
export class HttpSockets {
  readonly #server: Server;
  readonly #sockets: OpenSockets;
  constructor(server: Server, connectionsMax: number) {
    this.#server = server;
    this.#sockets = new OpenSockets(connectionsMax);
    // Node.js only enforces its time limits for requests after it listens; this server never does.
    server.emit("listening");
  }
  readonly accept = (socket: Socket): void => {
    if (this.#sockets.add(socket)) this.#server.emit("connection", socket);
  };
  close(): void {
    this.#server.close();
    this.#sockets.close();
  }
}
