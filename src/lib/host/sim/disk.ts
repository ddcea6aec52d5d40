import { type Bytes, copyBytes, equalBytes, type Random } from "../../base/index.ts";
import { type Disk, DiskError, type DiskFile, type DiskLock, type DiskLockHeld } from "../index.ts";
import { SimFiles } from "./files.ts";
import { SimInode } from "./inode.ts";

export type SimOperation = "read" | "write" | "sync" | "directory";

export interface SimDiskOptions {
  /** Decides what a crash keeps. The same stream and the same calls produce the same disk. */
  readonly random: Random;
  /**
   * Runs the completion of an operation; the simulator decides when. At once by default. Written data may partly survive a crash from the
   * call on, but counts as synced only once `run` has run.
   */
  readonly delay?: (run: () => void, operation: SimOperation) => void;
  readonly capacityBytes?: number;
  /** The unit that a power cut keeps or loses as a whole. The default is a sector. */
  readonly unitBytes?: number;
  /** Pid that `lock` reports as the owner's. */
  readonly pid?: number;
}

const CAPACITY_BYTES = 1024 * 1024 * 1024;
/** Linux copies a write page by page, and looks for a fatal signal in between. */
const PAGE_BYTES = 4096;

/** A write of several pages that has not returned. */
interface OpenWrite {
  readonly inode: SimInode;
  readonly offset: number;
  readonly pages: number;
  readonly bytesBefore: Bytes;
  readonly sizeBefore: number;
}

/** A disk in memory that loses data like a real one. After `crash`, take `disk` again: the old object is dead. */
export class SimDisk {
  readonly #options: SimDiskOptions;
  readonly #files: SimFiles;
  #capacityBytes: number;
  #life = 0;
  readonly #openWrites = new Set<OpenWrite>();
  #locks = new Set<string>();
  #syncFailures: { readonly path: string; left: number }[] = [];
  #readFailures: { readonly path: string; left: number }[] = [];

  constructor(options: SimDiskOptions) {
    this.#options = options;
    this.#files = new SimFiles();
    this.#capacityBytes = options.capacityBytes ?? CAPACITY_BYTES;
  }

