import type { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import { type Answered, type ClientTls, type HttpClient, hopByHop, type OutgoingRequest } from "../../../lib/http/index.ts";
import { readBundle } from "../../../lib/pki/index.ts";
import { type ApiRequest, forwardedFor, type Headers, removeTokenProtocol } from "../chain/index.ts";
import { DIAL_MS_MAX } from "./limits.ts";
import type { Place } from "./location.ts";
import { nodeCertificateFault } from "./node-certificate.ts";

export interface NodeTls {
  /** PEMs: the client certificate that the apiserver shows to nodes. */
  readonly key: string;
  readonly cert: string;
}
export interface OutgoingsTls {
  /** It may be renewed in place. */
  readonly node: NodeTls | undefined;
  /** PEM of the cluster's authority: nodes' certificates that it has issued are verified. */
  readonly ca: string;
}
export interface Outgoing extends Omit<OutgoingRequest, "target" | "connectMs"> {
  readonly place: Place;
}

/** Requests to nodes and pods. */
export class Outgoings {
  readonly #client: HttpClient;
  readonly #nodeTls: () => ClientTls;
  readonly #podTls: () => ClientTls;
  #authorities: readonly X509Certificate[];
  constructor(client: HttpClient, { ca, node }: OutgoingsTls) {
    this.#client = client;
    this.#nodeTls = unverified(node);
    this.#podTls = unverified({});
    this.#authorities = readBundle(ca);
  }
  trust(ca: string): void {
    this.#authorities = readBundle(ca);
  }

  /** Rejects when nothing answers. */
  send({ place, ...request }: Outgoing): Promise<Answered> {
    const { host, port, scheme } = place;
    const target = { host, port, ...(scheme === "https" ? { tls: this.#tlsFor(place) } : {}) };
    return this.#client.send({ ...request, target, connectMs: DIAL_MS_MAX });
  }
  #tlsFor({ node }: Place): ClientTls {
    if (node === undefined) return this.#podTls();
    const authorities = this.#authorities;
    return { ...this.#nodeTls(), refuses: (certificate, host) => nodeCertificateFault(certificate, { authorities, node, host }) };
  }
}
/** Reads the certificate once, when it is first needed, and again when it is another. */
function unverified(credentials: Partial<NodeTls> = {}): () => ClientTls {
  let known: { readonly cert: string | undefined; readonly options: ClientTls } | undefined;
  return () => {
    const { cert, key } = credentials;
    if (known === undefined || known.cert !== cert)
      known = { cert, options: { rejectUnauthorized: false, secureContext: createSecureContext(cert === undefined ? {} : { cert, key }) } };
    return known.options;
  };
}

/** The headers that frame a request's body. Without a length or chunks, the body would be taken for the next request on the connection. */
export function bodyOf(request: ApiRequest): { readonly body: NodeJS.ReadableStream | undefined; readonly headers: readonly string[] } {
  const body = request.raw?.body;
  if (request.header("content-length") !== undefined) return { body, headers: [] };
  const isHttp2 = request.header(":authority") !== undefined || request.header(":path") !== undefined;
  const hasBody = isHttp2 ? request.method !== "GET" && request.method !== "HEAD" : request.header("transfer-encoding") !== undefined;
  return hasBody ? { body, headers: ["Transfer-Encoding", "chunked"] } : { body: undefined, headers: [] };
}

/** Headers that identify the client are not forwarded. */
const PRIVATE = /^(authorization|impersonate-.*)$/;

/** Removes fields from a list of name, value, name, value. */
export function headersWithout(headers: readonly string[], isDropped: (name: string) => boolean): readonly string[] {
  const kept: string[] = [];
  for (let i = 0; i + 1 < headers.length; i += 2) {
    const name = headers[i] as string;
    if (!isDropped(name.toLowerCase())) kept.push(name, headers[i + 1] as string);
  }
  return kept;
}
export function withoutHops(headers: readonly string[]): readonly string[] {
  const named = headers.filter((_, i) => headers[i - 1]?.toLowerCase() === "connection" && i % 2 === 1);
  return headersWithout(headers, hopByHop(named.join()));
}
const withoutTokens = (headers: readonly string[]): readonly string[] =>
  headers.map((value, i) =>
    i % 2 === 1 && headers[i - 1]?.toLowerCase() === "sec-websocket-protocol" ? removeTokenProtocol(value) : value,
  );
/** The client's headers as they go on: without its credentials, with its address. */
export function forwarded(request: ApiRequest, keepsHops: boolean): readonly string[] {
  const raw = request.raw?.headers ?? request.headerNames().flatMap((name) => [name, request.header(name) ?? ""]);
  const own = headersWithout(raw, (name) => name.startsWith(":") || name === "x-forwarded-for" || PRIVATE.test(name));
  const from = forwardedFor(request);
  const host = own.some((h, i) => i % 2 === 0 && h.toLowerCase() === "host") ? [] : ["Host", request.header(":authority") ?? "localhost"];
  return [...host, ...withoutTokens(keepsHops ? own : withoutHops(own)), ...(from === "" ? [] : ["X-Forwarded-For", from])];
}

/** name, value, name, value as the headers of an answer. */
export function headerMap(headers: readonly string[]): Headers {
  const map = new Map<string, string | string[]>();
  for (let i = 0; i + 1 < headers.length; i += 2) {
    const name = (headers[i] as string).toLowerCase();
    const value = text(headers[i + 1] as string);
    const known = map.get(name);
    map.set(name, known === undefined ? value : Array.isArray(known) ? [...known, value] : [known, value]);
  }
  return map;
}

/** As it came a header has a character a byte; towards the client it is UTF-8. */
const text = (value: string): string => (/^[\x20-\x7e\t]*$/.test(value) ? value : Buffer.from(value, "latin1").toString("utf8"));
