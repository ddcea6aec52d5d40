import { type Bytes, latin1, NO_LEASE } from "../../lib/base/index.ts";
import { type Compare, type DeleteRangeRequest, type PutRequest, putRequest, rangeRequest } from "../etcd/api/index.ts";
import { readers } from "../etcd/checked/index.ts";
import { readKey, readLease } from "./arguments.ts";
import { hasCode, TransactionConflict } from "./errors.ts";
import { type Conditions, oneKey, pauseAfterConflict, revisionEquals, toEntry, toText } from "./keys.ts";
import { UPDATE_ATTEMPTS_MAX } from "./limits.ts";
import type { Session } from "./session.ts";
import { runTxn } from "./txn.ts";
import type { Entry, Transaction } from "./types.ts";

// Implements `transaction` of the handle. It has the isolation that etcd's STM calls SerializableSnapshot: all reads are of one revision,
// and the writes are applied only if no key that was read has changed since, and no key that is written has been put since.

const readPutOptions = readers.optionsObject({ lease: readLease });

/** One run of the user's function. */
class Attempt {
  readonly #session: Session;
  readonly #signal: AbortSignal | undefined;
  readonly #reads = new Map<string, { readonly key: Bytes; readonly entry: Promise<Entry | undefined> }>();
  readonly #writes = new Map<string, PutRequest | DeleteRangeRequest>();
  /** The revision of the first read. */
  #revision: Promise<number> | undefined;
  #hasEnded = false;

  constructor(session: Session, signal: AbortSignal | undefined) {
    this.#session = session;
    this.#signal = signal;
  }

  readonly handle: Transaction = {
    get: async (input) => {
      const key = this.#readKey(input, "get");
      const written = this.#writes.get(latin1(key));
      if (written !== undefined) return written.kind === "put" ? toEntry({ ...written, modRevision: 0, createRevision: 0 }) : undefined;
      return this.#reads.getOrInsertComputed(latin1(key), () => ({ key, entry: this.#read(key) })).entry;
    },
    put: (input, value, options) => {
      const key = this.#readKey(input, "put");
      const { lease = NO_LEASE } = readPutOptions(options, "put: options");
      this.#writes.set(latin1(key), putRequest({ key, value: readers.requireBytes(value, "put: value"), lease }));
    },
    delete: (input) => {
      const key = this.#readKey(input, "delete");
      this.#writes.set(latin1(key), { kind: "deleteRange", ...oneKey(key), prevKv: false });
    },
  };

  end(): void {
    this.#hasEnded = true;
  }

  /** Returns false after a conflict. A read that has failed rejects here too, even if the function has caught its error. */
  async commit(conditions: Conditions): Promise<boolean> {
    const compare = await Promise.all(
      this.#reads.values().map(async ({ key, entry }) => revisionEquals(key, "mod", (await entry)?.revision ?? 0)),
    );
    if (this.#writes.size === 0 && conditions.ifHeld === undefined) return true;
    const revision = await this.#revision;
    const isUnchanged = (key: Bytes, since: number): Compare => ({ ...revisionEquals(key, "mod", since + 1), result: "less" });
    for (const [name, { key }] of this.#writes)
      if (revision !== undefined && !this.#reads.has(name)) compare.push(isUnchanged(key, revision));
    return (await runTxn(this.#session, { kind: "txn", compare, success: [...this.#writes.values()], failure: [] }, conditions)).succeeded;
  }

  #readKey(input: unknown, method: string): Bytes {
    if (this.#hasEnded) throw new Error(`${method}: the transaction has ended; await its calls before its function returns`);
    return readKey(input, `${method}: key`);
  }

  #read(key: Bytes): Promise<Entry | undefined> {
    const send = (revision: number) =>
      this.#session.retry({ description: `get "${toText(key)}"`, signal: this.#signal }, (context) =>
        this.#session.api.range(context, rangeRequest({ key, revision })),
      );
    const response = this.#revision?.then(send) ?? send(0);
    this.#revision ??= response.then(({ header }) => header.revision);
    this.#revision.catch(() => {});
    return response.then(({ kvs }) => kvs[0] && toEntry(kvs[0]));
  }
}

export async function runTransaction<T>(
  session: Session,
  work: (transaction: Transaction) => T | Promise<T>,
  conditions: Conditions,
): Promise<T> {
  for (let count = 1; count <= UPDATE_ATTEMPTS_MAX; count++) {
    conditions.signal?.throwIfAborted();
    session.closing.throwIfAborted();
    const attempt = new Attempt(session, conditions.signal);
    try {
      const result = await Promise.try(work, attempt.handle).finally(() => attempt.end());
      if (await attempt.commit(conditions)) return result;
    } catch (error) {
      // The revision of the first read is gone, which a new attempt cures.
      if (!hasCode(error, "compacted")) throw error;
    }
    await pauseAfterConflict(session, count);
  }
  throw new TransactionConflict(`the transaction's keys were changed by others in each of ${UPDATE_ATTEMPTS_MAX} attempts`);
}
