import { EtcdError, etcdCodeOf, GRPC, type KeyRange, RemoteError, rangeRequest, type WatchEvent } from "../etcd/api/index.ts";
import { StoreClosed } from "./errors.ts";
import { readRange, toEntry, toText } from "./keys.ts";
import { RETRY_PAUSE_MS } from "./limits.ts";
import { AbortScope, sleep } from "./scope.ts";
import type { Session } from "./session.ts";
import type { Change, Revision, Watch } from "./types.ts";
import { readWatchStream } from "./watch-stream.ts";

// Implements the watches of the `trimast/kv` client library as async iterators. A watch resumes after a lost connection without
// losing or repeating a change. If its history was compacted meanwhile, it yields a "reset" with the current state
// instead.

/** Each batch holds whole revisions, in order. */
export type Batches = AsyncGenerator<readonly Change[], void>;

const CALL_WITHOUT_TIMEOUT = { description: "watch", timeoutMs: Number.POSITIVE_INFINITY } as const;

function toChange({ type, kv, prevKv }: WatchEvent, index: number, batch: readonly WatchEvent[]): Change {
  const endsRevision = batch[index + 1]?.kv.modRevision !== kv.modRevision;
  const previous = prevKv && { previous: toEntry(prevKv) };
  if (type === "put") return { type, endsRevision, ...toEntry(kv), ...previous };
  return { type, endsRevision, key: toText(kv.key), keyBytes: Buffer.from(kv.key), revision: kv.modRevision, ...previous };
}

async function readStateAsReset(session: Session, range: KeyRange, signal: AbortSignal): Promise<Change> {
  return { type: "reset", endsRevision: true, ...(await readRange(session, range, { ...CALL_WITHOUT_TIMEOUT, signal })) };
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
export async function* followChanges(session: Session, range: KeyRange, after: number, signal: AbortSignal, withPrevious = false): Batches {
  let lastRevision = after;
  for (;;) {
    signal.throwIfAborted();
    let isCompacted = false;
    for await (const response of readWatchStream(session.api, range, lastRevision + 1, signal, withPrevious)) {
      // A compaction can remove a previous value and keep its change. Without that value the change would look like a creation.
      const lacksPrevious = ({ type, kv, prevKv }: WatchEvent): boolean => prevKv === undefined && (type === "delete" || kv.version > 1);
      isCompacted = response.compactRevision > 0 || (withPrevious && response.events.some(lacksPrevious));
      if (isCompacted) break;
      if (response.canceled && response.cancelReason !== "") throw toCancelError(response.cancelReason);
      if (response.canceled) break;
      if (response.created) continue;

      // Only a progress notification, which has no events, guarantees that everything up to its header's revision was delivered.
      const { events, header } = response;
      const deliveredRevision = events.at(-1)?.kv.modRevision ?? header.revision;
      lastRevision = Math.max(lastRevision, deliveredRevision);
      if (events.length > 0) yield events.map(toChange);
    }

    if (isCompacted) {
      const reset = await readStateAsReset(session, range, signal);
      lastRevision = reset.revision;
      yield [reset];
    } else {
      await sleep(session.clock, RETRY_PAUSE_MS, signal);
    }
  }
}

interface WatchStartOptions {
  /** Whether to begin with a "reset" that has the current state. */
  readonly initial: boolean;
  /** The revision after which to begin. It defaults to the current one. */
  readonly after: number | undefined;
  readonly previous?: boolean;
  readonly signal: AbortSignal | undefined;
}

interface StartPoint {
  readonly afterRevision: number;
  readonly initialReset?: Change;
}

async function resolveStartPoint(session: Session, range: KeyRange, start: WatchStartOptions, signal: AbortSignal): Promise<StartPoint> {
  if (start.initial) {
    const initialReset = await readStateAsReset(session, range, signal);
    return { afterRevision: initialReset.revision, initialReset };
  }
  if (start.after !== undefined) return { afterRevision: start.after };

  // Get the current revision with a linearizable read. The member that serves the watch may lag, and would then start it too early.
  const request = rangeRequest({ key: range.key, countOnly: true });
  const { header } = await session.retry({ ...CALL_WITHOUT_TIMEOUT, signal }, (context) => session.api.range(context, request));
  return { afterRevision: header.revision };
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
    const { afterRevision, initialReset } = await starting;
    if (initialReset !== undefined) yield [initialReset];
    yield* followChanges(session, range, afterRevision, scope.signal, start.previous);
  }

  async function* read(): AsyncGenerator<T, void> {
    try {
      for await (const item of select(batches())) {
        scope.signal.throwIfAborted();
        yield item;
      }
    } catch (error) {
      // An abort ends the watch without an error, unless it happened because the store failed.
      const wasAborted = error === scope.signal.reason;
      const hasStoreFailed = error === session.closing.reason && !(error instanceof StoreClosed);
      if (!wasAborted || hasStoreFailed) throw error;
    } finally {
      scope.abort();
    }
  }

  return toWatch(read(), starting, scope);
}

function toWatch<T>(items: AsyncGenerator<T, void>, starting: Promise<unknown>, scope: AbortScope): Watch<T> {
  // Abort first, because a generator's `return` queues behind a pending `next`.
  const stop = () => {
    scope.abort();
    return items.return();
  };
  const ready = starting.then(() => {});
  // Awaiting `ready` is optional, so its rejection must not count as unhandled.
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

export async function* groupByRevision(batches: Batches): AsyncGenerator<Revision> {
  for await (const batch of batches)
    for (const [revision, changes] of Map.groupBy(batch, (change) => change.revision)) yield { revision, changes };
}
