import type { ListenerLimits } from "../../../lib/http/types.ts";
import { CONNECTIONS_BYTES_MAX } from "../../../lib/wire/socket/index.ts";
import { BODY_BYTES_MAX, GZIP_BYTES_MIN } from "../verbs/index.ts";

export const LIMITS: ListenerLimits = {
  connectionsMax: 16_384,
  connectionsBytesMax: CONNECTIONS_BYTES_MAX,
  /** As kube-apiserver's. */
  streamsMax: 1_000,
  handshakeMs: 10_000,
  /** As kube-apiserver's and that of Go's clients: closing earlier could interrupt a request that is just being sent. */
  idleMs: 90_000,
  silenceMs: 30_000,
  pingMs: 15_000,
  /** This matches Go's servers. The command of `kubectl exec` is part of the URL. */
  headBytesMax: 1024 * 1024,
  bodyBytesMax: BODY_BYTES_MAX,
  bodyAheadBytes: 64 * 1024,
  gzipBytesMin: GZIP_BYTES_MIN,
};

/** Limits one event of a watch over a WebSocket, which is buffered until it is complete. client-go's stream decoder has the same limit. */
export const EVENT_BYTES_MAX = 16 * 1024 * 1024;
/** After a watch over a WebSocket has ended, its client has this long to read the rest and close the connection. This is Trimast's choice. */
export const WATCH_SOCKET_LINGER_MS = 30_000;
