import type { Endpoint, EndpointSlice, Endpoints, Service } from "../../../kube/api/index.ts";
import { TRIGGER_TIME } from "../../../kube/meta/index.ts";
import { MANAGED_BY, SERVICE_NAME } from "../endpointslice/plan.ts";
import { isJsonEqual } from "../shared/same.ts";

export const MIRROR = "endpointslicemirroring-controller.k8s.io";
/** Endpoints of one subset. Source: kube-controller-manager's --mirroring-max-endpoints-per-subset. */
const ENDPOINTS_MAX = 1_000;
const SKIP = "endpointslice.kubernetes.io/skip-mirror";
const LEADER = "control-plane.alpha.kubernetes.io/leader";
const NOT_COPIED: ReadonlySet<string> = new Set([TRIGGER_TIME, "kubectl.kubernetes.io/last-applied-configuration"]);

type Mirrored = Pick<EndpointSlice, "addressType" | "ports" | "endpoints">;
interface Actions {
  readonly create: readonly Mirrored[];
  readonly update: readonly EndpointSlice[];
  readonly remove: readonly EndpointSlice[];
}

/** Only endpoints that users wrote: if a service selects pods, its slices are created from those. */
export const isMirrored = (endpoints: Endpoints, service: Service | undefined): boolean =>
  service !== undefined &&
  service.spec.selector === undefined &&
  endpoints.metadata.labels?.[SKIP] !== "true" &&
  endpoints.metadata.annotations?.[LEADER] === undefined;

export const labelsOf = ({ metadata }: Endpoints): Readonly<Record<string, string>> => ({
  ...metadata.labels,
  [SERVICE_NAME]: metadata.name,
  [MANAGED_BY]: MIRROR,
});
export const annotationsOf = ({ metadata }: Endpoints): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(metadata.annotations ?? {}).filter(([name]) => !NOT_COPIED.has(name)));

/** One slice for each kind of address and set of ports. */
export function plan(endpoints: Endpoints, slices: readonly EndpointSlice[]): Actions {
  const left = new Map<string, EndpointSlice>();
  const remove: EndpointSlice[] = [];
  for (const slice of slices) {
    if (left.has(keyOf(slice))) remove.push(slice);
    else left.set(keyOf(slice), slice);
  }
  const [create, update]: [Mirrored[], EndpointSlice[]] = [[], []];
  const [labels, annotations] = [labelsOf(endpoints), annotationsOf(endpoints)];
  for (const wanted of mirrored(endpoints)) {
    const there = left.get(keyOf(wanted));
    left.delete(keyOf(wanted));
    if (there === undefined) create.push(wanted);
    else {
      const isSame =
        isJsonEqual(there.endpoints, wanted.endpoints) &&
        isJsonEqual(there.metadata.labels ?? {}, labels) &&
        isJsonEqual(there.metadata.annotations ?? {}, annotations);
      if (!isSame) update.push({ ...there, endpoints: wanted.endpoints, metadata: { ...there.metadata, labels, annotations } });
    }
  }
  return { create, update, remove: [...remove, ...left.values()] };
}

function mirrored({ subsets = [] }: Endpoints): readonly Mirrored[] {
  const slices = new Map<string, Mirrored & { readonly endpoints: Endpoint[] }>();
  for (const { addresses = [], notReadyAddresses = [], ports = [] } of subsets) {
    const marked = [...addresses.map((a) => ({ a, ready: true })), ...notReadyAddresses.map((a) => ({ a, ready: false }))];
    for (const { a, ready } of marked.slice(0, ENDPOINTS_MAX)) {
      const { ip, ...about } = a;
      const addressType = ip.includes(":") ? "IPv6" : "IPv4";
      const slice = { addressType, ports: ports.map((p) => ({ name: "", ...p })) } as const;
      const into = slices.get(keyOf(slice)) ?? { ...slice, endpoints: [] };
      into.endpoints.push({ addresses: [ip], conditions: { ready }, ...about });
      slices.set(keyOf(slice), into);
    }
  }
  return [...slices.values()];
}
const keyOf = ({ addressType, ports }: Pick<Mirrored, "addressType" | "ports">): string =>
  [addressType, ...(ports ?? []).map((p) => `${p.name ?? ""}|${p.protocol}|${p.port}|${p.appProtocol ?? ""}`).sort()].join(",");
