import { http1Transport } from "./http1.js";
import type { HttpsOptions } from "./https-options.js";
import { READY_MS_MAX } from "./limits.js";
import { TransportError } from "./transport.js";

const OK = 200;

export interface Readiness {
  /** The first server that answered that it is ready. The others are not waited for then. */
  readonly ready: string | undefined;
  /** Servers that answered something else. */
  readonly unready: readonly string[];
  /** Servers that neither answered nor refused the connection. */
  readonly silent: readonly string[];
}

/** Requests /readyz of all servers at once, over new connections: behind a shared address, these reach a master that accepts. */
export async function findReady(servers: readonly string[], access: Omit<HttpsOptions, "server">): Promise<Readiness> {
  const over = new AbortController();
  const late = setTimeout(() => over.abort(), READY_MS_MAX);
  const [unready, silent]: [string[], string[]] = [[], []];
  let ready: string | undefined;
  const ask = async (server: string): Promise<void> => {
    const transport = http1Transport({ ...access, server });
    // A signal for each request: Node warns of more than ten listeners.
    const signal = AbortSignal.any([over.signal]);
    try {
      const response = await transport.request({ method: "GET", path: "/readyz", headers: {}, body: undefined, signal, stream: true });
      await response.bytes();
      if (response.status !== OK) return void unready.push(server);
      ready ??= server;
      over.abort();
    } catch (error) {
      if (!(error instanceof TransportError && error.code === "ECONNREFUSED")) silent.push(server);
    } finally {
      transport.close();
    }
  };
  await Promise.all(servers.map(ask));
  clearTimeout(late);
  return { ready, unready, silent };
}
