import type { Node, NodeAddress, Taint } from "../../../kube/api/index.ts";
import { PROVIDED_ADDRESS, UNINITIALIZED } from "../../../kube/meta/index.ts";
import type { InstanceFacts } from "../types.ts";

/** Labels, each with its deprecated name. */
const LABELS = [
  ["node.kubernetes.io/instance-type", "beta.kubernetes.io/instance-type", "type"],
  ["topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone", "zone"],
  ["topology.kubernetes.io/region", "failure-domain.beta.kubernetes.io/region", "region"],
] as const;

const taintsOf = ({ spec }: Node): readonly Taint[] => spec?.taints ?? [];
export const isNew = (node: Node): boolean => !node.spec?.providerID || taintsOf(node).some(({ key }) => key === UNINITIALIZED);

/** What a new node gets from its instance: id, labels, and freedom from the taint that kept pods away. */
export function initialPatch(node: Node, facts: InstanceFacts): object {
  const labels = LABELS.flatMap(([label, deprecated, fact]) => {
    const value = facts[fact];
    return value === undefined ? [] : [label, deprecated].map((name) => [name, value]);
  });
  const left = taintsOf(node).filter(({ key }) => key !== UNINITIALIZED);
  return {
    // A patch replaces the whole list: the resourceVersion prevents the loss of a taint that was added meanwhile.
    metadata: { resourceVersion: node.metadata.resourceVersion, labels: Object.fromEntries(labels) },
    spec: {
      ...(node.spec?.providerID ? {} : { providerID: facts.providerId }),
      ...(left.length === taintsOf(node).length ? {} : { taints: left.length === 0 ? null : left }),
    },
  };
}

/** Deprecated labels follow the others, which users may change; undefined: they do already. */
export function followingLabels({ metadata: { labels = {} } }: Node): Readonly<Record<string, string>> | undefined {
  const changed = LABELS.flatMap(([label, deprecated]) => {
    const value = labels[label];
    return value === undefined || labels[deprecated] === undefined || labels[deprecated] === value ? [] : [[deprecated, value]];
  });
  return changed.length === 0 ? undefined : Object.fromEntries(changed);
}

/** All addresses that the node should have; undefined: it has them. Throws when the node asks for one that its instance lacks. */
export function addressPlan(node: Node, addresses: readonly NodeAddress[]): readonly NodeAddress[] | undefined {
  if (addresses.length === 0) return undefined;
  const reported = node.status?.addresses ?? [];
  const names = addresses.some(({ type }) => type === "Hostname") ? [] : reported.filter(({ type }) => type === "Hostname");
  const wanted = preferProvided(node, [...addresses, ...names]);
  const textOf = (list: readonly NodeAddress[]): string => JSON.stringify(list.map(({ type, address }) => `${type} ${address}`));
  return textOf(wanted) === textOf(reported) ? undefined : wanted;
}
/** The address that the node was started with comes before others of its type. */
function preferProvided({ metadata }: Node, addresses: readonly NodeAddress[]): readonly NodeAddress[] {
  const provided = metadata.annotations?.[PROVIDED_ADDRESS];
  if (provided === undefined) return addresses;
  const first = addresses.filter(({ address }) => address === provided);
  if (first.length === 0) throw new Error(`failed to get node address from cloud provider that matches ip: ${provided}`);
  return [...first, ...addresses.filter(({ address }) => address !== provided)];
}
