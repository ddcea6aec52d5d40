import type { Steps } from "../../../../lib/base/index.ts";
import { JobQueue, RoundRobin } from "../../../../lib/host/index.ts";
import { keyValuesIn, openDeferredParts } from "../../../mvcc/index.ts";
import type { Mvcc, RangeRecords, ReadHooks } from "../../../mvcc/types.ts";
import {
  type CallContext,
  EtcdError,
  hasEnded,
  type KeyValue,
  type OpResult,
  type RecordStream,
  type WithHeader,
} from "../../api/index.ts";
import type { MemberDeps } from "../options.ts";
import type { ClockPort, HeaderPort, StatePort } from "../ports.ts";
import { toClientError } from "../state-store.ts";
import { MemberRecordStream } from "./record-stream.ts";

/** Limits on running and queued long reads. A running read may hold its whole result in memory. */
const LIMITS = { runningMax: 4, waitingMax: 10_000 } as const;

/**
 * A read is restarted if its revision is compacted meanwhile, because in etcd a read of the newest revision never fails
 * as compacted. This limits the attempts.
 */
const ATTEMPTS_MAX = 3;

export type StartRead<T> = (mvcc: Mvcc, hooks: ReadHooks | undefined) => Steps<T>;

/** This abandons a read, so that it holds neither memory nor a place among the running reads while it waits. */
class MemoryShort extends Error {}

export interface LongReadsDeps extends ClockPort, HeaderPort, Pick<StatePort, "mvcc"> {
  /** The member's own dependencies, of which only the host's clock is used here. */
  readonly parts: Pick<MemberDeps, "host">;
  /** False while the member has no applied state, and waits for a snapshot. */
  readonly hasState: boolean;
}

/**
 * Runs large range reads as generators, in steps. Between steps the member sends heartbeats, applies entries and serves
 * other clients.
 */
export class LongReads {
  readonly #member: LongReadsDeps;
  #queue: JobQueue | undefined;
  #scheduler: RoundRobin | undefined;

  constructor(member: LongReadsDeps) {
    this.#member = member;
  }

  /**
   * Reads at the revision that is current when the read is dequeued. That moment lies between request and response, so
   * linearizability is preserved.
   */
  async run<T>(context: CallContext, startRead: StartRead<T>): Promise<WithHeader<T>> {
    try {
      return await this.#enqueue(context, startRead);
    } catch (error) {
      if (!(error instanceof MemoryShort)) throw error;
      await context.largeRead?.waitForMemory();
      return this.#enqueue(context, startRead);
    }
  }

  /** The caller must close the stream. */
  open(records: RangeRecords): RecordStream {
    const { clock } = this.#member.parts.host;
    this.#scheduler ??= new RoundRobin(clock);
    return new MemberRecordStream(records, { member: this.#member, clock, scheduler: this.#scheduler });
  }

  /** Reads the parts of a write's result that apply has deferred. It must be called before the next entry is applied. */
  async completeWrite(context: CallContext, applied: OpResult): Promise<OpResult> {
    const appliedBy = this.#member.mvcc;
    // The call owns these only at the end, because it drops the streams of each attempt that has to wait.
    const previous: RecordStream[] = [];
    try {
      const read = openDeferredParts(applied, (records) => {
        const stream = this.open(records);
        previous.push(stream);
        return stream;
      });
      const { largeRead, needsKeyValues } = context;
      // A caller inside the process, such as the lock service, needs the result to undo its write after a cancellation.
      const result = await this.run(largeRead === undefined ? {} : context, (mvcc, hooks) => {
        if (mvcc !== appliedBy) throw new EtcdError("unhealthy");
        return read(hooks);
      });
      if (largeRead === undefined || needsKeyValues) return await withPreviousKeyValues(result);
      for (const stream of previous.splice(0)) largeRead.own(stream);
      return result;
    } catch (error) {
      // The write is already committed. A timeout is the only error that clients treat as "may have been committed".
      throw error instanceof EtcdError ? new EtcdError("timeout", { cause: error }) : error;
    } finally {
      for (const stream of previous) stream.close();
    }
  }

  #hooksFor({ largeRead, needsKeyValues }: CallContext): ReadHooks | undefined {
    if (largeRead === undefined) return undefined;
    const reserve = (responseBytes: number, bytesIfStreamed: number): void => {
      if (!largeRead.reserve(responseBytes, bytesIfStreamed)) throw new MemoryShort();
    };
    const stream = (records: RangeRecords): RecordStream => {
      const opened = this.open(records);
      largeRead.own(opened);
      return opened;
    };
    return { reserve, stream: needsKeyValues ? undefined : stream };
  }

  async #enqueue<T>(context: CallContext, startRead: StartRead<T>): Promise<WithHeader<T>> {
    this.#queue ??= new JobQueue(this.#member.parts.host.clock, LIMITS);
    if (this.#queue.isFull) throw new EtcdError("tooManyRequests");
    return this.#queue.runToCompletion(this.#runWithRetries(context, startRead));
  }

  *#runWithRetries<T>(context: CallContext, startRead: StartRead<T>): Steps<WithHeader<T>> {
    for (let attempt = 1; ; attempt++) {
      try {
        return yield* this.#runOnce(context, startRead);
      } catch (error) {
        if (attempt === ATTEMPTS_MAX || !(error instanceof EtcdError && error.code === "compacted")) throw toClientError(error);
        context.largeRead?.reset();
      }
    }
  }

  *#runOnce<T>(context: CallContext, startRead: StartRead<T>): Steps<WithHeader<T>> {
    const member = this.#member;
    const { mvcc } = member;
    this.#assertMayContinue(context, mvcc);
    const header = member.header();
    const steps = startRead(mvcc, this.#hooksFor(context));
    for (;;) {
      const next = steps.next();
      if (next.done) return { ...next.value, header };
      yield;
      this.#assertMayContinue(context, mvcc);
    }
  }

  #assertMayContinue(context: CallContext, mvcc: Mvcc): void {
    const { deadlineMonotonicMs = Number.POSITIVE_INFINITY } = context;
    // Installing a snapshot replaces `mvcc`. The key index of the old one would then point into the wrong database.
    if (!this.#member.hasState || this.#member.mvcc !== mvcc) throw new EtcdError("unhealthy");
    const isCanceledByClient = hasEnded(context);
    if (isCanceledByClient) throw new EtcdError("requestCanceled");
    if (this.#member.nowMs() >= deadlineMonotonicMs) throw new EtcdError("contextDeadline");
  }
}

/** Decodes streamed previous values for a caller that needs objects. */
async function withPreviousKeyValues(op: OpResult): Promise<OpResult> {
  if (op.kind === "txn") {
    const responses: OpResult[] = [];
    for (const response of op.responses) responses.push(await withPreviousKeyValues(response));
    return { kind: "txn", succeeded: op.succeeded, responses };
  }
  if (op.kind === "range" || op.records === undefined) return op;
  const kvs: KeyValue[] = [];
  for (let piece = await op.records.next(); piece !== undefined; piece = await op.records.next())
    for (const kv of keyValuesIn(piece)) kvs.push(kv);
  return op.kind === "put" ? { kind: "put", prevKv: kvs[0] } : { kind: "deleteRange", deleted: op.deleted, prevKvs: kvs };
}
