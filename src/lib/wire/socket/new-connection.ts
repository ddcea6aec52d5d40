import type { Duplex } from "node:stream";

interface Handle {
  hasPendingRead?: () => boolean;
}

/**
 * Call this as a connection that has carried no request is passed to node:http. Node.js fails a request with "socket hang up" if unread
 * bytes wait on its connection, because they could be a stray response to an earlier request. On a new connection they are the server's
 * TLS handshake or its session tickets, which arrive at any time. The check is therefore left out until the request has its socket.
 */
export function asNewConnection<S extends Duplex | undefined>(socket: S): S {
  const handle = (socket as { readonly _handle?: Handle | null } | undefined)?._handle;
  if (!handle) return socket;
  handle.hasPendingRead = () => false;
  setImmediate(() => delete handle.hasPendingRead);
  return socket;
}
