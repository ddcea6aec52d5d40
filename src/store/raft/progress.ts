import { type Index, index, type MemberId } from "../../lib/base/index.ts";
import { QUEUEING_SHARE } from "./limits.ts";
import { type AcknowledgedMessage, Pace } from "./pace.ts";
import type { Progress, RaftConfig, RaftLimits } from "./types.ts";

/** Appends sent to one follower and not acknowledged: the last index of each, oldest first, and their bytes. */
export class Window {
  readonly #appends: (AcknowledgedMessage & { readonly last: Index })[] = [];
  #head = 0;
  #bytes = 0;

  get count(): number {
    return this.#appends.length - this.#head;
  }

  isFull(limits: RaftLimits, pace: Pace): boolean {
    return this.count >= limits.inflightAppendsMax || (this.#bytes >= pace.bytes && this.count > 0);
  }

  add(last: Index, bytes: number, now: number): void {
    this.#bytes += bytes;
    this.#appends.push({ last, bytes, bytesInFlight: this.#bytes, sentAt: now });
  }

  /** Acknowledging `match` acknowledges all earlier appends too. Returns the newest of them. */
  freeTo(match: Index): AcknowledgedMessage | undefined {
    let newest: AcknowledgedMessage | undefined;
    for (let append = this.#appends[this.#head]; append !== undefined && append.last <= match; append = this.#appends[++this.#head]) {
      this.#bytes -= append.bytes;
      newest = append;
    }
    if (this.#head === this.#appends.length || this.#head >= 256) {
      this.#appends.splice(0, this.#head);
      this.#head = 0;
    }
    return newest;
  }
}

/** The leader's view of a follower's log. `match` is acknowledged, everything else is an estimate. */
export type PeerProgress =
  /**
   * Searching for the last common entry, one append at a time. `sent` blocks the next one until an answer, or a heartbeat's answer,
   * arrives.
   */
  | { readonly kind: "probe"; match: Index; next: Index; sent: boolean }
  /** The logs match: appends are sent without waiting for answers, as far as the window allows. */
  | { readonly kind: "replicate"; match: Index; next: Index; readonly window: Window }
  /**
   * The follower needs entries that are compacted: nothing is sent until the snapshot arrived or failed, or the follower acknowledges a
   * later index.
   */
  | { readonly kind: "snapshot"; match: Index; readonly pending: Index };

export interface Peer {
  readonly id: MemberId;
  progress: PeerProgress;
  pace: Pace;
  /** The highest `match` that had to be lowered; 0 if none was. */
  retracted: Index;
  /** Tick of the peer's last answer; minus infinity before the first. */
  heardAt: number;
  /** Newest heartbeat round that the peer answered. */
  round: number;
  /** Highest commit index that was sent to the peer and that its log reaches. */
  toldCommit: Index;
  /**
   * Set while a removed leader resigns: an answer to this round, or a later one, proves that the peer knows of the commit. 0 until it was
   * sent.
   */
  toldInRound: number;
  /** Set by a timed heartbeat: its answer may trigger one more append, in case the last one was lost. */
  nudge: boolean;
  /** An append is due at the end of the step, even if it is empty. */
  askAgain: boolean;
}

export const paceOf = ({ limits: { inflightBytesMax: bytesMax, inflightBytesMin = bytesMax }, electionTicks }: RaftConfig): Pace =>
  new Pace({ bytesMin: Math.min(inflightBytesMin, bytesMax), bytesMax, queueingMax: electionTicks * QUEUEING_SHARE });

export function newPeer(config: RaftConfig, id: MemberId, last: Index, heardAt: number): Peer {
  const progress = probeFrom(index(0), index(last + 1));
  return {
    id,
    progress,
    pace: paceOf(config),
    retracted: index(0),
    heardAt,
    round: 0,
    toldCommit: index(0),
    toldInRound: 0,
    nudge: false,
    askAgain: false,
  };
}

export function probeFrom(match: Index, next: Index): PeerProgress {
  return { kind: "probe", match, next: next > match ? next : index(match + 1), sent: false };
}

export function replicateFrom(match: Index): PeerProgress {
  return { kind: "replicate", match, next: index(match + 1), window: new Window() };
}

/** A message was dropped, so the follower would reject the next ones: probe again from the last acknowledged index. */
export function onUnreachable(progress: PeerProgress): PeerProgress {
  return progress.kind === "replicate" ? probeFrom(progress.match, index(progress.match + 1)) : progress;
}

/** Returns "stale" when the rejection is outdated. */
export function onRejected(progress: PeerProgress, rejected: Index, retryFrom: Index): PeerProgress | "stale" {
  switch (progress.kind) {
    case "snapshot":
      return "stale";
    case "replicate":
      // Everything up to `match` was acknowledged after this rejection was sent.
      return rejected <= progress.match ? "stale" : probeFrom(progress.match, index(progress.match + 1));
    case "probe": {
      if (rejected !== progress.next - 1) return "stale";
      const next = index(Math.max(1, Math.min(rejected, retryFrom + 1)));
      // The follower rejects an entry that it acknowledged, so it lost its log. Lowering `match` is always safe, and lets it catch up.
      return probeFrom(index(Math.min(progress.match, next - 1)), next);
    }
  }
}

export function describeProgress(peer: Peer, recentlyActive: boolean): Progress & { readonly recentlyActive: boolean } {
  const { progress: p } = peer;
  switch (p.kind) {
    case "probe":
      return { kind: "probe", match: p.match, next: p.next, recentlyActive };
    case "replicate":
      return { kind: "replicate", match: p.match, next: p.next, inflight: p.window.count, recentlyActive };
    case "snapshot":
      return { kind: "snapshot", match: p.match, pending: p.pending, recentlyActive };
  }
}
