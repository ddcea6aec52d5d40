import { RELEASE_RECORD_KEY } from "../../../kube/meta/index.ts";
import { builtinRows } from "../resources/index.ts";
import { type GroupResource, nameOf } from "./config.ts";

const ROOT = "/registry/";
const BY_PREFIX: ReadonlyMap<string, GroupResource> = new Map(
  // In reverse: of two resources that share their objects, the first one names them, as in Kubernetes.
  [...builtinRows].reverse().flatMap(({ stored, group, resource }) => (stored === undefined ? [] : [[stored.prefix, { group, resource }]])),
);

/**
 * What a key of the store belongs to; undefined: to no resource. Keys of custom kinds name their group. Those that belong to no kind, such as the
 * ports of services, count as the core group's, as Kubernetes has it.
 */
export function resourceAt(key: string): GroupResource | undefined {
  // No client can write the record of the release again, so it would become unreadable when an old key is removed.
  if (!key.startsWith(ROOT) || key === RELEASE_RECORD_KEY) return undefined;
  const [first = "", second = ""] = key.slice(ROOT.length).split("/", 2);
  const known = BY_PREFIX.get(`${ROOT}${first}/`) ?? BY_PREFIX.get(`${ROOT}${first}/${second}/`);
  return known ?? (first.includes(".") ? { group: first, resource: second } : { group: "", resource: first });
}

/** The rule for a resource: by its name, then by its group, then for all. */
export function ruleFor<T>(rules: ReadonlyMap<string, T>, { group, resource }: GroupResource): T | undefined {
  return rules.get(nameOf({ group, resource })) ?? rules.get(nameOf({ group, resource: "*" })) ?? rules.get("*.*");
}
