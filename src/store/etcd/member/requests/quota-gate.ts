import { type Bytes, latin1 } from "../../../../lib/base/index.ts";
import { mvccLimits } from "../../../mvcc/index.ts";
import type { RequestOp } from "../../api/index.ts";
import type { LogCommand } from "../commands.ts";
import type { LeadershipPort, ReadPort } from "../ports.ts";
import { extraRecordBytes, listQuotaAlarms, measureUsage, type QuotaUsagePort } from "../upkeep/quota-usage.ts";

export interface QuotaGatePort extends QuotaUsagePort, ReadPort, Pick<LeadershipPort, "isLeader"> {
  readonly waiters: { readonly lastSequence: number };
}

export type Admission = "propose" | "wait" | "refuse";

interface Write {
  readonly sequence: number;
  readonly command: LogCommand;
}

/** Returns what the deletions of single keys free, so that a full store can still move a value to another key. */
function freedBytes(ops: readonly RequestOp[], storedBytes: (key: Bytes) => number): number {
  const keys = ops.flatMap((op) => (op.kind === "deleteRange" && op.rangeEnd.length === 0 ? [op.key] : []));
  return new Map(keys.map((key) => [latin1(key), storedBytes(key)])).values().reduce((sum, bytes) => sum + bytes, 0);
}

/**
 * The quota of an embedded store: a write is refused only if the current values would not fit with it. History does not count, because
 * `QuotaCompaction` removes it. The check comes before the log and raises no alarm, so nothing has to be undone when there is room again.
 */
export class QuotaGate {
  readonly #member: QuotaGatePort;
  readonly #wake: () => void;
  /** At least the cost of the admitted writes that are not applied yet. */
  #admittedBytes = 0;
  /** The state has been confirmed as current since the writes up to this one arrived. */
  #confirmedSequence = 0;
  #isConfirming = false;
  #liveBytesAtRefusal = Number.POSITIVE_INFINITY;

  constructor(member: QuotaGatePort, wake: () => void) {
    this.#member = member;
    this.#wake = wake;
  }

  /** True if a write was refused, and no room has been freed since. */
  get isFull(): boolean {
    return measureUsage(this.#member).liveBytes >= this.#liveBytesAtRefusal;
  }

  /** Decides on the oldest queued write. `hasWritesInFlight` is called only near the quota. */
  admit({ sequence, command }: Write, hasWritesInFlight: () => boolean): Admission {
    const member = this.#member;
    const costBytes = this.#growth(command, () => 0);
    if (costBytes === 0) return "propose";
    // The leader is about to clear an alarm that it found in the data.
    if (member.isLeader && listQuotaAlarms(member).length > 0) return "wait";
    const { liveBytes } = measureUsage(member);
    if (liveBytes < this.#liveBytesAtRefusal) this.#liveBytesAtRefusal = Number.POSITIVE_INFINITY;
    const roomBytes = member.parts.config.quotaBytes - liveBytes;
    if (this.#admittedBytes + costBytes < roomBytes) {
      this.#admittedBytes += costBytes;
      return "propose";
    }
    // Only their outcome shows how much the earlier writes have added: an overwrite may add nothing.
    if (hasWritesInFlight()) return "wait";
    this.#admittedBytes = 0;
    if (costBytes < roomBytes || this.#growth(command, (key) => this.#storedBytes(key)) < Math.max(1, roomBytes)) {
      this.#admittedBytes = costBytes;
      return "propose";
    }
    if (sequence > this.#confirmedSequence) return this.#confirm();
    this.#liveBytesAtRefusal = liveBytes;
    return "refuse";
  }

  /** This member may not have applied a deletion that another one has acknowledged, so a refusal needs a linearizable read. */
  #confirm(): Admission {
    if (this.#isConfirming) return "wait";
    this.#isConfirming = true;
    const { lastSequence } = this.#member.waiters;
    const end = (confirmedSequence: number): void => {
      this.#confirmedSequence = confirmedSequence;
      this.#isConfirming = false;
      this.#wake();
    };
    this.#member.readable({}).tell({ done: () => end(lastSequence), failed: () => end(this.#confirmedSequence) });
    return "wait";
  }

  /** Returns the most that the command can add to the live data, if a put replaces `replacedBytes` of its key. */
  #growth(command: LogCommand | RequestOp, replacedBytes: (key: Bytes) => number): number {
    switch (command.kind) {
      case "put":
        // A put that keeps the value cannot create a key.
        return command.ignoreValue ? 0 : this.#recordBytes(command) - replacedBytes(command.key);
      case "txn": {
        const sumOf = (ops: readonly RequestOp[]): number =>
          ops.reduce((sum, op) => sum + this.#growth(op, replacedBytes), -freedBytes(ops, replacedBytes));
        return Math.max(sumOf(command.success), sumOf(command.failure));
      }
      case "leaseGrant":
        return mvccLimits.LEASE_OVERHEAD_BYTES + extraRecordBytes(this.#member);
      default:
        return 0;
    }
  }

  #recordBytes({ key, value }: { readonly key: Bytes; readonly value: Bytes }): number {
    return key.length + value.length + mvccLimits.RECORD_OVERHEAD_BYTES + extraRecordBytes(this.#member);
  }

  #storedBytes(key: Bytes): number {
    const bytes = this.#member.mvcc.keyBytes(key);
    return bytes === 0 ? 0 : bytes + extraRecordBytes(this.#member);
  }
}
