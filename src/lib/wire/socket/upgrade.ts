import { type IncomingMessage, type Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { serveHttp1 } from "./http1.ts";

/** A request to go on with another protocol. Node.js has left the socket alone since. */
export interface Upgrade {
  readonly request: IncomingMessage;
  readonly socket: Socket;
  readonly head: Buffer;
}

/**
 * True for a request to change the protocol that came before an earlier request of its connection was answered. Node.js hands it over all the
 * same, and throws where it is answered: the two answers would be mixed.
 */
export function hasUnanswered(request: IncomingMessage, socket: Socket): boolean {
  const probe = new ServerResponse(request);
  try {
    probe.assignSocket(socket);
  } catch {
    return true;
  }
  probe.detachSocket(socket);
  return false;
}

export const hasBody = ({ headers }: IncomingMessage): boolean =>
  headers["transfer-encoding"] !== undefined || Number(headers["content-length"] ?? 0) > 0;

/**
 * Node.js parses the body of an upgrade and passes a wrapper instead of the socket, so its memory would not be counted. Such a request
 * is therefore served as an ordinary one if `applies` returns true.
 */
export function declineUpgradesWithBody(server: Server, applies: (request: IncomingMessage) => boolean = () => true): void {
  Object.assign(server, { shouldUpgradeCallback: (request: IncomingMessage) => !(hasBody(request) && applies(request)) });
}

const OF_UPGRADE: ReadonlySet<string> = new Set(["upgrade", "connection", "http2-settings"]);

/** Serves a request as if its client had not offered another protocol, which a server is free to do. */
export function serveAsOrdinary(server: Server, { request, socket, head }: Upgrade): void {
  const { method, url, httpVersion } = request;
  const lines = linesOf(request).filter(([name]) => !OF_UPGRADE.has(name.toLowerCase()));
  socket.unshift(Buffer.concat([headBytes(`${method} ${url} HTTP/${httpVersion}`, lines), head]));
  serveHttp1(server, socket);
}

type Line = readonly [name: string, value: string];
export const linesOf = ({ rawHeaders }: IncomingMessage): readonly Line[] =>
  rawHeaders.flatMap((name, i) => (i % 2 === 0 ? [[name, rawHeaders[i + 1] ?? ""] as const] : []));
/** The head of a request or response. */
export const headBytes = (first: string, lines: readonly Line[]): Buffer =>
  Buffer.from([first, ...lines.map(([name, value]) => `${name}: ${value}`), "", ""].join("\r\n"), "latin1");
