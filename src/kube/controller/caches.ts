import type { ApiObject, Resource } from "../api/index.ts";
import { controllerOf, type Informer, InformerFactory, keyOf, type Lister } from "../client/index.ts";
import type { Settings } from "./options.ts";
import type { OwnWrites } from "./own-writes.ts";

const nameOf = ({ group, version, resource }: Resource): string => `${group}/${version}/${resource}`;
export const isSameResource = (a: Resource, b: Resource): boolean => nameOf(a) === nameOf(b);

/** The informers of one controller, and the rules by which a change in them leads to a reconciliation. */
export class Caches {
  readonly factory: InformerFactory;
  readonly #settings: Settings;
  readonly #informers: ReadonlyMap<string, Informer<ApiObject>>;

  constructor(settings: Settings) {
    const { client, log, namespace = "", resource, owns, watches } = settings;
    this.#settings = settings;
    this.factory = new InformerFactory({ client, log });
    const resources = [resource, ...owns, ...watches.map((watched) => watched.resource)];
    this.#informers = new Map(resources.map((of) => [nameOf(of), this.factory.of(of, { namespace: of.namespaced ? namespace : "" })]));
  }

  listerOf(resource: Resource): Lister<ApiObject> {
    return this.#informerOf(resource).lister;
  }

  /** Enqueues all objects, and from then on those that a change concerns. Returns the function that ends this. */
  subscribe(enqueue: (key: string) => void, ownWrites: OwnWrites): () => void {
    const { resource, owns, watches } = this.#settings;
    const objects = this.listerOf(resource);
    const follow = (source: Resource, listKeys: (changed: ApiObject) => readonly string[]) => {
      const notify = (changed: ApiObject): void => {
        for (const key of listKeys(changed)) enqueue(key);
      };
      // The old state counts too, because a change may take an object away from its owner.
      const update = (old: ApiObject, now: ApiObject): void => [old, now].forEach(notify);
      return this.#informerOf(source).addHandlers({ add: notify, delete: notify, update });
    };
    const removers = [
      this.#informerOf(resource).addHandlers({
        add: (added) => enqueue(keyOf(added)),
        update: (_, now) => ownWrites.observe(now, () => enqueue(keyOf(now))),
        delete: (deleted) => {
          ownWrites.forget(deleted);
          // The worker finds no object, and forgets the key's failures and its timer.
          enqueue(keyOf(deleted));
        },
      }),
      ...owns.map((owned) => follow(owned, (changed) => this.#listOwnerKeys(changed))),
      ...watches.map((watched) => follow(watched.resource, (changed) => watched.map(changed, objects).map(keyOf))),
    ];
    return () => {
      for (const remove of removers) remove();
    };
  }

  /** An owner is matched by its group and kind, because the reference may have been written with another version. */
  #listOwnerKeys(owned: ApiObject): readonly string[] {
    const { group, kind, namespaced } = this.#settings.resource;
    const owner = controllerOf(owned);
    if (owner?.kind !== kind || owner.apiVersion.slice(0, Math.max(0, owner.apiVersion.indexOf("/"))) !== group) return [];
    return [namespaced ? `${owned.metadata.namespace}/${owner.name}` : owner.name];
  }

  #informerOf(resource: Resource): Informer<ApiObject> {
    const informer = this.#informers.get(nameOf(resource));
    if (informer === undefined) throw new TypeError(`cache: ${resource.resource} are not cached: list them in owns or watches`);
    return informer;
  }
}
