import { utf8Text } from "../../../lib/base/index.ts";
import type { Clock, Log, Soon } from "../../../lib/host/index.ts";
import type { KeyValue, OpResult, RequestOp, WatchEvent, WatchResponse, WatchSink, WatchStream } from "../../../store/etcd/api/index.ts";
import { encryptedBy, type StoreCalls, type StoredKeyValue } from "../storage/index.ts";
import type { Encryption } from "./encryption.ts";
import { KeysAway, WAITS } from "./errors.ts";
import { AWAY_MS, AWAY_TOLD_MS, DECRYPT_AGAIN_MS, UNREADABLE_TOLD_MAX } from "./limits.ts";

interface StoreParts {
  readonly etcd: StoreCalls;
  readonly encryption: Encryption;
  readonly clock: Clock;
  readonly log: Log;
  /**
   * The cache is filled for the first time. What needs a KMS plugin that is away is waited for: without definitions, rules and roles the API would not
   * be the one that it was.
   */
  readonly isStarting?: () => boolean;
}

/**
 * The store as the API sees it: what is written gets encrypted, and every range, transaction and watch tells plain values. Those that cannot be
 * decrypted are delivered as they are, so that they hold back no others; a read of a single one fails with the reason.
 */
export function encryptedStore({ etcd, encryption, clock, log, isStarting = () => false }: StoreParts): StoreCalls {
  const values = new Values(encryption, log);
  return {
    range: async (context, request) => {
      const answer = await etcd.range(context, request);
      const isPatient = request.rangeEnd.length > 0 && !isStarting();
      return { ...answer, kvs: await (isPatient ? values.plainOrNot(answer.kvs) : values.plain(answer.kvs)) };
    },
    put: async (context, request) => etcd.put(context, { ...request, value: encryption.encrypt(request.value, request.key) }),
    txn: async (context, request) => {
      const success = request.success.map((op) => values.encrypted(op));
      const failure = request.failure.map((op) => values.encrypted(op));
      const answer = await etcd.txn(context, { ...request, success, failure });
      return { ...answer, responses: await Promise.all(answer.responses.map((response) => values.plainResult(response))) };
    },
    watch: (context, sink) => new PlainWatch({ values, clock, log, isStarting }, sink).open((own) => etcd.watch(context, own)),
    compact: (context, request) => etcd.compact(context, request),
    leaseGrant: (context, request) => etcd.leaseGrant(context, request),
    leaseKeepAlive: (context, id) => etcd.leaseKeepAlive(context, id),
    leaseRevoke: (context, id) => etcd.leaseRevoke(context, id),
  };
}

class Values {
  readonly #encryption: Encryption;
  readonly #log: Log;
  readonly #told = new Set<string>();
  constructor(encryption: Encryption, log: Log) {
    this.#encryption = encryption;
    this.#log = log;
  }

  encrypted(op: RequestOp): RequestOp {
    return op.kind === "put" ? { ...op, value: this.#encryption.encrypt(op.value, op.key) } : op;
  }
  plainResult(result: OpResult): Soon<OpResult> {
    if (result.kind !== "range") return result;
    const kvs = this.plain(result.kvs);
    return kvs instanceof Promise ? kvs.then((all) => ({ ...result, kvs: all })) : { ...result, kvs };
  }
  /** Only values with data keys that a KMS must decrypt first take a promise. */
  plain(kvs: readonly KeyValue[]): Soon<readonly StoredKeyValue[]> {
    const all = kvs.map((kv) => this.plainOf(kv));
    return all.some((kv) => kv instanceof Promise) ? Promise.all(all) : (all as readonly StoredKeyValue[]);
  }
  /** Those whose plugin is away stay as they are. */
  plainOrNot(kvs: readonly KeyValue[]): Promise<readonly StoredKeyValue[]> {
    return Promise.all(
      kvs.map(async (kv) => {
        try {
          return await this.plainOf(kv);
        } catch (error) {
          if (error instanceof KeysAway) return kv;
          throw error;
        }
      }),
    );
  }
  /** Throws, or rejects, with KeysAway. What no key reads stays as it is: decoding it fails with an error that names its provider. */
  plainOf(kv: KeyValue): Soon<StoredKeyValue> {
    if (kv.value.length === 0) return kv;
    try {
      const plain = this.#encryption.decrypt(kv.value, kv.key);
      if (plain === undefined) return kv;
      if (!(plain instanceof Promise)) return withValue(kv, plain);
      return plain.then(
        (read) => withValue(kv, read),
        (error: Error) => this.#unreadable(kv, error),
      );
    } catch (error) {
      return this.#unreadable(kv, error as Error);
    }
  }
  #unreadable(kv: KeyValue, error: Error): KeyValue {
    if (error instanceof KeysAway) throw error;
    const provider = encryptedBy(kv.value) ?? "";
    if (!this.#told.has(provider) && this.#told.size < UNREADABLE_TOLD_MAX) {
      this.#told.add(provider);
      const fix = "give spec.encryptionConfig the provider and key that wrote it";
      this.#log.error("cannot decrypt a value", { key: utf8Text(kv.key), provider, why: error.message, fix });
    }
    return kv;
  }
}
/** Without the encoded form, which has the encrypted value. */
const withValue = (
  { key, createRevision, modRevision, version, lease }: KeyValue,
  { value, isStale }: Pick<StoredKeyValue, "value" | "isStale">,
): StoredKeyValue => ({ key, createRevision, modRevision, version, lease, value, isStale });

