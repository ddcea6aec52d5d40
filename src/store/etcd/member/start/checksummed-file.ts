import { asBuffer, type Bytes, crc32c } from "../../../../lib/base/index.ts";
import type { Disk } from "../../../../lib/host/index.ts";

// Reads and writes small checksummed files, which are replaced atomically. A file is a u32 CRC-32C followed by the contents.

const CRC_BYTES = 4;

export function writeChecksummedFile(disk: Disk, path: string, contents: Bytes): Promise<void> {
  const bytes = Buffer.alloc(CRC_BYTES + contents.length);
  bytes.writeUInt32LE(crc32c(contents), 0);
  bytes.set(contents, CRC_BYTES);
  return disk.replaceFile(path, bytes);
}

export async function readChecksummedFile(disk: Disk, path: string): Promise<Bytes | "absent" | "damaged"> {
  const bytes = await disk.readFile(path);
  if (bytes === undefined) return "absent";
  const contents = bytes.subarray(CRC_BYTES);
  return contents.length > 0 && asBuffer(bytes).readUInt32LE(0) === crc32c(contents) ? contents : "damaged";
}
