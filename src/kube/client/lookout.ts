import type { Socket } from "node:net";
import type { HttpClientSession } from "../../lib/wire/http/index.js";
import { LOOK_MS, PING_AFTER_LOOKS, SILENT_AFTER_LOOKS, UPLOAD_BYTES_PER_LOOK } from "./limits.js";
import type { ApiServers, Doubt } from "./servers.js";
import { TransportError } from "./transport.js";

const PING_PAYLOAD = Buffer.from("trimast!");

export interface LookoutOptions {
  readonly server: string;
  readonly servers: Pick<ApiServers, "onChosen">;
  readonly doubt: (why: Doubt) => void;
}
interface Watched {
  /** Undefined during the handshake. */
  session: HttpClientSession | undefined;
  bytesRead: number;
  /** The socket's `bytesWritten` when data last arrived. */
  bytesWritten: number;
  /** Checks are counted instead of time, so that a pause of this process does not count as silence of the server. */
  silentLooks: number;
  isSilent: boolean;
  isLeaving: boolean;
}

const isStillSilent = (socket: Socket, { isSilent, bytesRead }: Watched): boolean => isSilent && socket.bytesRead === bytesRead;

/** Monitors the busy connections to one server. Once another route is known to work, it closes the unresponsive ones, or all of them. */
export class Lookout {
  readonly #options: LookoutOptions;
  readonly #watched = new Map<Socket, Watched>();
  #running: { readonly timer: NodeJS.Timeout; readonly observer: { stop(): void } } | undefined;
  /** The number of connections that this monitor has closed. */
  cuts = 0;

  constructor(options: LookoutOptions) {
    this.#options = options;
  }

  get hasSilent(): boolean {
    return [...this.#watched].some(([socket, watched]) => isStillSilent(socket, watched));
  }

  add(socket: Socket): void {
    this.#watched.set(socket, { session: undefined, bytesRead: 0, bytesWritten: 0, silentLooks: 0, isSilent: false, isLeaving: false });
    socket.once("close", () => this.#watched.delete(socket));
    this.wake();
  }
  connected(socket: Socket, session: HttpClientSession): void {
    const watched = this.#watched.get(socket);
    if (watched !== undefined) Object.assign(watched, { session, silentLooks: 0, isSilent: false });
  }
  /** Called when the client closes its own connections, so that this is not blamed on the server. */
  closing(): void {
    for (const watched of this.#watched.values()) watched.isLeaving = true;
  }
  /** Called when a request was sent. */
  wake(): void {
    this.#running ??= {
      timer: setInterval(() => this.#look(), LOOK_MS).unref(),
      observer: this.#options.servers.onChosen((chosen) => this.#cut(chosen)),
    };
  }

  #look(): void {
    let isBusy = false;
    for (const [socket, watched] of this.#watched) {
      if (watched.session?.connection.streamCount === 0) Object.assign(watched, { silentLooks: 0, isSilent: false });
      else {
        isBusy = true;
        this.#judge(socket, watched);
      }
    }
    if (isBusy) return;
    clearInterval(this.#running?.timer);
    this.#running?.observer.stop();
    this.#running = undefined;
  }

  #judge(socket: Socket, watched: Watched): void {
    const connection = watched.session?.connection;
    if (connection?.canOpen === false && !watched.isLeaving) {
      watched.isLeaving = true;
      this.#options.doubt("leaving");
    }
    if (socket.bytesRead !== watched.bytesRead) {
      Object.assign(watched, { bytesRead: socket.bytesRead, bytesWritten: socket.bytesWritten, silentLooks: 0, isSilent: false });
      return;
    }
    if (++watched.silentLooks === PING_AFTER_LOOKS) connection?.ping(PING_PAYLOAD);
    // The PING queues behind the data that was sent before it.
    const uploadLooks = Math.floor((socket.bytesWritten - watched.bytesWritten) / UPLOAD_BYTES_PER_LOOK);
    watched.isSilent = watched.silentLooks >= (connection === undefined ? PING_AFTER_LOOKS : SILENT_AFTER_LOOKS + uploadLooks);
    if (watched.isSilent) this.#options.doubt("silent");
  }

  #cut(chosen: string): void {
    for (const [socket, watched] of this.#watched) {
      if (chosen === this.#options.server && !isStillSilent(socket, watched)) continue;
      this.cuts++;
      watched.session?.connection.lost("another master is ready");
      socket.destroy(new TransportError("ETIMEDOUT", "no connection, while another master is ready"));
    }
  }
}
