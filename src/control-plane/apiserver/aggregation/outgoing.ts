import type { IncomingMessage } from "node:http";
import { type HttpClient, hopByHop, hostPort, type OutgoingRequest, streamed, type Target } from "../../../lib/http/index.ts";
import {
  type ApiRequest,
  type ApiResponse,
  forwardedFor,
  type Headers,
  type RequestWork,
  removeTokenProtocol,
  textResponse,
  tunnel,
  type Upgrade,
} from "../chain/index.ts";
import type { User } from "../resources/index.ts";
import type { Place, Remote } from "./availability.ts";
import { CHECK_MS_MAX, DOCUMENT_BYTES_MAX } from "./limits.ts";

/** The certificate with which other servers are asked: they believe its X-Remote headers. */
export interface FrontProxyTls {
  readonly key: string;
  readonly cert: string;
}
/** An aggregated server, as seen from here. */
interface RemoteServer {
  readonly client: HttpClient;
  readonly remote: Remote;
  readonly place: Place;
  readonly tls: FrontProxyTls | undefined;
}
type Field = readonly [name: string, value: string];

function targetOf({ remote, place: { host, port }, tls }: RemoteServer): Target {
  const { name, namespace } = remote.service;
  const credentials = tls === undefined ? {} : { key: tls.key, cert: tls.cert };
  const authority = remote.ca === undefined ? {} : { ca: remote.ca };
  return {
    host,
    port,
    tls: { servername: `${name}.${namespace}.svc`, rejectUnauthorized: !remote.insecure, ...authority, ...credentials },
  };
}
async function exchange(to: RemoteServer, request: Omit<OutgoingRequest, "target">): Promise<IncomingMessage> {
  const sent = await to.client.send({ ...request, target: targetOf(to) });
  if (sent.kind === "answer") return sent.response;
  sent.socket.destroy();
  throw new Error("the server switched protocols unasked");
}

