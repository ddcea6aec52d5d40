import { Packr } from "msgpackr";
import { type Bytes, NO_BYTES } from "../../lib/base/index.ts";
import { BLOCK_HEAD_BYTES, blockBytes, readBlock } from "./blocks.ts";
import { FORMAT_VERSION } from "./limits.ts";
import { type Recorded, recordOf, type Start } from "./records.ts";
import { isBounded } from "./scan.ts";

/** The file is no recording, or of a newer format. */
export class RecordingUnreadable extends Error {
  override readonly name = "RecordingUnreadable";
}

/** Reads up to so many bytes from there on; fewer at the end. */
export type ReadAt = (at: number, bytes: number) => Bytes;
/** How the records end: as they were written, within a block, or at one that is damaged. */
export type Ending = "whole" | "cut" | "damaged";

const PACKR = new Packr({ useRecords: false });

/** The records up to the first block that is not whole, one block in memory at a time. Returns why there are no more. */
export function* readRecording(read: ReadAt): Generator<Recorded, Ending> {
  let at = 0;
  let hasEnd = false;
  for (;;) {
    const block = nextBlock(read, at);
    if (block === "none") return at === 0 ? refuse("it is empty") : hasEnd ? "whole" : "cut";
    if (typeof block === "string") return at === 0 ? refuse("it does not begin as one") : block;
    const records = recordsIn(block.content);
    if (at === 0) checkStart(records?.[0]);
    if (records === undefined) return "damaged";
    for (const record of records) if (record !== "unknown") yield record;
    hasEnd = (records.at(-1) as Recorded | undefined)?.kind === "end";
    at += block.bytes;
  }
}

type Block = { readonly content: Bytes; readonly bytes: number };
function nextBlock(read: ReadAt, at: number): Block | "none" | "cut" | "damaged" {
  const head = read(at, BLOCK_HEAD_BYTES);
  if (head.length === 0) return "none";
  if (head.length < BLOCK_HEAD_BYTES) return "cut";
  const bytes = blockBytes(head);
  if (bytes === undefined) return "damaged";
  const block = read(at, bytes);
  if (block.length < bytes) return "cut";
  const content = readBlock(block);
  return content === undefined ? "damaged" : { content, bytes };
}

/** Undefined if one of them is no record: the block belongs to another program. */
function recordsIn(content: Bytes): readonly (Recorded | "unknown")[] | undefined {
  if (!isBounded(content)) return undefined;
  const records: (Recorded | "unknown")[] = [];
  let isWhole = true;
  try {
    PACKR.unpackMultiple(content, (value: unknown) => {
      const record = recordOf(value);
      if (record === "malformed") isWhole = false;
      else records.push(record);
      return isWhole;
    });
  } catch {
    return undefined;
  }
  return isWhole ? records : undefined;
}

function checkStart(first: Recorded | "unknown" | undefined): asserts first is Start {
  if (first === undefined || first === "unknown" || first.kind !== "recording") refuse("it does not begin as one");
  if (first.version > FORMAT_VERSION)
    refuse(`it has format ${first.version}, written by trimast ${first.program}; this one reads up to ${FORMAT_VERSION}`);
}
function refuse(why: string): never {
  throw new RecordingUnreadable(`this is no recording that can be read: ${why}`);
}

export const fromBytes =
  (bytes: Bytes): ReadAt =>
  (at, length) =>
    at >= bytes.length ? NO_BYTES : bytes.subarray(at, at + length);
