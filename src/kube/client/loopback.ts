import { asBuffer, type Bytes, concatBytes, NO_BYTES, utf8 } from "../../lib/base/index.ts";
import { encodeJson, type Json } from "../meta/index.ts";
import { ByteQueue } from "./byte-queue.ts";
import { LOOPBACK_QUEUE_BYTES } from "./limits.ts";
import { deepFreeze } from "./objects.ts";
import { type SharedEvent, type Transport, TransportError, type TransportRequest, type TransportResponse } from "./transport.ts";

/** The requesting user, in the form that the apiserver's loopback authenticator expects. */
export interface LoopbackUser {
  readonly name: string;
  readonly uid: string;
  readonly groups: readonly string[];
  readonly extra: ReadonlyMap<string, readonly string[]>;
}
/** The part of the apiserver's request and response types that an in-process client needs: kube never imports apiserver. */
export interface LoopbackRequest {
  readonly method: string;
  readonly url: string;
  header(name: string): string | undefined;
  headerNames(): readonly string[];
  body(): Promise<Bytes>;
  readonly certificate: undefined;
  readonly identity: LoopbackUser;
  readonly remoteAddress: string;
  readonly signal: AbortSignal;
  /** The body, where it needed no text. */
  readonly value: Json | undefined;
  readonly wantsValue: boolean;
  readonly unread: boolean;
  reset(): void;
}
interface EventToShare {
  readonly type: string;
  readonly key: string;
  readonly length: number;
  object(): object;
}
interface Sink {
  write(bytes: Bytes): boolean;
  end(): void;
  readonly queuedBytes: number;
  readonly share?: (event: EventToShare) => boolean;
}
type Headers = ReadonlyMap<string, string | readonly string[]>;
export type LoopbackResponse =
  | {
      readonly kind: "bytes";
      readonly code: number;
      readonly headers: Headers;
      readonly body: readonly Bytes[];
      readonly value?: Json | undefined;
    }
  | { readonly kind: "stream"; readonly code: number; readonly headers: Headers; start(sink: Sink): { drained(): void; closed(): void } };
export type LoopbackHandle = (request: LoopbackRequest) => Promise<LoopbackResponse>;

/** A service account's identity, with the groups that its tokens give. */
export const serviceAccountUser = (namespace: string, name: string): LoopbackUser => ({
  name: `system:serviceaccount:${namespace}:${name}`,
  uid: "",
  groups: ["system:serviceaccounts", `system:serviceaccounts:${namespace}`, "system:authenticated"],
  extra: new Map(),
});
export const loopbackUser = (name: string, groups: readonly string[] = []): LoopbackUser => ({
  name,
  uid: "",
  groups: [...groups, "system:authenticated"],
  extra: new Map(),
});

/** Sends requests to an apiserver in this process, through its whole chain, as `identity`. */
export function loopbackTransport(options: { readonly handle: LoopbackHandle; readonly identity: LoopbackUser }): Transport {
  return {
    takesValues: true,
    close: () => {},
    request: async (request) => {
      request.signal?.throwIfAborted();
      const gone = new Gone(request.signal);
      try {
        const response = await options.handle(new Request(request, options.identity, gone));
        if (gone.isReset) throw wasReset();
        if (response.kind === "bytes") gone.release();
        return response.kind === "bytes" ? whole(response) : streamed(response, request, gone);
      } catch (error) {
        gone.release();
        throw error instanceof TransportError ? error : new TransportError("LOOPBACK", String(error), { cause: error });
      }
    },
  };
}

const wasReset = (): TransportError => new TransportError("ECONNRESET", "the server reset the stream");

