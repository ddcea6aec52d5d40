import type { PodTemplateSpec } from "../../../kube/api/index.ts";
import { type ApiObject, controllerOf, isAlreadyExists, type ResourceClient, retryOnUnknownOutcome } from "../../../kube/client/index.ts";
import type { Random } from "../../../lib/base/index.ts";
import { GENERATED_BASE_MAX } from "../framework/limits.ts";
import { ownerReference } from "./claim.ts";

const ALPHABET = "bcdfghjklmnpqrstvwxz2456789";
const SUFFIX = 5;
/**
 * Generates a name like the apiserver's generateName. It is generated here, so that a create whose outcome is unknown can be repeated
 * without creating a second object.
 */
export function generatedName(base: string, random: Random): string {
  let suffix = "";
  for (let i = 0; i < SUFFIX; i++) suffix += ALPHABET[random.below(ALPHABET.length)];
  return `${base.slice(0, GENERATED_BASE_MAX)}${suffix}`;
}

/**
 * Creates an object under a generated name. After an unknown outcome it tries the same name again; if an object of this owner exists there,
 * the first attempt succeeded.
 */
export function createNamed<T extends ApiObject>(
  client: ResourceClient<T>,
  object: { readonly metadata: { readonly name: string } },
  ownerUid: string | undefined,
): Promise<T> {
  return retryOnUnknownOutcome(async (mayBeStored) => {
    try {
      return await client.create(object);
    } catch (error) {
      if (!mayBeStored || !isAlreadyExists(error)) throw error;
      const there = await client.get(object.metadata.name);
      if (controllerOf(there)?.uid !== ownerUid) throw error;
      return there;
    }
  });
}

/** A pod of a template, owned. */
export function podFrom(
  owner: ApiObject,
  template: PodTemplateSpec,
  more: { readonly name: string; readonly generateName?: string },
): { readonly metadata: { readonly name: string }; readonly spec: object } {
  const { labels, annotations, finalizers } = template.metadata ?? {};
  const metadata = {
    namespace: owner.metadata.namespace,
    ownerReferences: [ownerReference(owner)],
    ...more,
    ...(labels === undefined ? {} : { labels }),
    ...(annotations === undefined ? {} : { annotations }),
    ...(finalizers === undefined ? {} : { finalizers }),
  };
  return { metadata, spec: template.spec };
}
