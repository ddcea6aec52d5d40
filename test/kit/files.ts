import { createHash } from "node:crypto";
import { lstatSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Lists every path below a directory with its timestamps and content hash, so that a test can check that nothing was modified. */
export function fingerprint(directory: string): readonly string[] {
  return [".", ...readdirSync(directory, { recursive: true, encoding: "utf8" })].sort().map((name) => {
    const stats = lstatSync(join(directory, name), { bigint: true });
    const contents = stats.isFile()
      ? createHash("sha1")
          .update(readFileSync(join(directory, name)))
          .digest("hex")
      : "";
    return `${name} ${stats.mtimeNs} ${stats.ctimeNs} ${contents}`;
  });
}

/** Flips a bit in the first occurrence of `text`, in the first file below the directory that contains it. */
export function flipBitIn(directory: string, text: string): void {
  for (const name of readdirSync(directory, { recursive: true, encoding: "utf8" }).sort()) {
    const path = join(directory, name);
    const bytes = lstatSync(path).isFile() ? readFileSync(path) : Buffer.alloc(0);
    const at = bytes.indexOf(text);
    if (at < 0) continue;
    bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at);
    writeFileSync(path, bytes);
    return;
  }
  throw new Error(`no file in ${directory} has ${text}`);
}
