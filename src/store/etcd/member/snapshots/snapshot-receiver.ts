import { Bug, type Bytes, index, latin1, term } from "../../../../lib/base/index.ts";
import type { Disk, Log } from "../../../../lib/host/index.ts";
import { MemberState } from "../../../../lib/wire/gen/trimast-command.ts";
import type { SnapshotAnswerInit, SnapshotChunk } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { Backend, Replacement } from "../../../backend/types.ts";
import type { SnapshotMeta } from "../../../raft/types.ts";
import type { Backoff } from "../backoff.ts";
import { FREE_DISK_BYTES_MIN } from "../limits.ts";
import { ClusterMembers } from "../membership/membership.ts";
import type { OnRule } from "../rules.ts";
import { chainChecksum, computeChunkChecksum } from "./snapshot-chunks.ts";

/** A snapshot that was received completely. */
export interface ReceivedSnapshot {
  readonly meta: SnapshotMeta;
  /** The encoded `MemberState`, which includes the member list. */
  readonly state: Bytes;
  /** A new database with the snapshot's keys. Committing it replaces the member's current database. */
  readonly replacement: Replacement;
}

interface IncomingSnapshot {
  /** All chunks of one transfer carry the same stream ID. */
  readonly streamId: number;
  readonly replacement: Replacement;
  readonly meta: SnapshotMeta;
  readonly state: Bytes;
  nextSequence: number;
  totalChecksum: number;
  receivedBytes: number;
}

export interface ReceiverOptions {
  readonly backend: Pick<Backend, "beginReplace">;
  readonly disk: Pick<Disk, "freeBytes">;
  readonly log: Log;
  /**
   * Delays the next transfer after a failure. It is shared with the code that repairs a damaged database, because a snapshot that is
   * installed and then found damaged also counts as a failure.
   */
  readonly backoff: Backoff;
  /** A test hook. It is called with the name of a rare code path, so that simulations can check that they have reached it. */
  readonly onRule: OnRule;
  /** Hands a complete snapshot to Raft. Resolves with false if it is no longer needed. */
  readonly install: (snapshot: ReceivedSnapshot) => Promise<boolean>;
  readonly onFatalError: (error: unknown) => void;
}

/** Returns the disk space to keep free for the WAL while a snapshot is stored next to the old database. Small snapshots need less. */
const requiredHeadroomBytes = (snapshotBytes: number): number => Math.min(snapshotBytes, FREE_DISK_BYTES_MIN);
const toMegabytes = (bytes: number): number => Math.ceil(bytes / 1e6);

/**
 * Receives a snapshot from the leader, one chunk at a time and in order. The response to each chunk either tells how many chunks have
 * been taken so far, or refuses the snapshot with a reason, which aborts the transfer. After an interruption, the leader can thus resume
 * the same stream with the next chunk.
 */
