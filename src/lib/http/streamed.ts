import type { Readable } from "node:stream";
import type { Bytes } from "../base/index.ts";
import type { Headers, StreamResponse } from "./types.ts";

/** A response whose body is a stream, read as fast as the client reads. `each` transforms the pieces. */
export function streamed(
  code: number,
  headers: Headers,
  from: Readable,
  each: { readonly first?: Bytes; piece(bytes: Bytes): Bytes } = { piece: (bytes) => bytes },
): StreamResponse {
  return {
    kind: "stream",
    code,
    headers,
    start: (sink) => {
      let isOver = false;
      const end = (): void => {
        if (isOver) return;
        isOver = true;
        sink.end();
      };
      if (each.first !== undefined) sink.write(each.first);
      from.on("data", (bytes: Bytes) => {
        if (!isOver && !sink.write(each.piece(bytes))) from.pause();
      });
      from.on("end", end);
      from.on("error", end);
      from.on("close", end);
      return {
        drained: () => void from.resume(),
        closed: () => {
          isOver = true;
          from.destroy();
        },
      };
    },
  };
}
