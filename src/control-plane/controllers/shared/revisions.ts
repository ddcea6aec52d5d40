import type { ControllerRevision } from "../../../kube/api/index.ts";
import type { ApiObject } from "../../../kube/client/index.ts";
import { equalJson, type Json, type JsonObject, parseJson, sortedJson } from "../../../kube/meta/index.ts";
import { applyDefaults, DecodeError, decodeJson, kindSchema } from "../../../kube/schema/index.ts";
import { ownerReference } from "./claim.ts";
import { hashOf } from "./hash.ts";

/** Label of a revision and of the pods that were made from it. */
export const REVISION_HASH = "controller-revision-hash";
const NAME_MAX = 223;

type RevisionAction =
  /** Under this name; a collision with another content asks for another hash. */
  | { readonly kind: "create"; readonly object: NewRevision }
  /** An older content is the current one again: it gets the highest number. */
  | { readonly kind: "renumber"; readonly revision: ControllerRevision; readonly number: number }
  | { readonly kind: "none"; readonly revision: ControllerRevision };
interface NewRevision {
  readonly metadata: { readonly name: string };
  readonly data: Json;
  readonly revision: number;
}
interface RevisionPlan {
  readonly hash: string;
  readonly action: RevisionAction;
  /** All but the current one, the oldest first. */
  readonly old: readonly ControllerRevision[];
}

/**
 * The patch that makes an object's template what it is: what a revision keeps. Its keys are sorted, as Go writes maps: clients compare the
 * bytes with what they make of the template themselves.
 */
export const templateData = (template: unknown): Json =>
  parseJson(sortedJson({ spec: { template: { ...(template as JsonObject), $patch: "replace" } } })) as Json;

const byNumber = (a: ControllerRevision, b: ControllerRevision): number =>
  a.revision - b.revision || (a.metadata.creationTimestamp < b.metadata.creationTimestamp ? -1 : 1);
export const hashLabel = (revision: ControllerRevision): string => revision.metadata.labels?.[REVISION_HASH] ?? revision.metadata.name;

/**
 * Returns a revision's data as it would be written today. Another release may have stored the same template with other defaults or empty
 * fields, and that must not replace all pods.
 */
function withCurrentDefaults({ kind }: ApiObject, { data }: ControllerRevision): Json {
  const schema = kindSchema({ group: "apps", version: "v1", kind });
  if (schema === undefined) return null;
  try {
    const text = sortedJson({ ...(data as JsonObject), apiVersion: "apps/v1", kind });
    const { spec } = applyDefaults(schema, decodeJson(text, schema, { fieldValidation: "ignore" }).object);
    return templateData((spec as JsonObject | undefined)?.["template"]);
  } catch (error) {
    if (error instanceof DecodeError) return null;
    throw error;
  }
}

/** Pure: which revision is the current one, and what to write so that it is. */
export function planRevision(
  owner: ApiObject,
  data: Json,
  options: {
    readonly revisions: readonly ControllerRevision[];
    readonly collisions: number | undefined;
    readonly labels: Readonly<Record<string, string>>;
    /** The label that holds the hash: daemon sets and stateful sets have one each. */
    readonly hashLabel: string;
  },
): RevisionPlan {
  const sorted = [...options.revisions].sort(byNumber);
  const same = sorted.filter((r) => equalJson(r.data ?? null, data));
  const highest = sorted.at(-1)?.revision ?? 0;
  const current = same.at(-1) ?? sorted.slice(-1).find((latest) => equalJson(withCurrentDefaults(owner, latest), data));
  if (current !== undefined) {
    // A late cache can give two revisions one number, and `rollout undo` needs them in order.
    const isLatest = sorted.every((r) => r === current || r.revision < current.revision);
    const action: RevisionAction = isLatest
      ? { kind: "none", revision: current }
      : { kind: "renumber", revision: current, number: highest + 1 };
    return {
      hash: current.metadata.labels?.[options.hashLabel] ?? current.metadata.name,
      action,
      old: sorted.filter((r) => r !== current),
    };
  }
  // A status without a count means none: the name must not change when the count is written.
  const hash = hashOf(data, options.collisions ?? 0);
  const name = `${owner.metadata.name.slice(0, NAME_MAX)}-${hash}`;
  const object = {
    metadata: {
      name,
      namespace: owner.metadata.namespace,
      labels: { ...options.labels, [options.hashLabel]: hash },
      ...(owner.metadata.annotations === undefined ? {} : { annotations: owner.metadata.annotations }),
      ownerReferences: [ownerReference(owner)],
    },
    data,
    revision: highest + 1,
  };
  return { hash, action: { kind: "create", object }, old: sorted };
}
