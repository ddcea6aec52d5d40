import { type Pod, type PodTemplateSpec, RESOURCES } from "../../../kube/api/index.ts";
import { type ApiObject, controllerOf, type Resource } from "../../../kube/client/index.ts";
import { TAKEOVER_MS } from "../framework/limits.ts";
import type { ControllerContext } from "../framework/types.ts";

type Owner = ApiObject & { readonly spec: { readonly template: PodTemplateSpec } };

/**
 * Keeps a workload controller from creating duplicate pods just after it wins leader election. Its informer caches may be missing the
 * pods that the former leader created last. Expectations (a controller's count of its pending creations) normally prevent duplicates,
 * but they were in the former leader's memory.
 */
export class TakeoverGuard {
  readonly #context: ControllerContext;
  readonly #resource: Resource;
  readonly #electedAtWallMs: number;
  readonly #guardUntilMs: number;
  constructor(context: ControllerContext, ownerResource: Resource) {
    this.#context = context;
    this.#resource = ownerResource;
    this.#electedAtWallMs = context.clock.wallMs();
    this.#guardUntilMs = context.clock.monotonicMs() + TAKEOVER_MS;
  }

  /**
   * Call this before creating pods. Throws if the owner predates the election and the API server has changes that are
   * not in the cache yet.
   */
  async assertCacheIsCurrent(owner: Owner, cachedPods: readonly Pod[]): Promise<void> {
    const { client, clock } = this.#context;
    const { namespace, name, uid, resourceVersion, creationTimestamp } = owner.metadata;
    const isCreatedAfterElection = Date.parse(creationTimestamp) > this.#electedAtWallMs;
    if (clock.monotonicMs() > this.#guardUntilMs || isCreatedAfterElection) return;

    const labels = Object.entries(owner.spec.template.metadata?.labels ?? {});
    const labelSelector = labels.map(([key, value]) => `${key}=${value}`).join();
    const [current, pods] = await Promise.all([
      client.metadata(this.#resource, namespace).get(name),
      client.metadata(RESOURCES.pods, namespace).listAll({ labelSelector }),
    ]);
    const cachedUids = new Set(cachedPods.map((pod) => pod.metadata.uid));
    const isPodMissingFromCache = pods.items.some((pod) => controllerOf(pod)?.uid === uid && !cachedUids.has(pod.metadata.uid));
    if (isPodMissingFromCache || current.metadata.resourceVersion !== resourceVersion)
      throw new Error("the cache is behind the server after a takeover");
  }
}
