import { closeSync, openSync, readSync, writeSync } from "node:fs";
import type { FaultCounters, SharedCountersLocation } from "../../faults/injector/index.ts";

// An injected client fault may be limited to a number of hits (affected requests) across all masters (control-plane processes) on a
// machine. The masters count the hits in a shared file, in which each byte is one of the following markers.

/** The fault let a matching write pass, because it is set to trigger only after a number of writes. */
const SKIPPED_WRITE_MARKER = 0;
/** The fault hit the watches that were open when it was injected. Each master may write this, but it counts as one hit in total. */
const OPEN_WATCHES_MARKER = 1;
/** A master claims a hit by writing this value plus its index among the masters. */
const FIRST_MASTER_MARKER = 2;

const OWNER_ONLY = 0o600;
const READ_BYTES = 4_096;
/** An unlimited fault stays active after this many hits, but further hits are not counted. */
const COUNTED_HITS_MAX = 10_000_000;

/**
 * A file to which each master appends one byte per event. The kernel orders the appends, so all masters agree on which hits are within
 * the fault's limit. That needs neither a quorum nor a lock that a paused master could hold.
 *
 * For example, with a limit of one hit, m1 and m2 append their markers at the same time and read the file back. Both see that m2's marker
 * came first, so only m2 injects the fault.
 */
class FileCounters implements FaultCounters {
  readonly isShared = true;
  readonly #ownMarker: number;
  readonly #buffer = new Uint8Array(READ_BYTES);
  #fd: number | undefined;
  #offset = 0;
  #hits = 0;
  #skippedWrites = 0;
  #hasOpenWatches = false;
  /** The position of this master's latest claim among the claims of all masters. */
  #lastClaimPosition = 0;

  /** `file` is the path of the shared file, and `seat` is this master's zero-based index among the masters that share it. */
  constructor({ file, seat: masterIndex }: SharedCountersLocation) {
    this.#fd = openSync(file, "a+", OWNER_ONLY);
    this.#ownMarker = FIRST_MASTER_MARKER + masterIndex;
  }

  get hits(): number {
    this.#readNewMarkers();
    return this.#hits;
  }
  get skippedWrites(): number {
    this.#readNewMarkers();
    return this.#skippedWrites;
  }
  /** Counts a hit for this master, and returns true if it is among the first `max` hits on all masters. */
  claimHit(max: number): boolean {
    if (max === Number.POSITIVE_INFINITY && this.#hits >= COUNTED_HITS_MAX) return true;
    this.#append(this.#ownMarker);
    return this.#lastClaimPosition <= max;
  }
  /** Records that the fault hit the watches that were open when it was injected. */
  countHitOnOpenWatches(): void {
    this.#append(OPEN_WATCHES_MARKER);
  }
  countSkippedWrite(): void {
    this.#append(SKIPPED_WRITE_MARKER);
  }
  close(): void {
    if (this.#fd !== undefined) closeSync(this.#fd);
    this.#fd = undefined;
  }

  #append(marker: number): void {
    // After `close`, this master counts locally.
    if (this.#fd === undefined) return this.#count(marker);
    try {
      writeSync(this.#fd, Uint8Array.of(marker));
    } catch {
      // If the disk is full, this master counts locally.
      this.#count(marker);
    }
    this.#readNewMarkers();
  }
  #readNewMarkers(): void {
    for (let length = READ_BYTES; this.#fd !== undefined && length === READ_BYTES; this.#offset += length) {
      length = readSync(this.#fd, this.#buffer, 0, READ_BYTES, this.#offset);
      for (const marker of this.#buffer.subarray(0, length)) this.#count(marker);
    }
  }
  #count(marker: number): void {
    const isRepeatedOpenWatches = marker === OPEN_WATCHES_MARKER && this.#hasOpenWatches;
    if (marker === SKIPPED_WRITE_MARKER) this.#skippedWrites++;
    else if (!isRepeatedOpenWatches) this.#hits++;

    if (marker === OPEN_WATCHES_MARKER) this.#hasOpenWatches = true;
    if (marker === this.#ownMarker) this.#lastClaimPosition = this.#hits;
  }
}

export const openSharedCounters = (location: SharedCountersLocation): FaultCounters => new FileCounters(location);
