import type {
  AllocationResult,
  DeviceAllocationConfiguration,
  DeviceRequestAllocationResult,
  NodeSelector,
  NodeSelectorRequirement,
  ResourceClaim,
} from "../../../kube/api/index.ts";
import { formatQuantity } from "../../../kube/meta/index.ts";
import type { Selectable } from "../cycle/index.ts";
import type { Chosen, Offer } from "./allocate.ts";
import { concerns } from "./constraints.ts";

/** What is written into the status of a claim. */
export function resultOf(
  claim: ResourceClaim,
  chosen: readonly Chosen[],
  node: Selectable,
  { shareId }: Pick<Offer, "shareId">,
): AllocationResult {
  const config = [...classConfig(claim, chosen), ...claimConfig(claim, chosen)].map((one) => {
    // A configuration without requests applies to all of them.
    const { requests, ...forAll } = one;
    return chosen.every(({ path }) => concerns(requests, path)) ? forAll : one;
  });
  const nodeSelector = nodesOf(chosen, node);
  return {
    devices: { results: chosen.map((one) => deviceResult(one, shareId)), ...(config.length === 0 ? {} : { config }) },
    ...(nodeSelector === undefined ? {} : { nodeSelector }),
  };
}
function deviceResult({ path, way, offered, consumed }: Chosen, shareId: () => string): DeviceRequestAllocationResult {
  const { device, slice } = offered;
  const { tolerations } = way.asked;
  const { bindingConditions, bindingFailureConditions } = device;
  const consumedCapacity = Object.fromEntries([...consumed].map(([name, amount]) => [name, formatQuantity(amount)]));
  return {
    request: path,
    driver: slice.spec.driver,
    pool: slice.spec.pool.name,
    device: device.name,
    ...(way.isAdmin ? { adminAccess: true } : {}),
    ...(tolerations === undefined ? {} : { tolerations }),
    ...(bindingConditions === undefined ? {} : { bindingConditions }),
    ...(bindingFailureConditions === undefined ? {} : { bindingFailureConditions }),
    ...(device.allowMultipleAllocations ? { shareID: shareId(), ...(consumed.size === 0 ? {} : { consumedCapacity }) } : {}),
  };
}

const requestNames = (claim: ResourceClaim, chosen: readonly Chosen[]): readonly (readonly [name: string, path: string, of: Chosen])[] =>
  (claim.spec.devices.requests ?? []).flatMap(({ name }) => {
    const first = chosen.find(({ path }) => path.split("/")[0] === name);
    return first === undefined ? [] : [[name, first.path, first] as const];
  });
/** That of a class is there once, for all requests of the class. */
function classConfig(claim: ResourceClaim, chosen: readonly Chosen[]): readonly DeviceAllocationConfiguration[] {
  const byClass = new Map<string, { readonly paths: string[]; readonly of: Chosen }>();
  for (const [, path, of] of requestNames(claim, chosen)) {
    const { name } = of.way.deviceClass.metadata;
    const known = byClass.get(name);
    if (known === undefined) byClass.set(name, { paths: [path], of });
    else known.paths.push(path);
  }
  return [...byClass.values()].flatMap(({ paths, of }) =>
    (of.way.deviceClass.spec.config ?? []).map(({ opaque }) => ({
      source: "FromClass" as const,
      requests: paths,
      ...(opaque === undefined ? {} : { opaque }),
    })),
  );
}
/** Leaves out configurations that only name alternatives which were not chosen. */
const claimConfig = (claim: ResourceClaim, chosen: readonly Chosen[]): readonly DeviceAllocationConfiguration[] =>
  (claim.spec.devices.config ?? [])
    .filter(({ requests = [] }) => requests.length === 0 || chosen.some(({ path }) => concerns(requests, path)))
    .map((config) => ({ source: "FromClaim", ...config }));

/** Nodes on which all the devices can be used; undefined: on all. */
function nodesOf(chosen: readonly Chosen[], node: Selectable): NodeSelector | undefined {
  const places = chosen.map(({ offered: { device, slice } }) => ({ ...(slice.spec.perDeviceNodeSelection ? device : slice.spec), device }));
  if (places.some(({ nodeName, device }) => nodeName !== undefined || device.bindsToNode === true))
    return { nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: [node.name] }] }] };
  // Slices have one term at most.
  const terms = places.flatMap(({ nodeSelector }) => nodeSelector?.nodeSelectorTerms ?? []);
  const matchExpressions = withoutRepeated(terms.flatMap((term) => term.matchExpressions ?? []));
  const matchFields = withoutRepeated(terms.flatMap((term) => term.matchFields ?? []));
  if (matchExpressions.length + matchFields.length === 0) return undefined;
  return {
    nodeSelectorTerms: [
      { ...(matchExpressions.length === 0 ? {} : { matchExpressions }), ...(matchFields.length === 0 ? {} : { matchFields }) },
    ],
  };
}
function withoutRepeated(all: readonly NodeSelectorRequirement[]): readonly NodeSelectorRequirement[] {
  const texts = all.map(({ key, operator, values = [] }) => JSON.stringify([key, operator, [...values].sort()]));
  return all.filter((_, i) => texts.indexOf(texts[i] as string) === i);
}
