import { setTimeout as sleep } from "node:timers/promises";
import { http1Transport } from "./http1.js";
import type { HttpsOptions } from "./https-options.js";
import { READINESS_POLL_MS, READINESS_TIMEOUT_MS } from "./limits.js";
import { type Transport, TransportError } from "./transport.js";

const OK = 200;

export interface Readiness {
  /** The first server that reported that it is ready. The search then stops waiting for the others. */
  readonly ready: string | undefined;
  /** Servers that responded but are not ready. */
  readonly unready: readonly string[];
  /** Servers that neither responded nor refused the connection. */
  readonly silent: readonly string[];
}

/**
 * Requests /readyz from all servers concurrently. It uses new connections, so that a load balancer can pick a healthy backend.
 * While any server is silent, the unready ones are polled again: the silent server's machine may have failed while it ran the store's
 * leader, in which case the others become ready once they have elected a new leader.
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
  let ready: string | undefined;
  // These servers have neither responded nor failed yet. The search stops when none is left.
  const pending = new Set(servers);
  const markSettled = (server: string, hasRespondedOrRefused: boolean): void => {
    if (hasRespondedOrRefused) silent.delete(server);
    pending.delete(server);
    if (pending.size === 0) done.abort();
  };
  const pollServer = async (server: string): Promise<void> => {
    const transport = http1Transport({ ...httpsOptions, server });
    // Each server gets its own signal, because Node warns about more than ten listeners on one.
    const signal = AbortSignal.any([done.signal]);
    try {
      while (!(await isReady(transport, path, signal))) {
        unready.add(server);
        markSettled(server, true);
        await sleep(READINESS_POLL_MS, undefined, { signal });
      }
      silent.delete(server);
      unready.delete(server);
      ready ??= server;
      done.abort();
    } catch (error) {
      markSettled(server, error instanceof TransportError && error.code === "ECONNREFUSED");
    } finally {
      transport.close();
    }
  };
  await Promise.all(servers.map(pollServer));
  clearTimeout(timer);
  return { ready, unready: [...unready], silent: [...silent] };
}

async function isReady(transport: Transport, path: string, signal: AbortSignal): Promise<boolean> {
  const response = await transport.request({ method: "GET", path, headers: {}, body: undefined, signal, stream: false });
  await response.bytes();
  return response.status === OK;
}
