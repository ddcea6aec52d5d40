import net, { createServer, isIP } from "node:net";
import { descriptorOf, endpointOf } from "../../lib/host/index.js";

/**
 * If this environment variable is set, an attached supervisor keeps the shared socket, so that restarted masters inherit it too. Without
 * that, one master ends up serving the address alone, and `run --chaos` would blame clients that cannot leave it.
 */
export const KEEP_FRONT_VARIABLE = "TRIMAST_KEEP_FRONT";

/** A listening socket for children to inherit. Closed here in the same turn in which they are started, nothing is accepted here. */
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
      if (fd === undefined) server.close(() => resolve(undefined));
      else resolve({ fd, close: () => void server.close() });
    });
  });
}

/** Node's cluster module binds its shared sockets with this function. It returns a libuv handle, or an error number. */
type CreateServerHandle = (ip: string, port: number, family: number) => (FrontSocket & { getsockname(out: object): number }) | number;

/**
 * Binds the address and leaves listening to the children, so that the socket can stay open here without accepting connections. Node has
 * no public API for that. Returns undefined if it is not possible.
 */
export function bindFront(url: string): FrontSocket | undefined {
  const at = endpointOf(url);
  if (at.kind !== "tcp" || isIP(at.host) === 0) return undefined;
  const createHandle = Reflect.get(net, "_createServerHandle") as CreateServerHandle | undefined;
  const handle = createHandle?.(at.host, at.port, isIP(at.host));
  if (typeof handle !== "object") return undefined;
  // libuv reports an address that is in use only at the next call.
  if (handle.getsockname({}) === 0 && handle.fd >= 0) return handle;
  handle.close();
  return undefined;
}
