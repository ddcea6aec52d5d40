import type { Duplex } from "node:stream";
import { SpdyConnection, type SpdyStream } from "./spdy-connection.ts";

/** The streams of a command: standard ones, sizes of a terminal, and one for its end. */
export interface NamedStreams {
  readonly connection: SpdyConnection;
  readonly streams: ReadonlyMap<string, SpdyStream>;
}

/** Resolves when the client has opened all streams of these names, each once; with undefined when it leaves, or takes too long. */
export function acceptStreams(socket: Duplex, names: readonly string[], withinMs: number): Promise<NamedStreams | undefined> {
  return new Promise((resolve) => {
    const streams = new Map<string, SpdyStream>();
    const late = setTimeout(() => socket.destroy(), withinMs);
    const connection = new SpdyConnection(socket, {
      side: "server",
      onStream: (stream) => {
        const name = stream.header("streamtype");
        if (!names.includes(name) || streams.has(name)) return connection.refuse(stream);
        streams.set(name, stream);
        connection.reply(stream);
        if (streams.size < names.length) return;
        clearTimeout(late);
        resolve({ connection, streams });
      },
    });
    void connection.closed.then(() => {
      clearTimeout(late);
      resolve(undefined);
    });
  });
}
