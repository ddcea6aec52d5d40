import type { EndpointSlice } from "../api/index.js";
import { SEARCH_AGAIN_MS, SEARCHES_MAX, SERVERS_MAX } from "./limits.js";
import type { Readiness } from "./readiness.js";

const HTTPS_PORT = 443;

/** Why a server is in doubt. `leaving`: it sent GOAWAY or 503, which a healthy one may do too. */
export type Doubt = "silent" | "unreachable" | "aside" | "leaving";
export type FindReady = (servers: readonly string[]) => Promise<Readiness>;

/** URLs of the addresses in the slice default/kubernetes. */
export const serversOf = ({ endpoints, ports }: EndpointSlice): readonly string[] =>
  (endpoints ?? [])
    .flatMap(({ addresses }) => addresses)
    .map((ip) => `https://${ip.includes(":") ? `[${ip}]` : ip}:${ports?.[0]?.port ?? HTTPS_PORT}`);

/**
 * The addresses of one cluster's API, and the one in use. Clients stay with it until it is in doubt and another one is ready, so a cluster
 * that is slow everywhere loses no connection. All clients of a process may share this.
 */
export class ApiServers {
  readonly #first: string;
  readonly #observers = new Set<(chosen: string) => void>();
  #others: readonly string[] = [];
  #current: string;
  #search: Promise<void> | undefined;
  #again: NodeJS.Timeout | undefined;

  constructor(first: string, others: readonly string[] = []) {
    this.#first = first;
    this.#current = first;
    this.learn(others);
  }

  get current(): string {
    return this.#current;
  }
  /** The one in use comes first. */
  get all(): readonly string[] {
    return [...new Set([this.#current, this.#first, ...this.#others])];
  }
  /** Those that were learned, the latest first. */
  get others(): readonly string[] {
    return this.#others;
  }
  /** Earlier ones are kept behind these: after an outage, the masters that return first may be those that left first. */
  learn(servers: readonly string[]): void {
    this.#others = [...new Set([...servers, ...this.#others])].slice(0, SERVERS_MAX);
  }

  /** Called whenever a server was chosen, also the same one again, until `stop` is called. */
  onChosen(run: (chosen: string) => void): { stop(): void } {
    this.#observers.add(run);
    return { stop: () => this.#observers.delete(run) };
  }

  /** Looks for a ready server if `server` is the one in use. Doubts that come meanwhile share the search. Never rejects. */
  doubt(server: string, why: Doubt, findReady: FindReady, searches = 1): Promise<void> {
    // With one address, only silence needs a search: it may be that of one master behind the address.
    if (server !== this.#current || (why !== "silent" && this.all.length === 1)) return Promise.resolve();
    clearTimeout(this.#again);
    this.#search ??= this.#choose(why, findReady).then((isSettled) => {
      this.#search = undefined;
      // Other doubts come again by themselves, but a server says only once that it leaves.
      if (isSettled || why !== "leaving" || searches >= SEARCHES_MAX) return;
      this.#again = setTimeout(() => this.doubt(server, why, findReady, searches + 1), SEARCH_AGAIN_MS).unref();
    });
    return this.#search;
  }

  async #choose(why: Doubt, findReady: FindReady): Promise<boolean> {
    if (why === "leaving" && (await findReady([this.#current])).ready !== undefined) return true;
    const { ready, unready } = await findReady(this.all);
    // Without a quorum none is ready, but one that runs still serves its cache.
    const chosen = ready ?? (why === "unreachable" ? unready[0] : undefined);
    if (chosen === undefined) return false;
    this.#current = chosen;
    for (const run of [...this.#observers]) run(chosen);
    return true;
  }
}
