import { isIP } from "node:net";
import { unescape as unescapeUrl } from "node:querystring";
import { checkServerIdentity, createSecureContext, type PeerCertificate } from "node:tls";
import * as grpc from "@grpc/grpc-js";
import { endpointOf } from "../../../../lib/host/index.ts";
import { proxyAdvice, proxyFor } from "../../../../lib/host/proxy/index.ts";
import { clientTrustOptions } from "../../../../lib/host/trust/index.ts";
import { CheckedCredentials } from "./checked-credentials.ts";

// Creates the grpc-js client for one etcd endpoint, with its TLS credentials and its HTTP proxy settings.

/** TLS settings, as PEM data. Without `ca`, the machine's CAs are trusted. */
export interface RemoteTls {
  readonly ca?: Uint8Array | string;
  readonly cert?: Uint8Array | string;
  readonly key?: Uint8Array | string;
  /** Skips verification of the server's certificate, for example if it is self-signed. */
  readonly insecureSkipVerify?: boolean;
}

/** @internal */
export interface TransportOptions {
  readonly receiveBytesMax?: number;
  /** The size of HTTP/2's flow control window. */
  readonly windowBytes?: number;
  /** Pings a connection that has calls, and closes it if a ping has no response in time. */
  readonly ping?: { readonly intervalMs: number; readonly timeoutMs: number };
  /** The server's certificate must have this name instead of the endpoint's host. */
  readonly serverName?: string;
}

export interface ChannelOptions {
  /** @internal */
  readonly transport?: TransportOptions;
  /** Applies to https and unixs endpoints. If it is set, endpoints without a scheme use TLS too. */
  readonly tls?: RemoteTls;
  readonly ignoreProxy?: boolean;
  readonly checkServer?: (url: string) => Promise<void>;
}

function toGrpcTarget(url: string): string {
  const endpoint = endpointOf(url);
  if (endpoint.kind === "unix") return `unix:${endpoint.path}`;
  return endpoint.host.includes(":") ? `[${endpoint.host}]:${endpoint.port}` : `${endpoint.host}:${endpoint.port}`;
}

