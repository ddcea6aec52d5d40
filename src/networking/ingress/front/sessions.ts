import http2, { type ClientHttp2Session, constants } from "node:http2";
import type { Socket } from "node:net";
import type { Clock } from "../../../lib/host/index.js";
import { BACKEND_CANCELS_MAX, BACKEND_SESSION_MS, BACKEND_SESSIONS_MAX, HEADER_BYTES_MAX, WINDOW_BYTES } from "./limits.js";
import type { Backend, Sent } from "./messages.js";
import type { SentStream } from "./send-over2.js";

interface Session {
  readonly address: string;
  readonly opening: Promise<ClientHttp2Session>;
  /** Also those that wait until it is open. */
  streams: number;
  cancels: number;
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
  readonly #all = new Set<ClientHttp2Session>();
  #isClosed = false;
  constructor(clock: Clock, connect: (to: Backend) => Promise<Socket>) {
    this.#clock = clock;
    this.#connect = connect;
  }
  close(): void {
    this.#isClosed = true;
    for (const session of this.#all) session.destroy();
  }
  retire(addresses: ReadonlySet<string>): void {
    for (const sessions of this.#open.values()) for (const session of sessions) if (addresses.has(session.address)) retire(session);
  }

  /** Opens a stream on the connection with the fewest. Rejects if there is none, and none can be made. */
  async use(to: Backend, open: (session: ClientHttp2Session) => SentStream): Promise<Sent> {
    const session = this.#choose(to);
    session.streams++;
    try {
      const { stream, sent } = open(await session.opening);
      stream.once("close", () => {
        if (stream.rstCode === constants.NGHTTP2_CANCEL && ++session.cancels === BACKEND_CANCELS_MAX) retire(session);
        release(session);
      });
      return sent;
    } catch (error) {
      release(session);
      throw error;
    }
  }

  #choose(to: Backend): Session {
    const key = `${to.address}:${to.port}/${to.isSecure}`;
    const sessions = this.#open.get(key) ?? new Set();
    this.#open.set(key, sessions);
    const [least] = [...sessions].sort((a, b) => a.streams - b.streams);
    if (least !== undefined && (least.streams === 0 || sessions.size >= BACKEND_SESSIONS_MAX)) return least;
    const session: Session = {
      ...{ address: to.address, streams: 0, cancels: 0, isRetired: false },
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
  #start(socket: Socket, session: Session): ClientHttp2Session {
    const settings = { enablePush: false, initialWindowSize: WINDOW_BYTES, maxHeaderListSize: HEADER_BYTES_MAX };
    const connection = http2.connect("http://backend", { createConnection: () => socket, settings });
    const timer = this.#clock.after(BACKEND_SESSION_MS, () => retire(session));
    this.#all.add(connection);
    // Each stream reports its own error.
    connection.on("error", () => {});
    connection.on("goaway", () => retire(session));
    connection.on("close", () => {
      timer.cancel();
      session.forget();
      this.#all.delete(connection);
    });
    if (this.#isClosed) connection.destroy();
    return connection;
  }
}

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
  opening.then(
    (connection) => connection.close(),
    () => {},
  );
}