  /** The disk for the process that runs now. */
  get disk(): Disk {
    return new LivingDisk(this, this.#life);
  }

  /** Cuts the power: synced data survives, and a random part of the unsynced data. Running calls never return. */
  crash(): void {
    this.kill();
    this.#files.crash(this.#options.random, this.#options.unitBytes);
  }

  /** Kills the process but not the machine: everything written survives, locks are released. */
  kill(): void {
    this.#life++;
    this.#locks.clear();
    this.#openWrites.clear();
  }

  /** Simulates a kill during writes: of each write that spans pages, only the first pages are kept. */
  tear(): void {
    for (const { inode, offset, pages, bytesBefore, sizeBefore } of this.#openWrites) {
      const cut = (Math.floor(offset / PAGE_BYTES) + 1 + this.random.below(pages - 1)) * PAGE_BYTES;
      if (cut < sizeBefore) inode.write(cut, bytesBefore.subarray(cut - offset));
      if (inode.size() > sizeBefore) inode.truncate(Math.max(cut, sizeBefore));
    }
    this.kill();
  }

  /** True if `tear` would cut short a running write that does not extend its file. */
  get canTear(): boolean {
    return [...this.#openWrites].some(({ inode, sizeBefore }) => inode.size() === sizeBefore);
  }

  /** Call this before a write, and call the returned function when the write has completed. */
  beginWrite(inode: SimInode, offset: number, length: number): () => void {
    const pages = Math.ceil((offset + length) / PAGE_BYTES) - Math.floor(offset / PAGE_BYTES);
    if (pages < 2) return () => {};
    const write = {
      inode,
      offset,
      pages,
      bytesBefore: copyBytes(inode.content().subarray(offset, offset + length)),
      sizeBefore: inode.size(),
    };
    this.#openWrites.add(write);
    return () => void this.#openWrites.delete(write);
  }

  /** The next `times` syncs of files whose path contains `path` fail with EIO; what they should have synced may be lost. */
  failSyncs(path: string, times = 1): void {
    this.#syncFailures.push({ path, left: times });
  }

  /** The next `times` reads of files whose path contains `path` fail with EIO. */
  failReads(path: string, times = 1): void {
    this.#readFailures.push({ path, left: times });
  }

  /** Clears all injected read, sync and disk-space failures. */
  heal(): void {
    this.#readFailures = [];
    this.#syncFailures = [];
    this.#capacityBytes = this.#options.capacityBytes ?? CAPACITY_BYTES;
  }

  /** Writes that need more than this fail with ENOSPC. */
  limitTo(bytes: number): void {
    this.#capacityBytes = bytes;
  }

  /** Bit rot: changes a stored byte, which reads then return. */
  flip(path: string, offset: number, mask = 0x01): void {
    this.#inode(path).flip(offset, mask);
  }

  /** Simulates damage, such as a zeroed page or a misdirected write. */
  overwrite(path: string, offset: number, bytes: Bytes): void {
    this.#inode(path).overwrite(offset, bytes);
  }

  /** Durably writes a file, or removes a file or directory, as an operator on the machine would. */
  place(path: string, bytes: Bytes | undefined): void {
    this.#files.remove(path);
    if (bytes !== undefined) {
      const inode = new SimInode();
      inode.sync(inode.write(0, bytes));
      this.#files.makeDirectory(parentOf(path));
      this.#files.link(path, inode);
    }
    this.#files.settle();
  }

  /** Returns a file's contents as a read would. */
  peek(path: string): Bytes | undefined {
    const found = this.#files.find(path);
    return found instanceof SimInode ? copyBytes(found.content()) : undefined;
  }

  /** False while a power cut could change the file. */
  isSynced(path: string): boolean {
    const found = this.#files.find(path);
    return !(found instanceof SimInode) || found.isSynced;
  }

  /** Every file's path, sorted. */
  paths(): readonly string[] {
    return this.#files.paths();
  }

  /** For LivingDisk. */
  get files(): SimFiles {
    return this.#files;
  }

  /** Resolves with the result of `run` when the simulator allows it; never after a crash or kill. */
  complete<T>(life: number, operation: SimOperation, run: () => T): Promise<T> {
    const delay = this.#options.delay ?? ((now: () => void) => now());
    return new Promise((resolve, reject) => {
      if (life !== this.#life) return;
      delay(() => {
        if (life !== this.#life) return;
        try {
          resolve(run());
        } catch (error) {
          reject(error);
        }
      }, operation);
    });
  }

  isAlive(life: number): boolean {
    return life === this.#life;
  }

  /** Throws ENOSPC unless the file may grow to `size`. */
  reserve(path: string, inode: SimInode, size: number): void {
    const growth = Math.max(0, size - inode.size());
    if (growth > 0 && this.#files.usedBytes() + growth > this.#capacityBytes) throw new DiskError("ENOSPC", path, "write");
  }

  freeBytes(): number {
    return Math.max(0, this.#capacityBytes - this.#files.usedBytes());
  }

  /** Throws if this read of `path` is to fail. */
  checkRead(path: string): void {
    const failure = this.#readFailures.find((each) => each.left > 0 && path.includes(each.path));
    if (failure === undefined) return;
    failure.left--;
    throw new DiskError("EIO", path, "read");
  }

  /** Whether this sync of `path` is to fail. */
  takeSyncFailure(path: string): boolean {
    const failure = this.#syncFailures.find((each) => each.left > 0 && path.includes(each.path));
    if (failure === undefined) return false;
    failure.left--;
    return true;
  }

  lock(path: string): DiskLock | DiskLockHeld {
    if (this.#locks.has(path)) return { heldBy: this.#options.pid ?? 1 };
    this.#locks.add(path);
    return {
      release: async () => {
        this.#locks.delete(path);
      },
    };
  }

  get random(): Random {
    return this.#options.random;
  }

  #inode(path: string): SimInode {
    const found = this.#files.find(path);
    if (!(found instanceof SimInode)) throw new DiskError("ENOENT", path, "flip");
    return found;
  }
}

/** The Disk port of one process; calls after its crash or kill never return. */
class LivingDisk implements Disk {
  readonly #sim: SimDisk;
  readonly #life: number;

  constructor(sim: SimDisk, life: number) {
    this.#sim = sim;
    this.#life = life;
  }

  open(path: string, mode: "read" | "write" | "create"): Promise<DiskFile> {
    return this.#complete("directory", () => {
      const found = this.#sim.files.find(path);
      if (mode === "create") {
        if (found !== undefined) throw new DiskError("EEXIST", path, "open");
        const inode = new SimInode();
        this.#sim.files.link(path, inode);
        return new SimDiskFile(this.#sim, this.#life, path, inode);
      }
      if (found === undefined) throw new DiskError("ENOENT", path, "open");
      if (!(found instanceof SimInode)) throw new DiskError("EISDIR", path, "open");
      return new SimDiskFile(this.#sim, this.#life, path, found);
    });
  }

  readFile(path: string): Promise<Bytes | undefined> {
    return this.#complete("read", () => {
      this.#sim.checkRead(path);
      return this.#sim.peek(path);
    });
  }

  async replaceFile(path: string, bytes: Bytes): Promise<void> {
    const temporary = `${path}.tmp`;
    await this.remove(temporary);
    const file = await this.open(temporary, "create");
    await file.write(0, bytes);
    await file.sync();
    await file.close();
    await this.rename(temporary, path);
    await this.syncDirectory(parentOf(path));
  }

  list(directory: string): Promise<readonly string[]> {
    return this.#complete("directory", () => this.#sim.files.list(directory));
  }

  makeDirectory(path: string): Promise<void> {
    return this.#complete("directory", () => this.#sim.files.makeDirectory(path));
  }

  remove(path: string): Promise<void> {
    return this.#complete("directory", () => this.#sim.files.remove(path));
  }

  rename(from: string, to: string): Promise<void> {
    return this.#complete("directory", () => this.#sim.files.rename(from, to));
  }

  syncDirectory(directory: string): Promise<void> {
    return this.#complete("sync", () => {
      if (this.#sim.takeSyncFailure(directory)) throw new DiskError("EIO", directory, "fsync");
      this.#sim.files.syncDirectory(directory);
    });
  }

  async freeBytes(): Promise<number> {
    return this.#sim.freeBytes();
  }

  async lock(path: string): Promise<DiskLock | DiskLockHeld> {
    return this.#sim.lock(path);
  }

  #complete<T>(operation: SimOperation, run: () => T): Promise<T> {
    return this.#sim.complete(this.#life, operation, run);
  }
}

class SimDiskFile implements DiskFile {
  readonly #sim: SimDisk;
  readonly #life: number;
  readonly #path: string;
  readonly #inode: SimInode;

  constructor(sim: SimDisk, life: number, path: string, inode: SimInode) {
    this.#sim = sim;
    this.#life = life;
    this.#path = path;
    this.#inode = inode;
  }

  read(offset: number, length: number): Promise<Bytes> {
    return this.#sim.complete(this.#life, "read", () => {
      this.#sim.checkRead(this.#path);
      return copyBytes(this.#inode.content().subarray(offset, offset + length));
    });
  }

  write(offset: number, bytes: Bytes): Promise<void> {
    return this.#put(offset, bytes, "write", () => {});
  }

  writeDurably(offset: number, bytes: Bytes): Promise<void> {
    const before = copyBytes(bytes);
    return this.#put(offset, bytes, "sync", (version) => {
      if (!equalBytes(before, bytes)) throw new DiskError("EFAULT", this.#path, "buffer changed under write of");
      this.#sync(version);
    });
  }

