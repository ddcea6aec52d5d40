import { type Bytes, latin1 } from "../../lib/base/index.ts";
import { unlessAborted } from "../../lib/host/index.ts";
import { type KeyRange, rangeRequest } from "../etcd/api/index.ts";
import { readers } from "../etcd/checked/index.ts";
import { readCallOptions, readRevision } from "./arguments.ts";
import { StoreClosed } from "./errors.ts";
import { readRange, type Snapshot, toText, withPrefix } from "./keys.ts";
import { CACHE_CHECKS_PER_STALE_TIME, RETRY_PAUSE_MS } from "./limits.ts";
import { AbortScope, sleep } from "./scope.ts";
import type { Session } from "./session.ts";
import { SortedEntries } from "./sorted-entries.ts";
import type { Change, Entry, KvCache } from "./types.ts";
import { followChanges } from "./watch.ts";

/**
 * A copy of the keys with one prefix, which a watch keeps current. Whole revisions are applied in one synchronous step, so that no reader
 * sees half of a transaction.
 */
class PrefixCache implements KvCache {
  readonly #session: Session;
  readonly #prefix: Bytes;
  readonly #range: KeyRange;
  readonly #scope: AbortScope;
  readonly #staleAfterMs: number;
  #entries = new SortedEntries([]);
  #revision = 0;
  /** The copy has every write that had ended by this time. */
  #confirmedMs: number;
  #nextChange = Promise.withResolvers<void>();
  #runningCheck: Promise<void> | undefined;

  constructor(session: Session, prefix: Bytes, staleAfterMs: number, snapshot: Snapshot, readMs: number) {
    this.#session = session;
    this.#prefix = prefix;
    this.#range = withPrefix(prefix);
    this.#scope = new AbortScope(session.closing);
    this.#staleAfterMs = staleAfterMs;
    this.#confirmedMs = readMs;
    this.#apply([{ type: "reset", endsRevision: true, ...snapshot }]);
    // A cache whose watch the store has refused stays stale, and `waitFor` rejects with that refusal.
    Promise.all([this.#follow(), this.#keepConfirming()]).catch((error: unknown) => this.#scope.abort(error));
  }

  get revision(): number {
    return this.#revision;
  }
  get isStale(): boolean {
    return this.#scope.signal.aborted || this.#session.clock.monotonicMs() - this.#confirmedMs > this.#staleAfterMs;
  }
  get(key: unknown): Entry | undefined {
    const name = latin1(readers.requireBytes(key, "get: key"));
    // Such a key may well exist, so "undefined" would be a guess.
    if (!name.startsWith(latin1(this.#prefix)))
      throw new TypeError(`get: key must begin with the cache's prefix "${toText(this.#prefix)}"`);
    return this.#entries.get(name);
  }
  list(): readonly Entry[] {
    return this.#entries.list();
  }
  async waitFor(revision: unknown, options?: unknown): Promise<void> {
    const target = readRevision(revision, "waitFor: revision");
    const scope = new AbortScope(readCallOptions(options, "waitFor: options").signal, this.#scope.signal);
    await this.#reach(target, scope.signal).finally(() => scope.detach());
  }
  close(): void {
    this.#scope.abort(new StoreClosed());
  }
  [Symbol.dispose](): void {
    this.close();
  }

  #apply(changes: readonly Change[]): void {
    const known = this.#revision;
    // `#checkUnchanged` may have found that these changes cancel each other out.
    for (const change of changes.filter(({ revision }) => revision > known)) {
      if (change.type === "reset") this.#entries = new SortedEntries(change.entries);
      else if (change.type === "put") {
        const { type: _type, endsRevision: _endsRevision, ...entry } = change;
        this.#entries.set(entry);
      } else this.#entries.delete(change.keyBytes);
      this.#revision = change.revision;
    }
    this.#nextChange.resolve();
    this.#nextChange = Promise.withResolvers();
  }

  async #follow(): Promise<void> {
    for await (const changes of followChanges(this.#session, this.#range, this.#revision, this.#scope.signal)) this.#apply(changes);
  }

  async #keepConfirming(): Promise<void> {
    const { clock } = this.#session;
    const { signal } = this.#scope;
    for (;;) {
      await sleep(clock, this.#staleAfterMs / CACHE_CHECKS_PER_STALE_TIME, signal);
      const [sentMs, known] = [clock.monotonicMs(), this.#revision];
      const { revision } = (await this.#send(rangeRequest({ key: this.#range.key, countOnly: true }), signal)).header;
      if (revision < known) throw new Error(`the store has gone back from revision ${known} to ${revision}: open the cache again`);
      await this.#reach(revision, signal);
      this.#confirmedMs = sentMs;
    }
  }

  async #reach(target: number, signal: AbortSignal): Promise<void> {
    while (this.#revision < target) {
      const changed = this.#nextChange.promise;
      // Each check makes the store scan the prefix, so concurrent callers share one.
      const isShared = this.#runningCheck !== undefined;
      this.#runningCheck ??= this.#checkUnchanged().finally(() => {
        this.#runningCheck = undefined;
      });
      await unlessAborted(this.#runningCheck, signal);
      // A shared check may have been sent before the target was written, so its failure is no reason to pause.
      if (isShared) continue;
      if (this.#revision >= target) return;
      const waiting = new AbortScope(signal).abortAfter(this.#session.clock, RETRY_PAUSE_MS, () => undefined);
      await unlessAborted(changed, waiting.signal).catch(() => {});
      waiting.detach();
    }
  }

  /**
   * A watch says nothing about revisions that change other keys. So the store is asked whether the prefix is unchanged: it is if no key
   * is newer than the copy, and none is missing. A requested progress notification would be cheaper, but etcd before 3.5.13 sends it too early.
   */
  async #checkUnchanged(): Promise<void> {
    const known = this.#revision;
    const request = rangeRequest({ ...this.#range, minModRevision: known + 1, keysOnly: true, limit: 1 });
    const { header, kvs, count } = await this.#send(request, this.#scope.signal);
    if (this.#revision === known && kvs.length === 0 && count === this.#entries.size) this.#revision = Math.max(known, header.revision);
  }

  #send(request: ReturnType<typeof rangeRequest>, signal: AbortSignal) {
    const call = { description: "cache", signal, timeoutMs: Number.POSITIVE_INFINITY };
    return this.#session.retry(call, (context) => this.#session.api.range(context, request));
  }
}

export async function openCache(
  session: Session,
  prefix: Bytes,
  { staleAfter, signal }: { readonly staleAfter: number; readonly signal: AbortSignal | undefined },
): Promise<KvCache> {
  const readMs = session.clock.monotonicMs();
  const snapshot = await readRange(session, withPrefix(prefix), { description: `cache "${toText(prefix)}"`, signal });
  return new PrefixCache(session, prefix, staleAfter, snapshot, readMs);
}
