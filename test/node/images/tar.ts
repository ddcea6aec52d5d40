import { createHash } from "node:crypto";
import { type Digest, fileName } from "../../../src/node/images/format/index.ts";

/** An entry as a test writes it: names and links are not checked, so that archives can be hostile. */
export interface Entry {
  readonly path: string;
  /** As in the header: "0" a file, "1" a hard link, "2" a symbolic link, "5" a directory, ... */
  readonly type?: string;
  readonly text?: string | Buffer;
  readonly link?: string;
  readonly mode?: number;
  readonly uid?: number;
  readonly gid?: number;
  readonly device?: readonly [number, number];
  /** Extended attributes, by their names. */
  readonly attributes?: Readonly<Record<string, Buffer>>;
  /** Further records of its extended header. */
  readonly records?: Readonly<Record<string, string>>;
}

/** A tar archive. Long names get a pax header. */
export function tar(entries: readonly Entry[]): Buffer {
  return Buffer.concat([...entries.flatMap(toBlocks), Buffer.alloc(1024)]);
}
export const sha256 = (bytes: Uint8Array): Digest => `sha256:${createHash("sha256").update(bytes).digest("hex")}`;

function toBlocks(entry: Entry): Buffer[] {
  const { path, link = "" } = entry;
  const records = [
    ...(path.length > 100 ? [record("path", Buffer.from(fileName(path)))] : []),
    ...(link.length > 100 ? [record("linkpath", link)] : []),
    ...Object.entries(entry.attributes ?? {}).map(([name, value]) => record(`SCHILY.xattr.${name}`, value)),
    ...Object.entries(entry.records ?? {}).map(([key, value]) => record(key, value)),
  ];
  const own = block(entry);
  return records.length === 0 ? own : [...block({ path: "pax", type: "x", text: Buffer.concat(records) }), ...own];
}
export function record(key: string, value: string | Buffer): Buffer {
  const rest = Buffer.concat([Buffer.from(` ${key}=`), Buffer.from(value), Buffer.from("\n")]);
  const length = (digits: number): number => rest.length + digits;
  const digits = [1, 2, 3, 4, 5].find((n) => `${length(n)}`.length === n) ?? 1;
  return Buffer.concat([Buffer.from(`${length(digits)}`), rest]);
}
function block({ path, type = "0", text = "", link = "", mode = 0o644, uid = 0, gid = 0, device = [0, 0] }: Entry): Buffer[] {
  const header = Buffer.alloc(512);
  const body = Buffer.from(text);
  const octal = (value: number, length: number): string => `${value.toString(8).padStart(length - 1, "0")}\0`;
  Buffer.from(fileName(path)).copy(header, 0, 0, 100);
  header.write(octal(mode, 8) + octal(uid, 8) + octal(gid, 8) + octal(body.length, 12) + octal(1_700_000_000, 12), 100);
  header.write(`        ${type}`, 148);
  Buffer.from(fileName(link)).copy(header, 157, 0, 100);
  header.write("ustar\0" + "00", 257);
  header.write(octal(device[0], 8) + octal(device[1], 8), 329);
  let sum = 0;
  for (const byte of header) sum += byte;
  header.write(`${octal(sum, 7)} `, 148);
  return [header, body, Buffer.alloc((512 - (body.length % 512)) % 512)];
}
