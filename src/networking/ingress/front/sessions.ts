import http2, { type ClientHttp2Session, constants } from "node:http2";
import type { Socket } from "node:net";
import type { Clock } from "../../../lib/host/index.ts";
import {
  BACKEND_CANCELS_MAX,
  BACKEND_SESSION_MS,
  BACKEND_SESSIONS_MAX,
  BACKEND_SETTINGS_ACK_MS,
  BACKEND_SOCKETS_MAX,
  HEADER_BYTES_MAX,
  SESSION_MEMORY_MB,
  STREAMS_MAX,
  WINDOW_BYTES,
} from "./limits.ts";
import type { Backend, Sent } from "./messages.ts";
import type { SentStream } from "./send-over2.ts";

interface Link {
  readonly connection: ClientHttp2Session;
  readonly socket: Socket;
}
interface Session {
  readonly address: string;
  readonly opening: Promise<Link>;
  /** Also those that wait until it is open. */
  streams: number;
  /** Further streams would wait for one of these to end, because of the backend's limit or Trimast's. */
  streamsMax: number;
  cancels: number;
  /** The connection is known to have survived this many of its cancels. */
  survivedCancels: number;
  /** A retired session accepts no further streams, and is closed after its last one. */
  isRetired: boolean;
  /** Removes the session from those that new streams may use. */
  forget(): void;
}

/** HTTP/2 connections by backend. */
export class Sessions {
  readonly #clock: Clock;
  readonly #connect: (to: Backend) => Promise<Socket>;
  readonly #open = new Map<string, Set<Session>>();
  readonly #all = new Set<Link>();
  #isClosed = false;
  constructor(clock: Clock, connect: (to: Backend) => Promise<Socket>) {
    this.#clock = clock;
    this.#connect = connect;
  }
  close(): void {
    this.#isClosed = true;
    for (const link of this.#all) destroy(link);
  }
  retire(addresses: ReadonlySet<string>): void {
    for (const sessions of this.#open.values()) for (const session of sessions) if (addresses.has(session.address)) retire(session);
  }

  /** Opens a stream on the connection with the fewest. Rejects if there is none, and none can be made. */
  async use(to: Backend, open: (session: ClientHttp2Session) => SentStream): Promise<Sent> {
    const session = this.#choose(to);
    session.streams++;
    try {
      const link = await session.opening;
      return this.#track(session, link, open(link.connection));
    } catch (error) {
      release(session);
      throw error;
    }
  }

  /** An abort ends the stream here too, because Node.js emits no `close` for a stream whose reset it has not written. */
  #track(session: Session, link: Link, { stream, sent }: SentStream): Sent {
    let hasEnded = false;
    const end = (): void => {
      if (hasEnded) return;
      hasEnded = true;
      if (stream.rstCode === constants.NGHTTP2_CANCEL) this.#noteCancel(session, link);
      release(session);
    };
    stream.once("close", end);
    const abort = (): void => {
      sent.abort();
      end();
    };
    return { ...sent, abort };
  }

  #noteCancel(session: Session, link: Link): void {
    const isChecking = hasUncheckedCancel(session);
    if (++session.cancels === BACKEND_CANCELS_MAX) retire(session);
    if (!isChecking) this.#check(session, link);
  }
  /** The acknowledgement follows all frames that crossed the resets. PINGs are avoided, as gRPC servers limit their rate. */
  #check(session: Session, link: Link): void {
    const { connection } = link;
    if (connection.destroyed) return;
    const { cancels } = session;
    const timer = this.#clock.after(BACKEND_SETTINGS_ACK_MS, () => retire(session));
    const cancelTimer = (): void => timer.cancel();
    connection.once("close", cancelTimer);
    connection.settings({}, () => {
      cancelTimer();
      connection.off("close", cancelTimer);
      session.survivedCancels = cancels;
      if (hasUncheckedCancel(session)) this.#check(session, link);
    });
  }

  #choose(to: Backend): Session {
    const key = `${to.address}:${to.port}/${to.isSecure}`;
    const sessions = this.#open.get(key) ?? new Set();
    this.#open.set(key, sessions);
    const [least] = [...sessions].sort((a, b) => rankOf(a) - rankOf(b) || a.streams - b.streams);
    if (least !== undefined) {
      const isIdle = least.streams === 0 && !hasUncheckedCancel(least);
      if (isIdle || sessions.size >= (isFull(least) ? BACKEND_SOCKETS_MAX : BACKEND_SESSIONS_MAX)) return least;
    }
    const session: Session = {
      ...{ address: to.address, streams: 0, cancels: 0, survivedCancels: 0, isRetired: false },
      // Until the backend has sent its settings, another connection to it is the best guess.
      streamsMax: least?.streamsMax ?? STREAMS_MAX,
      opening: this.#connect(to).then((socket) => this.#start(socket, session)),
      forget: () => {
        sessions.delete(session);
        if (sessions.size === 0 && this.#open.get(key) === sessions) this.#open.delete(key);
      },
    };
    session.opening.catch(session.forget);
    sessions.add(session);
    return session;
  }
  #start(socket: Socket, session: Session): Link {
    const settings = { enablePush: false, initialWindowSize: WINDOW_BYTES, maxHeaderListSize: HEADER_BYTES_MAX };
    const connection = http2.connect("http://backend", { createConnection: () => socket, settings, maxSessionMemory: SESSION_MEMORY_MB });
    const timer = this.#clock.after(BACKEND_SESSION_MS, () => retire(session));
    const link = { connection, socket };
    this.#all.add(link);
    // Each stream reports its own error.
    connection.on("error", () => {});
    connection.on("remoteSettings", ({ maxConcurrentStreams = STREAMS_MAX }) => {
      session.streamsMax = Math.min(maxConcurrentStreams, STREAMS_MAX);
    });
    connection.on("goaway", () => retire(session));
    connection.on("close", () => {
      timer.cancel();
      session.forget();
      this.#all.delete(link);
    });
    if (this.#isClosed) destroy(link);
    return link;
  }
}

const hasUncheckedCancel = ({ cancels, survivedCancels }: Session): boolean => survivedCancels < cancels;
const isFull = ({ streams, streamsMax }: Session): boolean => streams >= streamsMax;
/** New streams prefer the sessions with the lowest rank. */
const rankOf = (session: Session): number => (isFull(session) ? 2 : Number(hasUncheckedCancel(session)));

function retire(session: Session): void {
  session.isRetired = true;
  session.forget();
  closeIfDrained(session);
}
function release(session: Session): void {
  session.streams--;
  closeIfDrained(session);
}
/** An earlier GOAWAY could overtake the headers of a stream that was just opened, and the backend would refuse that stream. */
function closeIfDrained({ isRetired, streams, opening }: Session): void {
  if (!isRetired || streams > 0) return;
  opening.then(destroy, () => {});
}
/** Node.js would keep the socket until the backend has read everything and closed its side, which a paused backend never does. */
function destroy({ connection, socket }: Link): void {
  connection.destroy();
  socket.destroy();
}
