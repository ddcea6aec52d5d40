/** Returns the file descriptor of a server or a connection, or undefined if Node has none (on Windows). */
export function descriptorOf(server: object): number | undefined {
  const { fd } = (server as { readonly _handle?: { readonly fd?: number } })._handle ?? {};
  return fd === undefined || fd < 0 ? undefined : fd;
}

/** Node's default listen backlog. */
const BACKLOG = 511;

/** The libuv handle of a listening socket. Each method returns 0 on success. */
interface ListeningHandle {
  readStart(): number;
  readStop(): number;
  listen(backlog: number): number;
}

/**
 * Pauses or resumes accepting connections on a listening socket that is shared with other processes. While this process is paused,
 * the other processes accept all new connections. Returns false if the server is not listening or libuv reports an error.
 *
 * Node.js has no API to pause a server. Closing the server is no alternative, because that closes the file descriptor, which Node.js
 * cannot duplicate beforehand. So this function calls the libuv handle directly: `readStart` followed by `readStop` makes libuv stop
 * polling the socket, and `listen` makes it poll again.
 */
export function setAccepting(server: object, isAccepting: boolean): boolean {
  const handle = Reflect.get(server, "_handle") as ListeningHandle | null;
  if (handle === null) return false;
  return isAccepting ? handle.listen(BACKLOG) === 0 : handle.readStart() === 0 && handle.readStop() === 0;
}
