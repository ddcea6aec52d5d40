import type { OwnerReference } from "../../../kube/meta/index.ts";
import type { Discovered } from "../shared/discovery.ts";
import { groupOf, type Node, type OwnerGraph, spellingsOf } from "./graph.ts";

/** The result of looking up an owner without a request to the server. */
export type OwnerLookup =
  /** The reference cannot be resolved now, so it is unknown whether its owner exists. */
  | { readonly kind: "unmapped" }
  /** The owner is known not to exist. */
  | { readonly kind: "absent" }
  /** A cluster-scoped object cannot have a namespaced owner. */
  | { readonly kind: "invalid" }
  /** The owner may exist. The caller must ask the API server for it, using this resource and namespace. */
  | { readonly kind: "ask"; readonly resource: Discovered; readonly namespace: string };

const groupKindKey = (group: string, kind: string): string => `${group}/${kind}`;

/**
 * Resolves owner references for the garbage collector, as Kubernetes' REST mapper does: the kind may be in lower case,
 * and must be served in the reference's version.
 */
export class OwnerKinds {
  #served = new Map<string, Discovered>();
  /**
   * The served versions of each kind. Entries are kept after a kind disappears, so that owners that were deleted
   * together with their CRD are still recognized as absent.
   */
  readonly #versions = new Map<string, readonly string[]>();

  /** Replaces the list of resources that the API server serves with the latest result of discovery. */
  setServedResources(resources: readonly Discovered[]): void {
    const allSpellings = resources.flatMap((resource) =>
      spellingsOf(resource.kind).map((kind) => [groupKindKey(resource.group, kind), resource] as const),
    );
    // Exact spellings come last, so that they take precedence over the lower-case spelling of another kind.
    this.#served = new Map([
      ...allSpellings,
      ...resources.map((resource) => [groupKindKey(resource.group, resource.kind), resource] as const),
    ]);
    for (const [key, { servedVersions }] of this.#served) this.#versions.set(key, servedVersions);
  }

  /** `dependent` is the object that has the reference. It is a node of the ownership graph, not a Kubernetes Node. */
  lookUp(graph: OwnerGraph, dependent: Node, reference: Readonly<OwnerReference>): OwnerLookup {
    const key = groupKindKey(groupOf(reference.apiVersion), reference.kind);
    const version = reference.apiVersion.slice(reference.apiVersion.indexOf("/") + 1);
    if (this.#versions.get(key)?.includes(version) !== true) return { kind: "unmapped" };
    if (graph.isAbsent(dependent, reference)) return { kind: "absent" };
    // `#versions` also remembers kinds that are no longer served. The API server cannot be asked about an owner of such a kind.
    const resource = this.#served.get(key);
    if (resource === undefined) return { kind: "unmapped" };
    if (!resource.namespaced) return { kind: "ask", resource, namespace: "" };
    return dependent.namespace === "" ? { kind: "invalid" } : { kind: "ask", resource, namespace: dependent.namespace };
  }
}
