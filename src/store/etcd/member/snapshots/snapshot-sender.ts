import { Bug, hexId, type MemberId } from "../../../../lib/base/index.js";
import type { Clock, Log } from "../../../../lib/host/index.js";
import { CallKind, type SnapshotAnswer, type SnapshotChunkInit } from "../../../../lib/wire/gen/trimast-peer.js";
import type { Backend, BackendSnapshot } from "../../../backend/types.js";
import { Pace, QUEUEING_SHARE } from "../../../raft/index.js";
import { type Peers, SNAPSHOT_CHUNK_BYTES, SNAPSHOT_WINDOW_CHUNKS } from "../../peer/index.js";
import { Backoff } from "../backoff.js";
import {
  SNAPSHOT_BACKOFF,
  SNAPSHOT_BYTES_PER_MS_MIN,
  SNAPSHOT_CHUNK_MS_MAX,
  SNAPSHOT_RESENDS_MAX,
  SNAPSHOT_WINDOW_BYTES_MIN,
} from "../limits.js";
import type { MemberConfig } from "../options.js";
import { deriveTimeouts } from "../timeouts.js";
import { splitIntoChunks } from "./snapshot-chunks.js";

export interface SenderOptions {
  readonly backend: Pick<Backend, "snapshot" | "sizeBytes">;
  /**
   * Returns the total size of the stored keys and values. The backend's files may be smaller because of compression, or larger
   * because LevelDB has not compacted them yet.
   */
  readonly recordBytes: () => number;
  readonly peers: Pick<Peers, "sendSnapshotChunk" | "call">;
  readonly clock: Clock;
  readonly log: Log;
  readonly config: Pick<MemberConfig, "electionMs">;
  /** The maximum size of a chunk. */
  readonly chunkBytes: number;
  /** Reports an error from which this member cannot recover. */
  readonly fatal: (error: unknown) => void;
}

/**
 * Streams snapshots to members that are too far behind for the log. The leader keeps applying entries meanwhile,
 * because it reads from a pinned checkpoint.
 */
export class SnapshotSender {
  readonly #options: SenderOptions;
  readonly #transfers = new Map<MemberId, Transfer>();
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
    const { backend, recordBytes, clock, log, fatal } = this.#options;
    const transfer = new Transfer(this.#options, to, () => this.#nextStreamId++);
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
      if (error instanceof Bug) fatal(error);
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

interface SentChunk {
  readonly chunk: SnapshotChunkInit;
  readonly bytes: number;
  readonly sentAt: number;
}

/**
 * One snapshot transfer. A missing response may only mean a slow link, so it never triggers a resend. An "echo" is sent
 * instead: an empty chunk with an unused stream ID, to which the receiver merely responds. Links preserve order, so any
 * chunk that is still unacknowledged when the echo returns was lost.
 */
class Transfer {
  readonly #options: SenderOptions;
  readonly #to: MemberId;
  readonly #allocateStreamId: () => number;
  readonly #streamId: number;
  /** Limits the unacknowledged bytes, as in TCP. `Pace` adjusts the limit (`bytes`) according to how quickly chunks are acknowledged. */
  readonly #congestionWindow: Pace;
  readonly #unacknowledged: SentChunk[] = [];
  #bytesInFlight = 0;
  /** The stream IDs of the echoes that were sent since the last acknowledgement or resend. */
  readonly #pendingEchoes = new Set<number>();
  #resends = 0;
  #lastProgressMs: number;
  #lastPingResponseMs: number;
  #failure: string | undefined;
  #isDone = false;
  #wake = (): void => {};
  /** True if the receiver has rejected the snapshot, for example because its disk is too full. */
  isRefused = false;

  constructor(options: SenderOptions, to: MemberId, allocateStreamId: () => number) {
    this.#options = options;
    this.#to = to;
    this.#allocateStreamId = allocateStreamId;
    this.#streamId = allocateStreamId();
    const bytesMax = SNAPSHOT_CHUNK_BYTES * SNAPSHOT_WINDOW_CHUNKS;
    this.#congestionWindow = new Pace({
      bytesMin: SNAPSHOT_WINDOW_BYTES_MIN,
      bytesMax,
      // The maximum queueing delay, in milliseconds. Raft heartbeats wait behind queued chunks on the same connection, so the delay
      // is limited to a fraction of the election timeout.
      queueingMax: options.config.electionMs * QUEUEING_SHARE,
    });
    this.#lastProgressMs = options.clock.monotonicMs();
    this.#lastPingResponseMs = this.#lastProgressMs;
  }