function createCredentials(url: string, tls: RemoteTls | undefined, serverName: string | undefined): grpc.ChannelCredentials {
  const secure = endpointOf(url).secure || (tls !== undefined && !/^[a-z]+:\/\//.test(url));
  if (!secure) return grpc.credentials.createInsecure();
  const { ca, cert, key, insecureSkipVerify } = tls ?? {};
  const unverified = { rejectUnauthorized: false, checkServerIdentity: () => undefined };
  const host = serverName ?? endpointHost(url);
  const verified = { checkServerIdentity: (_name: string, certificate: PeerCertificate) => checkServerIdentity(host, certificate) };
  const verifyOptions = insecureSkipVerify ? unverified : verified;
  if ((cert === undefined) !== (key === undefined)) throw new Error("a client certificate and its key must be given together");
  const clientCertificate = cert === undefined || key === undefined ? {} : { cert: Buffer.from(cert), key: Buffer.from(key) };
  const trust = clientTrustOptions({ ca: ca === undefined ? undefined : Buffer.from(ca), cert });
  const context = trust.secureContext ?? createSecureContext({ ...trust, ...clientCertificate });
  return grpc.credentials.createFromSecureContext(context, verifyOptions);
}

function endpointHost(url: string): string {
  const endpoint = endpointOf(url);
  return endpoint.kind === "unix" ? LOCALHOST : endpoint.host;
}
const LOCALHOST = "localhost";

/**
 * RFC 6066 forbids IP addresses as TLS server names, and Node warns about them, so "localhost" is sent instead. The
 * certificate is still verified against the address.
 */
const serverNameOptions = (url: string): grpc.ChannelOptions =>
  isIP(endpointHost(url)) === 0 ? {} : { "grpc.ssl_target_name_override": LOCALHOST, "grpc.default_authority": toGrpcTarget(url) };

interface Route {
  readonly target: string;
  readonly options: grpc.ChannelOptions;
  /** This text is added to the error if the connection through the proxy fails. */
  readonly advice?: string;
}

/**
 * Returns the address to connect to and, if that is a proxy, the channel options for an HTTP CONNECT tunnel to the endpoint.
 *
 * `proxyFor` chooses the proxy from the environment variables, so that NO_PROXY is interpreted as in Trimast's other clients.
 * grpc-js would interpret these variables differently (for example, it ignores NO_PROXY=*), so `createGrpcClient` turns off its
 * own proxy detection.
 */
function resolveProxyRoute(url: string, ignoreProxy: boolean): Route {
  const endpoint = endpointOf(url);
  const direct = { target: toGrpcTarget(url), options: {} };
  if (endpoint.kind === "unix" || ignoreProxy) return direct;
  const server = { ...endpoint, protocol: "grpc" } as const;
  const proxy = proxyFor(server, process.env);
  // grpc-js supports only plain HTTP proxies. With any other kind of proxy, connect directly.
  if (proxy === undefined || !URL.canParse(proxy) || new URL(proxy).protocol !== "http:") return direct;
  const { hostname, port, username, password } = new URL(proxy);
  const proxyCredentials = username === "" ? {} : { "grpc.http_connect_creds": unescapeUrl(`${username}:${password}`) };
  const options = {
    "grpc.http_connect_target": `dns:${toGrpcTarget(url)}`,
    "grpc.default_authority": toGrpcTarget(url),
    ...proxyCredentials,
  };
  return { target: `dns:${hostname}:${port || HTTP_PORT}`, options, advice: proxyAdvice(server, process.env) };
}
const HTTP_PORT = 80;

const ADVICE = new WeakMap<grpc.Client, string>();
/** grpc-js appends this to its messages even if the note is empty. */
const EMPTY_NOTE = /\. Resolution note: $/;
const NOT_CONNECTED = ["No connection established", "Name resolution failed", "Waiting for LB pick"];

/** Returns the message of a failed call. grpc-js does not mention that a connection failed at a proxy, so that is added. */
export function failureMessage(client: grpc.Client, error: grpc.ServiceError): string {
  const message = (error.details ?? error.message).replace(EMPTY_NOTE, "");
  const advice = ADVICE.get(client);
  return advice !== undefined && NOT_CONNECTED.some((words) => message.includes(words)) ? `${message} (${advice})` : message;
}

/** Returns the advice that `failureMessage` gave for one of these endpoints, for callers that reword the error. */
export const proxyAdviceIn = ({ message }: Error, endpoints: readonly string[]): string | undefined =>
  endpoints.flatMap((url) => resolveProxyRoute(url, false).advice ?? []).find((advice) => message.includes(advice));

export function createGrpcClient(endpoint: string, channel: ChannelOptions): grpc.Client {
  const { tls, transport = {}, ignoreProxy = false, checkServer } = channel;
  const { receiveBytesMax, windowBytes, ping, serverName } = transport;
  const { target, options, advice } = resolveProxyRoute(endpoint, ignoreProxy);
  const unchecked = createCredentials(endpoint, tls, serverName);
  const credentials = checkServer === undefined ? unchecked : new CheckedCredentials(unchecked, () => checkServer(endpoint));
  const client = new grpc.Client(target, credentials, {
    ...options,
    ...serverNameOptions(endpoint),
    ...(windowBytes !== undefined && { "grpc-node.flow_control_window": windowBytes }),
    ...(ping && { "grpc.keepalive_time_ms": ping.intervalMs, "grpc.keepalive_timeout_ms": ping.timeoutMs }),
    "grpc.enable_http_proxy": 0,
    // Nothing reads these statistics, and keeping them costs time in every call.
    "grpc.enable_channelz": 0,
    "grpc.max_receive_message_length": receiveBytesMax ?? -1,
    "grpc.max_send_message_length": -1,
    "grpc.initial_reconnect_backoff_ms": 50,
    "grpc.max_reconnect_backoff_ms": 1_000,
    // By default, a member that returns with a new address would be dialled at its old one for 30 s.
    "grpc.dns_min_time_between_resolutions_ms": 1_000,
  });
  if (advice !== undefined) ADVICE.set(client, advice);
  return client;
}
