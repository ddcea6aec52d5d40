import { type Bytes, crc32c, fromLatin1 } from "../../../../lib/base/index.ts";
import { MemberState } from "../../../../lib/wire/gen/trimast-command.ts";
import type { SnapshotChunkInit } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { BackendSnapshot } from "../../../backend/types.ts";

// Splits a backend snapshot into checksummed chunks, which the leader sends to a lagging follower.

/**
 * Yields chunks of about `chunkBytes`, each with its records as parallel arrays of keys and values. The first chunk also carries the
 * snapshot's metadata (`head`), and the last one a checksum of the whole snapshot (`total`). `stream` is the ID of the transfer.
 */
export async function* splitIntoChunks(
  snapshot: BackendSnapshot,
  { stream, sizeBytes }: { readonly stream: number; readonly sizeBytes: number },
  chunkBytes: () => number,
): AsyncGenerator<SnapshotChunkInit> {
  const { appliedIndex, appliedTerm, state } = snapshot.meta;
  const head = { index: appliedIndex, term: appliedTerm, state: MemberState.from(state), sizeBytes };
  let sequence = 0;
  let totalChecksum = 0;
  let keys: Bytes[] = [];
  let values: Bytes[] = [];
  let bytes = 0;
  const finishChunk = (last: boolean): SnapshotChunkInit => {
    const checksum = computeChunkChecksum(keys, values);
    totalChecksum = chainChecksum(totalChecksum, checksum);
    const chunk = {
      stream,
      sequence,
      head: sequence === 0 ? head : undefined,
      key: keys,
      value: values,
      checksum,
      last,
      total: last ? totalChecksum : 0,
    };
    sequence++;
    keys = [];
    values = [];
    bytes = 0;
    return chunk;
  };
  for await (const pairs of snapshot.pairs()) {
    for (const [k, v] of pairs) {
      keys.push(fromLatin1(k));
      values.push(v);
      bytes += k.length + v.length;
      if (bytes >= chunkBytes()) yield finishChunk(false);
    }
  }
  yield finishChunk(true);
}

/**
 * Returns the CRC-32C of each key followed by its value. The follower also calls this on chunks that it has not validated yet, so a value
 * may be missing. The key then stands in for the value, so that the function does not throw.
 */
export function computeChunkChecksum(keys: readonly Bytes[], values: readonly Bytes[]): number {
  let crc = 0;
  for (let i = 0; i < keys.length; i++) crc = crc32c(values[i] ?? (keys[i] as Bytes), crc32c(keys[i] as Bytes, crc));
  return crc;
}

/** Adds a chunk's checksum, as four little-endian bytes, to the running checksum of the whole snapshot. */
export function chainChecksum(total: number, checksum: number): number {
  return crc32c(Uint8Array.of(checksum & 255, (checksum >>> 8) & 255, (checksum >>> 16) & 255, checksum >>> 24), total);
}
