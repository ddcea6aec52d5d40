import { chmodSync, lchownSync, lstatSync, mkdirSync, readdirSync, readFileSync, readlinkSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";

/** Release 0.1.0: files alone, each with its mode and bytes. */
type PlainFile = readonly [mode: number, base64: string];
interface Owned {
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
}
type Entry =
  | ({ readonly type: "folder" } & Owned)
  | ({ readonly type: "file"; readonly base64: string } & Owned)
  | ({ readonly type: "link"; readonly target: string } & Owned);
/** What is below a directory, as one compressed JSON object by path. Sockets and locks belong to processes and stay out. */
type Packed = Readonly<Record<string, PlainFile | Entry>>;

const MODE_BITS = 0o7777;

export function packDirectory(directory: string, keep: (path: string) => boolean = () => true): Buffer {
  const paths = pathsBelow(directory).filter(keep).sort();
  const entries = paths.flatMap((path): [string, Entry][] => {
    const entry = readEntry(join(directory, path));
    return entry === undefined ? [] : [[path, entry]];
  });
  return gzipSync(JSON.stringify(Object.fromEntries(entries)), { level: 9 });
}

/** Links are not followed: a node's lead to /var/log, where the machine's other programs write too. */
function pathsBelow(directory: string, folder = ""): readonly string[] {
  return readdirSync(join(directory, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? [path, ...pathsBelow(directory, path)] : [path];
  });
}

function readEntry(path: string): Entry | undefined {
  const stats = lstatSync(path);
  const owned = { mode: stats.mode & MODE_BITS, uid: stats.uid, gid: stats.gid };
  if (stats.isDirectory()) return { type: "folder", ...owned };
  if (stats.isSymbolicLink()) return { type: "link", target: readlinkSync(path), ...owned };
  return stats.isFile() ? { type: "file", base64: readFileSync(path).toString("base64"), ...owned } : undefined;
}

/** As root everything gets its owner back; other users own what they unpack. If `folder` is given, only its contents are unpacked. */
export function unpackDirectory(archive: Buffer, directory: string, folder?: string): void {
  const prefix = folder === undefined ? "" : `${folder}/`;
  const packed = Object.entries(JSON.parse(gunzipSync(archive).toString("utf8")) as Packed).flatMap(([path, entry]) =>
    path.startsWith(prefix) ? [[path.slice(prefix.length), entry] as const] : [],
  );
  if (packed.length === 0) throw new Error(`the archive has nothing in ${folder ?? "its root"}`);
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const owned: [string, Entry][] = [];
  // Parents stand before what is in them.
  for (const [path, entry] of packed) {
    if ("type" in entry) owned.push([join(directory, path), entry]);
    else writePlainFile(join(directory, path), entry);
  }
  for (const [path, entry] of owned) writeContent(path, entry);
  // From the inside out: a folder may be closed to writers, its own owner included.
  for (const [path, entry] of owned.reverse()) restoreOwner(path, entry);
}

/** The text of each file of an archive whose path fits. */
export function textsIn(archive: Buffer, path: RegExp): readonly string[] {
  const packed = JSON.parse(gunzipSync(archive).toString("utf8")) as Packed;
  const base64Of = (entry: PlainFile | Entry): string => ("type" in entry ? (entry.type === "file" ? entry.base64 : "") : entry[1]);
  return Object.entries(packed).flatMap(([name, entry]) =>
    path.test(name) ? Buffer.from(base64Of(entry), "base64").toString("utf8") : [],
  );
}

function writePlainFile(path: string, [mode, base64]: PlainFile): void {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  writeFileSync(path, Buffer.from(base64, "base64"), { mode });
}

function writeContent(path: string, entry: Entry): void {
  if (entry.type === "link") symlinkSync(entry.target, path);
  else if (entry.type === "folder") mkdirSync(path, { recursive: true });
  else writeFileSync(path, Buffer.from(entry.base64, "base64"));
}

function restoreOwner(path: string, { type, mode, uid, gid }: Entry): void {
  if (process.getuid?.() === 0) lchownSync(path, uid, gid);
  // After the owner, whose change takes special bits away.
  if (type !== "link") chmodSync(path, mode);
}
