import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { PROBE_CONNECTIONS_MAX } from "./limits.ts";

export interface ProbeServer {
  readonly port: number;
  close(): void;
}

/** Serves /healthz, /readyz and /metrics. A standby is ready too, or a rollout of several replicas would never finish. */
export async function serveProbes(
  address: { readonly host?: string; readonly port: number },
  state: { isReady(): boolean; readMetrics(): string },
): Promise<ProbeServer> {
  const routes = new Map<string, () => readonly [number, string]>([
    ["/healthz", () => [200, "ok"]],
    ["/readyz", () => (state.isReady() ? [200, "ok"] : [503, "the resources have not been read yet"])],
    ["/metrics", () => [200, state.readMetrics()]],
  ]);
  const server = createServer((request, response) => {
    const [code, text] = routes.get(request.url?.split("?")[0] ?? "")?.() ?? [404, "not found"];
    response.writeHead(code, { "content-type": "text/plain; version=0.0.4; charset=utf-8" }).end(text);
  });
  server.maxConnections = PROBE_CONNECTIONS_MAX;
  await once(server.listen(address), "listening");
  return { port: (server.address() as AddressInfo).port, close: () => server.close().closeAllConnections() };
}
