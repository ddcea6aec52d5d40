import { once } from "node:events";
import { chmodSync, existsSync, symlinkSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { dirname, resolve as resolvePath } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { CONTROL_BODY_BYTES_MAX, CONTROL_TIMEOUT_MS, EXIT_POLL_MS, FILE_MODE, SOCKET_LOOK_MS } from "../limits/index.ts";
import { removeControlSocket, toTemporarySocketPath } from "./socket-link.ts";

/**
 * Maps each method and path to its handler. If a handler throws, the request is refused with the error's message. `signal` is aborted when
 * the client disconnects.
 */
export type ControlRoutes = Readonly<Record<string, (body: unknown, signal: AbortSignal) => Promise<unknown> | unknown>>;

interface ServeOptions {
  /** While a request waits, its client gets "102 Processing" at this interval, so its timeout only ends the wait for a silent process. */
  readonly heartbeatMs?: number;
}

export interface ControlServer {
  /** Keeps listening, but refuses every later request with this reason. */
  refuseAll(why: string): void;
  close(): Promise<void>;
}

/** Listens on a Unix socket (a named pipe on Windows). A socket file that a dead process left behind is replaced. */
export async function serveControl(socket: string, routes: ControlRoutes, { heartbeatMs }: ServeOptions = {}): Promise<ControlServer> {
  let refusal: string | undefined;
  const server = createServer((request, response) =>
    refusal === undefined ? void answer(routes, request, response, heartbeatMs) : end(response, 503, `${refusal}\n`),
  );
  const boundPath = await listen(server, socket);
  // The temporary directory may be cleaned at any time. Without its socket, a healthy master would count as unreachable.
  const renew = (): void => {
    if (existsSync(socket)) return;
    if (server.listening) server.close();
    listen(server, socket).catch(() => {});
  };
  const renewal = resolvePath(dirname(boundPath)) === resolvePath(tmpdir()) ? setInterval(renew, SOCKET_LOOK_MS).unref() : undefined;
  return {
    refuseAll: (why) => {
      refusal = why;
    },
    close: () =>
      new Promise((resolve) => {
        clearInterval(renewal);
        // Closing the server deletes the socket, but not the link to it.
        if (boundPath !== socket && server.listening) removeLink(socket);
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

function removeLink(socket: string): void {
  try {
    removeControlSocket(socket);
  } catch {
    // The folder may have become read-only. The next start replaces the link.
  }
}

/** Folders that a virtual machine shares with its host refuse to bind a socket, or to set its mode, with these codes. */
const UNFIT_FOR_SOCKETS: ReadonlySet<string> = new Set(["EINVAL", "EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS"]);

/** Returns the path that is bound. If the folder cannot hold a socket, it gets a link to one in the temporary directory, which clients follow. */
async function listen(server: Server, socket: string): Promise<string> {
  if (socket.startsWith("\\\\")) return once(server.listen(socket), "listening").then(() => socket);
  try {
    await listenPrivately(server, socket);
    return socket;
  } catch (error) {
    const { code = "", syscall = "" } = error as NodeJS.ErrnoException;
    if (!UNFIT_FOR_SOCKETS.has(code) || !["listen", "chmod"].includes(syscall)) throw error;
    const temporary = toTemporarySocketPath(socket);
    try {
      await listenPrivately(server, temporary);
      symlinkSync(temporary, socket);
      return temporary;
    } catch {
      if (server.listening) server.close();
      throw error;
    }
  }
}

async function listenPrivately(server: Server, socket: string): Promise<void> {
  await removeStaleSocket(socket);
  await once(server.listen(socket), "listening");
  try {
    // Write access to the socket is full control of the master. With a permissive umask, a socket in the temporary directory would be open to all users.
    chmodSync(socket, FILE_MODE);
  } catch (error) {
    server.close();
    throw error;
  }
}

/** A living owner may be in another container, where its pid says nothing. One that was just killed listens until its last thread has ended. */
async function removeStaleSocket(socket: string): Promise<void> {
  for (const deadlineMs = performance.now() + CONTROL_TIMEOUT_MS; await isListening(socket); await sleep(EXIT_POLL_MS))
    if (performance.now() > deadlineMs) throw new Error(`another process listens on ${socket}, perhaps in another container`);
  removeControlSocket(socket);
}

function isListening(socket: string): Promise<boolean> {
  const connection = connect(socket);
  return new Promise<boolean>((resolve) => {
    connection.once("connect", () => resolve(true));
    // A paused process accepts no connections, so its backlog may be full.
    connection.on("error", ({ code }: NodeJS.ErrnoException) => resolve(code === "EAGAIN"));
  }).finally(() => connection.destroy());
}

async function answer(routes: ControlRoutes, request: IncomingMessage, response: ServerResponse, heartbeatMs?: number): Promise<void> {
  const run = routes[`${request.method} ${request.url}`];
  if (!run) return end(response, 404, `no ${request.method} ${request.url}\n`);
  const left = new AbortController();
  response.once("close", () => response.writableEnded || left.abort());
  const heartbeat = heartbeatMs === undefined ? undefined : setInterval(() => response.writeProcessing(), heartbeatMs).unref();
  try {
    end(response, 200, JSON.stringify((await run(await bodyOf(request), left.signal)) ?? {}));
  } catch (error) {
    end(response, 400, `${error instanceof Error ? error.message : String(error)}\n`);
  } finally {
    clearInterval(heartbeat);
  }
}

function end(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { "content-type": status === 200 ? "application/json" : "text/plain", connection: "close" });
  response.end(text);
}

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  const parts: Buffer[] = [];
  let bytes = 0;
  for await (const part of request as AsyncIterable<Buffer>) {
    bytes += part.length;
    if (bytes > CONTROL_BODY_BYTES_MAX) throw new Error(`a body of more than ${CONTROL_BODY_BYTES_MAX} bytes`);
    parts.push(part);
  }
  const text = Buffer.concat(parts).toString("utf8");
  return text === "" ? {} : (JSON.parse(text) as unknown);
}
