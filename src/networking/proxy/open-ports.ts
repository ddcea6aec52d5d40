import type { Clock, Log, Timer } from "../../lib/host/index.ts";
import type { Listener } from "../network/index.ts";

export interface OpenPortsOptions {
  readonly clock: Clock;
  readonly log: Log;
  /** Logged once for a port that cannot be opened. */
  readonly failure: string;
  /** Called with it. Default: the log is enough. */
  readonly failed?: (port: number, why: string) => void;
  open(port: number): Promise<Listener>;
}
/** Another program of the machine may end, and leave its port free. */
export const AGAIN_MS = 10_000;

/** Listeners for a set of ports that changes. One that cannot be opened is tried again and again. */
export class OpenPorts {
  readonly #options: OpenPortsOptions;
  readonly #open = new Map<number, Promise<Listener | undefined>>();
  readonly #failing = new Set<number>();
  #again: Timer | undefined;
  #isClosed = false;
  constructor(options: OpenPortsOptions) {
    this.#options = options;
  }

  /** Opens and closes what differs from these ports. Does nothing after `close`. */
  set(desired: Iterable<number>): void {
    if (this.#isClosed) return;
    const ports = new Set(desired);
    for (const port of [...this.#open.keys()]) if (!ports.has(port)) this.#close(port);
    for (const port of ports) if (!this.#open.has(port)) this.#open.set(port, this.#listen(port));
  }
  close(): void {
    this.set([]);
    // Services that are being applied when the proxy stops would open their ports again.
    this.#isClosed = true;
    this.#again?.cancel();
  }

  #close(port: number): void {
    void this.#open.get(port)?.then((listener) => listener?.close());
    this.#open.delete(port);
    this.#failing.delete(port);
  }
  async #listen(port: number): Promise<Listener | undefined> {
    const { open, log, failure, failed } = this.#options;
    try {
      const listener = await open(port);
      if (this.#failing.delete(port)) log.info("a port that was taken is open now", { port });
      return listener;
    } catch (error) {
      const why = (error as Error).message;
      if (this.#open.has(port) && !this.#failing.has(port)) {
        this.#failing.add(port);
        log.warn(failure, { port, why });
        failed?.(port, why);
      }
      this.#tryLater();
      return undefined;
    }
  }
  #tryLater(): void {
    if (this.#failing.size === 0) return;
    this.#again ??= this.#options.clock.after(AGAIN_MS, () => {
      this.#again = undefined;
      for (const port of this.#failing) this.#open.set(port, this.#listen(port));
    });
  }
}
