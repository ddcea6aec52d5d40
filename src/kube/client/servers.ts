import type { EndpointSlice } from "../api/index.ts";
import { SEARCH_RETRY_MS, SEARCHES_MAX, SERVERS_MAX } from "./limits.ts";
import type { Readiness } from "./readiness.ts";

const HTTPS_PORT = 443;

/**
 * Why an API server is suspect:
 * - "silent": it has stopped responding on an open connection, if only for a moment.
 * - "unreachable": a request could not be sent to it.
 * - "aside": it has stepped aside: it is unhealthy, and has told the client to use another server.
 * - "leaving": it sent GOAWAY or 503, so it may be shutting down. A healthy server may send these too.
 */
export type SuspicionReason = "silent" | "unreachable" | "aside" | "leaving";

/** Probes the servers, and returns one that is ready, if any, and those that responded but are not ready. */
export type FindReady = (servers: readonly string[]) => Promise<Readiness>;

/** Returns the URLs of the API servers in the EndpointSlice default/kubernetes. */
export const serversOf = ({ endpoints, ports }: EndpointSlice): readonly string[] =>
  (endpoints ?? [])
    .flatMap(({ addresses }) => addresses)
    .map((ip) => `https://${ip.includes(":") ? `[${ip}]` : ip}:${ports?.[0]?.port ?? HTTPS_PORT}`);

/**
 * Tracks the addresses of one cluster's API servers, and which one is in use. Clients normally switch only if that server is suspect
 * and another one is ready, so no connection is dropped when all servers are slow.
 *
 * All clients of a process may share one instance.
 */
export class ApiServers {
  /** The address with which the clients started. It is never dropped from the list. */
  readonly #initial: string;
  readonly #listeners = new Set<(chosen: string, silentLeader: string | undefined) => void>();
  #others: readonly string[] = [];
  #current: string;
  #search: Promise<void> | undefined;
  #searchReason: SuspicionReason | undefined;
  #retryTimer: NodeJS.Timeout | undefined;

  constructor(initial: string, alternatives: readonly string[] = []) {
    this.#initial = initial;
    this.#current = initial;
    this.learn(alternatives);
  }

  get current(): string {
    return this.#current;
  }

  /** All addresses, with the one in use first. */
  get all(): readonly string[] {
    return [...new Set([this.#current, this.#initial, ...this.#others])];
  }

  /** The addresses that have been learned, most recent first. */
  get others(): readonly string[] {
    return this.#others;
  }

  /**
   * Adds addresses at the front of the list. Addresses that are missing from `servers` are kept at the end, because a server that was
   * removed from the EndpointSlice during an outage may be the first to come back.
   */
  learn(servers: readonly string[]): void {
    this.#others = [...new Set([...servers, ...this.#others])].slice(0, SERVERS_MAX);
  }

  /** Calls `listener` whenever a server is chosen, even the same one again, until `stop` is called. */
  onChosen(listener: (chosen: string, silentLeader: string | undefined) => void): { stop(): void } {
    this.#listeners.add(listener);
    return { stop: () => this.#listeners.delete(listener) };
  }

  /**
   * Call this when `server` seems to be unavailable. If it is the server in use, this method searches for a ready server and switches
   * to it. Concurrent calls share one search. The promise resolves when the search is over, and never rejects.
   */
  doubt(server: string, reason: SuspicionReason, findReady: FindReady, attempt = 1): Promise<void> {
    if (server !== this.#current) return Promise.resolve();
    // With a single address there is nothing to switch to. A search still helps if that address is silent, because it may be a load
    // balancer, and a new connection may reach a better backend.
    const canSearchHelp = reason === "silent" || this.all.length > 1;
    if (!canSearchHelp) return Promise.resolve();

    // A search for a silence chooses no server if the silence ends, so it cannot settle another reason.
    if (this.#search !== undefined && this.#searchReason === "silent" && reason !== "silent")
      return this.#search.then(() => this.doubt(server, reason, findReady, attempt));

    clearTimeout(this.#retryTimer);
    if (this.#search === undefined) this.#searchReason = reason;
    this.#search ??= this.#chooseServer(reason, findReady).then((hasChosen) => {
      this.#search = undefined;
      // A server sends GOAWAY only once, so a timer must repeat a search that failed. Other problems are reported again if they persist.
      const shouldRetry = !hasChosen && reason === "leaving" && attempt < SEARCHES_MAX;
      if (shouldRetry) this.#retryTimer = setTimeout(() => this.doubt(server, reason, findReady, attempt + 1), SEARCH_RETRY_MS).unref();
    });
    return this.#search;
  }

  /** Resolves with false if no server is suitable. */
  async #chooseServer(reason: SuspicionReason, findReady: FindReady): Promise<boolean> {
    // A healthy server may send GOAWAY or 503 too, so keep using the current server if it is still ready.
    if (reason === "leaving") {
      const { ready } = await findReady([this.#current]);
      if (ready !== undefined) return true;
    }

    const { ready, unready, silentLeader } = await findReady(this.all);
    // Without a quorum no server is ready, but a running server still answers from its cache, which is better than an unreachable one.
    const chosen = ready ?? (reason === "unreachable" ? unready[0] : undefined);
    if (chosen === undefined) return false;
    this.#current = chosen;
    for (const listener of [...this.#listeners]) listener(chosen, silentLeader);
    return true;
  }
}
