import type {
  ControllerContext,
  ControllerDefinition,
  Enqueue,
  RunningController,
} from "../../../src/control-plane/controllers/framework/types.ts";
import { type ApiObject, Informer, type ObjectReference, type Resource, type RestClient } from "../../../src/kube/client/index.ts";
import { LATEST_RELEASE } from "../../../src/kube/meta/index.ts";
import { createNodeLog, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";

const log = createNodeLog({ level: "error" });

/** One controller during one leader's time: its caches, its memory, and the keys that wait. It works when the test lets it. */
export class OneLoop {
  readonly clock = new MovableClock();
  /** Events that it recorded. */
  readonly told: string[] = [];
  readonly #keys = new Set<string>();
  readonly #informers = new Map<Resource, Informer<ApiObject>>();
  readonly #running: RunningController;
  readonly #ends: readonly (() => void)[];
  private constructor(client: RestClient, row: ControllerDefinition) {
    const { clock } = this;
    const random = createNodeRandom();
    const of = (resource: Resource): Informer<ApiObject> => {
      const known = this.#informers.get(resource) ?? new Informer<ApiObject>({ client: client.resource(resource), clock, random, log });
      this.#informers.set(resource, known);
      return known;
    };
    const events = {
      event: (about: ApiObject | ObjectReference, _: string, reason: string, message: string) =>
        void this.told.push(`${"metadata" in about ? about.metadata.name : about.name} ${reason}: ${message}`),
    };
    const context = {
      client,
      informers: { of },
      clock,
      random,
      log,
      events,
      eventsAs: () => events,
      options: {},
      release: LATEST_RELEASE,
    } as unknown as ControllerContext;
    this.#running = row.create(context);
    const enqueue = Object.assign((key: string) => void this.#keys.add(key), { after: () => {} }) as Enqueue;
    this.#ends = this.#running.watches.map((watch) => watch.start(enqueue));
  }
  /** `late`: collections whose caches show nothing yet. */
  static async start(client: RestClient, row: ControllerDefinition, late: readonly Resource[] = []): Promise<OneLoop> {
    const loop = new OneLoop(client, row);
    for (const [resource, informer] of loop.#informers) {
      if (late.includes(resource)) continue;
      informer.start();
      await informer.synced();
    }
    return loop;
  }
  async turn(): Promise<void> {
    for (const key of [...this.#keys]) {
      this.#keys.delete(key);
      await this.#running.reconcile(key);
    }
  }
  /** Its cache has this version of an object. */
  sees(of: Resource, { namespace = "", name, resourceVersion }: ApiObject["metadata"]): boolean {
    return this.#informers.get(of)?.lister.named(namespace, name)?.metadata.resourceVersion === resourceVersion;
  }
  /** The cache of this resource shows no further change. */
  async freeze(of: Resource): Promise<void> {
    await this.#informers.get(of)?.stop();
  }
  lookAgain(...keys: readonly string[]): void {
    for (const key of keys) this.#keys.add(key);
  }
  async stop(): Promise<void> {
    for (const end of this.#ends) end();
    for (const informer of this.#informers.values()) await informer.stop();
  }
}
