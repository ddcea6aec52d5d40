import { type FileHandle, open } from "node:fs/promises";
import { crc32c } from "../../../lib/base/index.ts";
import { requireFile, withDiskErrors } from "../failures.ts";
import { BackendDamaged } from "../types.ts";
import { FieldReader, maskCrc } from "./encoding.ts";

// This file verifies the checksums of a LevelDB table file. LevelDB itself reads blocks without verifying them: a
// flipped bit in the bloom filter makes a stored key appear absent, and one in a data block can abort the process on an
// assertion. A table ends in a footer that points to the index block and to the metaindex block, which points to the
// filter.

const FOOTER_BYTES = 48;
const MAGIC_OFFSET = 40;
const MAGIC = 0xdb4775248b80fb57n;

/**
 * Each block is followed by a trailer: one byte for the compression type, and a masked CRC-32C of the block and that
 * byte.
 */
const TRAILER_BYTES = 5;
const UNCOMPRESSED = 0;
const U32_BYTES = 4;

/** The position and size of a block, excluding its trailer. */
interface BlockHandle {
  readonly offset: number;
  readonly size: number;
}

export interface Table {
  readonly path: string;
  /** The file size that the MANIFEST records. */
  readonly bytes: number;
}

/** Verifies the table's size, footer, index and filter. Verifying the data blocks as well takes 1.5 seconds per gigabyte. */
export async function verifyTable(table: Table, { verifyDataBlocks }: { readonly verifyDataBlocks: boolean }): Promise<void> {
  const { path } = table;
  const file = await requireFile(path, "open", () => open(path, "r"));
  try {
    const { size } = await withDiskErrors(path, "stat", () => file.stat());
    if (size !== table.bytes) throw new BackendDamaged(`${path} has ${size} bytes, the MANIFEST says ${table.bytes}`);

    if (verifyDataBlocks) await verifyAllBlocks(table, await readRange(file, table, { offset: 0, size }));
    else await verifyMetadata(table, (range) => readRange(file, table, range));
  } finally {
    await withDiskErrors(path, "close", () => file.close());
  }
}

async function verifyAllBlocks(table: Table, contents: Buffer): Promise<void> {
  const index = await verifyMetadata(table, async (range) => sliceBlock(contents, range));
  for (const handle of readBlockHandles(index, table.path)) verifyBlock(sliceBlock(contents, withTrailer(handle)), table.path, handle);
}

/** Verifies the footer, the metaindex, the index and the filter. Returns the index block, which points to the data blocks. */
async function verifyMetadata({ path, bytes }: Table, read: (range: BlockHandle) => Promise<Buffer>): Promise<Buffer> {
  const footer = await read({ offset: bytes - FOOTER_BYTES, size: FOOTER_BYTES });
  if (footer.length < FOOTER_BYTES || footer.readBigUInt64LE(MAGIC_OFFSET) !== MAGIC)
    throw new BackendDamaged(`${path} has no valid table footer`);

  const readAndVerify = async (handle: BlockHandle): Promise<Buffer> => verifyBlock(await read(withTrailer(handle)), path, handle);
  const footerFields = new FieldReader(footer, path);
  const metaindex = await readAndVerify(readHandle(footerFields));
  const index = await readAndVerify(readHandle(footerFields));
  for (const filter of readBlockHandles(metaindex, path)) await readAndVerify(filter);
  return index;
}

const readHandle = (fields: FieldReader): BlockHandle => ({ offset: fields.readVarint(), size: fields.readVarint() });
const withTrailer = ({ offset, size }: BlockHandle): BlockHandle => ({ offset, size: size + TRAILER_BYTES });
const sliceBlock = (bytes: Buffer, { offset, size }: BlockHandle): Buffer => bytes.subarray(offset, offset + size);

/** Verifies and returns `block`, which includes its trailer. */
function verifyBlock(block: Buffer, path: string, handle: BlockHandle): Buffer {
  const isComplete = block.length === handle.size + TRAILER_BYTES;
  const crcOffset = handle.size + 1;
  if (isComplete && block.readUInt32LE(crcOffset) === maskCrc(crc32c(block, /* crc */ 0, /* from */ 0, crcOffset))) return block;
  throw new BackendDamaged(`${path} at byte ${handle.offset}: block checksum does not match`);
}

async function readRange(file: FileHandle, { path, bytes }: Table, { offset, size }: BlockHandle): Promise<Buffer> {
  if (!(offset >= 0 && offset + size <= bytes)) throw new BackendDamaged(`${path}: a block lies outside the file`);
  const buffer = Buffer.allocUnsafe(size);
  // A read that meets a bad sector returns the bytes before it; only the next one reports the errno.
  for (let filledBytes = 0; filledBytes < size;) {
    const { bytesRead } = await withDiskErrors(path, "read", () =>
      file.read(buffer, filledBytes, size - filledBytes, offset + filledBytes),
    );
    if (bytesRead === 0) throw new BackendDamaged(`${path} ends at byte ${offset + filledBytes}`);
    filledBytes += bytesRead;
  }
  return buffer;
}

/**
 * Yields the block handles that are the values of a verified index or metaindex block. The layout is:
 *
 *   block:  entries | restart offsets (u32 each) | number of offsets (u32) | trailer
 *   entry:  length of shared key prefix | length of key suffix | length of value | key suffix | value
 */
function* readBlockHandles(block: Buffer, path: string): Generator<BlockHandle> {
  const size = block.length - TRAILER_BYTES;
  // Trimast never compresses blocks. If another program has, they are skipped: each stored value also has a checksum of its own.
  const compressionType = block[size];
  if (compressionType !== UNCOMPRESSED) return;
  const countPosition = size - U32_BYTES;
  const entriesEnd = countPosition - U32_BYTES * block.readUInt32LE(countPosition);
  const entries = new FieldReader(block.subarray(0, entriesEnd), path);
  while (!entries.isAtEnd) {
    // Skip the length of the prefix that this key shares with the previous key.
    entries.readVarint();
    const [keyBytes, valueBytes] = [entries.readVarint(), entries.readVarint()];
    entries.readBytes(keyBytes);
    yield readHandle(new FieldReader(entries.readBytes(valueBytes), path));
  }
}
