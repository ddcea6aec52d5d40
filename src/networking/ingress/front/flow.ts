import type { Readable, Writable } from "node:stream";
import type { Bytes } from "../../../lib/base/index.ts";

/** Where a body comes from. Streams of Node.js are made into one by `sourceOf`; an object of its own for each body would cost more than the rest. */
export interface Source {
  /** Begins to flow. Once. `ended` is not called for a body that is cut short. */
  flow(to: { part(bytes: Bytes): void; ended(): void }): void;
  pause(): void;
  resume(): void;
}
/** Where a body goes. */
export interface Sink {
  /** It takes nothing more. */
  readonly isOver: boolean;
  /** False: it has enough until it is ready. */
  write(bytes: Bytes): boolean;
  /** Also called when it is over. */
  onReady(run: () => void): void;
}

export const sourceOf = (stream: Readable): Source => ({
  flow: ({ part, ended }) => void stream.on("data", part).on("end", ended),
  pause: () => void stream.pause(),
  resume: () => void stream.resume(),
});
export const sinkOf = (stream: Writable): Sink => ({
  get isOver() {
    return stream.destroyed || stream.writableEnded;
  },
  write: (bytes) => stream.write(bytes),
  onReady: (run) => void stream.on("drain", run).on("close", run),
});
