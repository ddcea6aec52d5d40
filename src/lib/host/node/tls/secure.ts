import { constants } from "node:crypto";
import type { Socket } from "node:net";
import { connect, createSecureContext, createServer, type SecureContext, type TLSSocket } from "node:tls";
import { trustWholeBundle } from "../../../base/index.ts";
import { addressOf, type Endpoint, type Log } from "../../index.ts";
import { lookup } from "../../lookup/index.ts";
import { clientTrustOptions, toServerName } from "../../trust/index.ts";
import type { Credentials, Loaded } from "./credentials.ts";
import { HANDSHAKE_TIMEOUT_MS, REFUSALS_LOGGED_MAX, REFUSALS_PERIOD_MS } from "./limits.ts";
import { commonNameOf, refuseCertificate, refuseStranger } from "./verify.ts";

/**
 * RFC 9113 9.2.1 forbids renegotiation, and TLS 1.2 clients could use it to burn our CPU. Session tickets are off: a client that resumes a
 * session is not asked for its certificate, which may have expired or been revoked since.
 */
const SECURE_OPTIONS = constants.SSL_OP_NO_RENEGOTIATION | constants.SSL_OP_NO_TICKET;

export interface SecureOptions {
  readonly credentials: Credentials;
  readonly log: Log;
  /** What listens, for the log. */
  readonly side?: "client" | "peer";
  /** Application protocols (ALPN), in order of preference. */
  readonly protocols: readonly string[];
  /** For peers: also check the addresses in their certificate. */
  readonly checkAddress?: boolean;
  /** Default: HANDSHAKE_TIMEOUT_MS. */
  readonly handshakeTimeoutMs?: number;
}

/**
 * Called with a verified connection. `commonName` is only set if the client's certificate proves an identity,
 * whereas `certificateName` is set for any certificate.
 */
export type Secured = (socket: Socket, commonName?: string, certificateName?: string) => void;

/** Performs the handshake on accepted sockets. If it fails, the socket is closed and the reason logged. */
export interface SecureAcceptor {
  take(socket: Socket): void;
  close(): void;
}

export function secureAcceptor(options: SecureOptions, secured: Secured): SecureAcceptor {
  const { credentials, log } = options;
  const { files } = credentials;
  const refusal = refusals(log, options.side === undefined ? "" : ` on ${options.side} endpoint`);
  let loaded: Loaded = credentials.current();
  // As in etcd, a configured CA implies that clients must show a certificate.
  const requestCert = files.clientCertAuth === true || files.trustedCaFile !== undefined;
  const server = createServer({
    ...loaded.server,
    secureOptions: SECURE_OPTIONS,
    ALPNProtocols: [...options.protocols],
    requestCert,
    rejectUnauthorized: requestCert,
    handshakeTimeout: options.handshakeTimeoutMs ?? HANDSHAKE_TIMEOUT_MS,
  });
  if (files.trustedCaFile !== undefined) trustWholeBundle(server);
  server.on("tlsClientError", (error: NodeJS.ErrnoException, socket: TLSSocket) => {
    const unverified: unknown = socket.authorizationError;
    if (typeof unverified === "string") refusal(socket, `tls: failed to verify certificate: ${unverified}`);
    // Connections that end before the handshake come from port scanners and health checks, so they are not logged.
    else if (error.code !== "ECONNRESET") refusal(socket, reasonOf(error));
    socket.destroy();
  });
  server.on("secureConnection", (socket: TLSSocket) => {
    const name = requestCert ? commonNameOf(socket.getPeerCertificate()) : undefined;
    void admit(socket, { options, loaded }).then((why) => {
      if (socket.destroyed) return;
      if (why === undefined) return secured(socket, files.clientCertAuth ? name : undefined, name);
      refusal(socket, why);
      socket.destroy();
    });
  });
  return {
    take: (socket) => {
      const now = credentials.current();
      if (now !== loaded) {
        loaded = now;
        server.setSecureContext({ ...loaded.server, secureOptions: SECURE_OPTIONS });
        if (files.trustedCaFile !== undefined) trustWholeBundle(server);
      }
      server.emit("connection", socket);
    },
    close: () => server.removeAllListeners("secureConnection"),
  };
}

