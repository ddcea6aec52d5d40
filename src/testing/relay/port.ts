import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import type { Address } from "./messages.ts";

const CONNECTIONS_MAX = 16_384;
/** While its master is down, a port looks this often whether it is back. */
const PROBE_INTERVAL_MS = 20;
/** A paused master whose backlog is full neither accepts nor refuses. */
const PROBE_MS_MAX = 200;

/** The listener of a killed master stays open until its last thread has ended, so a port keeps looking for this long. */
const DYING_MS_MAX = 1_000;

/** A master that is about to stop waits this long for the connections that the relay has just accepted. */
const LINKING_MS_MAX = 500;

/** A listener that refuses connections for as long as its target does. */
export class RelayPort {
  readonly #listen: Address;
  readonly #target: Address;
  readonly #onError: (error: Error) => void;
  readonly #server = createServer({ noDelay: true, allowHalfOpen: true, pauseOnConnect: true });
  #lastProbe: Promise<void> = Promise.resolve();
  #isProbeDue = false;
  #isClosed = false;
  #isTargetLeaving = false;
  readonly #linking = new Set<Promise<void>>();
  #watchUntilMs = 0;
  #retry: NodeJS.Timeout | undefined;

  constructor({ listen, target }: Record<"listen" | "target", Address>, onError: (error: Error) => void) {
    this.#listen = listen;
    this.#target = target;
    this.#onError = onError;
    this.#server.maxConnections = CONNECTIONS_MAX;
  }

  async open(linkClient: (client: Socket) => Promise<void>): Promise<void> {
    this.#server.on("connection", (client) => {
      const linked = linkClient(client.on("error", () => {})).finally(() => this.#linking.delete(linked));
      this.#linking.add(linked);
    });
    await once(this.#server.listen(this.#listen), "listening");
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retry);
    this.#server.close();
  }

  /** Connects to the target. If the target closes or refuses the connection, it may be going down, and the port follows. */
  connect(): Socket {
    const socket = connect({ ...this.#target, noDelay: true, allowHalfOpen: true });
    const check = (): void => void (socket.writableEnded || this.sync());
    return socket.on("error", check).on("end", check);
  }

  /**
   * Call this when a master has been stopped or started, and before it is stopped. Otherwise the port would accept a connection that the
   * master then refuses, and the client would get a reset after it has sent its request.
   */
  async noteChange(isTargetLeaving: boolean): Promise<void> {
    this.#isTargetLeaving = isTargetLeaving;
    this.#watchUntilMs = performance.now() + DYING_MS_MAX;
    await this.sync();
    if (isTargetLeaving) await Promise.race([Promise.all(this.#linking), sleep(LINKING_MS_MAX)]);
  }

  /** Resolves when the port is in the state of its target. Calls that come while a probe is due share it. */
  sync(): Promise<void> {
    if (this.#isProbeDue) return this.#lastProbe;
    this.#isProbeDue = true;
    this.#lastProbe = this.#lastProbe.then(() => this.#follow()).catch(this.#onError);
    return this.#lastProbe;
  }

  async #follow(): Promise<void> {
    this.#isProbeDue = false;
    clearTimeout(this.#retry);
    const isRefused = this.#isTargetLeaving || (await this.#isTargetRefusing());
    // Closing a listener resets the connections in its backlog, so those are accepted first.
    if (isRefused) await nextTurn();
    if (this.#isClosed) return;
    const mayChange = !this.#isTargetLeaving && (isRefused || performance.now() < this.#watchUntilMs);
    if (mayChange) this.#retry = setTimeout(() => void this.sync(), PROBE_INTERVAL_MS);
    if (isRefused && this.#server.listening) this.#server.close();
    if (!isRefused && !this.#isTargetLeaving && !this.#server.listening) await once(this.#server.listen(this.#listen), "listening");
  }

  #isTargetRefusing(): Promise<boolean> {
    const probe = connect({ ...this.#target, timeout: PROBE_MS_MAX });
    return new Promise<boolean>((resolve) => {
      for (const event of ["connect", "timeout"]) probe.once(event, () => resolve(false));
      probe.on("error", () => resolve(true));
    }).finally(() => probe.destroy());
  }
}
