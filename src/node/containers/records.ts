import { existsSync } from "node:fs";
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ignoreFullDisk } from "../../lib/host/folders/index.ts";
import { type ProcessRef, reviveRef } from "../../lib/host/process/index.ts";
import type { ContainerConfig, PodSandboxConfig, TimeMs } from "../cri/api/index.ts";
import type { LayerId } from "../images/index.ts";
import type { OciUser } from "./oci/index.ts";

export interface PodRecord {
  readonly id: string;
  readonly config: PodSandboxConfig;
  readonly createdMs: TimeMs;
  /** undefined in the machine's network. */
  readonly address: string | undefined;
  /** The pod's IPv6 address, where the node has both families. */
  readonly secondAddress?: string;
  readonly isStopped: boolean;
  /** Process 1 of the pod's process namespace, if its containers share one. */
  readonly pause?: ProcessRef;
}
export interface ContainerRecord {
  readonly id: string;
  readonly podSandboxId: string;
  /** The environment, command and arguments are empty, except in records of earlier releases. */
  readonly config: ContainerConfig;
  readonly createdMs: TimeMs;
  /** `id`: absent in records of earlier releases. */
  readonly image: { readonly name: string; readonly ref: string; readonly id?: string };
  readonly layers: readonly LayerId[];
  readonly user: OciUser;
  readonly stopSignal: string;
  readonly startedMs: TimeMs;
  /** From its start on. */
  readonly process?: ProcessRef;
  /** Holds its log, and writes its exit code. */
  readonly supervisor?: ProcessRef;
  /** Once it ended, or could not start. */
  readonly end?: ContainerEnd;
}
export interface ContainerEnd {
  readonly exitCode: number;
  readonly finishedMs: TimeMs;
  readonly reason: string;
  readonly message: string;
}

/** Records as files, DIR/ID/NAME, and in memory. The file is written first, so another process finds whatever this one acted on. */
export class Records<T extends { readonly id: string }> {
  readonly #directory: string;
  readonly #name: string;
  readonly #records = new Map<string, T>();

  constructor(directory: string, name: string) {
    this.#directory = directory;
    this.#name = name;
  }
  /** Returns the ids of directories without a readable record: a process died while it made or removed them. */
  async load(): Promise<readonly string[]> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    const broken: string[] = [];
    for (const id of await readdir(this.#directory)) {
      const record = await this.#read(id);
      if (record === undefined) broken.push(id);
      else this.#records.set(id, record);
    }
    return broken;
  }
  directory(id: string): string {
    return join(this.#directory, id);
  }
  get(id: string): T | undefined {
    return this.#records.get(id);
  }
  all(): readonly T[] {
    return [...this.#records.values()];
  }
  async save(record: T): Promise<void> {
    const path = join(this.directory(record.id), this.#name);
    await writeFile(`${path}.new`, JSON.stringify(record), { mode: 0o600 });
    await rename(`${path}.new`, path);
    this.#records.set(record.id, record);
  }
  /**
   * Saves a record that another process could reconstruct. On a full disk it is kept only in memory, so that pods can still end and free
   * space, and the result is false.
   */
  async saveIfRoom(record: T): Promise<boolean> {
    const isSaved = await this.save(record).then(() => true, ignoreFullDisk);
    this.#records.set(record.id, record);
    return isSaved === true;
  }
  /** The record goes first: what is left of the directory is then removed by the next process, if this one dies. */
  async remove(id: string): Promise<void> {
    this.#records.delete(id);
    await rm(join(this.directory(id), this.#name), { force: true });
    await rm(this.directory(id), { recursive: true, force: true });
  }
  async removeOtherFiles(id: string, kept: readonly string[]): Promise<void> {
    const others = (await readdir(this.directory(id))).filter((name) => name !== this.#name && !kept.includes(name));
    for (const name of others) await rm(join(this.directory(id), name), { recursive: true, force: true });
  }

  async #read(id: string): Promise<T | undefined> {
    const path = join(this.directory(id), this.#name);
    if (!existsSync(path)) return undefined;
    try {
      return JSON.parse(await readFile(path, "utf8"), reviveRef) as T;
    } catch {
      return undefined;
    }
  }
}
