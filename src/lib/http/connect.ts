import type { X509Certificate } from "node:crypto";
import net from "node:net";
import type { Duplex } from "node:stream";
import tls, { type ConnectionOptions } from "node:tls";
import { lookup } from "../host/lookup/index.ts";
import { clientTrustOptions, toServerName } from "../host/trust/index.ts";
import { connectThrough } from "../wire/socket/index.ts";
import { distrust } from "./server-trust.ts";

/** Where a request goes. */
export interface Target {
  readonly host: string;
  readonly port: number;
  /** Undefined: HTTP without TLS. */
  readonly tls?: ClientTls;
}
/** `servername` defaults to the host, if that is a name. */
export interface ClientTls extends Pick<ConnectionOptions, "key" | "cert" | "secureContext" | "servername" | "rejectUnauthorized"> {
  /** PEM of the authorities that take the place of the machine's. */
  readonly ca?: string;
  /** What is wrong with the server's certificate, beside what TLS checks; asked before anything is sent. */
  readonly refuses?: (certificate: X509Certificate | undefined, host: string) => string | undefined;
}

/**
 * Opens a connection to a target's host and port, without TLS. The address of a pod or a service may lead through another machine. Rejects
 * with the signal's reason when that aborts.
 */
export type Dial = (target: Target, signal: AbortSignal) => Promise<Duplex>;

export const dialTcp: Dial = ({ host, port }, signal) => opened(net.connect({ host, port, noDelay: true, lookup }), "connect", signal);

/** Through an HTTP proxy at this URL. */
export const dialThrough =
  (proxy: string): Dial =>
  (target, signal) =>
    connectThrough(proxy, target, signal);

/** Opens a connection that requests can be sent on. */
export async function connect(
  dial: Dial,
  to: { readonly target: Target; readonly signal?: AbortSignal | undefined; readonly connectMs?: number },
): Promise<Duplex> {
  const { target, signal, connectMs } = to;
  const limit = new AbortController();
  const leave = (): void => limit.abort(signal?.reason);
  const expire = (): void => limit.abort(Object.assign(new Error("dial timeout"), { code: "ETIMEDOUT" }));
  const timer = connectMs === undefined ? undefined : setTimeout(expire, connectMs);
  signal?.addEventListener("abort", leave, { once: true });
  try {
    const socket = await dial(target, limit.signal);
    return target.tls === undefined ? socket : await secured(socket, target, target.tls, limit.signal);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", leave);
  }
}

async function secured(socket: Duplex, { host }: Target, { refuses, ...options }: ClientTls, signal: AbortSignal): Promise<Duplex> {
  const name = options.servername || host;
  // If no name is sent, the certificate is still checked against the address.
  const servername = toServerName(options.servername ?? host);
  const { ca, rejectUnauthorized = true } = options;
  const isJudgedHere = ca !== undefined && rejectUnauthorized;
  const judged = isJudgedHere ? { rejectUnauthorized: false } : {};
  const secure = tls.connect({
    ...options,
    ...(options.secureContext === undefined && rejectUnauthorized && clientTrustOptions(options)),
    ...judged,
    socket,
    host: name,
    servername,
    ALPNProtocols: ["http/1.1"],
  });
  socket.on("error", (error) => secure.destroy(error));
  await opened(secure, "secureConnect", signal);
  // Once: Node takes it out of the connection.
  const certificate = secure.getPeerX509Certificate();
  const distrusted = isJudgedHere ? distrust(secure, { name, certificate }, ca) : undefined;
  const fault = distrusted ?? errorOf(refuses?.(certificate, host));
  if (fault === undefined) return secure;
  secure.destroy();
  throw fault;
}
const errorOf = (fault: string | undefined): Error | undefined => (fault === undefined ? undefined : new Error(fault));

function opened(socket: net.Socket, event: "connect" | "secureConnect", signal: AbortSignal): Promise<Duplex> {
  return new Promise((resolve, reject) => {
    const leave = (): void => void socket.destroy(signal.reason);
    const settle = (): void => signal.removeEventListener("abort", leave);
    signal.addEventListener("abort", leave, { once: true });
    socket.once(event, () => {
      settle();
      resolve(socket);
    });
    // Stays: an error before the request is sent would otherwise be uncaught.
    socket.on("error", (error) => {
      settle();
      reject(error);
    });
    if (signal.aborted) leave();
  });
}
