import { isRecord } from "../../lib/base/index.js";
import type { Item } from "./types.js";

// Flattens an item (an API object or a key of the store) into field paths and values, so that `trimast try` can compare
// the states of two test runs. Values that differ between any two runs, such as timestamps, UIDs and IP addresses, are
// replaced or omitted.

/** The cluster assigns or counts these fields, at any depth. Runs may agree on them by chance, and a fault may change them harmlessly. */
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
  // Admission copies them from a pod's node.
  "topology.kubernetes.io/zone",
  "topology.kubernetes.io/region",
]);
/** These resources consist of assigned values, so only the number of objects is compared. */
const COUNT_ONLY_RESOURCES = new Set(["endpoints", "endpointslices.discovery.k8s.io", "persistentvolumes", "nodes"]);
const IGNORED_RESOURCES = new Set(["events", "leases.coordination.k8s.io", "ipaddresses.networking.k8s.io"]);
/** Marks a ConfigMap or Endpoints object that is a leader lock, as before there were Leases. */
export const LEADER_ANNOTATION = "control-plane.alpha.kubernetes.io/leader";

/** Returns whether the item only records leadership or progress, and so is not part of the compared state. */
export const isBookkeeping = ({ resource, text }: Item): boolean =>
  IGNORED_RESOURCES.has(resource) || ((resource === "configmaps" || resource === "endpoints") && text.includes(`"${LEADER_ANNOTATION}"`));

const TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)?/g;
const UUID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;

/** Admission gives each pod's token a volume with a random name. */
const TOKEN_VOLUME = /kube-api-access-[a-z0-9]{5}/g;

/** Parses the item's value as JSON, or returns it as a string if it is not valid JSON. */
export function parseItem({ text }: Pick<Item, "text">): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Sorts the keys of JSON that frameworks keep in annotations, because their order depends on a map or a response. */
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

/** Maps each path of an item to its value. `nameOfUid` replaces a UID with its object's name, which exposes references to deleted objects. */
export function flattenFields(item: Item, nameOfUid: (uid: string) => string): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  const body = parseItem({ text: item.text.replace(TOKEN_VOLUME, "kube-api-access") });
  const generation = isRecord(body) && isRecord(body["metadata"]) ? body["metadata"]["generation"] : undefined;
  const visit = (value: unknown, path: string): void => {
    if (Array.isArray(value)) for (const [key, inner] of withElementKeys(value, path)) visit(inner, `${path}[${key}]`);
    else if (isRecord(value)) {
      // An observedGeneration refers to this object only at the top of its status or in a condition. The first letter
      // of "conditions" is omitted here and below, so that names such as `nodeConditions` match too.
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
  // The value of a leased key is not compared, because after a fault any of several candidates may hold it.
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
  const keys = list.map((element) => (isRecord(element) ? element[path.endsWith("onditions") ? "type" : "name"] : undefined));
  const isKeyed = keys.every((key) => typeof key === "string") && new Set(keys).size === list.length;
  return list.map((element, i) => [String(isKeyed ? keys[i] : i), element]);
}
