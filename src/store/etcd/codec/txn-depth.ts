import { Reader } from "../../../lib/wire/index.ts";
import { TXN_DEPTH_MAX } from "../api/index.ts";

// A protobuf tag is `(field number << 3) | wire type`, and embedded messages have wire type 2.
/** The tags of TxnRequest.success (field 2) and TxnRequest.failure (field 3). */
const BRANCH_TAGS: readonly number[] = [18, 26];
/** The tag of RequestOp.request_txn (field 4). */
const NESTED_TAGS: readonly number[] = [34];
/** Each nesting level takes at least two tags and two lengths. */
const LEVEL_BYTES_MIN = 4;

/**
 * Whether the TxnRequest that `reader` is about to read nests deeper than TXN_DEPTH_MAX. Call this first, because the generated decoder
 * recurses without a limit. Does not advance `reader`. Throws RangeError for a malformed message.
 */
export function nestsTooDeeply({ buf, pos, len }: Reader): boolean {
  if (len - pos < TXN_DEPTH_MAX * LEVEL_BYTES_MIN) return false;
  return exceedsDepth(Reader.create(buf.subarray(pos, len)), len - pos, 0);
}

/** Scans the message that ends at `end`. Transactions are at even depths, and their operations at odd ones. */
function exceedsDepth(reader: Reader, end: number, depth: number): boolean {
  if (depth >= 2 * TXN_DEPTH_MAX) return true;
  const childTags = depth % 2 === 0 ? BRANCH_TAGS : NESTED_TAGS;
  while (reader.pos < end) {
    const tag = reader.uint32();
    const wireType = tag & 7;
    if (childTags.includes(tag)) {
      const childLength = reader.uint32();
      if (exceedsDepth(reader, reader.pos + childLength, depth + 1)) return true;
    } else {
      reader.skipType(wireType);
    }
  }
  return false;
}
