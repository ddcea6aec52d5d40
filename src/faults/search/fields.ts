import { isRecord } from "../../lib/base/index.js";
import type { Item } from "./types.js";

// Flattens an item (an API object or a key of the store) into field paths and values, so that `trimast try` can compare
// the states of two test runs. Values that differ between any two runs, such as timestamps, UIDs and IP addresses, are
// replaced or omitted.

/**
 * Fields with these names are omitted at any depth, because Kubernetes chooses or increments their values. They may be equal in the
 * runs without faults by chance, and a fault may change them harmlessly. Only whether an observedGeneration is up to date is compared.
 */
const CLUSTER_ASSIGNED_FIELDS = new Set([
  "resourceVersion",
  "generation",
  "observedGeneration",
  "managedFields",
  "nodeName",
  "hostIP",
  "hostIPs",
  "podIP",
  "podIPs",
  "clusterIP",
  "clusterIPs",
  "nodePort",
  "healthCheckNodePort",
  "containerID",
  "volume.kubernetes.io/selected-node",
  // An admission plugin copies the following two labels to a pod from the node that it is scheduled on.
  "topology.kubernetes.io/zone",
  "topology.kubernetes.io/region",
]);
/** Objects of these resources consist mostly of values that Kubernetes chooses, so only the number of objects is compared. */
const COUNT_ONLY_RESOURCES = new Set(["endpoints", "endpointslices.discovery.k8s.io", "persistentvolumes", "nodes"]);
const IGNORED_RESOURCES = new Set(["events", "leases.coordination.k8s.io", "ipaddresses.networking.k8s.io"]);
/** Marks a ConfigMap or Endpoints object as a leader election lock. Older versions of client-go use these instead of Leases. */
export const LEADER_ANNOTATION = "control-plane.alpha.kubernetes.io/leader";

/** Returns whether the item is excluded from the comparison: an Event, a Lease, an IPAddress or a leader election lock. */
export const isBookkeeping = ({ resource, text }: Item): boolean =>
  IGNORED_RESOURCES.has(resource) || ((resource === "configmaps" || resource === "endpoints") && text.includes(`"${LEADER_ANNOTATION}"`));

const TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)?/g;
const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

/** Matches the name of a pod's service account token volume, which has a random suffix. */
const TOKEN_VOLUME = /kube-api-access-[a-z0-9]{5}/g;

/** Parses the item's value as JSON, or returns it as a string if it is not valid JSON. */
export function parseItem({ text }: Pick<Item, "text">): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/**
 * Sorts the keys if the text is a JSON object, and otherwise returns it unchanged. Some controller frameworks store JSON in
 * annotations, and do not write its keys in the same order in every run.
 */
function withSortedKeys(text: string): string {
  const value = text.startsWith("{") ? parseItem({ text }) : undefined;
  const sorted = (_: string, inner: unknown) =>
    isRecord(inner) ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1))) : inner;
  return isRecord(value) ? JSON.stringify(value, sorted) : text;
}

const OBSERVED_GENERATION = "observedGeneration";
/** The flattened value of an observedGeneration that is up to date. The number itself may differ between runs. */
const GENERATION_UP_TO_DATE = "equal to metadata.generation";
/**
 * Returns whether the field is an observedGeneration that is not up to date even without faults, and so need not be compared.
 * `expected` is the flattened value of the field in the run without faults.
 */
export const isGenerationUnchecked = (path: string, expected: string | undefined): boolean =>
  path.endsWith(`.${OBSERVED_GENERATION}`) && expected !== GENERATION_UP_TO_DATE;

/**
 * Maps each field path of an item, such as "spec.containers[app].image", to its value. Each UID in a value is replaced with the result
 * of `nameOfUid`, which is the name of the object that has this UID, or a placeholder if no object has it. A reference to a deleted
 * object therefore differs from a valid reference.
 */
export function flattenFields(item: Item, nameOfUid: (uid: string) => string): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  const body = parseItem({ text: item.text.replace(TOKEN_VOLUME, "kube-api-access") });
  const generation = isRecord(body) && isRecord(body["metadata"]) ? body["metadata"]["generation"] : undefined;
  const visit = (value: unknown, path: string): void => {
    if (Array.isArray(value)) for (const [key, inner] of withElementKeys(value, path)) visit(inner, `${path}[${key}]`);
    else if (isRecord(value)) {
      // Check observedGeneration only directly in `status` and in conditions. Elsewhere it may describe another object.
      // Searching for "onditions" matches both `conditions` and names such as `nodeConditions`.
      const isOwnStatus = path === "status" || (path.startsWith("status.") && path.includes("onditions["));
      if (isOwnStatus && generation !== undefined && OBSERVED_GENERATION in value)
        fields.set(
          `${path}.${OBSERVED_GENERATION}`,
          value[OBSERVED_GENERATION] === generation ? GENERATION_UP_TO_DATE : "behind metadata.generation",
        );
      for (const [key, inner] of Object.entries(value))
        if (!CLUSTER_ASSIGNED_FIELDS.has(key)) visit(inner, path === "" ? key : `${path}.${key}`);
    } else fields.set(path || "value", withSortedKeys(String(value)).replace(TIME, "<time>").replace(UUID, nameOfUid));
  };
  // A key with an etcd lease is typically a lock. Its value is not compared, because another replica may hold the lock after a fault.
  if (!item.isLeased && !COUNT_ONLY_RESOURCES.has(item.resource)) visit(body, "");
  // API objects (items with a resource) are matched by name beforehand, and their names and UIDs may be random.
  if (item.resource !== "") for (const identityField of ["metadata.name", "metadata.uid"]) fields.delete(identityField);
  return fields;
}

/**
 * Pairs each list element with the key that identifies it in a field path. The key is the element's name, or a condition's type,
 * because the order of elements may vary between runs. It is the index if the elements have no unique names.
 */
function withElementKeys(list: readonly unknown[], path: string): readonly (readonly [string, unknown])[] {
  if (path.endsWith("finalizers")) return list.map((name) => [String(name), "present"]);
  // "onditions" matches both `conditions` and names such as `nodeConditions`.
  const keys = list.map((element) => (isRecord(element) ? element[path.endsWith("onditions") ? "type" : "name"] : undefined));
  const isKeyed = keys.every((key) => typeof key === "string") && new Set(keys).size === list.length;
  return list.map((element, i) => [String(isKeyed ? keys[i] : i), element]);
}