/** Headers that name the user, for a server that trusts this one. */
export function remoteHeaders({ name, uid, groups, extra }: User): readonly Field[] {
  const extras = [...extra].flatMap(([key, values]) => values.map((value) => [`X-Remote-Extra-${escaped(key)}`, value] as const));
  const headers = [
    ["X-Remote-User", name] as const,
    ...(uid === "" ? [] : [["X-Remote-Uid", uid] as const]),
    ...groups.map((group) => ["X-Remote-Group", group] as const),
    ...extras,
  ];
  return headers.map(([header, value]) => [header, identityText(value)]);
}
/** UTF-8, a character a byte. Spaces around a value are lost on the way: " boss" must not arrive as "boss". */
function identityText(value: string): string {
  if (/^\s|\s$/.test(value)) throw new Error(`${JSON.stringify(value)} cannot be told in a header`);
  return Buffer.from(value, "utf8").toString("latin1");
}
/** Header names are tokens: everything else is percent-encoded. */
const escaped = (key: string): string => key.replace(/[^A-Za-z0-9!#$&'*+.^_`|~-]/g, (c) => encodeURIComponent(c).replace("/", "%2F"));

/** Fields that are not forwarded: others take their place, or they identify the client. */
const OWN = /^(:.*|host|proxy-.*|authorization|impersonate-.*|x-remote-.*|x-forwarded-for|content-length)$/;

/** Headers of the forwarded request: the client's without its credentials, then the user's identity. */
function fieldsOf(request: ApiRequest, user: User): readonly Field[] {
  const isHop = hopByHop(request.header("connection"));
  const own = request.headerNames().filter((name) => !OWN.test(name) && !isHop(name));
  const from = forwardedFor(request);
  const textIn = (name: string): string => {
    const value = request.header(name) ?? "";
    return name === "sec-websocket-protocol" ? removeTokenProtocol(value) : value;
  };
  return [
    ...own.map((name) => [name, textIn(name)] as const),
    ...(from === "" ? [] : [["X-Forwarded-For", from] as const]),
    ...remoteHeaders(user),
  ];
}

type Passed = RemoteServer & { readonly path: string };
export interface Incoming {
  readonly request: ApiRequest;
  readonly user: User;
  readonly work: RequestWork;
}
/** Passes an upgrade on: then bytes go both ways. An answer that is no upgrade goes back as it is. */
export async function passUpgradeOn({ request, user, work }: Incoming, client: Upgrade, to: Passed): Promise<ApiResponse> {
  const { method } = request;
  const fields: readonly Field[] = [...fieldsOf(request, user), ["Connection", "Upgrade"], ["Upgrade", request.header("upgrade") ?? ""]];
  const sent = await to.client.send({ target: targetOf(to), method, path: to.path, headers: fields.flat(), signal: work.signal });
  if (sent.kind === "answer") return passedBack(sent.response);
  const headers = Object.entries(sent.response.headers).filter((h): h is [string, string | string[]] => h[1] !== undefined);
  return tunnel(new Map(headers), client, sent);
}

/** Passes a request on and its answer back, as both come. Rejects when nothing answers. */
export async function passOn({ request, user, work }: Incoming, to: Passed): Promise<ApiResponse> {
  const hasBody = request.method !== "GET" && request.method !== "HEAD";
  const body = hasBody ? await request.body() : undefined;
  const length: readonly Field[] = body === undefined ? [] : [["content-length", String(body.length)]];
  const fields = [...fieldsOf(request, user), ...length];
  work.check();
  if (hasBody) work.sent();
  return passedBack(await exchange(to, { method: request.method, path: to.path, headers: fields.flat(), body, signal: work.signal }));
}

function passedBack(response: IncomingMessage): ApiResponse {
  const code = response.statusCode ?? 502;
  // A client would follow a redirect with its credentials (CVE-2022-3172).
  if (code >= 300 && code < 400 && response.headers.location) {
    response.destroy();
    return textResponse(502, "the backend attempted to redirect this request, which is not permitted");
  }
  const isHop = hopByHop(response.headers.connection);
  const headers: Headers = new Map(
    Object.entries(response.headers).filter((h): h is [string, string | string[]] => h[1] !== undefined && !isHop(h[0])),
  );
  return streamed(code, headers, response);
}

/** A document of the server itself, asked as the aggregator. Rejects with why not. */
export async function ask(to: RemoteServer, path: string): Promise<string> {
  const headers = ["accept", "application/json", "X-Remote-User", "system:kube-aggregator", "X-Remote-Group", "system:masters"];
  const url = `https://${hostPort(to.place)}${path}`;
  const silence = new AbortController();
  const timer = setTimeout(() => silence.abort(new Error("context deadline exceeded")), CHECK_MS_MAX);
  try {
    const response = await exchange(to, { method: "GET", path, headers, signal: silence.signal }).catch((error: Error) => {
      throw new Error(`Get "${url}": ${textOf(error, to.place)}`);
    });
    const text = await documentOf(response, () => timer.refresh());
    const code = response.statusCode ?? 0;
    if (code < 200 || code > 299) throw new Error(`bad status from ${url}: ${code}`);
    return text;
  } catch (error) {
    throw new Error(`failing or missing response from ${url}: ${(error as Error).message}`);
  } finally {
    clearTimeout(timer);
  }
}
/** What arrives of a document, up to the limit: one that is cut off cannot be parsed. */
function documentOf(response: IncomingMessage, heard: () => void): Promise<string> {
  return new Promise((resolve) => {
    let text = "";
    response.setEncoding("utf8");
    response.on("data", (piece: string) => {
      heard();
      text += piece;
      if (text.length > DOCUMENT_BYTES_MAX) response.destroy();
    });
    response.on("error", () => {});
    response.on("close", () => resolve(text));
  });
}
function textOf(error: Error & { readonly code?: string }, place: Place): string {
  if (error.code === "ECONNREFUSED") return `dial tcp ${hostPort(place)}: connect: connection refused`;
  if (error.code === "ENOTFOUND") return `dial tcp: lookup ${place.host}: no such host`;
  return error.message === "" ? (error.code ?? "no answer") : error.message;
}
