import { formatTime, internalError } from "../../../kube/meta/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import type { HttpClient } from "../../../lib/http/index.ts";
import { type ApiRequest, type ApiResponse, systemRequest } from "../chain/index.ts";
import type { ObjectReader, ResourceTable } from "../resources/index.ts";
import type { Cacher } from "../storage/index.ts";
import type { AggregatorParts } from "./aggregator.ts";
import type { FrontProxyTls } from "./outgoing.ts";
import { listMetricsVersions } from "./stand-in.ts";

interface ServerParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly client: HttpClient;
  readonly tls: FrontProxyTls | undefined;
  readonly reader: Pick<ObjectReader, "get" | "list">;
  readonly table: ResourceTable;
  readonly cacher: Cacher;
  /** Below n, evenly. */
  readonly pick: (n: number) => number;
  /** Through the server's whole chain. */
  readonly send: (request: ApiRequest) => Promise<ApiResponse>;
}
const WATCHED = [
  ["apiregistration.k8s.io", "apiservices"],
  ["", "services"],
  ["discovery.k8s.io", "endpointslices"],
] as const;
const FAILURE_MIN = 400;

/** What the aggregator needs, of a server's parts. */
export function aggregatorParts({ clock, log, client, tls, reader, table, cacher, pick, send }: ServerParts): AggregatorParts {
  return {
    reader,
    clock,
    log,
    client,
    tls,
    // The release is read from the store after the start, and may rise later.
    metricsVersions: () => listMetricsVersions(table.release),
    cachedService: async ({ namespace, name }) => {
      const key = `${table.row("", "services")?.stored?.prefix}${namespace}/${name}`;
      return cacher.get(key) && reader.get("", "services", namespace, name);
    },
    subscribe: (changed) => {
      const ends = WATCHED.map(([group, resource]) => {
        const prefix = table.row(group, resource)?.stored?.prefix ?? "";
        return cacher.subscribe(prefix, {
          change: ({ key }) => changed(resource, key.slice(prefix.length)),
          broken: () => changed("apiservices", ""),
        });
      });
      return () => {
        for (const end of ends) end();
      };
    },
    writeStatus: async (object) => {
      const url = `/apis/apiregistration.k8s.io/v1/apiservices/${object.metadata.name ?? ""}/status`;
      const { code } = await send(systemRequest({ method: "PUT", url, type: "application/json", body: object }));
      if (code >= FAILURE_MIN) throw internalError(`answered ${code}`);
    },
    nowText: () => formatTime({ seconds: Math.floor(clock.wallMs() / 1_000), nanoseconds: 0 }, "time") ?? "",
    pick,
  };
}
