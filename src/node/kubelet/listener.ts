import { type Listener, type ListenerTls, listen } from "../../lib/http/index.ts";
import type { BodyErrors, Handle, ListenerLimits } from "../../lib/http/types.ts";

/** The kubelet has no limits of its own for most of these; ours fit the sockets and the memory of one process. */
const LIMITS: ListenerLimits = {
  connectionsMax: 2_000,
  connectionsBytesMax: 64 * 1024 * 1024,
  streamsMax: 250,
  handshakeMs: 10_000,
  idleMs: 90_000,
  silenceMs: 30_000,
  pingMs: 15_000,
  headBytesMax: 1024 * 1024,
  bodyBytesMax: 64 * 1024,
  bodyAheadBytes: 64 * 1024,
  gzipBytesMin: 128 * 1024,
};
/** No path here reads a body. */
const ERRORS: BodyErrors = {
  tooLarge: () => new Error("the request's body is too large"),
  wentAway: () => new Error("the client went away"),
};
const CLOCK = { monotonicMs: () => performance.now(), wallMs: () => Date.now() };

/** HTTPS for the apiserver and other clients of nodes. `port` 0: any free one. */
export async function listenForClients(
  at: { readonly host: string; readonly port: number; readonly tls: ListenerTls },
  handle: Handle,
): Promise<Listener> {
  const [listener] = await listen({ tls: at.tls, limits: LIMITS, errors: ERRORS, clock: CLOCK, handle }, [at]);
  return listener as Listener;
}
