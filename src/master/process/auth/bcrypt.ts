import { once } from "node:events";
import type { Worker } from "node:worker_threads";
import { startThread } from "../../../cluster/processes/index.ts";
import type { Bytes } from "../../../lib/base/index.ts";

/** An idle thread is stopped after this time: it has a heap of its own, and most clusters rarely hash a password. */
const IDLE_MS = 10_000;

export interface BcryptJob {
  /** Only the first 72 bytes count. */
  readonly password: string;
  readonly cost: number;
  /** The salt as 16 bytes, or encoded as in a stored hash. */
  readonly salt: Bytes | string;
}

/** Runs bcryptjs in a worker thread, because one hash would delay Raft's heartbeats by up to 100 ms. The first job starts the thread. */
export class BcryptThread {
  #worker: Worker | undefined;
  #idleTimer: NodeJS.Timeout | undefined;

  /** Returns the hash in its stored form. The caller runs one job at a time. */
  async hash(job: BcryptJob): Promise<string> {
    clearTimeout(this.#idleTimer);
    // Do not inherit the host program's Node.js flags, such as --input-type or --import.
    this.#worker ??= startThread("bcrypt-thread", { execArgv: [] });
    const worker = this.#worker;
    worker.ref();
    try {
      // The password is passed through UTF-8, so that a lone surrogate becomes U+FFFD as it does on the wire.
      worker.postMessage({ ...job, password: Buffer.from(job.password).toString() });
      const [hash]: unknown[] = await once(worker, "message");
      worker.unref();
      this.#idleTimer = setTimeout(() => this.#stop(), IDLE_MS).unref();
      return String(hash);
    } catch (error) {
      this.#stop();
      throw error;
    }
  }

  #stop(): void {
    void this.#worker?.terminate();
    this.#worker = undefined;
  }
}
