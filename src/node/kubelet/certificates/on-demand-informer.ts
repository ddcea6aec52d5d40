import type { ApiObject } from "../../../kube/api/index.ts";
import { type Handlers, Informer, type InformerOptions } from "../../../kube/client/index.ts";
import { resolvesWithin } from "../../../lib/host/index.ts";
import { ConfigError } from "../config/index.ts";
import { SYNC_MS_MAX } from "./limits.ts";

export interface Subscription<T extends ApiObject> {
  /** Rejects while the objects are unknown, so that an optional source is never taken for an empty one. */
  read(): Promise<Informer<T>["lister"]>;
  cancel(): void;
}

/** Runs an informer only while it has subscribers. A node without such pods thus never requests a kind that its cluster may not serve. */
export class OnDemandInformer<T extends ApiObject> {
  readonly #options: InformerOptions<T>;
  #informer: Informer<T> | undefined;
  #subscribers = 0;
  constructor(options: InformerOptions<T>) {
    this.#options = options;
  }

  subscribe(handlers: Handlers<T>): Subscription<T> {
    const informer = this.#informer ?? this.#start();
    const removeHandlers = informer.addHandlers(handlers);
    this.#subscribers++;
    return {
      read: async () => {
        if (!informer.hasSynced) await resolvesWithin(informer.syncedOrStopped(), SYNC_MS_MAX, this.#options.clock);
        if (!informer.hasSynced) throw new ConfigError(`${informer.of.kind} informer has not yet synced`);
        return informer.lister;
      },
      cancel: () => {
        removeHandlers();
        if (--this.#subscribers > 0) return;
        this.#informer = undefined;
        void informer.stop();
      },
    };
  }
  #start(): Informer<T> {
    this.#informer = new Informer(this.#options);
    this.#informer.start();
    return this.#informer;
  }
}
