import type { ApiObject, ResourceQuota, Service } from "../../../src/kube/api/index.ts";
import { isKind } from "./history.ts";
import { isActive, milliCpuOf, sum, thousandthsOf } from "./objects.ts";
import { existing, type Life, type Past } from "./past.ts";
import { ACTIONS, demand, on, type Rule } from "./rule.ts";

const uniqueAmongServices = (valuesOf: (service: Service) => readonly (string | number)[]): Rule =>
  on("write", "Service", (service, past) => {
    const own = valuesOf(service.now);
    const other = existing(past.all("Service")).find((each) => each !== service.now && valuesOf(each).some((value) => own.includes(value)));
    return own.length === 0 ? undefined : demand(other === undefined, `${other?.metadata.name} has ${own.join(" or ")} too`);
  });

/** What an object costs, in thousandths. A pod stops counting at some time during its deletion. */
const CHARGES: Readonly<Record<string, (object: ApiObject) => number>> = {
  pods: (object) => (isKind(object, "Pod") && isActive(object) ? 1_000 : 0),
  "requests.cpu": (object) => (isKind(object, "Pod") && isActive(object) ? milliCpuOf(object) : 0),
};
/** Returns how much the controller has recently taken off the usage. */
function recountedOf(quota: Life<ResourceQuota>, resource: string, past: Past): number {
  const usages = past.recent(quota).map(({ status }) => thousandthsOf(status?.used?.[resource]));
  return sum(usages.map((used, i) => Math.max(0, (usages[i - 1] ?? 0) - used)));
}

export const ALLOCATION_RULES = {
  "an address is given once": uniqueAmongServices(({ spec }) => spec?.clusterIPs?.filter((ip) => ip !== "None") ?? []),
  "a node port is given once": uniqueAmongServices(({ spec }) => spec?.ports?.flatMap(({ nodePort }) => nodePort ?? []) ?? []),

  "a volume is given once": on("write", "PersistentVolumeClaim", (claim, past) => {
    const { volumeName } = claim.now.spec;
    if (volumeName === undefined) return undefined;
    const other = existing(past.all("PersistentVolumeClaim", claim)).find(
      (each) => each !== claim.now && each.spec.volumeName === volumeName,
    );
    return demand(other === undefined, `${other?.metadata.name} has ${volumeName} too`);
  }),

  quota: (life, past) => {
    const [quota] = ACTIONS.create(life) ? past.all("ResourceQuota", life) : [];
    // A quota takes effect when its controller has written its status.
    if (quota?.now.status?.hard === undefined || quota.isGone) return undefined;
    const verdicts = Object.entries(quota.now.spec?.hard ?? {}).flatMap(([resource, hard]) => {
      const charge = CHARGES[resource];
      if (charge === undefined) throw new Error(`the checker cannot count ${resource}`);
      if (charge(life.now) === 0) return [];
      const excess = sum(existing(past.around(life)).map(charge)) - thousandthsOf(hard);
      return demand(excess <= 0, `it exceeds ${resource}: ${hard} by ${excess / 1_000}`, {
        quotaRecounted: excess <= recountedOf(quota, resource, past),
      });
    });
    return verdicts.find(({ kind }) => kind === "broken") ?? verdicts[0];
  },
} satisfies Record<string, Rule>;
