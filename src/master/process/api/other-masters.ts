import { readClusterFile } from "../../../cluster/directory/index.ts";
import { apiAddress } from "../../../cluster/pki/index.ts";
import type { RunningApiServer } from "../../../control-plane/apiserver/index.ts";
import { type EndpointSlice, RESOURCES } from "../../../kube/api/index.ts";
import {
  componentTransport,
  findReady,
  type HttpsOptions,
  loopbackTransport,
  loopbackUser,
  RestClient,
  serversOf,
} from "../../../kube/client/index.ts";
import type { Host } from "../../../lib/host/index.ts";
import type { ApiAddresses } from "./api-messages.ts";
import type { OtherMastersState } from "./step-aside.ts";

export interface OtherMastersOptions {
  readonly api: Pick<RunningApiServer, "server" | "isAnswering">;
  readonly clock: Host["clock"];
  /** Returns the URLs of the API servers of the other masters (control-plane processes) in the cluster's settings. */
  readonly readConfiguredUrls: () => readonly string[];
  /**
   * This master's URL, if it is among the endpoints of the `kubernetes` Service. Those endpoints then also list
   * masters that were added later.
   */
  readonly ownEndpointUrl: string | undefined;
  /** These are read on every use, because certificates are renewed in place. */
  readonly tls: Pick<HttpsOptions, "ca" | "cert" | "key">;
}

/** `resize` changes the masters of a cluster of `up` while they run, so the list that a master was started with may be outdated. */
export function readOtherMasterUrls(clusterDir: string, { url, others = [] }: ApiAddresses): readonly string[] {
  try {
    const file = readClusterFile(clusterDir);
    const masters = file?.spareMasters === undefined ? [] : file.spec.masters;
    if (!masters.some(({ apiUrl }) => apiUrl === url)) return others;
    return masters.flatMap((master) => (master.apiUrl === url ? [] : (apiAddress({}, master) ?? [])));
  } catch {
    // An unreadable cluster.json must not keep an unhealthy master from stepping aside.
    return others;
  }
}

const USER_AGENT = "kube-apiserver";

/**
 * Lets an unhealthy master find out whether another master's API server is ready to take over its clients. It probes
 * those APIs directly, because a partitioned master learns nothing over its Raft connections.
 */
export class OtherMasters {
  readonly #options: OtherMastersOptions;
  #lastReadyUrl: string | undefined;

  constructor(options: OtherMastersOptions) {
    this.#options = options;
  }

  /** Requests a readiness endpoint, such as "/readyz", from the other masters. */
  async probe(path: string): Promise<OtherMastersState> {
    const { readConfiguredUrls, tls } = this.#options;
    const servers = [...new Set([...readConfiguredUrls(), ...(await this.#readEndpointUrls())])];
    if (servers.length === 0) return "noOtherMasters";
    // Each request costs a TLS handshake, so first probe only the master that was ready last time.
    if (this.#lastReadyUrl !== undefined) {
      const result = await findReady([this.#lastReadyUrl], tls, path);
      if (result.ready !== undefined) return "ready";
    }

    const result = await findReady(servers, tls, path);
    this.#lastReadyUrl = result.ready;
    if (result.ready !== undefined) return "ready";
    const haveAllResponded = result.silent.length === 0;
    return haveAllResponded ? "noneReady" : "inconclusive";
  }

  /** Runs `work` with a client of the master that was most recently ready. Does nothing if there is none. */
  async withReadyClient(work: (client: RestClient) => Promise<void>): Promise<void> {
    if (this.#lastReadyUrl === undefined) return;
    const { tls, clock } = this.#options;
    const client = new RestClient({ transport: componentTransport({ ...tls, server: this.#lastReadyUrl }), clock, userAgent: USER_AGENT });
    await work(client).finally(() => client.close());
  }

  async #readEndpointUrls(): Promise<readonly string[]> {
    const { api, clock, ownEndpointUrl } = this.#options;
    // While the local API is still starting it would reject the request, and the retries would delay the failover.
    if (ownEndpointUrl === undefined || !api.isAnswering()) return [];
    const identity = loopbackUser("system:apiserver", ["system:masters"]);
    const transport = loopbackTransport({ handle: (request) => api.server.handle(request), identity });
    const slices = new RestClient({ transport, clock, userAgent: USER_AGENT }).resource<EndpointSlice>(RESOURCES.endpointSlices, "default");
    // A list at resourceVersion 0 never reads from the store.
    const list = await slices.list({ resourceVersion: "0", fieldSelector: "metadata.name=kubernetes" }).catch(() => undefined);
    return (list?.items ?? []).flatMap(serversOf).filter((server) => server !== ownEndpointUrl);
  }
}
