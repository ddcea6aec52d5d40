import {
  chmodSync,
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  ftruncateSync,
  futimesSync,
  lchownSync,
  linkSync,
  lutimesSync,
  mkdirSync,
  openSync,
  symlinkSync,
  writeSync,
} from "node:fs";
import { runProgram } from "../../lib/host/programs/index.ts";
import type { ByteSource } from "./blob-store.ts";
import { DiskRoom } from "./disk-room.ts";
import { FileAttributes } from "./file-attributes.ts";
import { fileName, ImageFormatError, layerEntryOf, type TarEvent, type TarHeader, TarReader, toLayerPath } from "./format/index.ts";
import { LayerRoot, statOf } from "./layer-root.ts";
import { LoopYielder } from "./loop-yielder.ts";
import { readHighestIds, type UserIds } from "./user-ids.ts";

const ENTRIES_MAX = 2_000_000;
/** Each needs another program, which takes a hundred times as long as a file. */
const NODES_MAX = 10_000;
/** Disk space that a directory, a link or the end of a file takes. */
const ENTRY_BYTES = 4096;
const UNPACKED_BYTES_MAX = 256 * 1024 ** 3;
const CREATE = constants.O_CREAT | constants.O_EXCL | constants.O_WRONLY | constants.O_NOFOLLOW;

/** What a layer added. */
export interface AppliedLayer {
  readonly bytes: number;
  readonly inodes: number;
}

/** Unpacks a layer, an uncompressed tar, over what `directory` holds from the layers below. */
export async function applyLayer(directory: string, source: ByteSource, users: UserIds): Promise<AppliedLayer> {
  const reader = new TarReader();
  const writer = new LayerWriter(directory, users);
  const turns = new LoopYielder();
  try {
    for await (const chunk of source) {
      for (const event of reader.push(chunk)) {
        await writer.take(event);
        await turns.next();
      }
    }
    reader.finish();
    return await writer.finish(turns);
  } finally {
    writer.close();
  }
}

class LayerWriter {
  readonly #root: LayerRoot;
  readonly #users: UserIds;
  readonly #highestIds = readHighestIds();
  readonly #room: DiskRoom;
  /** Files that are made later change the times of their directories. */
  readonly #directoryTimes = new Map<string, number>();
  #file: { readonly descriptor: number; readonly header: TarHeader; sizeBytes: number } | undefined;
  readonly #attributes = new FileAttributes();
  #entries = 0;
  #nodes = 0;
  #bytes = 0;

  constructor(directory: string, users: UserIds) {
    this.#root = new LayerRoot(directory);
    this.#room = new DiskRoom(directory);
    this.#users = users;
  }

