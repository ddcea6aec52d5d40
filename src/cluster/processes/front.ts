import net, { createServer, isIP } from "node:net";
import { descriptorOf, endpointOf, setAccepting } from "../../lib/host/index.js";

/** A listening socket for children to inherit. */
export interface FrontSocket {
  readonly fd: number;
  /** If false, close it in the same turn in which the children are started. This process would otherwise accept their connections. */
  readonly canBeKept: boolean;
  close(): void;
}

/** undefined where sockets cannot be inherited by number (Windows), or when the address is taken: the port check reports its owner. */
export function openFront(url: string, { toKeep } = { toKeep: false }): Promise<FrontSocket | undefined> {
  const at = endpointOf(url);
  if (at.kind !== "tcp" || process.platform === "win32") return Promise.resolve(undefined);
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once("error", () => resolve(undefined));
    const handle = toKeep ? bindAsInherited(at.host, at.port) : undefined;
    server.listen(handle ?? { host: at.host, port: at.port, exclusive: true }, () => {
      const fd = descriptorOf(server);
      if (fd === undefined) server.close(() => resolve(undefined));
      else resolve({ fd, canBeKept: toKeep && setAccepting(server.unref(), false), close: () => void server.close() });
    });
  });
}

/** Node's cluster module binds its shared sockets with this function. It returns a libuv handle, or an error number. */
type CreateServerHandle = (ip: string, port: number, family: number) => { readonly fd: number; open(fd: number): number } | number;

/**
 * `setAccepting` works only on a socket that libuv opened by its descriptor, so this opens a newly bound one that way. Node has no public
 * API for it. Returns undefined if it is not possible.
 */
function bindAsInherited(host: string, port: number): object | undefined {
  const createHandle = Reflect.get(net, "_createServerHandle") as CreateServerHandle | undefined;
  const handle = isIP(host) === 0 ? undefined : createHandle?.(host, port, isIP(host));
  if (typeof handle !== "object") return undefined;
  handle.open(handle.fd);
  return handle;
}
