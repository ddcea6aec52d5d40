import { signal } from "@preact/signals";
import { FEED_LIMITS, FEED_PROTOCOL, packed, type ToMaster, type ToPage, type Topic, type Topics, unpacked } from "../server/feed/index.ts";
import { checkSession, secret } from "./session.ts";

export interface Follower<T extends Topic> {
  readonly data: (data: Topics[T]["data"]) => void;
  /** Nothing more comes: complete (200), or refused. */
  readonly end?: (code: number, message: string) => void;
  /** No master has answered for a while. */
  readonly lost?: () => void;
  /** The page moved to another master: what follows begins anew. Default: the topic is opened again. */
  readonly moved?: () => void;
}
interface Following {
  readonly order: Extract<ToMaster, { readonly op: "open" }>;
  readonly follower: Follower<Topic>;
}

const PAUSE_MS_MIN = 100;
const PAUSE_MS_MAX = 2_000;

/** One WebSocket to whichever master answers, with all that the page follows. When its master dies, it goes on with another one. */
class Feed {
  /** Name of the master; "" while there is none. */
  readonly master = signal("");
  readonly #topics = new Map<number, Following>();
  #socket: WebSocket | undefined;
  #next = 1;
  #pauseMs = PAUSE_MS_MIN;
  #heardMs = 0;
  #isStarted = false;

  /** Begins, and goes on until the returned function is called. */
  start(): () => void {
    this.#isStarted = true;
    this.#connect();
    // A hidden page costs the masters nothing.
    const onVisibility = (): void => (document.hidden ? this.#close() : this.#connectIfNeeded());
    document.addEventListener("visibilitychange", onVisibility);
    const timer = setInterval(() => {
      // A paused master keeps its connections open and says nothing.
      const isSilent = performance.now() - this.#heardMs > FEED_LIMITS.SILENCE_MS;
      if (this.#socket !== undefined && isSilent) this.#lost();
    }, FEED_LIMITS.SILENCE_MS / 4);
    return () => {
      this.#isStarted = false;
      clearInterval(timer);
      document.removeEventListener("visibilitychange", onVisibility);
      this.#close();
    };
  }

  follow<T extends Topic>(topic: T, args: Topics[T]["args"], follower: Follower<T>): () => void {
    const id = this.#next++;
    const order = { op: "open", id, topic, args } as Following["order"];
    this.#topics.set(id, { order, follower: follower as Follower<Topic> });
    this.#send(order);
    return () => {
      if (this.#topics.delete(id)) this.#send({ op: "close", id });
    };
  }

  #connectIfNeeded(): void {
    if (this.#isStarted && this.#socket === undefined && !document.hidden) this.#connect();
  }
  #connect(): void {
    this.#heardMs = performance.now();
    const socket = new WebSocket(new URL("/feed", location.href.replace(/^http/, "ws")), [FEED_PROTOCOL, `page.${secret()}`]);
    socket.binaryType = "arraybuffer";
    socket.onmessage = ({ data }) => this.#message(unpacked(new Uint8Array(data as ArrayBuffer)) as ToPage);
    socket.onclose = () => {
      if (this.#socket === socket) this.#lost();
    };
    this.#socket = socket;
  }
  #close(): void {
    const socket = this.#socket;
    this.#socket = undefined;
    socket?.close();
    this.master.value = "";
  }
  #lost(): void {
    // The death of one master is not reported, because the next attempt usually reaches another.
    if (this.master.value === "") {
      for (const { follower } of this.#topics.values()) follower.lost?.();
      // A browser does not say why a WebSocket was refused.
      void checkSession();
    }
    this.#close();
    setTimeout(() => this.#connectIfNeeded(), this.#pauseMs);
    // `nextBackoffMs` is in `lib/base`, which the page does not load.
    this.#pauseMs = Math.min(PAUSE_MS_MAX, this.#pauseMs * 2);
  }

  #message(message: ToPage): void {
    this.#heardMs = performance.now();
    if (message.op === "alive") return;
    if (message.op === "hello") return this.#greeted(message.master);
    const following = this.#topics.get(message.id);
    if (message.op === "data") following?.follower.data(message.data);
    else if (this.#topics.delete(message.id)) following?.follower.end?.(message.code, message.message);
  }
  #greeted(master: string): void {
    this.#pauseMs = PAUSE_MS_MIN;
    this.master.value = master;
    // A follower may close its topic when it moved, and open others, which are sent by themselves.
    for (const [id, { order, follower }] of [...this.#topics]) {
      try {
        follower.moved?.();
      } catch (error) {
        // What is wrong in one part of the page does not stop the others.
        reportError(error);
      }
      if (this.#topics.has(id)) this.#send(order);
    }
  }

  #send(order: ToMaster): void {
    if (this.master.value !== "" && this.#socket?.readyState === WebSocket.OPEN)
      this.#socket.send(packed(order) as Uint8Array<ArrayBuffer>);
  }
}

export const feed = new Feed();
