import type { MemberId } from "../../../../lib/base/index.ts";
import type { Clock } from "../../../../lib/host/index.ts";
import { CallKind, type SnapshotAnswer, type SnapshotChunkInit } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { BackendSnapshot } from "../../../backend/types.ts";
import { Pace, QUEUEING_SHARE } from "../../../raft/index.ts";
import { type Peers, SNAPSHOT_CHUNK_BYTES, SNAPSHOT_WINDOW_CHUNKS } from "../../peer/index.ts";
import { SNAPSHOT_BYTES_PER_MS_MIN, SNAPSHOT_CHUNK_MS_MAX, SNAPSHOT_RESENDS_MAX, SNAPSHOT_WINDOW_BYTES_MIN } from "../limits.ts";
import type { MemberConfig } from "../options.ts";
import { deriveTimeouts } from "../timeouts.ts";
import { splitIntoChunks } from "./snapshot-chunks.ts";

export interface TransferOptions {
  readonly peers: Pick<Peers, "sendSnapshotChunk" | "call">;
  readonly clock: Clock;
  readonly config: Pick<MemberConfig, "electionMs">;
  /** The maximum size of a chunk. */
  readonly chunkBytes: number;
}

interface SentChunk {
  readonly chunk: SnapshotChunkInit;
  readonly bytes: number;
  readonly bytesInFlight: number;
  readonly sentAt: number;
}

/**
 * Sends one snapshot to one member, as a stream of chunks that the receiver acknowledges.
 *
 * A missing acknowledgement may only mean a slow link, so a timeout does not trigger a resend. The sender first finds out the cause:
 * - Were chunks lost? It sends an echo: an empty chunk, which queues behind the real ones. When the receiver responds to the echo, any
 *   chunk that is still unacknowledged must have been lost, and is resent.
 * - Is the receiver dead? It sends a ping. Unlike an echo, a ping gets a response even while the receiver is installing the snapshot.
 *
 * The transfer fails if the receiver refuses the snapshot, stays silent for too long, or accepts none of the resent chunks.
 */
export class SnapshotTransfer {
  readonly #options: TransferOptions;
  readonly #to: MemberId;
  readonly #allocateStreamId: () => number;
  readonly #streamId: number;

  /** Limits the unacknowledged bytes, as in TCP. */
  readonly #congestionWindow: Pace;
  readonly #unacknowledged: SentChunk[] = [];
  #bytesInFlight = 0;

  /** The stream IDs of the echoes that were sent since the last acknowledgement or resend. */
  readonly #pendingEchoes = new Set<number>();
  #resends = 0;
  /** When a chunk was last acknowledged. */
  #lastProgressMs: number;
  #lastPingResponseMs: number;

  #failure: string | undefined;
  #isDone = false;
  /** Ends the current `#waitForResponse`. */
  #wake = (): void => {};
  /** True if the receiver has rejected the snapshot, for example because its disk is too full. */
  isRefused = false;

  constructor(options: TransferOptions, to: MemberId, allocateStreamId: () => number) {
    this.#options = options;
    this.#to = to;
    this.#allocateStreamId = allocateStreamId;
    this.#streamId = allocateStreamId();
    const bytesMax = SNAPSHOT_CHUNK_BYTES * SNAPSHOT_WINDOW_CHUNKS;
    this.#congestionWindow = new Pace({
      bytesMin: SNAPSHOT_WINDOW_BYTES_MIN,
      bytesMax,
      // Raft heartbeats wait behind queued chunks, so the queueing delay is limited to a fraction of the election timeout.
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
      this.#unacknowledged.push({ chunk, bytes, bytesInFlight: this.#bytesInFlight + bytes, sentAt: clock.monotonicMs() });
      this.#bytesInFlight += bytes;
      peers.sendSnapshotChunk(this.#to, chunk);
      while (this.#bytesInFlight >= this.#congestionWindow.bytes) await this.#waitForResponse();
    }
    while (!this.#isDone) await this.#waitForResponse();
  }

  /** Handles the receiver's response to a chunk or an echo. Responses for other streams are ignored. */
  onAnswer(response: SnapshotAnswer): void {
    const isEcho = this.#pendingEchoes.has(response.stream);
    if (!isEcho && response.stream !== this.#streamId) return;

    if (isEcho) this.#resend();
    else if (response.refused !== "") this.#onRefused(response.refused);
    else this.#onAcknowledged(response.taken, response.done);
    this.#wake();
  }

  #onRefused(reason: string): void {
    this.#failure = reason;
    this.isRefused = true;
  }

  /** Acknowledgements are cumulative. */
  #onAcknowledged(acceptedChunkCount: number, isDone: boolean): void {
    const now = this.#options.clock.monotonicMs();
    this.#isDone ||= isDone;
    for (;;) {
      const oldest = this.#unacknowledged[0];
      if (oldest === undefined || (oldest.chunk.sequence ?? 0) >= acceptedChunkCount) return;
      this.#unacknowledged.shift();
      this.#congestionWindow.acknowledged(oldest, now);
      this.#bytesInFlight -= oldest.bytes;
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
    const now = this.#options.clock.monotonicMs();
    if (this.#isStalled(now)) this.#failure = "no answer";

    // If the link stays down for long, the receiver has probably exited and lost the chunks that it had.
    const isLinkUp = this.#sendEcho();
    const peerTimeoutMs = deriveTimeouts(this.#options.config).answerMs;
    if (!isLinkUp && this.#silenceMs(now) > peerTimeoutMs) this.#failure ??= "the link is down";

    this.#sendPing();
  }

  #isStalled(now: number): boolean {
    // Allow for the time that the unacknowledged bytes need on the slowest supported link.
    const transmissionMs = this.#bytesInFlight / SNAPSHOT_BYTES_PER_MS_MIN;
    const timeoutMs = deriveTimeouts(this.#options.config).snapshotStallMs + transmissionMs;
    if (this.#silenceMs(now) > timeoutMs) return true;
    // A receiver that still responds to pings gets extra time, because it acknowledges the last chunk only after installing the snapshot.
    return now - this.#lastProgressMs > timeoutMs + SNAPSHOT_CHUNK_MS_MAX;
  }

  #silenceMs(now: number): number {
    return now - Math.max(this.#lastPingResponseMs, this.#lastProgressMs);
  }

  /** Each echo has its own stream ID, by which its response is recognized. Returns false if it could not be sent. */
  #sendEcho(): boolean {
    const stream = this.#allocateStreamId();
    this.#pendingEchoes.add(stream);
    // The sequence number is 1, because 0 stands for the beginning of a new transfer.
    return this.#options.peers.sendSnapshotChunk(this.#to, { stream, sequence: 1 });
  }

  #sendPing(): void {
    const { peers, clock } = this.#options;
    void peers.call(this.#to, { kind: CallKind.NONE }).then((response) => {
      if (response !== "unreachable") this.#lastPingResponseMs = clock.monotonicMs();
    });
  }
}
