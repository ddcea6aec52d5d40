import { isIP } from "node:net";
import * as CLUSTER_LIMITS from "../../../cluster/limits/index.js";
import type { RunningApiServer } from "../../../control-plane/apiserver/index.js";
import type { Host } from "../../../lib/host/index.js";
import type { Listener } from "../../../lib/http/index.js";

/** Time for the last answers at a socket that is given up. */
const LAST_ANSWERS_MS = 100;

export interface FrontOptions {
  readonly api: Pick<RunningApiServer, "listen" | "ready" | "listeners">;
  readonly host: Pick<Host, "clock" | "log">;
  /** Absent: masters share no address. */
  readonly at: { readonly host: string; readonly port: number } | undefined;
  /** Its socket, if that was inherited. */
  readonly fd?: number | undefined;
  /** The inherited socket is not among the API's listeners yet, and is to be when the API is ready. */
  readonly joins?: boolean;
  /** Told of a socket that was not inherited when this master gets it, and when it gives it up. */
  readonly held?: (fd: number | undefined) => void;
  /** Between attempts to bind, for an address that is not urgent. */
  readonly retryMs?: number;
}

/** This master at the address that all share. */
export class Front {
  readonly #options: FrontOptions;
  #listener: Listener | undefined;
  #isAside = false;
  #isStopped = false;
  #isBinding = false;

  constructor(options: FrontOptions) {
    this.#options = options;
    const { api, fd, joins } = options;
    if (fd === undefined) this.#bind();
    else if (joins) void this.#join(fd);
    else this.#listener = api.listeners.find((listener) => listener.fd === fd);
  }
  stop(): void {
    this.#isStopped = true;
  }

  setAside(isAside: boolean): void {
    const { fd, host } = this.#options;
    this.#isAside = isAside;
    if (fd === undefined) {
      if (isAside) host.clock.after(LAST_ANSWERS_MS, () => this.#release());
      else this.#bind();
    } else if (this.#listener?.setAccepting(!isAside) === false)
      host.log.error(`cannot ${isAside ? "stop" : "resume"} accepting at the front address`);
  }

  async #join(fd: number): Promise<void> {
    const { api, host } = this.#options;
    await api.ready;
    if (this.#isStopped) return;
    try {
      this.#listener = await api.listen({ fd });
      if (this.#isAside) this.setAside(true);
    } catch (error) {
      host.log.error("cannot listen at the front address", { why: (error as Error).message });
    }
  }

  /**
   * Without an inherited socket, each master tries to listen on the shared address until it succeeds: when the previous holder has ended or
   * stepped aside, or when a virtual address moves to this machine.
   */
  #bind(): void {
    const { api, at, host, held } = this.#options;
    if (at === undefined || this.#isStopped || this.#isAside || this.#isBinding || this.#listener !== undefined) return;
    this.#isBinding = true;
    const retryMs = isIP(at.host) === 0 && at.host !== "localhost" ? CLUSTER_LIMITS.FRONT_NAME_RETRY_MS : CLUSTER_LIMITS.FRONT_RETRY_MS;
    api.listen(at).then(
      (listener) => {
        this.#isBinding = false;
        this.#listener = listener;
        host.log.debug("holds the front address", { ...at });
        held?.(listener.fd);
        this.#release();
      },
      () =>
        host.clock.after(this.#options.retryMs ?? retryMs, () => {
          this.#isBinding = false;
          this.#bind();
        }),
    );
  }
  /** No other master accepts at a socket that this one bound: it must be closed, so that one of them can bind the address. */
  #release(): void {
    if (!this.#isAside || this.#listener === undefined) return;
    this.#options.held?.(undefined);
    void this.#listener.close();
    this.#listener = undefined;
  }
}
