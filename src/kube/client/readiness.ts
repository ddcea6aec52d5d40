import { setTimeout as sleep } from "node:timers/promises";
import { http1Transport } from "./http1.ts";
import type { HttpsOptions } from "./https-options.ts";
import { READINESS_POLL_MS, READINESS_TIMEOUT_MS } from "./limits.ts";
import { type Transport, TransportError, type TransportResponse } from "./transport.ts";

const OK = 200;
/** If a request has this header, a Trimast master repeats it in the response with its own name as the value. */
export const MASTER_HEADER = "trimast-master";
/** While a master suspects the leader of its store, it names that leader in this header of each response that has `MASTER_HEADER`. */
const SILENT_LEADER_HEADER = "trimast-silent-leader";

export interface Readiness {
  /** The first server that reported that it is ready. The search then stops waiting for the others. */
  readonly ready: string | undefined;
  /** The name of a master that led the store and is silent. Since a server is ready, that leader has been replaced. */
  readonly silentLeader?: string | undefined;
  /** Servers that responded but are not ready. */
  readonly unready: readonly string[];
  /** Servers that neither responded nor refused the connection. */
  readonly silent: readonly string[];
}

/**
 * Requests /readyz from all servers concurrently. It uses new connections, so that a load balancer can pick a healthy backend.
 *
 * The search ends when a server is ready, when every server has responded or failed, or at the timeout. Until then, the unready
 * servers are polled again: if a silent server ran the store's leader, the others become ready once they have elected a new one.
 */
export async function findReady(
  servers: readonly string[],
  httpsOptions: Omit<HttpsOptions, "server">,
  path = "/readyz",
): Promise<Readiness> {
  const done = new AbortController();
  const timer = setTimeout(() => done.abort(), READINESS_TIMEOUT_MS);
  const silent = new Set(servers);
  const unready = new Set<string>();
  let found: Pick<Readiness, "ready" | "silentLeader"> | undefined;

  const awaitingFirstResult = new Set(servers);
  const stopWaitingFor = (server: string): void => {
    awaitingFirstResult.delete(server);
    if (awaitingFirstResult.size === 0) done.abort();
  };

  const pollServer = async (server: string): Promise<void> => {
    const transport = http1Transport({ ...httpsOptions, server });
    // Each server gets its own signal, because Node warns about more than ten listeners on one.
    const signal = AbortSignal.any([done.signal]);
    try {
      let response = await requestReadiness(transport, path, signal);
      while (response.status !== OK) {
        unready.add(server);
        silent.delete(server);
        stopWaitingFor(server);
        await sleep(READINESS_POLL_MS, undefined, { signal });
        response = await requestReadiness(transport, path, signal);
      }
      silent.delete(server);
      unready.delete(server);
      found ??= { ready: server, silentLeader: response.header(SILENT_LEADER_HEADER) };
      done.abort();
    } catch (error) {
      const hasRefused = error instanceof TransportError && error.code === "ECONNREFUSED";
      if (hasRefused) silent.delete(server);
      stopWaitingFor(server);
    } finally {
      transport.close();
    }
  };

  await Promise.all(servers.map(pollServer));
  clearTimeout(timer);
  return { ready: undefined, ...found, unready: [...unready], silent: [...silent] };
}

async function requestReadiness(transport: Transport, path: string, signal: AbortSignal): Promise<TransportResponse> {
  const response = await transport.request({
    method: "GET",
    path,
    headers: { [MASTER_HEADER]: "?" },
    body: undefined,
    signal,
    stream: false,
  });
  await response.bytes();
  return response;
}
