import { existsSync, openSync, readSync } from "node:fs";
import { join } from "node:path";

// An archive holds every file that a program may load after its start. It consists of the length of its index, the index as JSON, and
// the files' contents. An open file stays readable after `npm install` has deleted it, and costs no memory until it is read.

type Index = Readonly<Record<string, readonly [offset: number, length: number]>>;
const LENGTH_BYTES = 4;

/** The name differs for each build, so that copying another release over this one cannot change an archive that is open. */
export const archiveName = (build: string): string => `${build}.archive`;

export function packArchive(files: ReadonlyMap<string, Uint8Array>): Buffer {
  const index: Record<string, readonly [number, number]> = {};
  let offset = 0;
  for (const [name, { length }] of files) {
    index[name] = [offset, length];
    offset += length;
  }
  const json = Buffer.from(JSON.stringify(index));
  const length = Buffer.alloc(LENGTH_BYTES);
  length.writeUInt32LE(json.length);
  return Buffer.concat([length, json, ...files.values()]);
}

export class Archive {
  readonly folder: string;
  /** The descriptor is never closed. Worker threads share it, so every read names its position. */
  readonly fd: number;
  readonly #path: string;
  readonly #index: Index;
  readonly #contentStart: number;

  constructor(folder: string, build: string, fd?: number) {
    this.folder = folder;
    this.#path = join(folder, archiveName(build));
    this.fd = fd ?? openSync(this.#path, "r");
    const indexBytes = this.#readAt(0, LENGTH_BYTES).readUInt32LE();
    this.#index = JSON.parse(this.#readAt(LENGTH_BYTES, indexBytes).toString()) as Index;
    this.#contentStart = LENGTH_BYTES + indexBytes;
  }

  /** This is false once the package has been deleted, moved or replaced by another build. */
  get isInstalled(): boolean {
    return existsSync(this.#path);
  }

  get names(): readonly string[] {
    return Object.keys(this.#index);
  }

  read(name: string): Buffer {
    const entry = this.#index[name];
    if (entry === undefined) throw new Error(`${this.#path} does not contain ${name}`);
    return this.#readAt(this.#contentStart + entry[0], entry[1]);
  }

  #readAt(position: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    for (let done = 0; done < length;) {
      const count = readSync(this.fd, bytes, done, length - done, position + done);
      if (count === 0) throw new Error(`${this.#path} is truncated: install the package again`);
      done += count;
    }
    return bytes;
  }
}

/** The loader is bundled apart from the parts, so they cannot share a variable of this module. */
const OWN_ARCHIVE = Symbol.for("trimast.archive");

export const setOwnArchive = (archive: Archive): void => void Reflect.set(globalThis, OWN_ARCHIVE, archive);
/** Returns undefined in the library and when the source runs unbundled. */
export const getOwnArchive = (): Archive | undefined => Reflect.get(globalThis, OWN_ARCHIVE) as Archive | undefined;
