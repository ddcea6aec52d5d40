import { createServer } from "node:net";
import { descriptorOf, endpointOf, setAccepting } from "../../lib/host/index.js";

/** A listening socket for children to inherit. This process accepts nothing on it. */
export interface FrontSocket {
  readonly fd: number;
  close(): void;
}

/** undefined where sockets cannot be inherited by number (Windows), or when the address is taken: the port check reports its owner. */
export function openFront(url: string): Promise<FrontSocket | undefined> {
  const at = endpointOf(url);
  if (at.kind !== "tcp" || process.platform === "win32") return Promise.resolve(undefined);
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once("error", () => resolve(undefined));
    server.listen({ host: at.host, port: at.port, exclusive: true }, () => {
      const fd = descriptorOf(server);
      if (fd === undefined || !setAccepting(server.unref(), false)) server.close(() => resolve(undefined));
      else resolve({ fd, close: () => void server.close() });
    });
  });
}