async function admit(socket: TLSSocket, at: { readonly options: SecureOptions; readonly loaded: Loaded }): Promise<string | undefined> {
  // Without an error listener a reset connection would be an uncaught exception.
  socket.on("error", () => socket.destroy());
  const { credentials, checkAddress } = at.options;
  const why = refuseCertificate(socket, credentials.files, at.loaded);
  if (why !== undefined || checkAddress !== true || credentials.files.skipClientSanCheck === true) return why;
  const certificate = socket.getPeerX509Certificate();
  return certificate === undefined ? undefined : refuseStranger(certificate, socket.remoteAddress ?? "");
}

/** Uses the messages of Go's crypto/tls for the two most common errors, so that they can be searched for. */
function reasonOf(error: NodeJS.ErrnoException): string {
  if (error.code === "ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE") return "tls: client didn't provide a certificate";
  if (error.code === "ERR_SSL_HTTP_REQUEST") return "tls: first record does not look like a TLS handshake";
  if (error.code === "ERR_SSL_WRONG_VERSION_NUMBER") return "tls: first record does not look like a TLS handshake";
  return error.message.trim();
}

function refusals(log: Log, where: string): (socket: Socket, why: string) => void {
  let began = 0;
  let logged = 0;
  return (socket, why) => {
    const now = performance.now();
    if (now - began > REFUSALS_PERIOD_MS) {
      if (logged > REFUSALS_LOGGED_MAX) log.warn("rejected connections", { more: logged - REFUSALS_LOGGED_MAX });
      began = now;
      logged = 0;
    }
    if (++logged <= REFUSALS_LOGGED_MAX) log.warn(`rejected connection${where}`, { "remote-addr": socket.remoteAddress ?? "", error: why });
  };
}

const machineTrustContexts = new WeakMap<Loaded, SecureContext>();

/** Without a CA file, etcd verifies its peers with the machine's CAs. The context is kept, because parsing them would slow every redial. */
function getMachineTrustContext(loaded: Loaded): SecureContext {
  const { client } = loaded;
  const context =
    machineTrustContexts.get(loaded) ??
    createSecureContext({ ...client, ...clientTrustOptions({ cert: client.cert }), secureOptions: SECURE_OPTIONS });
  machineTrustContexts.set(loaded, context);
  return context;
}

/** Connects with our certificate and verifies the server's. Data written before the handshake ends is queued. */
export function connectSecurely(endpoint: Endpoint, options: Pick<SecureOptions, "credentials" | "protocols">): TLSSocket {
  const { credentials } = options;
  const { files } = credentials;
  const loaded = credentials.current();
  const host = endpoint.kind === "tcp" ? endpoint.host : "localhost";
  const socket = connect({
    ...loaded.client,
    ...(files.trustedCaFile === undefined && files.selfSigned !== true && { secureContext: getMachineTrustContext(loaded) }),
    ...addressOf(endpoint),
    lookup,
    secureOptions: SECURE_OPTIONS,
    ALPNProtocols: [...options.protocols],
    rejectUnauthorized: files.selfSigned !== true,
    // SNI: a server with several certificates uses it to choose one.
    servername: toServerName(host),
  });
  socket.setNoDelay(true);
  socket.setTimeout(HANDSHAKE_TIMEOUT_MS, () => socket.destroy(new Error("TLS handshake timeout")));
  socket.once("secureConnect", () => {
    socket.setTimeout(0);
    const why = refuseCertificate(socket, files, loaded);
    if (why !== undefined) socket.destroy(new Error(why));
  });
  return socket;
}
