import type { EndpointSlice } from "../api/index.js";
import { SEARCH_RETRY_MS, SEARCHES_MAX, SERVERS_MAX } from "./limits.js";
import type { Readiness } from "./readiness.js";

const HTTPS_PORT = 443;

/**
 * Why an API server is suspect:
 * - "silent": it has stopped responding on an open connection.
 * - "unreachable": a request could not be sent to it.
 * - "aside": it is unhealthy and has stepped aside, by telling the client in a response header to use another server.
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
 * Tracks the addresses of one cluster's API servers, and which one is in use. Clients switch only if that server is suspect and another
 * one is ready, so no connection is dropped when all servers are slow. All clients of a process may share one instance.
 */
export class ApiServers {
  /** The address with which the clients started. It is never dropped from the list. */
  readonly #initial: string;
  readonly #listeners = new Set<(chosen: string) => void>();
  #learned: readonly string[] = [];
  #current: string;
  #search: Promise<void> | undefined;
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
    return [...new Set([this.#current, this.#initial, ...this.#learned])];
  }
  /** The alternatives to the initial address that were passed to the constructor or to `learn`, most recent first. */
  get others(): readonly string[] {
    return this.#learned;
  }
  /**
   * Adds addresses. Older ones are kept at the end of the list, because after an outage a server that was dropped may
   * be the first to return.
   */
  learn(servers: readonly string[]): void {
    this.#learned = [...new Set([...servers, ...this.#learned])].slice(0, SERVERS_MAX);
  }

  /** Calls `listener` whenever a server is chosen, even the same one again, until `stop` is called. */
  onChosen(listener: (chosen: string) => void): { stop(): void } {
    this.#listeners.add(listener);
    return { stop: () => this.#listeners.delete(listener) };
  }

  /**
   * Reports `server` as suspect, and searches for a ready one if it is the server in use. Concurrent calls share one
   * search. Never rejects.
   */
  doubt(server: string, reason: SuspicionReason, findReady: FindReady, attempt = 1): Promise<void> {
    // With a single address, reconnecting only helps if the server is unresponsive: the address may be a load balancer
    // with one bad backend.
    if (server !== this.#current || (reason !== "silent" && this.all.length === 1)) return Promise.resolve();
    clearTimeout(this.#retryTimer);
    this.#search ??= this.#chooseServer(reason, findReady).then((hasChosen) => {
      this.#search = undefined;
      // Only "leaving" needs a retry timer. Other problems are reported again if they persist, but a server sends GOAWAY only once.
      if (hasChosen || reason !== "leaving" || attempt >= SEARCHES_MAX) return;
      this.#retryTimer = setTimeout(() => this.doubt(server, reason, findReady, attempt + 1), SEARCH_RETRY_MS).unref();
    });
    return this.#search;
  }

  async #chooseServer(reason: SuspicionReason, findReady: FindReady): Promise<boolean> {
    if (reason === "leaving" && (await findReady([this.#current])).ready !== undefined) return true;
    const { ready, unready } = await findReady(this.all);
    // Without a quorum no server is ready, but a running one still serves from its cache.
    const chosen = ready ?? (reason === "unreachable" ? unready[0] : undefined);
    if (chosen === undefined) return false;
    this.#current = chosen;
    for (const listener of [...this.#listeners]) listener(chosen);
    return true;
  }
}