/** Notifies each side when the other disconnects. The signal is created only if the server requests it, which is rare. */
class Gone {
  isReset = false;
  onReset: (() => void) | undefined;
  readonly #client: AbortSignal | undefined;
  #controller: AbortController | undefined;
  readonly #onAbort = (): void => this.#controller?.abort();
  constructor(client: AbortSignal | undefined) {
    this.#client = client;
  }
  get signal(): AbortSignal {
    if (this.#controller !== undefined) return this.#controller.signal;
    this.#controller = new AbortController();
    if (this.#client?.aborted) this.#controller.abort();
    else this.#client?.addEventListener("abort", this.#onAbort, { once: true });
    return this.#controller.signal;
  }
  release(): void {
    if (this.#controller !== undefined) this.#client?.removeEventListener("abort", this.#onAbort);
  }
}

/** A class instead of a literal, because one is created per request, and rarely used parts are created on demand. */
class Request implements LoopbackRequest {
  readonly identity: LoopbackUser;
  readonly certificate = undefined;
  readonly remoteAddress = "127.0.0.1";
  readonly #sent: TransportRequest;
  readonly #gone: Gone;
  constructor(sent: TransportRequest, identity: LoopbackUser, gone: Gone) {
    this.#sent = sent;
    this.identity = identity;
    this.#gone = gone;
  }
  get method(): string {
    return this.#sent.method;
  }
  get url(): string {
    return this.#sent.path;
  }
  header(name: string): string | undefined {
    return this.#sent.headers[name];
  }
  headerNames(): readonly string[] {
    return Object.keys(this.#sent.headers);
  }
  async body(): Promise<Bytes> {
    const { body, value } = this.#sent;
    if (value !== undefined) return utf8(encodeJson(value));
    return body === undefined ? NO_BYTES : asBuffer(body);
  }
  get value(): Json | undefined {
    return this.#sent.value;
  }
  get wantsValue(): boolean {
    return this.#sent.wantsValue === true;
  }
  get signal(): AbortSignal {
    return this.#gone.signal;
  }
  get isGone(): boolean {
    return this.#sent.signal?.aborted === true;
  }
  get unread(): boolean {
    return this.#sent.unread === true;
  }
  reset(): void {
    this.#gone.isReset = true;
    this.#gone.onReset?.();
  }
}

const reader =
  (headers: Headers) =>
  (name: string): string | undefined => {
    const value = headers.get(name);
    return typeof value === "object" ? value.join(", ") : value;
  };
function whole(response: LoopbackResponse & { kind: "bytes" }): TransportResponse {
  return {
    status: response.code,
    header: reader(response.headers),
    value: response.value,
    bytes: () => Promise.resolve(concatBytes(response.body)),
    chunks: async function* () {
      yield* response.body;
    },
  };
}
function streamed(
  response: LoopbackResponse & { kind: "stream" },
  { signal, shared = false, isLate }: TransportRequest,
  gone: Gone,
): TransportResponse {
  let ended = false;
  let waiting = false;
  let handlers: { drained(): void; closed(): void } | undefined;
  const left = (): void => {
    signal?.removeEventListener("abort", left);
    gone.release();
    queue.close();
    if (!ended) handlers?.closed();
    ended = true;
  };
  const drained = (): void => {
    const wasWaiting = waiting;
    // Reset the flag first: the handler writes again at once, and may have to wait again.
    waiting = false;
    if (wasWaiting) handlers?.drained();
  };
  const queue = new ByteQueue<Bytes | SharedEvent>({ drained, left });
  signal?.addEventListener("abort", left, { once: true });
  gone.onReset = () => queue.fail(wasReset());
  const push = (chunk: Bytes | SharedEvent): boolean => {
    queue.push(chunk);
    waiting = queue.queuedBytes > LOOPBACK_QUEUE_BYTES;
    return !waiting;
  };
  handlers = response.start({
    write: push,
    ...(shared ? { share: (event) => push(isLate?.() ? new LateEvent(event) : read(event)) } : {}),
    end: () => {
      ended = true;
      queue.close();
    },
    get queuedBytes() {
      return queue.queuedBytes;
    },
  });
  // The signal fires once, and that may have been while the server was preparing the stream.
  if (signal?.aborted) left();
  return {
    status: response.code,
    header: reader(response.headers),
    chunks: () => bytesOf(queue),
    bytes: () => gather(bytesOf(queue)),
    events: () => queue.together(),
  };
}
const read = ({ type, key, length, object }: EventToShare): SharedEvent => ({ type, key, length, object: deepFreeze(object()) });
/** Builds the object at its first use. */
class LateEvent implements SharedEvent {
  readonly type: string;
  readonly key: string;
  readonly length: number;
  readonly #make: () => object;
  #object: object | undefined;
  constructor(from: EventToShare) {
    this.type = from.type;
    this.key = from.key;
    this.length = from.length;
    this.#make = from.object;
  }
  get object(): object {
    this.#object ??= deepFreeze(this.#make());
    return this.#object;
  }
}
async function* bytesOf(chunks: AsyncIterable<Bytes | SharedEvent>): AsyncGenerator<Bytes, void, undefined> {
  for await (const chunk of chunks) if (chunk instanceof Uint8Array) yield chunk;
}

async function gather(chunks: AsyncIterable<Bytes>): Promise<Bytes> {
  const all: Bytes[] = [];
  for await (const chunk of chunks) all.push(chunk);
  return concatBytes(all);
}
