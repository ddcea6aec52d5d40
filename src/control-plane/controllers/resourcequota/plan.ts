import type { ResourceQuota } from "../../../kube/api/index.ts";
import type { ApiObject } from "../../../kube/client/index.ts";
import {
  type Amounts,
  addAmounts,
  amountsJson,
  amountsOf,
  amountsText,
  compareQuantities,
  type Json,
  type KubeObject,
  masked,
  ZERO_QUANTITY,
} from "../../../kube/meta/index.ts";
import {
  hangsFromMs,
  isNeverCounted,
  podOfExtended,
  type Resource,
  scopesMatch,
  usageOf,
  withExtended,
} from "../../../kube/quota/index.ts";
import { minOf } from "../../../lib/base/index.ts";
import { isJsonEqual } from "../shared/same.ts";

/** The objects of one resource in the quota's namespace. */
export interface Counted {
  readonly of: Resource;
  readonly objects: readonly ApiObject[];
}

/** Names that are counted by looking into objects, and of which resource. */
const LOOKED_INTO: readonly { readonly names: RegExp; readonly of: Resource }[] = [
  {
    names: /^(count\/pods|pods|cpu|memory|ephemeral-storage|hugepages-.*|limits\..*|requests\.(?!storage$).*)$/,
    of: { group: "", resource: "pods" },
  },
  { names: /^(count\/services|services|services\..*)$/, of: { group: "", resource: "services" } },
  {
    names: /^(count\/persistentvolumeclaims|persistentvolumeclaims|requests\.storage)$|\.storageclass\.storage\.k8s\.io\//,
    of: { group: "", resource: "persistentvolumeclaims" },
  },
];
/** Objects that are counted under their own names besides count/.... */
const PLAIN = ["configmaps", "secrets", "replicationcontrollers", "resourcequotas"];

const PODS: Resource = { group: "", resource: "pods" };
export const DEVICE_CLAIMS: Resource = { group: "resource.k8s.io", resource: "resourceclaims" };
const isClaims = ({ group, resource }: Resource): boolean => group === DEVICE_CLAIMS.group && resource === DEVICE_CLAIMS.resource;

/** Which resources a name of a quota counts. Extended resources are taken by pods, and by claims for the devices that stand for them. */
export function resourcesOf(name: string): readonly Resource[] {
  if (/^requests\.[^/]+\/./.test(name)) return [PODS, DEVICE_CLAIMS];
  const of = name.endsWith(".deviceclass.resource.k8s.io/devices") ? DEVICE_CLAIMS : resourceOf(name);
  return of === undefined ? [] : [of];
}
function resourceOf(name: string): Resource | undefined {
  const looked = LOOKED_INTO.find(({ names }) => names.test(name));
  if (looked) return looked.of;
  if (PLAIN.includes(name)) return { group: "", resource: name };
  const match = /^count\/([^.]+)(?:\.(.+))?$/.exec(name);
  const of = match === null ? undefined : { group: match[2] ?? "", resource: match[1] as string };
  return of === undefined || isNeverCounted(of) ? undefined : of;
}

/**
 * The status that a quota should have; undefined if it is correct. Resources that this controller does not count keep their charged
 * amounts.
 */
export function plan(
  quota: ResourceQuota,
  counted: readonly Counted[],
  nowMs: number,
  classes: readonly ApiObject[] = [],
): NonNullable<ResourceQuota["status"]> | undefined {
  const hard = quota.spec?.hard ?? {};
  const take = usageWith(counted, classes as unknown as readonly KubeObject[], nowMs);
  let sum: Amounts = new Map();
  for (const { of, objects } of counted)
    for (const object of objects) {
      const o = object as unknown as KubeObject;
      if (scopesMatch(of, quota as unknown as KubeObject, o)) sum = addAmounts(sum, take(of, o));
    }
  const before = amountsOf(quota.status?.used as Json | undefined);
  const known = new Set(counted.map(({ of }) => `${of.group}/${of.resource}`));
  const used = new Map(
    Object.keys(hard).flatMap((name) => {
      const all = resourcesOf(name);
      const isKnown = all.length > 0 && all.every((of) => known.has(`${of.group}/${of.resource}`));
      const amount = isKnown ? (sum.get(name) ?? ZERO_QUANTITY) : before.get(name);
      return amount === undefined ? [] : [[name, amount] as const];
    }),
  );
  const status = { hard, used: amountsJson(used) as Readonly<Record<string, string>> };
  return isJsonEqual(quota.status, status) ? undefined : status;
}

export function raisesUsage(quota: ResourceQuota, planned: ResourceQuota["status"] | undefined): boolean {
  const charged = amountsOf(quota.status?.used as Json | undefined);
  const counted = amountsOf(planned?.used as Json | undefined);
  return [...counted].some(([name, amount]) => compareQuantities(amount, charged.get(name) ?? ZERO_QUANTITY) > 0);
}

/** Describes what one object takes from a quota, so that two of its versions can be compared. */
export function chargeText(quota: ResourceQuota, of: Resource, counted: ApiObject): string {
  const object = counted as unknown as KubeObject;
  if (!scopesMatch(of, quota as unknown as KubeObject, object)) return "";
  return amountsText(masked(usageOf(of, object), Object.keys(quota.spec?.hard ?? {})));
}

function usageWith(counted: readonly Counted[], classes: readonly KubeObject[], nowMs: number) {
  const objectsOf = (is: (of: Resource) => boolean): readonly KubeObject[] =>
    (counted.find(({ of }) => is(of))?.objects ?? []) as unknown as readonly KubeObject[];
  const [pods, claims] = [objectsOf(({ group, resource }) => group === "" && resource === "pods"), objectsOf(isClaims)];
  return (of: Resource, object: KubeObject): Amounts => {
    const usage = usageOf(of, object, nowMs);
    if (!isClaims(of)) return usage;
    const name = podOfExtended(object);
    return withExtended(object, usage, { classes, claims, pod: pods.find((pod) => pod.metadata.name === name) });
  };
}

/** When the next pod that hangs in its deletion gives back what it takes. */
export function nextHangingMs(counted: readonly Counted[], nowMs: number): number | undefined {
  const pods = counted.filter(({ of }) => of.group === "" && of.resource === "pods").flatMap(({ objects }) => objects);
  const times = pods.map((pod) => hangsFromMs(pod as unknown as KubeObject)).filter((at) => at !== undefined && at >= nowMs);
  return times.length === 0 ? undefined : minOf(times as number[]);
}
