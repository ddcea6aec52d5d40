import { type Bytes, utf8, utf8Text, verify } from "../../lib/base/index.ts";
import { type Clock, pause, stage } from "../../lib/host/index.ts";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../lib/host/node/index.ts";
import type { ApiObject, Resource, Sendable, TypedResource } from "../api/index.ts";
import { asRead, encodeJson, equalJson, type Json } from "../meta/index.ts";
import { decodeStoredJson } from "../schema/index.ts";
import { type ApplyOptions, applyAll } from "./apply.ts";
import { encodeBody } from "./body.ts";
import type { Context, ContextOptions } from "./context.ts";
import { refusalOf } from "./errors.ts";
import { RETRIES_MAX, RETRY_AFTER_SECONDS_MAX } from "./limits.ts";
import type { ClientMetrics } from "./loop-metrics.ts";
import { ResourceClient } from "./resource-client.ts";
import { ClientClosed, type SharedEvent, type Transport, type TransportRequest, type TransportResponse } from "./transport.ts";
import type { Declared, DeclaresManifest, Manifest, TypedResourceClient } from "./typed.ts";
import { eachAlone } from "./watch.ts";

/** One acquisition of a Lease: the apiserver refuses writes that carry an outdated one. */
export interface Fence {
  /** "namespace/name" of the Lease. */
  readonly key: string;
  /** "uid/transitions/holder" as the Lease showed it when it was won. */
  readonly acquisition: string;
}
export const FENCE_HEADER = "trimast-fence";

/** Ends a client's requests with a signal, and can refuse each write by throwing. */
export interface Guard {
  readonly signal: AbortSignal;
  beforeWrite(): void;
}
/** A client shares this state with the clients that `withFence` and `withGuard` derive from it. */
interface Connection {
  readonly context: Context;
  readonly closing: AbortController;
  honoursFences: boolean;
}

export interface RestClientOptions extends ContextOptions {
  readonly transport: Transport;
  /** Its first word is the field manager of what it writes. */
  readonly userAgent: string;
  /** Where `apply` puts objects that name no namespace. Default "default". */
  readonly defaultNamespace?: string;
  /** Sent with every request: impersonation. */
  readonly headers?: Readonly<Record<string, string>>;
  readonly metrics?: Pick<ClientMetrics, "answered"> | undefined;
}
export type Query = Readonly<Record<string, string | number | boolean | undefined>>;
export interface RestRequest {
  readonly method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  readonly path: string;
  readonly query?: Query;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly accept?: string;
  readonly signal?: AbortSignal | undefined;
  /** For a watch: the caller does not change the objects. */
  readonly shared?: boolean | undefined;
  readonly isLate?: (() => boolean) | undefined;
  /** The caller ignores the response: it need not be encoded, and is not decoded. */
  readonly unread?: boolean | undefined;
}

const saysTheSame = (value: Json, body: unknown): boolean => {
  const text = encodeJson(body as Json);
  return encodeJson(value) === text && equalJson(value, decodeStoredJson(text) as Json);
};
/** How the answer is read. */
type Answer = Pick<TransportRequest, "stream" | "wantsValue">;
const VALUE: Answer = { stream: false, wantsValue: true };
const WHOLE: Answer = { stream: false, wantsValue: false };
const STREAM: Answer = { stream: true, wantsValue: false };

