import { type ControllerRevision, type PodTemplateSpec, RESOURCES } from "../../../kube/api/index.ts";
import { type ApiObject, isAlreadyExists, type RestClient } from "../../../kube/client/index.ts";
import { planRevision, templateData } from "./revisions.ts";
import { isJsonEqual } from "./same.ts";

interface Templated extends ApiObject {
  readonly spec: { readonly template: PodTemplateSpec };
  readonly status?: { readonly collisionCount?: number };
}
export interface KeptRevision {
  readonly hash: string;
  readonly current: ControllerRevision;
  /** All but the current one, the oldest first. */
  readonly old: readonly ControllerRevision[];
}

/**
 * Ensures that the owner's template has a revision with the highest number. `collided` records that another template has the same hash:
 * otherwise the next reconcile would use that hash again.
 */
export async function keepRevision(
  client: RestClient,
  owner: Templated,
  options: {
    readonly revisions: readonly ControllerRevision[];
    readonly hashLabel: string;
    collided(collisionCount: number): Promise<unknown>;
  },
): Promise<KeptRevision> {
  const { template } = owner.spec;
  const { revisions, hashLabel } = options;
  const collisions = owner.status?.collisionCount;
  const labels = template.metadata?.labels ?? {};
  const { hash, action, old } = planRevision(owner, templateData(template), { revisions, collisions, labels, hashLabel });
  const written = client.resource<ControllerRevision>(RESOURCES.controllerRevisions, owner.metadata.namespace);
  switch (action.kind) {
    case "none":
      return { hash, current: action.revision, old };
    case "renumber":
      return { hash, current: await written.update({ ...action.revision, revision: action.number }), old };
    case "create": {
      try {
        return { hash, current: await written.create(action.object), old };
      } catch (error) {
        if (!isAlreadyExists(error)) throw error;
        const there = await written.get(action.object.metadata.name);
        if (isJsonEqual(there.data, action.object.data)) return { hash, current: there, old };
        await options.collided((collisions ?? 0) + 1);
        throw error;
      }
    }
  }
}
