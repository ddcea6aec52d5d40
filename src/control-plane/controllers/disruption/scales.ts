import { type Pod, RESOURCES } from "../../../kube/api/index.ts";
import { type ApiObject, controllerOf, type Informer, isNotFound, type Resource } from "../../../kube/client/index.ts";
import { parseApiVersion } from "../../../kube/meta/index.ts";
import type { ControllerContext } from "../framework/types.ts";
import { type Discovery, discover } from "../shared/discovery.ts";

type Scaled = ApiObject & { readonly spec?: { readonly replicas?: number } };
type Owner = NonNullable<ReturnType<typeof controllerOf>>;
const WATCHED: Readonly<Record<string, Resource>> = {
  ReplicaSet: RESOURCES.replicaSets,
  Deployment: RESOURCES.deployments,
  StatefulSet: RESOURCES.statefulSets,
  ReplicationController: RESOURCES.replicationControllers,
};
/** How long a discovery is used. A missing kind may be defined meanwhile, but budgets of it must not cause a discovery each time. */
const DISCOVER_MS = 10_000;

interface Size {
  /** Uid of the scaled object. */
  readonly uid: string;
  readonly replicas: number;
}

/** The replicas of the controllers of pods: of the usual kinds from the cache, of any other from its scale subresource. */
export class Scales {
  readonly #x: ControllerContext;
  readonly watched: ReadonlyMap<string, Informer<Scaled>>;
  #discovered: { readonly atMs: number; readonly found: Promise<Discovery> } | undefined;
  constructor(context: ControllerContext) {
    this.#x = context;
    this.watched = new Map(Object.entries(WATCHED).map(([kind, of]) => [kind, context.informers.of<Scaled>(of)]));
  }

  /** The sum of the replicas of these pods' controllers. Throws if one of them cannot be read. */
  async of(pods: readonly Pod[]): Promise<{ readonly sum: number; readonly hasUnmanaged: boolean }> {
    const sizes = new Map<string, number>();
    const counted = new Set<string>();
    let hasUnmanaged = false;
    for (const pod of pods) {
      const owner = controllerOf(pod);
      if (owner === undefined) hasUnmanaged = true;
      if (owner === undefined || counted.has(owner.uid)) continue;
      counted.add(owner.uid);
      const size = await this.#sizeOf(owner, pod.metadata.namespace ?? "");
      if (size === undefined) throw new Error(`found no controllers for pod "${pod.metadata.name}"`);
      sizes.set(size.uid, size.replicas);
    }
    return { sum: [...sizes.values()].reduce((sum, n) => sum + n, 0), hasUnmanaged };
  }
  async #sizeOf(owner: Owner, namespace: string): Promise<Size | undefined> {
    const isUsual = WATCHED[owner.kind]?.group === (parseApiVersion(owner.apiVersion)?.group ?? "");
    if (!isUsual) return this.#askedSize(owner, namespace);
    const at = (kind: string, name: string): Scaled | undefined => this.watched.get(kind)?.lister.get(`${namespace}/${name}`);
    const set = at(owner.kind, owner.name);
    if (set === undefined || set.metadata.uid !== owner.uid) return undefined;
    const above = owner.kind === "ReplicaSet" ? controllerOf(set) : undefined;
    const top = above?.kind === "Deployment" ? (at("Deployment", above.name) ?? set) : set;
    return { uid: top.metadata.uid, replicas: top.spec?.replicas ?? 1 };
  }

  async #askedSize(owner: Owner, namespace: string): Promise<Size | undefined> {
    const { group, version } = parseApiVersion(owner.apiVersion) ?? { group: "", version: "" };
    const resource = await this.#resourceOf(group, owner.kind);
    if (resource === undefined) throw new Error(`no matches for kind "${owner.kind}" in version "${owner.apiVersion}"`);
    const root = group === "" ? `/api/${version}` : `/apis/${group}/${version}`;
    const path = `${root}/namespaces/${namespace}/${resource}/${owner.name}/scale`;
    const scale = await this.#x.client.json<Scaled>({ method: "GET", path }).catch((error: unknown) => {
      if (isNotFound(error)) return undefined;
      throw error;
    });
    if (scale !== undefined) return scale.metadata.uid === owner.uid ? { uid: owner.uid, replicas: scale.spec?.replicas ?? 0 } : undefined;
    const { resources = [] } = await this.#x.client.json<{ readonly resources?: readonly { readonly name: string }[] }>({
      method: "GET",
      path: root,
    });
    if (resources.some(({ name }) => name === `${resource}/scale`)) return undefined;
    throw new Error(`${resource}${group === "" ? "" : `.${group}`} does not implement the scale subresource`);
  }
  async #resourceOf(group: string, kind: string): Promise<string | undefined> {
    const find = async (): Promise<string | undefined> =>
      (await this.#discovered?.found)?.resources.find((r) => r.group === group && r.kind === kind)?.resource;
    const known = await find();
    const nowMs = this.#x.clock.monotonicMs();
    if (known !== undefined || nowMs - (this.#discovered?.atMs ?? Number.NEGATIVE_INFINITY) < DISCOVER_MS) return known;
    this.#discovered = { atMs: nowMs, found: discover(this.#x.client) };
    this.#discovered.found.catch(() => {
      this.#discovered = undefined;
    });
    return find();
  }
}
