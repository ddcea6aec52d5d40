import { RESOURCES, type ServiceCIDR } from "../../../kube/api/index.ts";
import { type ApiObject, timeText } from "../../../kube/client/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { type Condition, FINALIZER, IN_USE, isAlone, isCovered, missing, READY } from "./plan.ts";

/** Makes ranges of service addresses ready, and keeps those that are deleted until no service needs them. */
export const serviceCidrRow: ControllerDefinition = {
  name: "service-cidr",
  account: "service-cidrs-controller",
  component: "service-cidr-controller",
  workers: 1,
  reads: [RESOURCES.serviceCidrs],
  create: (context) => new ServiceCidrController(context),
};

/** Until then a master that has not seen the deletion may still allocate from the range. Source: Kubernetes' deletionGracePeriod. */
const GRACE_MS = 10_000;
/** Addresses of a range that is deleted are looked at again after this. They are not followed: clusters have thousands, and delete ranges rarely. */
const AGAIN_MS = 2_000;
const MANAGED = "ipaddress.kubernetes.io/managed-by=ipallocator.k8s.io";

class ServiceCidrController implements RunningController {
  readonly watches;
  readonly #x: ControllerContext;
  readonly #ranges;
  constructor(context: ControllerContext) {
    this.#x = context;
    this.#ranges = context.informers.of<ServiceCIDR>(RESOURCES.serviceCidrs);
    this.watches = [watching(this.#ranges, (range, { kind }) => (kind === "delete" ? undefined : [range.metadata.name]))];
  }

  async reconcile(name: string): Promise<number | undefined> {
    const range = this.#ranges.lister.get(name);
    if (range === undefined) return undefined;
    const { finalizers = [], deletionTimestamp } = range.metadata;
    if (deletionTimestamp !== undefined) return finalizers.includes(FINALIZER) ? this.#end(range, deletionTimestamp) : undefined;
    if (!finalizers.includes(FINALIZER)) await this.#patch(name, { metadata: { finalizers: [FINALIZER] } });
    await this.#setCondition(range, READY);
    return undefined;
  }
  async #end(range: ServiceCIDR, since: string): Promise<number | undefined> {
    const { name } = range.metadata;
    const others = this.#ranges.lister.list().filter((one) => one.metadata.name !== name);
    if (!isCovered(range, others) && isAlone(range, others, await this.#addresses())) {
      await this.#setCondition(range, IN_USE);
      return AGAIN_MS;
    }
    const leftMs = GRACE_MS - (this.#x.clock.wallMs() - Date.parse(since));
    if (leftMs > 0) return leftMs;
    await this.#patch(name, { metadata: { "$deleteFromPrimitiveList/finalizers": [FINALIZER] } });
    return undefined;
  }

  async #addresses(): Promise<readonly string[]> {
    const { items } = await this.#x.client.resource<ApiObject>(RESOURCES.ipAddresses).listAll({ labelSelector: MANAGED });
    return items.map(({ metadata }) => metadata.name);
  }
  async #patch(name: string, patch: object): Promise<void> {
    await this.#x.client.resource<ServiceCIDR>(RESOURCES.serviceCidrs).patch(name, "strategic", patch).catch(ignoreNotFoundError);
  }
  async #setCondition(range: ServiceCIDR, wanted: Condition): Promise<void> {
    const condition = missing(range, wanted);
    if (condition === undefined) return;
    const { name } = range.metadata;
    const conditions = [{ ...condition, lastTransitionTime: timeText(this.#x.clock.wallMs()) }];
    const applied = { apiVersion: "networking.k8s.io/v1", kind: "ServiceCIDR", metadata: { name }, status: { conditions } };
    const options = { subresource: "status", force: true, fieldManager: "service-cidr-controller" };
    await this.#x.client.resource<ServiceCIDR>(RESOURCES.serviceCidrs).patch(name, "apply", applied, options).catch(ignoreNotFoundError);
  }
}
