import type { Duplex } from "node:stream";
import type { Bytes } from "../../../lib/base/index.ts";
import { streamed } from "../../../lib/http/index.ts";
import type { ApiResponse, Headers } from "./types.ts";

/** Copies data in both directions between an upgraded client connection and its target. */
export function tunnel(
  headers: Headers,
  client: { readonly socket: Duplex; readonly head: Bytes },
  target: { readonly socket: Duplex; readonly head: Bytes },
): ApiResponse {
  const { socket } = target;
  socket.on("error", () => {});
  if (target.head.length > 0) socket.unshift(target.head);
  const back = streamed(101, headers, socket);
  return {
    ...back,
    kind: "stream",
    start: (sink) => {
      if (client.head.length > 0) socket.write(client.head);
      client.socket.on("data", (bytes: Bytes) => {
        if (!socket.write(bytes)) client.socket.pause();
      });
      socket.on("drain", () => void client.socket.resume());
      client.socket.on("end", () => void socket.end());
      client.socket.on("close", () => void socket.destroy());
      return back.kind === "stream" ? back.start(sink) : { drained: () => {}, closed: () => {} };
    },
  };
}
