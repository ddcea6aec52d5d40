import type { Duplex } from "node:stream";
import { type ApiRequest, requestWith } from "../../../control-plane/apiserver/index.ts";
import type { Bytes } from "../../../lib/base/index.ts";
import { FEED_LIMITS, packed, type ToMaster, type ToPage, unpacked } from "../feed/index.ts";
import type { FeedParts, SharedSources } from "./feeds.ts";
import { isOrder } from "./orders.ts";
import { type Reading, readPath } from "./reading.ts";
import type { Sources } from "./sources.ts";

export interface OneFeed extends FeedParts {
  readonly socket: Duplex;
  readonly shared: SharedSources;
  /** The page's upgrade request, as its user. */
  readonly request: ApiRequest;
}

type Open = Extract<ToMaster, { readonly op: "open" }>;

/** What one page follows. */
export class Feed {
  readonly #parts: OneFeed;
  readonly #topics = new Map<number, Reading & { readonly path: string }>();
  readonly #heartbeat = setInterval(() => {
    if (this.#parts.socket.writableLength === 0) this.#send({ op: "alive" });
    this.#endForbiddenTopics().catch(() => this.close());
  }, FEED_LIMITS.HEARTBEAT_MS);

  constructor(parts: OneFeed) {
    this.#parts = parts;
    const { socket, master, version, nowMs } = parts;
    socket.on("data", (message: Bytes) => this.#order(message));
    socket.on("end", () => this.close());
    socket.on("drain", () => {
      for (const reading of this.#topics.values()) reading.drained();
    });
    this.#send({ op: "hello", master, version, atMs: nowMs() });
  }

  close(): void {
    clearInterval(this.#heartbeat);
    for (const id of [...this.#topics.keys()]) this.#stop(id);
    this.#parts.socket.destroy();
  }

  #order(message: Bytes): void {
    const order = orderIn(message, this.#parts.sources);
    if (order === undefined) return this.close();
    if (order.op === "close") return this.#stop(order.id);
    if (this.#topics.has(order.id) || this.#topics.size >= FEED_LIMITS.TOPICS_MAX)
      return void this.#send({ op: "end", id: order.id, code: 429, message: `a page follows ${FEED_LIMITS.TOPICS_MAX} topics at most` });
    const path = order.topic === "get" ? order.args.path : this.#parts.sources[order.topic].path;
    const reading = order.topic === "get" ? this.#read(order.id, order.args) : this.#follow(order.id, order.topic);
    this.#topics.set(order.id, { ...reading, path });
  }
  /** A topic is authorized when it is opened, and would otherwise outlast the right to read it. */
  async #endForbiddenTopics(): Promise<void> {
    for (const [id, topic] of [...this.#topics]) {
      const access = await this.#parts.accessOf(this.#as(topic.path));
      if (access === "forbidden" && this.#topics.get(id) === topic) this.#end(id, 403, "forbidden: the right to read this was revoked");
    }
  }
  #stop(id: number): void {
    const reading = this.#topics.get(id);
    this.#topics.delete(id);
    reading?.stop();
  }

  /** A state, if the user may read it. */
  #follow(id: number, topic: Exclude<Open["topic"], "get">): Reading {
    const { shared, sources, socket } = this.#parts;
    let following: { stop(): void } | undefined;
    let isOver = false;
    const begin = (): void => {
      const frame = (data: object): void => {
        // The next frame says all that this one does.
        if (socket.writableLength < FEED_LIMITS.QUEUE_BYTES_MAX) this.#send({ op: "data", id, data } as ToPage);
      };
      const failed = (error: Error): void => this.#end(id, 503, error.message);
      if (!isOver) following = shared[topic].follow({ frame, failed });
    };
    const probe = readPath(this.#parts, this.#as(sources[topic].path), {
      piece: () => true,
      end: (code, message) => (code < 400 ? begin() : this.#end(id, code, message)),
    });
    return {
      drained: () => {},
      stop: () => {
        isOver = true;
        probe.stop();
        following?.stop();
      },
    };
  }

  #read(id: number, { path, accept }: { readonly path: string; readonly accept?: string }): Reading {
    return readPath(this.#parts, this.#as(path, accept), {
      piece: (data) => this.#send({ op: "data", id, data }),
      end: (code, message) => this.#end(id, code, message),
    });
  }
  #as(url: string, accept = "application/json"): ApiRequest {
    const { request } = this.#parts;
    const headers: Readonly<Record<string, string | undefined>> = {
      accept,
      authorization: request.header("authorization"),
      "user-agent": request.header("user-agent"),
    };
    const names = Object.keys(headers).filter((name) => headers[name] !== undefined);
    const body = (): Promise<Bytes> => Promise.resolve(new Uint8Array());
    const members = { method: "GET", url, header: (name: string) => headers[name], headerNames: () => names, body };
    return requestWith(request, { ...members, raw: undefined, takesPieces: false });
  }

  #end(id: number, code: number, message: string): void {
    if (!this.#topics.has(id)) return;
    this.#send({ op: "end", id, code, message });
    this.#stop(id);
  }
  /** False while the page does not read. */
  #send(message: ToPage): boolean {
    const { socket } = this.#parts;
    if (socket.destroyed || socket.writableEnded) return false;
    socket.write(packed(message));
    return socket.writableLength < FEED_LIMITS.QUEUE_BYTES_MAX;
  }
}

function orderIn(message: Bytes, sources: Sources): ToMaster | undefined {
  if (message.length > FEED_LIMITS.ORDER_BYTES_MAX) return undefined;
  try {
    const order = unpacked(message);
    return isOrder(order, sources) ? order : undefined;
  } catch {
    return undefined;
  }
}
