import { type Node, RESOURCES, type Taint } from "../../../kube/api/index.ts";
import { type Informer, type InformerFactory, isNotFound, type RestClient, runWorkers, WorkQueue } from "../../../kube/client/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { NODE_WORKERS, RETRY_MS_MAX } from "./limits.ts";

const TAINT = { key: "trimast.dev/hollow", effect: "NoSchedule" } as const satisfies Taint;
const isOurs = ({ key, effect }: Taint): boolean => key === TAINT.key && effect === TAINT.effect;

/** A Node object without a kubelet runs nothing either. */
const runsContainers = ({ status }: Node): boolean => {
  const runtime = status?.nodeInfo?.containerRuntimeVersion ?? "";
  return runtime !== "" && !runtime.startsWith("hollow:");
};
/** The taints that a hollow node should have; undefined: those that it has. */
export function taintsBeside(real: readonly Node[], taints: readonly Taint[]): readonly Taint[] | undefined {
  const isWanted = real.some(runsContainers);
  if (taints.some(isOurs) === isWanted) return undefined;
  return isWanted ? [...taints, TAINT] : taints.filter((taint) => !isOurs(taint));
}

export interface HollowTaintOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Log;
  readonly informers: InformerFactory;
  /** Names of the registered nodes. */
  names(): Iterable<string>;
}

/** While a node runs containers, hollow ones take only pods that tolerate it: others would seem to run there. */
export class HollowTaint {
  readonly #options: HollowTaintOptions;
  /** Without the hollow ones: each change of a node looks through them. */
  readonly #real: Informer<Node>;
  readonly #queue: WorkQueue;
  readonly #worker: Promise<void>;
  constructor(options: HollowTaintOptions) {
    this.#options = options;
    const { clock, log, informers } = options;
    this.#queue = new WorkQueue({ clock, maxMs: RETRY_MS_MAX });
    this.#real = informers.of<Node>(RESOURCES.nodes, { labelSelector: `${TAINT.key}!=true` });
    let wasWanted = false;
    const changed = (): void => {
      const isWanted = this.#real.lister.list().some(runsContainers);
      if (isWanted === wasWanted) return;
      wasWanted = isWanted;
      for (const name of options.names()) this.#queue.add(name);
    };
    this.#real.addHandlers({ add: changed, update: changed, delete: changed });
    this.#worker = runWorkers(
      this.#queue,
      NODE_WORKERS,
      (name) => this.#set(name),
      (node, error, tries) => {
        if (tries > 3) log.warn("cannot update a hollow node's taint", { node, why: (error as Error).message });
      },
    );
  }
  /** For a node that is about to be registered: the scheduler may use it at once. */
  async first(): Promise<readonly Taint[]> {
    await this.#real.syncedOrStopped();
    return taintsBeside(this.#real.lister.list(), []) ?? [];
  }
  /** For one that was registered: another node may have come meanwhile. */
  check({ metadata, spec }: Node): void {
    if (taintsBeside(this.#real.lister.list(), spec?.taints ?? []) !== undefined) this.#queue.add(metadata.name ?? "");
  }
  async stop(): Promise<void> {
    this.#queue.stop();
    await this.#worker;
  }

  async #set(name: string): Promise<void> {
    const nodes = this.#options.client.resource<Node>(RESOURCES.nodes);
    try {
      const { metadata, spec } = await nodes.get(name);
      const taints = taintsBeside(this.#real.lister.list(), spec?.taints ?? []);
      // Others write taints too: with the version, none of theirs is lost.
      if (taints !== undefined)
        await nodes.patch(name, "merge", { metadata: { resourceVersion: metadata.resourceVersion }, spec: { taints } });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
}
