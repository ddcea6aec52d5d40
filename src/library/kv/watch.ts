import { unlessAborted } from "../../lib/host/index.js";
import {
  EtcdError,
  etcdCodeOf,
  GRPC,
  type KeyRange,
  RemoteError,
  rangeRequest,
  type WatchEvent,
  type WatchResponse,
} from "../../store/etcd/api/index.js";
import { isTransient, StoreClosed } from "./errors.js";
import { readRange, toEntry, toText } from "./keys.js";
import { RETRY_PAUSE_MS, WATCH_BUFFER_EVENTS_MAX } from "./limits.js";
import { AbortScope, sleep } from "./scope.js";
import type { Session } from "./session.js";
import type { Change, Watch } from "./types.js";

// Implements the watches of the `trimast/kv` client library as async iterators. A watch resumes after a lost connection without
// losing or repeating a change. If its history was compacted meanwhile, it yields a "reset" with the current state
// instead.

/** Each batch holds whole revisions, in order. */
export type Batches = AsyncGenerator<readonly Change[], void>;
// These call options disable the timeout. `what` names the operation in error messages.
const CALL_WITHOUT_TIMEOUT = { what: "watch", limitMs: Number.POSITIVE_INFINITY } as const;

const toChange = ({ type, kv }: WatchEvent): Change =>
  type === "put" ? { type, ...toEntry(kv) } : { type, key: toText(kv.key), keyBytes: Buffer.from(kv.key), revision: kv.modRevision };

async function readStateAsReset(session: Session, range: KeyRange, signal: AbortSignal): Promise<Change> {
  return { type: "reset", ...(await readRange(session, range, { ...CALL_WITHOUT_TIMEOUT, signal })) };
}

/** Yields the responses of one etcd watch stream until it ends, and pauses the stream while the reader is behind. */
async function* streamFrom(session: Session, range: KeyRange, startRevision: number, signal: AbortSignal): AsyncGenerator<WatchResponse> {
  const responses: WatchResponse[] = [];
  const state: { bufferedEventCount: number; isPaused: boolean; end?: { readonly error: unknown } } = {
    bufferedEventCount: 0,
    isPaused: false,
  };
  let wake = (): void => {};
  const stream = session.api.watch(
    {},
    {
      deliver: (response) => {
        responses.push(response);
        state.bufferedEventCount += Math.max(1, response.events.length);
        if (state.bufferedEventCount >= WATCH_BUFFER_EVENTS_MAX && !state.isPaused) {
          state.isPaused = true;
          stream.pause();
        }
        wake();
      },
      closed: (error) => {
        state.end = { error };
        wake();
      },
    },
  );
  // Also close the stream on abort, because `finally` never runs if the consumer has stopped iterating.
  const close = (): void => stream.close();
  signal.addEventListener("abort", close);
  try {
    stream.create({ ...range, startRevision, progressNotify: true, filters: [], prevKv: false, watchId: 0n, fragment: false });
    for (;;) {
      signal.throwIfAborted();
      if (responses.length > 0) {
        yield* responses.splice(0);
      } else if (state.end !== undefined) {
        if (state.end.error === undefined || isTransient(state.end.error)) return;
        throw state.end.error;
      } else if (state.isPaused) {
        Object.assign(state, { bufferedEventCount: 0, isPaused: false });
        stream.resume();
      } else {
        state.bufferedEventCount = 0;
        const woken = new Promise<void>((resolve) => {
          wake = resolve;
        });
        await unlessAborted(woken, signal);
      }
    }
  } finally {
    signal.removeEventListener("abort", close);
    close();
  }
}

/** Converts a watch's cancel reason to an error. The server may put a prefix before etcd's message. */
function toCancelError(reason: string): Error {
  const code = etcdCodeOf(reason.slice(Math.max(0, reason.indexOf("etcdserver: "))));
  return code === undefined ? new RemoteError(GRPC.unknown, `the store ended the watch: ${reason}`) : new EtcdError(code);
}

