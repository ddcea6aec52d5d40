import { isIP } from "node:net";
import * as CLUSTER_LIMITS from "../../../cluster/limits/index.ts";
import type { RunningApiServer } from "../../../control-plane/apiserver/index.ts";
import type { Host } from "../../../lib/host/index.ts";
import type { Listener } from "../../../lib/http/index.ts";

/** How long in-flight responses may take before the socket is closed. */
const RELEASE_GRACE_MS = 100;

export interface SharedAddressOptions {
  readonly api: Pick<RunningApiServer, "listen" | "ready" | "listeners">;
  readonly host: Pick<Host, "clock" | "log">;
  /** The shared address, or undefined if the cluster has none. */
  readonly address: { readonly host: string; readonly port: number } | undefined;
  /** The listening socket for the shared address, if it was inherited from the parent process. */
  readonly fd?: number | undefined;
  /**
   * True if other masters already accept connections on the inherited socket, so that this master joins them only once its API server
   * is ready. Otherwise the API server was started with that socket among its listeners.
   */
  readonly listensWhenReady?: boolean;
  /** Called with the descriptor when this master binds the socket itself, and with undefined when it releases it. */
  readonly onSocketChanged?: (fd: number | undefined) => void;
  /** Overrides the interval between bind attempts. */
  readonly retryMs?: number;
}

/**
 * Manages this master's listener on the shared address: the one API address that leads to any master (control-plane process). Settings
 * and logs call it the front address. An unhealthy master suspends its listener, so that clients reach a healthy master.
 *
 * There are two modes:
 * - Masters on one machine inherit the same listening socket, and all accept on it. A suspended master stops accepting.
 * - Otherwise each master keeps trying to bind the address, and only one succeeds at a time. A suspended master closes its socket.
 */
export class SharedAddressListener {
  readonly #options: SharedAddressOptions;
  #listener: Listener | undefined;
  #isSuspended = false;
  #isStopped = false;
  #isBinding = false;

  constructor(options: SharedAddressOptions) {
    this.#options = options;
    const { api, fd, listensWhenReady } = options;
    if (fd === undefined) this.#bindWithRetry();
    else if (listensWhenReady) void this.#listenOnInherited(fd);
    else this.#listener = api.listeners.find((listener) => listener.fd === fd);
  }
  stop(): void {
    this.#isStopped = true;
  }

  setSuspended(isSuspended: boolean): void {
    const { fd, host } = this.#options;
    this.#isSuspended = isSuspended;
    const isInherited = fd !== undefined;
    if (isInherited) {
      const hasFailed = this.#listener?.setAccepting(!isSuspended) === false;
      if (hasFailed) host.log.error(`cannot ${isSuspended ? "stop" : "resume"} accepting at the front address`);
    } else if (isSuspended) {
      host.clock.after(RELEASE_GRACE_MS, () => this.#closeIfSuspended());
    } else {
      this.#bindWithRetry();
    }
  }

  async #listenOnInherited(fd: number): Promise<void> {
    const { api, host } = this.#options;
    await api.ready;
    if (this.#isStopped) return;
    try {
      this.#listener = await api.listen({ fd });
      // Apply a suspension that was requested before the listener existed.
      if (this.#isSuspended) this.setSuspended(true);
    } catch (error) {
      host.log.error("cannot listen at the front address", { why: (error as Error).message });
    }
  }

  /**
   * Retries binding the shared address until it succeeds, which happens when the previous holder exits or suspends its
   * listener, or when a virtual IP moves to this machine. This is used only without an inherited socket.
   */
  #bindWithRetry(): void {
    const { api, address, host, onSocketChanged } = this.#options;
    if (address === undefined || this.#isStopped || this.#isSuspended) return;
    if (this.#isBinding || this.#listener !== undefined) return;

    this.#isBinding = true;
    const needsDnsLookup = isIP(address.host) === 0 && address.host !== "localhost";
    const retryMs = needsDnsLookup ? CLUSTER_LIMITS.FRONT_NAME_RETRY_MS : CLUSTER_LIMITS.FRONT_RETRY_MS;
    api.listen(address).then(
      (listener) => {
        this.#isBinding = false;
        this.#listener = listener;
        host.log.debug("listening on the front address", { ...address });
        onSocketChanged?.(listener.fd);
        this.#closeIfSuspended();
      },
      () =>
        host.clock.after(this.#options.retryMs ?? retryMs, () => {
          this.#isBinding = false;
          this.#bindWithRetry();
        }),
    );
  }
  /** Closes a socket that this master bound itself, because no other master can bind the address while it is open. */
  #closeIfSuspended(): void {
    if (!this.#isSuspended || this.#listener === undefined) return;
    this.#options.onSocketChanged?.(undefined);
    void this.#listener.close();
    this.#listener = undefined;
  }
}
