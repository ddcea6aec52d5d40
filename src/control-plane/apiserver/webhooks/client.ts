import type { IncomingMessage } from "node:http";
import { encodeJson, isHollowNode, isObject, type Json, unstructuredRefusal } from "../../../kube/meta/index.ts";
import { decodeStoredJson } from "../../../kube/schema/index.ts";
import { parseHostAndPort, utf8 } from "../../../lib/base/index.ts";
import { answerText, type ClientTls, type Dial, dialText, HttpClient, type Target } from "../../../lib/http/index.ts";
import { type Place, reachService, type ServiceAt } from "../aggregation/index.ts";
import type { ObjectReader } from "../resources/index.ts";
import { ANSWER_BYTES_MAX, REFUSAL_CHARACTERS_MAX, SERVERS_MAX } from "./limits.ts";
import { credentialsFor, type Login, logIn, type NamedCredentials } from "./login.ts";
import { cleanPath } from "./path.ts";
import { CallError, type Called, type CallOptions, type ClientConfig, type Webhooks } from "./types.ts";

const HTTPS = 443;

/** A program on this machine that stands in for the pods of a Service. `caPem` is trusted beside the webhook's own bundle. */
interface LocalWebhook {
  readonly port: number;
  readonly caPem: string;
}
export interface WebhookParts {
  readonly localWebhook?: ((service: Required<Omit<ServiceAt, "path">>) => LocalWebhook | undefined) | undefined;
  /** How addresses are reached. Default: directly. */
  readonly dial?: Dial | undefined;
  readonly reader: Pick<ObjectReader, "get" | "list">;
  /** Below n, evenly. */
  readonly pick: (n: number) => number;
}
/** Where a question goes, and under which address errors name it. */
interface Route {
  readonly target: Target;
  readonly path: string;
  readonly shown: string;
}

/** Calls webhooks at addresses and at services of the cluster. */
export class WebhookClient implements Webhooks {
  readonly #x: WebhookParts;
  readonly #http: HttpClient;
  /** Connections are kept by these objects. */
  readonly #servers = new Map<string, ClientTls>();
  constructor(parts: WebhookParts) {
    this.#x = parts;
    // A handshake costs more than a question and its answer. Webhooks have to bear that they are asked twice.
    this.#http = new HttpClient({ keepAlive: true, resends: true, ...(parts.dial === undefined ? {} : { dial: parts.dial }) });
  }
  /** Questions that are on their way. */
  get open(): number {
    return this.#http.open;
  }
  async call(config: ClientConfig, body: Json, options: CallOptions): Promise<Called> {
    const { timeoutMs, credentials } = options;
    const query = `timeout=${Math.max(1, Math.ceil(timeoutMs / 1_000))}s`;
    const { service, url = "" } = config;
    const local = service && this.#x.localWebhook?.({ port: HTTPS, ...service });
    const caBundle = local === undefined ? config.caBundle : btoa(`${local.caPem}\n${atob(config.caBundle ?? "")}`);
    const login = credentials && (await loginFor(config, credentials));
    const tls = this.#tlsOf(service === undefined ? undefined : `${service.name}.${service.namespace}.svc`, caBundle, login);
    const route = service === undefined ? urlRoute(url, tls, query) : await this.#serviceRoute(service, tls, query, local);
    return route === undefined ? { kind: "hollow" } : { kind: "answer", body: await this.#ask(route, body, options, login) };
  }

  #tlsOf(servername: string | undefined, caBundle = "", { cert, key: own }: Partial<Login> = {}): ClientTls {
    const key = `${servername ?? ""} ${caBundle} ${cert ?? ""}`;
    const known = this.#servers.get(key);
    if (known !== undefined) return known;
    if (this.#servers.size >= SERVERS_MAX) this.#servers.clear();
    const made = {
      ...(servername === undefined ? {} : { servername }),
      ...(caBundle === "" ? {} : { ca: Buffer.from(caBundle, "base64").toString() }),
      ...(cert === undefined || own === undefined ? {} : { cert, key: own }),
    };
    this.#servers.set(key, made);
    return made;
  }

  async #ask({ target, path, shown }: Route, body: Json, { timeoutMs, signal }: CallOptions, login: Login | undefined): Promise<Json> {
    const silence = AbortSignal.timeout(timeoutMs);
    const over = signal === undefined ? silence : AbortSignal.any([signal, silence]);
    try {
      const content = utf8(encodeJson(body));
      const usual = ["accept", "application/json, */*", "content-type", "application/json", "content-length", String(content.length)];
      const headers = [...usual, ...(login?.headers ?? [])];
      const sent = await this.#http.send({ target, method: "POST", path, headers, body: content, signal: over });
      if (sent.kind === "upgraded") {
        sent.socket.destroy();
        throw new CallError("the server switched protocols unasked");
      }
      login?.answered(sent.response.statusCode ?? 0);
      return contentOf(sent.response, await answerText(sent.response, ANSWER_BYTES_MAX));
    } catch (error) {
      signal?.throwIfAborted();
      if (error instanceof CallError) throw error;
      throw failedPost(shown, silence.aborted ? "context deadline exceeded" : dialText(error as Error, target));
    }
  }