  async run(snapshot: BackendSnapshot, sizeBytes: number): Promise<void> {
    const { peers, clock, chunkBytes } = this.#options;
    const nextChunkBytes = (): number => Math.min(chunkBytes, this.#congestionWindow.bytes / SNAPSHOT_WINDOW_CHUNKS);
    for await (const chunk of splitIntoChunks(snapshot, { stream: this.#streamId, sizeBytes }, nextChunkBytes)) {
      const bytes = [...(chunk.key ?? []), ...(chunk.value ?? [])].reduce((sum, part) => sum + part.length, 0);
      this.#unacknowledged.push({ chunk, bytes, sentAt: clock.monotonicMs() });
      this.#bytesInFlight += bytes;
      peers.sendSnapshotChunk(this.#to, chunk);
      while (this.#bytesInFlight >= this.#congestionWindow.bytes) await this.#waitForResponse();
    }
    while (!this.#isDone) await this.#waitForResponse();
  }

  onAnswer(response: SnapshotAnswer): void {
    // `refused` holds the receiver's reason for rejecting the snapshot, and is empty otherwise.
    const isRefusal = response.refused !== "";
    if (this.#pendingEchoes.has(response.stream)) this.#resend();
    else if (response.stream !== this.#streamId) return;
    else if (isRefusal) this.#onRefused(response);
    else this.#onAcknowledged(response);
    this.#wake();
  }

  #onRefused({ refused }: SnapshotAnswer): void {
    this.#failure = refused;
    this.isRefused = true;
  }

  /** Acknowledgements are cumulative: `taken` is the number of chunks that the receiver has accepted so far. */
  #onAcknowledged({ taken: acceptedChunks, done }: SnapshotAnswer): void {
    const now = this.#options.clock.monotonicMs();
    this.#isDone ||= done;
    for (
      let first = this.#unacknowledged[0];
      first !== undefined && (first.chunk.sequence ?? 0) < acceptedChunks;
      first = this.#unacknowledged[0]
    ) {
      this.#unacknowledged.shift();
      this.#congestionWindow.acknowledged({ ...first, bytesInFlight: this.#bytesInFlight }, now);
      this.#bytesInFlight -= first.bytes;
      this.#pendingEchoes.clear();
      this.#resends = 0;
      this.#lastProgressMs = now;
    }
  }

  /** Resends are limited, because a restarted receiver responds to every echo but accepts no chunk. */
  #resend(): void {
    this.#pendingEchoes.clear();
    this.#resends++;
    if (this.#resends > SNAPSHOT_RESENDS_MAX) this.#failure = "the receiver has lost the stream";
    else for (const { chunk } of this.#unacknowledged) this.#options.peers.sendSnapshotChunk(this.#to, chunk);
  }

  /** Waits for the next response, or for an election timeout. Rejects if the transfer has failed. */
  async #waitForResponse(): Promise<void> {
    if (this.#failure !== undefined) throw new Error(this.#failure);
    const { clock, config } = this.#options;
    await new Promise<void>((resolve) => {
      const timer = clock.after(config.electionMs, () => {
        this.#onResponseTimeout();
        resolve();
      });
      this.#wake = () => {
        timer.cancel();
        resolve();
      };
    });
  }

  #onResponseTimeout(): void {
    const { peers, clock, config } = this.#options;
    const now = clock.monotonicMs();
    const stallTimeoutMs = deriveTimeouts(config).snapshotStallMs + this.#bytesInFlight / SNAPSHOT_BYTES_PER_MS_MIN;
    // A receiver that still responds to pings gets an extra SNAPSHOT_CHUNK_MS_MAX to acknowledge a chunk.
    const isUnresponsive = now - Math.max(this.#lastPingResponseMs, this.#lastProgressMs) > stallTimeoutMs;
    if (isUnresponsive || now - this.#lastProgressMs > stallTimeoutMs + SNAPSHOT_CHUNK_MS_MAX) this.#failure = "no answer";
    const stream = this.#allocateStreamId();
    this.#pendingEchoes.add(stream);
    // Send an echo. Its sequence number is not 0, because only chunk 0 can begin a new transfer.
    if (!peers.sendSnapshotChunk(this.#to, { stream, sequence: 1 })) this.#failure ??= this.#linkFailureReason(now);
    // Also ping the receiver with an empty call. The echo has to wait while a snapshot is being installed, but the receiver
    // responds to a ping immediately.
    void peers.call(this.#to, { kind: CallKind.NONE }).then((response) => {
      if (response !== "unreachable") this.#lastPingResponseMs = clock.monotonicMs();
    });
  }

  /**
   * Decides whether to give up after an echo could not be sent. Returns undefined while the connection has been down only briefly.
   * If it stays down for longer than the timeout of a peer call, the receiver has probably exited and lost the chunks that it had.
   */
  #linkFailureReason(now: number): string | undefined {
    const peerCallTimeoutMs = deriveTimeouts(this.#options.config).answerMs;
    return now - Math.max(this.#lastPingResponseMs, this.#lastProgressMs) > peerCallTimeoutMs ? "the link is down" : undefined;
  }
}
