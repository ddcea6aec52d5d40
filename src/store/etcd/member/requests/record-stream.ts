import type { Bytes } from "../../../../lib/base/index.ts";
import type { Clock, RoundRobin } from "../../../../lib/host/index.ts";
import { pause } from "../../../../lib/host/index.ts";
import type { Mvcc, RangeRecords } from "../../../mvcc/types.ts";
import { EtcdError, type RecordStream } from "../../api/index.ts";
import { toClientError } from "../state-store.ts";

/** A response waits this long for a snapshot to be installed. */
const STATE_WAIT_MS_MAX = 30_000;
const STATE_POLL_MS = 100;

interface RecordStreamDeps {
  readonly member: { readonly mvcc: Mvcc; readonly hasState: boolean };
  readonly clock: Clock;
  readonly scheduler: RoundRobin;
}

/** Reads the records of a large range on demand, and follows the member to the state that a snapshot brings. */
export class MemberRecordStream implements RecordStream {
  readonly #records: RangeRecords;
  readonly #deps: RecordStreamDeps;
  #isClosed = false;

  constructor(records: RangeRecords, deps: RecordStreamDeps) {
    this.#records = records;
    this.#deps = deps;
  }

  get bytes(): number {
    return this.#records.bytes;
  }

  async next(): Promise<Bytes | undefined> {
    const { member, clock } = this.#deps;
    for (let waitedMs = 0; waitedMs < STATE_WAIT_MS_MAX && !this.#isClosed;) {
      const piece = this.#records.take();
      if (piece !== undefined || !this.#records.hasUnreadRecords) return piece;
      if (member.hasState) await this.#readAhead();
      else {
        await pause(clock, STATE_POLL_MS);
        waitedMs += STATE_POLL_MS;
      }
    }
    throw new EtcdError("unhealthy");
  }

  /** Resolves without any piece if the state is replaced meanwhile. */
  async #readAhead(): Promise<void> {
    const { member, scheduler } = this.#deps;
    const { mvcc } = member;
    try {
      await scheduler.runToCompletion(this.#records.readAhead());
    } catch (error) {
      const wasReplaced = error instanceof EtcdError && (!member.hasState || member.mvcc !== mvcc);
      if (!wasReplaced) throw toClientError(error);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#records.close();
  }
}