/** Requests to an apiserver, whatever carries them. Refusals are thrown as StatusError, lost answers as TransportError. */
export class RestClient {
  readonly clock: Clock;
  readonly #options: RestClientOptions;
  readonly #fence: (() => Fence | undefined) | undefined;
  #connection: Connection;
  #guard: Guard | undefined;
  constructor(options: RestClientOptions, fence?: () => Fence | undefined) {
    const { clock = createNodeClock(), random = createNodeRandom(), log = createNodeLog({ level: "warn" }) } = options;
    this.#options = options;
    this.clock = clock;
    this.#fence = fence;
    // Only Trimast's own API can be in this process, and so take values.
    this.#connection = {
      context: { clock, random, log },
      closing: new AbortController(),
      honoursFences: options.transport.takesValues === true,
    };
  }

  /** The clock, the random source and the log that informers, queues, elections and controllers use unless they get their own. */
  get context(): Context {
    return this.#connection.context;
  }
  /** Aborts when the client is closed. */
  get closed(): AbortSignal {
    return this.#connection.closing.signal;
  }

  /**
   * Returns a client whose writes the apiserver only accepts while this acquisition is valid. Only Trimast checks fences, so the client
   * sends no write to another server, and rejects instead.
   */
  withFence(fence: Fence | (() => Fence | undefined)): RestClient {
    return this.#derive(typeof fence === "function" ? fence : () => fence, this.#guard);
  }
  /** @internal */
  withGuard(guard: Guard): RestClient {
    return this.#derive(this.#fence, guard);
  }
  #derive(fence: (() => Fence | undefined) | undefined, guard: Guard | undefined): RestClient {
    const client = new RestClient({ ...this.#options, ...this.context }, fence);
    client.#connection = this.#connection;
    client.#guard = guard;
    return client;
  }
  async #requireFences(signal: AbortSignal | undefined): Promise<void> {
    const { gitVersion } = await this.json<{ readonly gitVersion?: string }>({ method: "GET", path: "/version", signal });
    if (!gitVersion?.endsWith("+trimast"))
      throw new Error(`withFence: only Trimast checks fences, and this server is Kubernetes ${gitVersion}: use startController instead`);
    this.#connection.honoursFences = true;
  }
  /** A stream ends when the client is closed. Other requests go on, as those of a process that has crashed would. */
  #withSignals(request: RestRequest, answer: Answer): RestRequest {
    // A reflector ends its own watch. Node keeps a combined signal, and so everything that its listeners reach, for a further collection.
    const stream = answer.stream && request.isLate === undefined;
    if (!stream && this.#guard === undefined) return request;
    const signals = [request.signal, this.#guard?.signal, stream ? this.closed : undefined].filter((signal) => signal !== undefined);
    return { ...request, signal: signals.length === 1 ? signals[0] : AbortSignal.any(signals) };
  }

  /** The namespace of the kubeconfig's context, or the pod's own namespace. */
  get defaultNamespace(): string {
    return this.#options.defaultNamespace ?? "default";
  }

  /**
   * The object type is inferred from the resource, unless a type argument or the declared result type overrides it. Without a namespace,
   * lists and watches span all namespaces.
   */
  resource<R extends TypedResource<ApiObject>, T extends ApiObject = R["~type"]>(
    of: R,
    namespace?: string,
  ): TypedResourceClient<Declared<R, T>>;
  resource<T extends ApiObject>(of: Resource, namespace?: string): ResourceClient<T>;
  resource(of: Resource, namespace = ""): ResourceClient<ApiObject> {
    return new ResourceClient(this, of, namespace);
  }

  /** Server-side apply of YAML documents or objects, in order. Unknown fields are refused. Waits until a CRD is served. */
  apply<O extends Manifest>(objects: string | readonly O[], options?: ApplyOptions): Promise<ApiObject[]>;
  apply<O extends Sendable<Manifest>>(objects: readonly DeclaresManifest<O>[], options?: ApplyOptions): Promise<ApiObject[]>;
  apply<O extends Sendable<Manifest>>(object: DeclaresManifest<O>, options?: ApplyOptions): Promise<ApiObject>;
  apply<O extends Manifest>(object: O, options?: ApplyOptions): Promise<ApiObject>;
  async apply(input: unknown, options: ApplyOptions = {}): Promise<ApiObject | ApiObject[]> {
    const [program = ""] = this.#options.userAgent.replaceAll("/", " ").split(" ");
    const applied = await applyAll(this, input, { ...options, fieldManager: options.fieldManager ?? program });
    const isOne = typeof input !== "string" && !Array.isArray(input) && applied.length === 1;
    return (isOne && applied[0]) || applied;
  }

  /** Reads only what all objects have: metadata. Its apiVersion and kind are PartialObjectMetadata's. */
  metadata(of: Resource, namespace = ""): ResourceClient<ApiObject> {
    return new ResourceClient<ApiObject>(this, of, namespace, "metadata");
  }

  /** The answer's JSON. */
  async json<T>(request: RestRequest): Promise<T> {
    const response = await this.#accepted(request, VALUE);
    if (response.value !== undefined) return response.value as T;
    const bytes = await response.bytes();
    const text = request.unread ? "" : utf8Text(bytes);
    return (text === "" ? {} : decodeStoredJson(text)) as T;
  }
  async text(request: RestRequest): Promise<string> {
    const response = await this.#accepted(request, WHOLE);
    return utf8Text(await response.bytes());
  }
  /** An answer that is read as it comes: watches, logs. */
  async stream(request: RestRequest): Promise<AsyncIterable<Bytes>> {
    const response = await this.#accepted(request, STREAM);
    return response.chunks();
  }
  /** Like `stream` for a watch, but with events as objects where available. Events that arrived together are returned together. */
  async events(request: RestRequest): Promise<AsyncIterable<readonly (Bytes | SharedEvent)[]>> {
    const response = await this.#accepted(request, STREAM);
    return response.events?.() ?? eachAlone(response.chunks());
  }

  /** Repeats what the server asked to repeat, and nothing else: a lost answer may have been a success. */
  async #accepted(given: RestRequest, answer: Answer): Promise<TransportResponse> {
    const request = this.#withSignals(given, answer);
    // Yield once, so that a caller that issues many requests finishes its synchronous work first.
    await stage;
    if (this.#fence !== undefined && !this.#connection.honoursFences && request.method !== "GET") await this.#requireFences(request.signal);
    for (let tries = 0; ; tries++) {
      const beganMs = this.clock.monotonicMs();
      const response = await this.#send(request, answer);
      this.#options.metrics?.answered(request.method, response.status, this.clock.monotonicMs() - beganMs);
      if (response.status < 400) return response;
      const seconds = retryAfter(response);
      const body = await response.bytes();
      if (seconds === undefined || tries >= RETRIES_MAX) throw refusalOf(response, body);
      await pause(this.clock, seconds * 1_000, request.signal);
    }
  }
  #send(request: RestRequest, answer: Answer): Promise<TransportResponse> {
    this.closed.throwIfAborted();
    this.#guard?.signal.throwIfAborted();
    if (request.method !== "GET") this.#guard?.beforeWrite();
    const fence = request.method === "GET" ? undefined : this.#fence?.();
    const headers: Record<string, string> = {
      accept: request.accept ?? "application/json",
      "user-agent": this.#options.userAgent,
      ...this.#options.headers,
      ...(request.body === undefined ? {} : { "content-type": request.contentType ?? "application/json" }),
      ...(fence === undefined ? {} : { [FENCE_HEADER]: `${fence.key};${fence.acquisition}` }),
    };
    const { transport } = this.#options;
    const value = transport.takesValues && request.body !== undefined ? asRead(request.body) : undefined;
    verify("a body's value is what its text says", () => value === undefined || saysTheSame(value, request.body));
    return transport.request({
      method: request.method,
      path: `${request.path}${queryText(request.query)}`,
      headers,
      body: request.body === undefined || value !== undefined ? undefined : utf8(encodeBody(request.body)),
      value,
      signal: request.signal,
      ...answer,
      shared: request.shared,
      isLate: request.isLate,
      unread: request.unread,
    });
  }
  /** Ends the client's watches, informers, elections and controllers, and refuses later requests. No Lease is released. */
  close(): void {
    this.#connection.closing.abort(new ClientClosed());
    this.#options.transport.close();
  }
  [Symbol.dispose](): void {
    this.close();
  }
}

/** Seconds to wait, where the server says that a repetition helps: 429 and 5xx with Retry-After. */
function retryAfter(response: TransportResponse): number | undefined {
  if (response.status !== 429 && response.status < 500) return undefined;
  const seconds = Number(response.header("retry-after"));
  return response.header("retry-after") !== undefined && seconds >= 0 ? Math.min(seconds, RETRY_AFTER_SECONDS_MAX) : undefined;
}

function queryText(query: Query | undefined): string {
  const pairs = Object.entries(query ?? {}).filter(([, value]) => value !== undefined && value !== "");
  if (pairs.length === 0) return "";
  return `?${pairs.map(([key, value]) => `${key}=${encodeURIComponent(String(value))}`).join("&")}`;
}