/**
 * Yields the changes after a revision, reopening the stream as needed. It ends only by throwing the signal's reason or a
 * permanent error from the store.
 */
export async function* followChanges(session: Session, range: KeyRange, after: number, signal: AbortSignal): Batches {
  let lastRevision = after;
  for (;;) {
    signal.throwIfAborted();
    let isCompacted = false;
    for await (const { created, canceled, compactRevision, cancelReason, events, header } of streamFrom(
      session,
      range,
      lastRevision + 1,
      signal,
    )) {
      isCompacted = compactRevision > 0;
      if (canceled && !isCompacted && cancelReason !== "") throw toCancelError(cancelReason);
      if (canceled || isCompacted) break;
      // The header revision of a `created` response, or of a response with events, may be ahead of what was delivered.
      if (created) continue;
      lastRevision = Math.max(lastRevision, events.at(-1)?.kv.modRevision ?? header.revision);
      if (events.length > 0) yield events.map(toChange);
    }
    if (isCompacted) {
      const reset = await readStateAsReset(session, range, signal);
      lastRevision = reset.revision;
      yield [reset];
    } else await sleep(session.clock, RETRY_PAUSE_MS, signal);
  }
}

interface WatchStartOptions {
  readonly initial: boolean;
  readonly after: number | undefined;
  readonly signal: AbortSignal | undefined;
}

/**
 * Returns the initial "reset" if one was requested, and otherwise the revision after which the watch starts. The read is
 * linearizable, because a lagging member would start a watch "from now" in the past.
 */
async function resolveStartPoint(
  session: Session,
  range: KeyRange,
  { initial, after }: WatchStartOptions,
  signal: AbortSignal,
): Promise<Change | number> {
  if (initial) return readStateAsReset(session, range, signal);
  if (after !== undefined) return after;
  const request = rangeRequest({ key: range.key, countOnly: true });
  return (await session.retry({ ...CALL_WITHOUT_TIMEOUT, signal }, (context) => session.api.range(context, request))).header.revision;
}

/** Starts the watch immediately, not at the first `next`. `select` maps the changes to the values that the reader gets. */
export function openWatch<T>(
  session: Session,
  range: KeyRange,
  start: WatchStartOptions,
  select: (batches: Batches) => AsyncIterable<T>,
): Watch<T> {
  const scope = new AbortScope(start.signal, session.closing);
  const starting = resolveStartPoint(session, range, start, scope.signal);
  // Hold back this client's writes until the start revision is known, so that `watch(key)` followed by `put(key)` sees the put.
  session.delayWritesUntil(starting);
  async function* batches(): Batches {
    const first = await starting;
    if (typeof first !== "number") yield [first];
    yield* followChanges(session, range, typeof first === "number" ? first : first.revision, scope.signal);
  }
  // An abort by the caller, or closing the client, ends the watch normally. If `session.closing` was aborted because the store
  // failed, the reader gets that error.
  const isFailure = (error: unknown): boolean =>
    error !== scope.signal.reason || (error === session.closing.reason && !(error instanceof StoreClosed));
  async function* read(): AsyncGenerator<T, void> {
    try {
      for await (const item of select(batches())) {
        scope.signal.throwIfAborted();
        yield item;
      }
    } catch (error) {
      if (isFailure(error)) throw error;
    } finally {
      scope.abort();
    }
  }
  const items = read();
  // Abort first, because a generator's `return` queues behind a pending `next`.
  const stop = () => {
    scope.abort();
    return items.return();
  };
  const ready = starting.then(() => {});
  ready.catch(() => {});
  const watch: Watch<T> = {
    ready,
    next: () => items.next(),
    return: stop,
    [Symbol.asyncIterator]: () => watch,
    [Symbol.asyncDispose]: async () => {
      await stop();
    },
  };
  return watch;
}

export async function* flattenBatches(batches: Batches): AsyncGenerator<Change> {
  for await (const batch of batches) yield* batch;
}
