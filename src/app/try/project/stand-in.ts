import { join } from "node:path";
import type { History } from "../history.js";
import { LocalContainer } from "./container.js";
import { targetPortOf, type Workload } from "./installed.js";

/** The program in place of a Deployment's pods, for one run. */
export class StandIn {
  readonly #workload: Workload;
  readonly #history: History;
  readonly #containers = new Map<string, LocalContainer>();
  #revision = 0;

  constructor(workload: Workload, history: History) {
    this.#workload = workload;
    this.#history = history;
  }

  /** A later copy is a pod of another name, because that is often its identity in an election. Throws NoVerdict. */
  containerOf(copy: string, directory: string): LocalContainer {
    const { pod, container } = this.#workload;
    const metadata = { ...pod.metadata, name: this.#containers.size === 0 ? pod.metadata.name : `${pod.metadata.name}-2` };
    const local =
      this.#containers.get(copy) ??
      new LocalContainer({ pod: { ...pod, metadata }, container }, this.#history.present, join(directory, copy));
    this.#containers.set(copy, local);
    return local;
  }
  refreshFiles(): void {
    if (this.#revision === this.#history.revision) return;
    this.#revision = this.#history.revision;
    for (const container of this.#containers.values()) container.refresh();
  }
  portBehind(service: Parameters<typeof targetPortOf>[2]): number | undefined {
    return targetPortOf(this.#workload, this.#history.present, service);
  }
}
