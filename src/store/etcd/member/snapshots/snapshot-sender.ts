import { Bug, hexId, type MemberId } from "../../../../lib/base/index.ts";
import type { Log } from "../../../../lib/host/index.ts";
import type { SnapshotAnswer } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { Backend, BackendSnapshot } from "../../../backend/types.ts";
import { Backoff } from "../backoff.ts";
import { SNAPSHOT_BACKOFF } from "../limits.ts";
import { SnapshotTransfer, type TransferOptions } from "./snapshot-transfer.ts";

export interface SenderOptions extends TransferOptions {
  readonly backend: Pick<Backend, "snapshot" | "sizeBytes">;
  /**
   * Returns the total size of the stored keys and values. The backend's files may be smaller because of compression, or larger
   * because LevelDB has not compacted them yet.
   */
  readonly recordBytes: () => number;
  readonly log: Log;
  readonly onFatalError: (error: unknown) => void;
}

/**
 * Streams snapshots to members that are too far behind for the log. The leader keeps applying entries meanwhile,
 * because it reads from a pinned checkpoint.
 */
export class SnapshotSender {
  readonly #options: SenderOptions;
  readonly #transfers = new Map<MemberId, SnapshotTransfer>();
  readonly #backoffs = new Map<MemberId, Backoff>();
  #nextStreamId: number;

  constructor(options: SenderOptions) {
    this.#options = options;
    // Stream IDs start from the time, so that they do not repeat after a restart.
    this.#nextStreamId = Math.floor(options.clock.wallMs()) * 1_000;
  }

  /** The number of transfers in progress. */
  get inFlight(): number {
    return this.#transfers.size;
  }

  /** True while a snapshot is being sent to the member, and during the backoff after it has rejected one. */
  isPaused(to: MemberId): boolean {
    return this.#transfers.has(to) || (this.#backoffs.get(to)?.remainingMs ?? 0) > 0;
  }

  /** Resolves when the member has received the whole snapshot, or the transfer has failed. Never rejects. */
  async send(to: MemberId): Promise<"received" | "failed"> {
    if (this.#transfers.has(to)) return "failed";
    const { backend, recordBytes, clock, log, onFatalError } = this.#options;
    const transfer = new SnapshotTransfer(this.#options, to, () => this.#nextStreamId++);
    this.#transfers.set(to, transfer);
    let snapshot: BackendSnapshot | undefined;
    try {
      snapshot = await backend.snapshot();
      // The receiver checks that it has enough disk space for this estimate of the snapshot's size. Either value can be too high,
      // so use the smaller one.
      await transfer.run(snapshot, Math.min(recordBytes(), await backend.sizeBytes()));
      this.#backoffs.delete(to);
      return "received";
    } catch (error) {
      if (transfer.isRefused) {
        const backoff = this.#backoffs.get(to) ?? new Backoff(clock, SNAPSHOT_BACKOFF);
        this.#backoffs.set(to, backoff);
        backoff.recordFailure();
      }
      // Only a bug is fatal here. The backend has already reported any corruption or disk error.
      if (error instanceof Bug) onFatalError(error);
      log.warn("cannot send a snapshot", { to: hexId(to), why: error instanceof Error ? error.message : String(error) });
      return "failed";
    } finally {
      this.#transfers.delete(to);
      await snapshot?.release();
    }
  }

  /** Handles a member's response to a chunk. */
  onAnswer(from: MemberId, response: SnapshotAnswer): void {
    this.#transfers.get(from)?.onAnswer(response);
  }
}
