import { type ApiObject, InformerFactory } from "../../src/kube/client/index.ts";
import { seededRandom } from "../../src/lib/base/index.ts";
import { RESOURCES } from "../../src/testing/cluster/index.ts";
import type { Plane } from "./plane.ts";
import { resourceOf } from "./scenario.ts";

export interface Event extends ApiObject {
  readonly type: string;
  readonly reason: string;
  readonly message: string;
  readonly count?: number;
  readonly series?: { readonly count: number };
  readonly involvedObject: { readonly kind: string; readonly name: string };
}
const SILENT = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {}, with: () => SILENT };

/** What a control plane has, followed by watches: names that are gone are remembered, since events still speak of them. */
export class Observer {
  readonly #informers: InformerFactory;
  /** By uid, in the order in which they came. */
  readonly #events = new Map<string, Event>();
  readonly #named = new Map<string, ApiObject>();
  /** By namespace: when something in it changed last. */
  readonly #changed = new Map<string, number>();

  private constructor(plane: Plane, kinds: ReadonlySet<string>) {
    const { client } = plane;
    this.#informers = new InformerFactory({ client, clock: client.clock, random: seededRandom(1), log: SILENT });
    const note = ({ metadata }: ApiObject): void => {
      for (const namespace of [metadata.namespace ?? "", metadata.name.replace(/\..*/, "")])
        this.#changed.set(namespace, client.clock.monotonicMs());
    };
    const keep = (object: ApiObject): void => {
      this.#named.set(object.metadata.uid, object);
      note(object);
    };
    for (const kind of new Set([...kinds, "Pod"]))
      this.#informers.of(resourceOf(kind)).addHandlers({ add: keep, update: (_, object) => note(object), delete: note });
    const hear = (event: Event): void => void this.#events.set(event.metadata.uid, event);
    this.#informers.of<Event>(RESOURCES.events).addHandlers({ add: hear, update: (_, event) => hear(event) });
  }
  static async start(plane: Plane, kinds: Iterable<string>): Promise<Observer> {
    const observer = new Observer(plane, new Set(kinds));
    observer.#informers.start();
    await observer.#informers.synced();
    return observer;
  }
  stop(): Promise<void> {
    return this.#informers.stop();
  }

  changedMs(namespace: string): number {
    return this.#changed.get(namespace) ?? 0;
  }
  /** Those of a scenario: in its namespace, or named after it. */
  objects(kind: string, namespace: string): readonly ApiObject[] {
    return this.#informers
      .of(resourceOf(kind))
      .lister.list()
      .filter((object) => isOf(object, namespace));
  }
  events(namespace: string): readonly Event[] {
    return [...this.#events.values()].filter((event) => isOf(event, namespace) || event.involvedObject.name.startsWith(namespace));
  }
  /** All that were there, and are gone perhaps. */
  seen(namespace: string): readonly ApiObject[] {
    return [...this.#named.values()].filter((object) => isOf(object, namespace));
  }
}
const isOf = (object: ApiObject, namespace: string): boolean => {
  const { metadata } = object;
  // An attachment's name is a digest: it belongs to its node.
  const name = (object as { readonly spec?: { readonly nodeName?: string } }).spec?.nodeName;
  const names = metadata.name.startsWith("csi-") && name !== undefined ? [name] : [metadata.name];
  return metadata.namespace === namespace || names.some((one) => one === namespace || one.startsWith(`${namespace}.`));
};
