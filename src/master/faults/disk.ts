import type { DiskFault } from "../../cluster/control/index.js";
import type { Disk, DiskFile } from "../../lib/host/index.js";
import type { Backend } from "../../store/backend/index.js";

/** Holds back writes and syncs. Each writer awaits its call before the next one, so no more calls wait than there are writers. */
export class DiskBrake {
  #fault: DiskFault | undefined;
  readonly #waiting = new Set<() => void>();

  get fault(): DiskFault | undefined {
    return this.#fault;
  }

  /** Calls that wait go on, unless the disk hangs now. */
  set(fault: DiskFault | undefined): void {
    this.#fault = fault;
    if (fault?.kind !== "hang") for (const release of [...this.#waiting]) release();
  }

  disk(disk: Disk): Disk {
    return {
      open: async (path, mode) => this.#file(await disk.open(path, mode)),
      readFile: (path) => disk.readFile(path),
      replaceFile: (path, bytes) => this.#sync(() => disk.replaceFile(path, bytes)),
      list: (directory) => disk.list(directory),
      makeDirectory: (path) => disk.makeDirectory(path),
      remove: (path) => disk.remove(path),
      rename: (from, to) => disk.rename(from, to),
      syncDirectory: (directory) => this.#sync(() => disk.syncDirectory(directory)),
      freeBytes: () => disk.freeBytes(),
      lock: (path) => disk.lock(path),
    };
  }

  /** LevelDB writes its files by itself, not through `Disk`. */
  backend(backend: Backend): Backend {
    const checkpoint = backend.checkpoint.bind(backend);
    // The call comes first: it decides which changes belong to `meta`.
    backend.checkpoint = (meta) => checkpoint(meta).then(() => this.#sync(() => Promise.resolve()));
    return backend;
  }

  #file(file: DiskFile): DiskFile {
    return {
      read: (offset, length) => file.read(offset, length),
      // A slow disk takes plain writes into the page cache immediately.
      write: (offset, bytes) => (this.#fault?.kind === "hang" ? this.#sync(() => file.write(offset, bytes)) : file.write(offset, bytes)),
      writeDurably: (offset, bytes) => this.#sync(() => file.writeDurably(offset, bytes)),
      sync: () => this.#sync(() => file.sync()),
      size: () => file.size(),
      truncate: (length) => file.truncate(length),
      close: () => file.close(),
    };
  }

  #sync(run: () => Promise<void>): Promise<void> {
    const fault = this.#fault;
    if (fault === undefined) return run();
    return new Promise<void>((resolve) => {
      const release = (): void => {
        clearTimeout(timer);
        this.#waiting.delete(release);
        resolve();
      };
      const timer = fault.kind === "slow" ? setTimeout(release, fault.delayMs) : undefined;
      this.#waiting.add(release);
    }).then(run);
  }
}
