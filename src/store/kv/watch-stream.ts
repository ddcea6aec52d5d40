import { unlessAborted } from "../../lib/host/index.ts";
import type { KeyRange, WatchResponse, WatchSink } from "../etcd/api/index.ts";
import { isTransient } from "./errors.ts";
import { WATCH_BUFFER_EVENTS_MAX } from "./limits.ts";
import type { SessionApi } from "./prefixed-api.ts";

/**
 * Opens one etcd watch stream, and yields its responses until it ends. A transient error ends it normally, so that the caller can open
 * another. If the reader falls behind, the stream is paused until the reader has consumed all buffered responses.
 */
export async function* readWatchStream(
  api: SessionApi,
  range: KeyRange,
  startRevision: number,
  signal: AbortSignal,
  prevKv: boolean,
): AsyncGenerator<WatchResponse> {
  const buffer: WatchResponse[] = [];
  let bufferedEventCount = 0;
  let isPaused = false;
  let isClosed = false;
  let closeError: unknown;
  let wakeReader = (): void => {};

  const sink: WatchSink = {
    deliver: (response) => {
      buffer.push(response);
      // A response without events takes up memory too.
      bufferedEventCount += Math.max(1, response.events.length);
      if (bufferedEventCount >= WATCH_BUFFER_EVENTS_MAX && !isPaused) {
        isPaused = true;
        stream.pause();
      }
      wakeReader();
    },
    closed: (error) => {
      isClosed = true;
      closeError = error;
      wakeReader();
    },
  };
  let stream: ReturnType<SessionApi["watch"]>;
  try {
    stream = api.watch({}, sink);
  } catch (error) {
    if (isTransient(error)) return;
    throw error;
  }

  // Also close the stream on abort, because `finally` never runs if the reader has stopped iterating.
  const close = (): void => stream.close();
  signal.addEventListener("abort", close);
  try {
    stream.create({ ...range, startRevision, progressNotify: true, filters: [], prevKv, watchId: 0n, fragment: false });
    for (;;) {
      signal.throwIfAborted();
      if (buffer.length > 0) {
        yield* buffer.splice(0);
        continue;
      }
      if (isClosed) {
        if (closeError === undefined || isTransient(closeError)) return;
        throw closeError;
      }

      // The reader has caught up.
      bufferedEventCount = 0;
      if (isPaused) {
        isPaused = false;
        stream.resume();
      } else {
        const nextActivity = new Promise<void>((resolve) => {
          wakeReader = resolve;
        });
        await unlessAborted(nextActivity, signal);
      }
    }
  } finally {
    signal.removeEventListener("abort", close);
    close();
  }
}
