import { type Bytes, concatBytes, utf8Text } from "../../lib/base/index.ts";
import type { ApiObject } from "../api/index.ts";
import { StatusError } from "../meta/index.ts";
import { decodeStoredJson } from "../schema/index.ts";
import { isStatus } from "./errors.ts";
import { WATCH_LINE_BYTES_MAX } from "./limits.ts";
import { type SharedEvent, TransportError } from "./transport.ts";

export interface WatchEvent<T> {
  /** A bookmark's object has a resource version and annotations, no more. */
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK";
  readonly object: T;
  /** What `keyOf` says of the object, where it is only built at its first use. */
  readonly key?: string;
  /** Its size in bytes, there too. */
  readonly length?: number;
}

/** Lines of a stream of bytes; a line that is cut off at its end is dropped, as the connection was. */
class LineSplitter {
  #parts: Bytes[] = [];
  #size = 0;
  push(chunk: Bytes): readonly Bytes[] {
    const lines: Bytes[] = [];
    let from = 0;
    for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, from)) {
      const end = chunk.subarray(from, at);
      const line = this.#parts.length === 0 ? end : concatBytes([...this.#parts, end]);
      this.#parts = [];
      this.#size = 0;
      from = at + 1;
      if (line.length > 0) lines.push(line);
    }
    if (from < chunk.length) {
      this.#size += chunk.length - from;
      if (this.#size > WATCH_LINE_BYTES_MAX) throw new TransportError("TOOLARGE", "a watch event has no end");
      this.#parts.push(chunk.subarray(from));
    }
    return lines;
  }
}

/** Returns events in groups as they arrived: waiting for each one separately costs more than processing most of them. */
export async function* eventsTogether<T extends ApiObject>(
  received: AsyncIterable<readonly (Bytes | SharedEvent)[]>,
): AsyncGenerator<readonly WatchEvent<T>[], void, undefined> {
  const lines = new LineSplitter();
  for await (const chunks of received) {
    const events: WatchEvent<T>[] = [];
    try {
      for (const chunk of chunks) {
        if (!(chunk instanceof Uint8Array)) events.push(chunk as SharedEvent & WatchEvent<T>);
        else for (const line of lines.push(chunk)) events.push(eventOf(line));
      }
    } catch (error) {
      // What came before it did happen.
      yield events;
      throw error;
    }
    yield events;
  }
}
function eventOf<T extends ApiObject>(line: Bytes): WatchEvent<T> {
  const event = decodeStoredJson(utf8Text(line)) as unknown as { type: string; object: unknown };
  if (event.type !== "ERROR") return event as WatchEvent<T>;
  throw isStatus(event.object) ? new StatusError(event.object) : new TransportError("WATCH", "unknown error");
}
export async function* oneByOne<T>(received: AsyncIterable<readonly T[]>): AsyncGenerator<T, void, undefined> {
  for await (const events of received) yield* events;
}
export const INITIAL_EVENTS_END = "k8s.io/initial-events-end";
export async function* withoutInitialEnd<T extends ApiObject>(
  received: AsyncIterable<readonly WatchEvent<T>[]>,
): AsyncGenerator<readonly WatchEvent<T>[], void, undefined> {
  for await (const events of received) {
    const kept = events.filter(
      ({ type, object }) => type !== "BOOKMARK" || object.metadata.annotations?.[INITIAL_EVENTS_END] === undefined,
    );
    if (kept.length > 0) yield kept;
  }
}
export async function* eachAlone<T>(received: AsyncIterable<T>): AsyncGenerator<readonly T[], void, undefined> {
  for await (const one of received) yield [one];
}
