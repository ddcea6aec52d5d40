import { encodeJson, isRecord, parseJson } from "../../lib/base/index.ts";
import { type Item, isPlainKey } from "./types.ts";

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
    return parseJson(text);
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
  return isRecord(value) ? encodeJson(value, sorted) : text;
}

/** The first letter is left out, so that this matches both `conditions` and names such as `nodeConditions`. */
const CONDITIONS_SUFFIX = "onditions";

/** An observedGeneration refers to the object itself only in these places. Elsewhere it may describe another object. */
const isStatusOrCondition = (path: string): boolean =>
  path === "status" || (path.startsWith("status.") && path.includes(`${CONDITIONS_SUFFIX}[`));

const OBSERVED_GENERATION = "observedGeneration";
/** The flattened value of an observedGeneration that is up to date. The number itself may differ between runs. */
const GENERATION_UP_TO_DATE = "equal to metadata.generation";

/** Returns whether the flattened field is an observedGeneration that is not up to date. */
export const isStaleObservedGeneration = (path: string, value: string | undefined): boolean =>
  path.endsWith(`.${OBSERVED_GENERATION}`) && value !== GENERATION_UP_TO_DATE;

/**
 * Maps each field path of an item, such as "spec.containers[app].image", to its value. With `replaceUid`, the caller can replace the
 * UIDs in values with something that is the same in every run, such as the names of their objects.
 */
export function flattenFields(item: Item, replaceUid = (uid: string): string => uid): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  // A key with an etcd lease is typically a lock. Its value is not compared, because another replica may hold the lock after a fault.
  if (item.isLeased || COUNT_ONLY_RESOURCES.has(item.resource)) return fields;

  const body = parseItem({ text: item.text.replace(TOKEN_VOLUME, "kube-api-access") });
  const generation = isRecord(body) && isRecord(body["metadata"]) ? body["metadata"]["generation"] : undefined;
  const normalize = (text: string): string => withSortedKeys(text).replace(TIME, "<time>").replace(UUID, replaceUid);

  const visit = (value: unknown, path: string): void => {
    if (Array.isArray(value)) for (const [key, element] of withElementKeys(value, path)) visit(element, `${path}[${key}]`);
    else if (isRecord(value)) visitObject(value, path);
    else fields.set(path || "value", normalize(String(value)));
  };
  const visitObject = (object: Readonly<Record<string, unknown>>, path: string): void => {
    if (isStatusOrCondition(path) && generation !== undefined && OBSERVED_GENERATION in object) {
      const isUpToDate = object[OBSERVED_GENERATION] === generation;
      fields.set(`${path}.${OBSERVED_GENERATION}`, isUpToDate ? GENERATION_UP_TO_DATE : "behind metadata.generation");
    }
    for (const [key, value] of Object.entries(object))
      if (!CLUSTER_ASSIGNED_FIELDS.has(key)) visit(value, path === "" ? key : `${path}.${key}`);
  };
  visit(body, "");

  // The name and UID of an API object may be random.
  const isApiObject = !isPlainKey(item);
  if (isApiObject) for (const identityField of ["metadata.name", "metadata.uid"]) fields.delete(identityField);
  return fields;
}

/**
 * Pairs each list element with the key that identifies it in a field path. The key is the element's name, or a condition's type,
 * because the order of elements may vary between runs. It is the index if the elements have no unique names.
 */
function withElementKeys(list: readonly unknown[], path: string): readonly (readonly [string, unknown])[] {
  if (path.endsWith("finalizers")) return list.map((name) => [String(name), "present"]);
  const keyField = path.endsWith(CONDITIONS_SUFFIX) ? "type" : "name";
  const keys = list.map((element) => (isRecord(element) ? element[keyField] : undefined));
  const isKeyed = keys.every((key) => typeof key === "string") && new Set(keys).size === list.length;
  return list.map((element, i) => [String(isKeyed ? keys[i] : i), element]);
}
