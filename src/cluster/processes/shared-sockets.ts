import type { SendHandle } from "node:child_process";
import net from "node:net";
import { constants } from "node:os";
import { endpointOf, setAccepting } from "../../lib/host/index.ts";
import { lookupAll } from "../../lib/host/lookup/index.ts";
import type { Child } from "../../lib/host/programs/index.ts";
import type { MasterMessage } from "../control/index.ts";

// All masters of a machine accept connections on the same two listening sockets. A child gets them over its IPC channel. They are not
// inherited, because libuv on macOS makes an inherited descriptor blocking, for all processes that share it.

/** The libuv handle of a listening socket, on which the holder does not accept. Unlike a `net.Server`, it stays idle when it is received. */
export interface SharedSocket {
  readonly fd: number;
  /** This also makes the socket non-blocking. */
  open(fd: number): number;
  listen(backlog: number): number;
  unref(): void;
  close(): void;
}

const USES = ["front", "dashboard"] as const;
export type SharedSockets = { [Use in (typeof USES)[number]]?: SharedSocket | undefined };
type Handover = { readonly kind: "socket"; readonly use: keyof SharedSockets } | { readonly kind: "socketsSent" };

/** Node's cluster module creates its shared sockets with this function, which returns a handle or an error number. There is no public API. */
type CreateServerHandle = (ip: string, port: number, family: number, fd?: number) => SharedSocket | number;
const createServerHandle = Reflect.get(net, "_createServerHandle") as CreateServerHandle | undefined;
/** This is Node's default. */
const BACKLOG = 511;

/** Resolves with undefined if sockets cannot be shared (on Windows), or if the address is not this machine's. */
export async function bindSharedSocket(url: string): Promise<SharedSocket | "inUse" | undefined> {
  const at = endpointOf(url);
  if (at.kind !== "tcp" || process.platform === "win32") return undefined;
  const [ip] = await lookupAll(at.host).catch(() => []);
  const socket = ip && createServerHandle?.(ip.address, at.port, ip.family);
  if (typeof socket !== "object") return undefined;
  // `setAccepting` works only on a socket that libuv has opened by its descriptor.
  const error = socket.open(socket.fd) || socket.listen(BACKLOG);
  socket.unref();
  if (error === 0 && setAccepting({ _handle: socket }, false)) return socket;
  socket.close();
  return error === -constants.errno.EADDRINUSE ? "inUse" : undefined;
}

/** These handles are never closed, because the API thread owns their descriptors. */
const borrowed = new Map<number, SharedSocket>();

/** Returns a handle with which a master can send a socket that its API thread listens on. */
export function borrowSocket(fd: number | undefined): SharedSocket | undefined {
  if (fd === undefined) return undefined;
  const socket = borrowed.get(fd) ?? createServerHandle?.("", 0, 0, fd);
  if (typeof socket !== "object") return undefined;
  borrowed.set(fd, socket);
  return socket;
}

export function closeSockets(sockets: SharedSockets): void {
  for (const use of USES) sockets[use]?.close();
}

/** Responds to a child's `receiveSockets`. A failure to send is ignored, because it means that the child has exited. */
export function offerSockets(child: Child, sockets: SharedSockets): void {
  const send = (message: Handover, socket?: SharedSocket): boolean => child.send(message, socket as SendHandle, () => {});
  child.on("message", ({ kind }: MasterMessage) => {
    if (kind !== "wantsSockets") return;
    for (const use of USES) if (sockets[use] !== undefined) send({ kind: "socket", use }, sockets[use]);
    send({ kind: "socketsSent" });
  });
}

/** Requests the shared sockets from the parent, which `offerSockets` makes respond. */
export function receiveSockets(): Promise<SharedSockets> {
  const sockets: SharedSockets = {};
  return new Promise((resolve) => {
    process.on("message", (message: Handover, socket: unknown) => {
      if (message.kind === "socket") sockets[message.use] = socket as SharedSocket;
      if (message.kind === "socketsSent") resolve(sockets);
    });
    process.send?.({ kind: "wantsSockets" } satisfies MasterMessage, undefined, undefined, () => {});
  });
}