export class SnapshotReceiver {
  readonly #options: ReceiverOptions;
  #current: IncomingSnapshot | undefined;
  #lackOfRoom: string | undefined;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(options: ReceiverOptions) {
    this.#options = options;
  }

  get isReceiving(): boolean {
    return this.#current !== undefined;
  }

  /** The reason why the last snapshot was refused, if it did not fit on the disk. */
  get lackOfRoom(): string | undefined {
    return this.#lackOfRoom;
  }

  receiveChunk(chunk: SnapshotChunk): Promise<SnapshotAnswerInit> {
    const result = this.#queue.then(() => this.#processChunk(chunk)).catch((error: unknown) => this.#failTransfer(chunk, error));
    this.#queue = result;
    return result;
  }

  /** Discards the chunks received so far. Resolves when no chunk is being handled. */
  async abandon(): Promise<void> {
    this.#queue = this.#queue.then(() => this.#discard());
    await this.#queue;
  }

  /** Aborts the transfer after an error. The partly written database is discarded, so the next transfer starts from the beginning. */
  async #failTransfer({ stream, sequence }: SnapshotChunk, error: unknown): Promise<SnapshotAnswerInit> {
    if (error instanceof Bug) this.#options.onFatalError(error);
    this.#options.log.warn("cannot receive a snapshot", { why: String(error) });
    const hadTransferBegun = sequence > 0;
    if (hadTransferBegun) this.#options.backoff.recordFailure();
    await this.#discard();
    return { stream, refused: String(error) };
  }

  async #discard(): Promise<void> {
    const current = this.#current;
    this.#current = undefined;
    await current?.replacement.abandon().catch((error: unknown) => {
      this.#options.log.warn("cannot remove an incomplete snapshot", { why: String(error) });
    });
  }

  async #processChunk(chunk: SnapshotChunk): Promise<SnapshotAnswerInit> {
    const { stream } = chunk;
    if (computeChunkChecksum(chunk.key, chunk.value) !== chunk.checksum)
      return { stream, taken: this.#current?.nextSequence ?? 0, refused: "checksum mismatch" };

    const isNewTransfer = this.#current?.streamId !== stream;
    if (isNewTransfer) {
      // Only the first chunk, which has the snapshot's metadata, can begin a transfer.
      if (chunk.sequence !== 0 || !chunk.head?.state) return { stream, taken: 0 };
      await this.#discard();
      const refusalReason = this.#checkBackoff() ?? (await this.#checkSpaceForSnapshot(chunk.head.sizeBytes));
      if (refusalReason !== undefined) return { stream, refused: refusalReason };
      await this.#begin(chunk);
    }

    const current = this.#current;
    if (current === undefined) return { stream, taken: 0 };
    if (chunk.sequence !== current.nextSequence) return { stream, taken: current.nextSequence };

    await this.#assertFreeSpace(current);
    current.receivedBytes += chunk.value.reduce((sum, value) => sum + value.length, 0);
    await current.replacement.put(chunk.key.map((k, i) => [latin1(k), chunk.value[i] ?? new Uint8Array(0)] as const));
    current.nextSequence++;
    current.totalChecksum = chainChecksum(current.totalChecksum, chunk.checksum);
    return chunk.last ? this.#finish(current, chunk) : { stream, taken: current.nextSequence };
  }

  /** Returns the reason for rejecting a snapshot if earlier failures require a delay. */
  #checkBackoff(): string | undefined {
    const { backoff, onRule } = this.#options;
    if (backoff.remainingMs === 0) return undefined;
    onRule?.("repairDelayed");
    return `recent snapshots could not be stored: check this member's disk. Retrying in ${Math.ceil(backoff.remainingMs / 1_000)} s`;
  }

  /** Returns the reason for rejecting a snapshot that would not fit on the disk. */
  async #checkSpaceForSnapshot(sizeBytes: number): Promise<string | undefined> {
    const { log, onRule } = this.#options;
    const missingBytes = sizeBytes + requiredHeadroomBytes(sizeBytes) - (await this.#freeBytes());
    const wasAlreadyLogged = this.#lackOfRoom !== undefined;
    this.#lackOfRoom = undefined;
    if (missingBytes <= 0) return undefined;
    onRule?.("snapshotWithoutRoom");
    const why = `the disk has no room for a snapshot of ${toMegabytes(sizeBytes)} MB: free ${toMegabytes(missingBytes)} MB more`;
    this.#lackOfRoom = why;
    if (!wasAlreadyLogged) log.warn("cannot receive a snapshot", { why });
    return why;
  }

  #freeBytes(): Promise<number> {
    return this.#options.disk.freeBytes().catch(() => Number.POSITIVE_INFINITY);
  }

  /** Checks the free space again, because the announced size is an estimate and other programs write to the disk too. */
  async #assertFreeSpace({ receivedBytes }: IncomingSnapshot): Promise<void> {
    const free = await this.#freeBytes();
    if (free >= requiredHeadroomBytes(receivedBytes)) return;
    throw new Error(
      `the disk has ${free} bytes left after receiving ${receivedBytes} bytes of the snapshot: free at least the size of the store`,
    );
  }

  async #begin(chunk: SnapshotChunk): Promise<void> {
    const head = chunk.head;
    if (!head?.state) return;
    const state = MemberState.bytes(head.state);
    const meta = { index: index(head.index), term: term(head.term), membership: ClusterMembers.decode(state).raftMembership() };
    const replacement = await this.#options.backend.beginReplace();
    this.#current = { streamId: chunk.stream, replacement, meta, state, nextSequence: 0, totalChecksum: 0, receivedBytes: 0 };
  }

  async #finish(current: IncomingSnapshot, lastChunk: SnapshotChunk): Promise<SnapshotAnswerInit> {
    this.#current = undefined;
    const { replacement, meta, state } = current;
    const { stream } = lastChunk;
    if (current.totalChecksum !== lastChunk.total) {
      await replacement.abandon();
      return { stream, taken: current.nextSequence, refused: "total checksum mismatch" };
    }
    const isInstalled = await this.#options.install({ meta, state, replacement });
    if (!isInstalled) await replacement.abandon();
    // Report success even if the snapshot was not installed: in that case the log has caught up in the meantime.
    return { stream, taken: current.nextSequence, done: true };
  }
}
