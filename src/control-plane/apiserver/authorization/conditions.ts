import type { JsonObject } from "../../../kube/meta/index.ts";
import type { Rule } from "../authentication/index.ts";
import type { Attributes } from "../chain/index.ts";
import { selectorsOf } from "./selectors.ts";

/** What conditions see: unlike a SubjectAccessReview that is sent, it has every text, also those that are empty. */
export function requestOf({ user, ...a }: Attributes): JsonObject {
  const { verb, group, version, resource, subresource, namespace, name, path } = a;
  const asked = a.isResource
    ? { resourceAttributes: { namespace, verb, group, version, resource, subresource, name, ...selectorsOf({ user, ...a }) } }
    : { nonResourceAttributes: { path, verb } };
  return {
    ...asked,
    user: user.name,
    uid: user.uid,
    groups: [...user.groups],
    extra: Object.fromEntries([...user.extra].map(([key, values]) => [key, [...values]])),
  };
}

/** Whether all conditions are true. One that is false decides, whatever others fail with. Throws if one fails and none is false. */
export function meets(conditions: readonly Rule[], request: JsonObject): boolean {
  const faults: string[] = [];
  for (const rule of conditions) {
    const outcome = rule.run(request);
    if (outcome.kind === "value" && outcome.value === false) return false;
    if (outcome.kind === "error") faults.push(`match condition "${rule.text}": ${outcome.message}`);
  }
  if (faults.length > 0) throw new Error(faults.join("; "));
  return true;
}
