import { readFileSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "../../cluster/directory/index.ts";
import { isLoopback } from "../../cluster/settings/index.ts";
import { type EndpointSlice, RESOURCES } from "../../kube/api/index.ts";
import { ApiServers, InformerFactory, type InformerFactoryOptions, pickContext, serversOf } from "../../kube/client/index.ts";
import { FRONT_ANNOTATION } from "../../kube/meta/index.ts";
import { parseHostAndPort } from "../../lib/base/index.ts";

const CACHE_FILE = "masters.json";

/**
 * Tracks the API server addresses that a node can fail over to: the one in its kubeconfig, those of the live masters,
 * and the address that all masters share (`FRONT_ANNOTATION`: a virtual IP or a load balancer). The shared address stays valid even if
 * all masters are replaced.
 */
export class ApiServerTracker {
  readonly servers: ApiServers;
  readonly #server: string;
  readonly #file: string | undefined;

  /** The addresses are saved in `directory`, so that the node can start while the master in its kubeconfig is down. */
  constructor(server: string, directory?: string) {
    this.#server = server;
    this.#file = directory === undefined ? undefined : join(directory, CACHE_FILE);
    this.servers = new ApiServers(server, this.#readSavedServers());
  }

  /** Watches the EndpointSlice of the `kubernetes` Service for the masters' addresses. */
  watchEndpoints(options: InformerFactoryOptions): { stop(): Promise<void> } {
    const informers = new InformerFactory(pickContext(options));
    // Do not watch if the masters are on loopback, where they publish only a placeholder, or if the URL has a path,
    // which indicates a proxy.
    if (isLoopback(parseHostAndPort(this.#server).host) || new URL(this.#server).pathname !== "/") return informers;
    const onSlice = (slice: EndpointSlice): void => {
      try {
        this.#updateServers([...serversOf(slice), slice.metadata.annotations?.[FRONT_ANNOTATION]]);
      } catch (error) {
        options.log.warn("cannot save the masters' addresses", { why: (error as Error).message });
      }
    };
    informers
      .of<EndpointSlice>(RESOURCES.endpointSlices, { namespace: "default", fieldSelector: "metadata.name=kubernetes" })
      .addHandlers({ add: onSlice, update: (_before, slice) => onSlice(slice) });
    informers.start();
    return informers;
  }

  #updateServers(urls: readonly (string | undefined)[]): void {
    // `learn` adds addresses to `others`, which lists the alternatives to the server in the kubeconfig.
    const before = this.servers.others.join();
    this.servers.learn(urls.filter(isUrl));
    const { others } = this.servers;
    if (this.#file !== undefined && others.join() !== before)
      replaceFile(this.#file, `${JSON.stringify({ server: this.#server, others })}\n`);
  }
  /** Returns an empty list if the file is missing or corrupt, or was written for a different kubeconfig server. */
  #readSavedServers(): readonly string[] {
    if (this.#file === undefined) return [];
    try {
      const { server, others } = JSON.parse(readFileSync(this.#file, "utf8")) as { readonly server: unknown; readonly others: unknown };
      return server === this.#server && Array.isArray(others) ? others.filter(isUrl) : [];
    } catch {
      return [];
    }
  }
}

const isUrl = (value: unknown): value is string => typeof value === "string" && value.startsWith("https://") && URL.canParse(value);