  sync(): Promise<void> {
    const version = this.#inode.version();
    return this.#sim.complete(this.#life, "sync", () => this.#sync(version));
  }

  async size(): Promise<number> {
    return this.#inode.size();
  }

  truncate(length: number): Promise<void> {
    return this.#sim.complete(this.#life, "write", () => this.#inode.truncate(length));
  }

  async close(): Promise<void> {}

  #put(offset: number, bytes: Bytes, operation: SimOperation, then: (version: number) => void): Promise<void> {
    if (!this.#sim.isAlive(this.#life)) return new Promise(() => {});
    let failure: unknown;
    let version = 0;
    const endWrite = this.#sim.beginWrite(this.#inode, offset, bytes.length);
    try {
      this.#sim.reserve(this.#path, this.#inode, offset + bytes.length);
      version = this.#inode.write(offset, bytes);
    } catch (error) {
      failure = error;
    }
    return this.#sim.complete(this.#life, operation, () => {
      endWrite();
      if (failure !== undefined) throw failure;
      then(version);
    });
  }

  #sync(version: number): void {
    if (this.#sim.takeSyncFailure(this.#sim.files.pathOf(this.#inode) ?? this.#path)) {
      this.#inode.forgetSome(this.#sim.random);
      throw new DiskError("EIO", this.#path, "fdatasync");
    }
    this.#inode.sync(version);
  }
}

const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf("/")));