interface WatchParts {
  readonly isStarting: () => boolean;
  readonly values: Values;
  readonly clock: Clock;
  readonly log: Log;
}
/**
 * Delivers events in their order, with plain values. While a KMS plugin has to tell a data key, the store holds back what follows. A plugin that is away
 * is not waited for: the value is delivered encrypted, and the cache reads it again later.
 */
class PlainWatch {
  readonly #x: WatchParts;
  readonly #sink: WatchSink;
  #stream: WatchStream | undefined;
  /** Settles when what came last is delivered. undefined: it is. */
  #last: Promise<void> | undefined;
  #isClosed = false;
  #toldMs = Number.NEGATIVE_INFINITY;
  /** Until when plugins are not waited for, by what their values begin with. */
  readonly #away = new Map<string, number>();
  constructor(parts: WatchParts, sink: WatchSink) {
    this.#x = parts;
    this.#sink = sink;
  }
  open(watch: (sink: WatchSink) => WatchStream): WatchStream {
    const stream = watch({
      deliver: (response) => this.#next(() => this.#deliver(response)),
      closed: (error) => this.#next(() => this.#sink.closed(error)),
    });
    this.#stream = stream;
    return {
      create: (request) => stream.create(request),
      cancel: (id) => stream.cancel(id),
      requestProgress: () => stream.requestProgress(),
      pause: () => stream.pause(),
      resume: () => stream.resume(),
      close: () => {
        this.#isClosed = true;
        stream.close();
      },
    };
  }

  #next(step: () => Soon<void>): void {
    if (this.#last !== undefined) {
      this.#wait(this.#last.then(step));
      return;
    }
    const done = step();
    if (done === undefined) return;
    this.#stream?.pause();
    this.#wait(done);
  }
  #wait(done: Promise<void>): void {
    const last = done.then(() => {
      if (this.#last !== last) return;
      this.#last = undefined;
      if (!this.#isClosed) this.#stream?.resume();
    });
    this.#last = last;
  }

  #deliver(response: WatchResponse): Soon<void> {
    const events = this.#plain(response.events);
    const tell = (plain: readonly WatchEvent[]): void => {
      if (!this.#isClosed) this.#sink.deliver({ ...response, events: plain });
    };
    return events instanceof Promise ? events.then(tell) : tell(events);
  }
  #plain(events: readonly WatchEvent[]): Soon<readonly WatchEvent[]> {
    const all = events.map((event) => this.#event(event));
    return all.some((event) => event instanceof Promise) ? Promise.all(all) : (all as readonly WatchEvent[]);
  }
  #event(event: WatchEvent): Soon<WatchEvent> {
    if (event.type !== "put") return event;
    try {
      const plain = this.#x.values.plainOf(event.kv);
      if (!(plain instanceof Promise)) return { ...event, kv: plain };
      const asked = plain.then(
        (kv) => ({ ...event, kv }),
        (error: unknown) => this.#asItIs(event, error),
      );
      return this.#isAway(event.kv) ? event : asked;
    } catch (error) {
      return this.#asItIs(event, error);
    }
  }
  /** Each question to a plugin that hangs would take all the time that it has. */
  #isAway({ value }: KeyValue): boolean {
    return this.#away.size > 0 && (this.#away.get(encryptedBy(value) ?? "") ?? 0) > this.#x.clock.monotonicMs();
  }
  #asItIs(event: WatchEvent, error: unknown): Soon<WatchEvent> {
    if (!(error instanceof KeysAway)) throw error;
    const { clock, isStarting } = this.#x;
    const waits = isStarting() && !this.#isClosed;
    this.#tell(waits ? WAITS : "changes cannot be decrypted: requests for these objects fail until their KMS plugin is back", error);
    if (waits) return new Promise((resolve) => clock.after(DECRYPT_AGAIN_MS, () => resolve(this.#event(event))));
    this.#away.set(encryptedBy(event.kv.value) ?? "", clock.monotonicMs() + AWAY_MS);
    return event;
  }
  #tell(what: string, { why }: KeysAway): void {
    const now = this.#x.clock.monotonicMs();
    if (now < this.#toldMs + AWAY_TOLD_MS) return;
    this.#toldMs = now;
    this.#x.log.warn(what, { why });
  }
}
