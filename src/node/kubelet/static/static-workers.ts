import type { Pod } from "../../../kube/api/index.ts";
import type { PodRecord } from "../pods/status-writer.ts";
import type { PodWorker } from "../pods/worker.ts";
import { STATIC } from "./manifest.ts";
import { type MirrorOptions, MirrorRecord } from "./mirror.ts";

export interface StaticWorkersOptions extends MirrorOptions {
  begin(pod: Pod, record: PodRecord, ended: () => void): PodWorker;
}
interface StaticWorker {
  readonly worker: PodWorker;
  readonly record: MirrorRecord;
}
export const isMirror = ({ metadata }: Pod): boolean => metadata.annotations?.[STATIC.mirror] !== undefined;
const keyOf = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;

/** Static pods that run, by their names, and what the API shows of them. */
export class StaticWorkers {
  readonly #o: StaticWorkersOptions;
  readonly #running = new Map<string, StaticWorker>();
  readonly #mirrors = new Map<string, Pod>();
  #pods: readonly Pod[] = [];
  constructor(options: StaticWorkersOptions) {
    this.#o = options;
  }

  /** Begins those that are new, and ends those that are gone. A changed file is another pod: it begins when the one before has ended. */
  keep(pods: readonly Pod[]): void {
    this.#pods = pods;
    for (const [key, { worker }] of this.#running) {
      if (!pods.some((pod) => keyOf(pod) === key && pod.metadata.uid === worker.pod.metadata.uid)) worker.end({ kind: "removed" });
    }
    for (const pod of pods) if (!this.#running.has(keyOf(pod))) this.#begin(pod);
  }
  #begin(pod: Pod): void {
    const key = keyOf(pod);
    const record = new MirrorRecord(this.#o);
    record.follow(this.#mirrors.get(key));
    const worker = this.#o.begin(pod, record, () => {
      this.#running.delete(key);
      this.keep(this.#pods);
    });
    this.#running.set(key, { worker, record });
    worker.wake();
  }

  /** The API has a mirror, or has changed it. */
  follow(mirror: Pod): void {
    const key = keyOf(mirror);
    this.#mirrors.set(key, mirror);
    const running = this.#running.get(key);
    // Its file went away while no kubelet was here.
    if (running === undefined) return this.#remove(mirror);
    running.record.follow(mirror);
    if (mirror.metadata.deletionTimestamp !== undefined) running.worker.wake();
  }
  forget(mirror: Pod): void {
    const key = keyOf(mirror);
    if (this.#mirrors.get(key)?.metadata.uid !== mirror.metadata.uid) return;
    this.#mirrors.delete(key);
    const running = this.#running.get(key);
    running?.record.forget(mirror.metadata.uid);
    running?.worker.wake();
  }
  #remove(mirror: Pod): void {
    const record = new MirrorRecord(this.#o);
    record.follow(mirror);
    record.release().catch((error: Error) => this.#o.log.warn("cannot delete a mirror pod", { pod: keyOf(mirror), why: error.message }));
  }
}
