import type { DiskFault } from "../../cluster/control/index.ts";
import type { Disk, DiskFile } from "../../lib/host/index.ts";
import type { Backend } from "../../store/backend/index.ts";

/**
 * Simulates a slow or hung disk for fault injection, by delaying the store's writes and syncs. The delayed calls cannot pile up,
 * because each writer awaits its call before it makes the next.
 */
export class DiskFaultInjector {
  #fault: DiskFault | undefined;
  readonly #waiting = new Set<() => void>();

  get fault(): DiskFault | undefined {
    return this.#fault;
  }

  /** Releases the pending calls, unless the new fault is a hang. */
  set(fault: DiskFault | undefined): void {
    this.#fault = fault;
    if (fault?.kind !== "hang") for (const release of [...this.#waiting]) release();
  }

  /** Wraps a disk, so that the current fault applies to it. */
  disk(disk: Disk): Disk {
    return {
      open: async (path, mode) => this.#wrapFile(await disk.open(path, mode)),
      readFile: (path) => disk.readFile(path),
      replaceFile: (path, bytes) => this.#afterFaultDelay(() => disk.replaceFile(path, bytes)),
      list: (directory) => disk.list(directory),
      makeDirectory: (path) => disk.makeDirectory(path),
      remove: (path) => disk.remove(path),
      rename: (from, to) => disk.rename(from, to),
      syncDirectory: (directory) => this.#afterFaultDelay(() => disk.syncDirectory(directory)),
      freeBytes: () => disk.freeBytes(),
      lock: (path, takeWiderLock) => disk.lock(path, takeWiderLock),
    };
  }

  /** Wraps the backend separately, because LevelDB writes its files directly and not through `Disk`. */
  backend(backend: Backend): Backend {
    const checkpoint = backend.checkpoint.bind(backend);
    // Delay after the call, not before it, because the checkpoint's metadata must match the data at the moment of the call.
    backend.checkpoint = (meta) => checkpoint(meta).then(() => this.#afterFaultDelay(() => Promise.resolve()));
    return backend;
  }

  #wrapFile(file: DiskFile): DiskFile {
    return {
      read: (offset, length) => file.read(offset, length),
      // Even on a slow disk, plain writes go to the page cache immediately.
      write: (offset, bytes) =>
        this.#fault?.kind === "hang" ? this.#afterFaultDelay(() => file.write(offset, bytes)) : file.write(offset, bytes),
      writeDurably: (offset, bytes) => this.#afterFaultDelay(() => file.writeDurably(offset, bytes)),
      sync: () => this.#afterFaultDelay(() => file.sync()),
      size: () => file.size(),
      truncate: (length) => file.truncate(length),
      close: () => file.close(),
    };
  }

  #afterFaultDelay(run: () => Promise<void>): Promise<void> {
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