  /** undefined: there are only hollow pods behind the service, or none in a cluster whose pods are all hollow. */
  async #serviceRoute(service: ServiceAt, tls: ClientTls, query: string, local: LocalWebhook | undefined): Promise<Route | undefined> {
    const { namespace, name, port = HTTPS } = service;
    const path = cleanPath(service.path ?? "");
    const { reader } = this.#x;
    const at = { service: { namespace, name, port } };
    const host = `${name}.${namespace}.svc`;
    const shown = `https://${host}:${port}${path}?${query}`;
    if (local !== undefined) return { target: { host: "127.0.0.1", port: local.port, tls }, path: `${path}?${query}`, shown };
    const reached = await reachService(at, reader);
    if (reached.kind === "refused") {
      if (reached.isHollow || (await this.#isAllHollow())) return undefined;
      throw failedPost(shown, refusalText(reached.verdict.reason, name, port));
    }
    const place = reached.places[this.#x.pick(reached.places.length)] as Place;
    return { target: { host: place.host, port: place.port, tls }, path: `${path}?${query}`, shown };
  }
  /** A cluster without nodes may get real ones: there, webhooks that cannot be reached are failures. */
  async #isAllHollow(): Promise<boolean> {
    const nodes = await this.#x.reader.list("", "nodes", "");
    return nodes.length > 0 && nodes.every(isHollowNode);
  }
}

async function loginFor({ service, url = "" }: ClientConfig, all: NamedCredentials): Promise<Login | undefined> {
  const { host, port } = service === undefined && URL.canParse(url) ? parseHostAndPort(new URL(url)) : { host: "", port: HTTPS };
  const server = service === undefined ? `${host}:${port}` : `${service.name}.${service.namespace}.svc:${service.port ?? HTTPS}`;
  const found = credentialsFor(server, all);
  try {
    return found && (await logIn(found));
  } catch (error) {
    throw new CallError((error as Error).message);
  }
}
const failedPost = (shown: string, why: string): CallError => new CallError(`Post ${JSON.stringify(shown)}: ${why}`);

function refusalText(reason: string, name: string, port: number): string {
  if (reason === "ServiceNotFound") return `service ${JSON.stringify(name)} not found`;
  if (reason === "ServicePortError") return `no service port ${port} found for service ${JSON.stringify(name)}`;
  return `no endpoints available for service ${JSON.stringify(name)}`;
}

function urlRoute(text: string, tls: ClientTls, query: string): Route {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || url.protocol !== "https:") throw new CallError(`${JSON.stringify(text)} is no https URL`);
  url.pathname = cleanPath(url.pathname);
  url.search = query;
  return {
    target: { ...parseHostAndPort(url), tls },
    path: `${url.pathname}${url.search}`,
    shown: url.href,
  };
}

/** An answer with an error's code: its Status says why, or else its text. */
function contentOf({ statusCode: code = 0, headers }: IncomingMessage, text: string): Json {
  const parsed = jsonOf(text);
  const type = headers["content-type"] ?? "application/json";
  if (code >= 200 && code <= 299) {
    if (text === "") throw new CallError(`0-length response with status code: ${code} and content type: ${type}`);
    if (parsed.kind === "error") throw new CallError(`couldn't get version/kind; json parse error: ${parsed.why}`);
    return parsed.value;
  }
  const status = parsed.kind === "value" && isObject(parsed.value) && parsed.value["kind"] === "Status" ? parsed.value : {};
  const { message } = status;
  const shown = headers["content-type"] === undefined || type.startsWith("text/") ? text.trim() : "unknown";
  const said = typeof message === "string" && message !== "" ? message : unstructuredRefusal(code, shown).message;
  throw new CallError(said.slice(0, REFUSAL_CHARACTERS_MAX), code);
}
function jsonOf(text: string): { readonly kind: "value"; readonly value: Json } | { readonly kind: "error"; readonly why: string } {
  try {
    return { kind: "value", value: decodeStoredJson(text) as Json };
  } catch (error) {
    return { kind: "error", why: (error as Error).message };
  }
}