  /** Returns a promise only for what may take long. */
  take(event: TarEvent): Promise<void> | undefined {
    if (event.kind === "header") return this.#begin(event.header);
    if (event.kind === "data") this.#write(event.bytes);
    else if (event.kind === "hole") this.#skip(event.sizeBytes);
    else this.#end();
    return undefined;
  }
  async finish(turns: LoopYielder): Promise<AppliedLayer> {
    for (const [path, seconds] of this.#directoryTimes) {
      if (statOf(path)?.isDirectory() === true) lutimesSync(fileName(path), seconds, seconds);
      await turns.next();
    }
    await this.#attributes.set();
    return { bytes: this.#bytes, inodes: this.#entries };
  }
  close(): void {
    if (this.#file !== undefined) closeSync(this.#file.descriptor);
    this.#file = undefined;
  }

  async #begin(header: TarHeader): Promise<void> {
    if (++this.#entries > ENTRIES_MAX) throw new ImageFormatError(`layer: more than ${ENTRIES_MAX} entries`);
    this.#room.take(ENTRY_BYTES);
    const entry = layerEntryOf(header);
    switch (entry.kind) {
      case "skip":
        return;
      case "remove":
        return this.#root.removeLower(entry.path);
      case "empty":
        return this.#root.emptyLower(entry.path);
      case "make": {
        const header = this.#ownedHere(entry.header);
        const real = this.#root.locate(entry.path);
        // Most entries are new files: to ask first what is there would take a sixth more time.
        const descriptor = header.kind === "file" ? openNewFile(real) : undefined;
        const place = descriptor === undefined ? await this.#root.clear(real, { forDirectory: header.kind === "directory" }) : "free";
        this.#root.markMade(real);
        for (const [name, value] of header.attributes) this.#attributes.add({ path: real, name, value });
        if (descriptor === undefined) await this.#make(real, header, place);
        else this.#file = { descriptor, header, sizeBytes: 0 };
      }
    }
  }

  /** Images have files that were copied from machines with more users. Those go to the last user here, as which no program of the image runs. */
  #ownedHere(header: TarHeader): TarHeader {
    const { uid, gid } = this.#highestIds;
    return header.uid <= uid && header.gid <= gid ? header : { ...header, uid: Math.min(header.uid, uid), gid: Math.min(header.gid, gid) };
  }

  #make(real: string, header: TarHeader, place: "kept" | "free"): Promise<void> | undefined {
    switch (header.kind) {
      case "file":
        this.#file = { descriptor: openSync(fileName(real), CREATE, 0o600), header, sizeBytes: 0 };
        return undefined;
      case "directory":
        if (place === "free") mkdirSync(fileName(real));
        lchownSync(fileName(real), header.uid, header.gid);
        chmodSync(fileName(real), header.mode);
        this.#directoryTimes.set(real, header.modifiedSeconds);
        return undefined;
      case "symbolicLink":
        symlinkSync(fileName(header.link), fileName(real));
        lchownSync(fileName(real), header.uid, header.gid);
        lutimesSync(fileName(real), header.modifiedSeconds, header.modifiedSeconds);
        return undefined;
      case "hardLink":
        return void this.#link(real, header.link);
      default:
        if (this.#users !== "all" && header.kind !== "fifo") return undefined;
        if (++this.#nodes > NODES_MAX) throw new ImageFormatError(`layer: more than ${NODES_MAX} devices and pipes`);
        return makeNode(real, header);
    }
  }

  #link(real: string, target: string): void {
    // The target lies in the layer's root as every other path does, and link(2) does not follow it.
    const existing = this.#root.locate(toLayerPath(target));
    const stat = statOf(existing);
    if (stat === undefined || stat.isDirectory())
      throw new ImageFormatError(`layer: a hard link to ${JSON.stringify(target)}, which is no file`);
    linkSync(fileName(existing), fileName(real));
  }

  #write(bytes: Uint8Array): void {
    if (this.#file === undefined) return;
    this.#bytes += bytes.length;
    this.#room.take(bytes.length);
    if (this.#bytes > UNPACKED_BYTES_MAX) throw new ImageFormatError(`layer: more than ${UNPACKED_BYTES_MAX} bytes`);
    for (let at = 0; at < bytes.length;) at += writeSync(this.#file.descriptor, bytes, at, bytes.length - at, this.#file.sizeBytes + at);
    this.#file.sizeBytes += bytes.length;
  }
  /** Takes no room on the disk. */
  #skip(sizeBytes: number): void {
    if (this.#file === undefined) return;
    this.#file.sizeBytes += sizeBytes;
    ftruncateSync(this.#file.descriptor, this.#file.sizeBytes);
  }
  #end(): void {
    if (this.#file === undefined) return;
    const { descriptor, header } = this.#file;
    // A change of the owner takes set-user-id away, so the mode comes after it.
    fchownSync(descriptor, header.uid, header.gid);
    fchmodSync(descriptor, header.mode);
    futimesSync(descriptor, header.modifiedSeconds, header.modifiedSeconds);
    this.close();
  }
}

/** undefined: something is in its place. */
function openNewFile(path: string): number | undefined {
  try {
    return openSync(fileName(path), CREATE, 0o600);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return undefined;
    throw error;
  }
}

/** Node.js has no mknod. */
async function makeNode(real: string, header: TarHeader): Promise<void> {
  const { major, minor } = header.device;
  const kind = { characterDevice: ["c", `${major}`, `${minor}`], blockDevice: ["b", `${major}`, `${minor}`] };
  const type = header.kind === "characterDevice" || header.kind === "blockDevice" ? kind[header.kind] : ["p"];
  await runProgram("mknod", ["--", real, ...type]);
  lchownSync(fileName(real), header.uid, header.gid);
  chmodSync(fileName(real), header.mode);
}
