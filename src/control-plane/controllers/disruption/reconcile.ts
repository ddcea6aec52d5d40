import { type Pod, type PodDisruptionBudget, RESOURCES } from "../../../kube/api/index.ts";
import { type ApiObject, type Informer, isConflict, keyOf, splitKey, timeText } from "../../../kube/client/index.ts";
import { labelSelectorText } from "../../../kube/meta/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, type Watch, watching } from "../framework/types.ts";
import { ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { selectorOf, selects } from "../shared/pods.ts";
import { failedStatus, needsScale, plan } from "./plan.ts";
import { Scales } from "./scales.ts";
import { staleInMs, TARGET } from "./stale.ts";

export const disruptionRow: ControllerDefinition = {
  name: "disruption",
  account: "disruption-controller",
  component: "controllermanager",
  workers: 2,
  reads: [
    RESOURCES.podDisruptionBudgets,
    RESOURCES.pods,
    RESOURCES.replicaSets,
    RESOURCES.deployments,
    RESOURCES.statefulSets,
    RESOURCES.replicationControllers,
  ],
  create: (context) => new Disruption(context),
};

/** A budget that could not be counted is tried again after this: custom kinds are not watched. */
const AGAIN_MS = 30_000;
/** Keys of pods whose announced disruption may have come to nothing. */
const STALE = "stale pod ";
/** Keys of pods that several budgets select: an eviction is refused then. */
const SEVERAL = "several budgets of pod ";

/** Writes into each budget how many of its pods may be disrupted now. */
class Disruption implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #budgets: Informer<PodDisruptionBudget>;
  readonly #pods: Informer<Pod>;
  readonly #scales: Scales;

  constructor(context: ControllerContext) {
    this.#x = context;
    this.#budgets = context.informers.of<PodDisruptionBudget>(RESOURCES.podDisruptionBudgets);
    this.#pods = context.informers.of<Pod>(RESOURCES.pods);
    this.#scales = new Scales(context);
    this.watches = [
      watching(this.#budgets, (budget, { kind }) => (kind === "delete" ? undefined : [keyOf(budget)])),
      watching(this.#pods, (pod, { old }) => {
        const keys = this.#covering(pod);
        return [...keys, ...(old === undefined ? [] : this.#covering(old)), ...(keys.length > 1 ? [SEVERAL + keyOf(pod)] : [])];
      }),
      watching(this.#pods, (pod, { kind }) => {
        const isMarked = kind !== "delete" && staleInMs(pod, context.clock.wallMs()) !== undefined;
        return isMarked ? [STALE + keyOf(pod)] : undefined;
      }),
      ...[...this.#scales.watched.values()].map((informer) =>
        watching(informer, (set, { old }) => (old?.spec?.replicas === set.spec?.replicas ? undefined : this.#inNamespace(set))),
      ),
    ];
  }
  #covering(pod: Pod): readonly string[] {
    const budgets = this.#budgets.lister.inNamespace(pod.metadata.namespace ?? "");
    return budgets.filter((b) => selects(b.spec?.selector, pod.metadata.labels)).map(keyOf);
  }
  #inNamespace(object: ApiObject): readonly string[] {
    return this.#budgets.lister.inNamespace(object.metadata.namespace ?? "").map(keyOf);
  }

  async reconcile(key: string): Promise<number | undefined> {
    if (key.startsWith(STALE)) return this.#callOff(key.slice(STALE.length));
    if (key.startsWith(SEVERAL)) return this.#warnOfSeveral(key.slice(SEVERAL.length));
    const budget = this.#budgets.lister.get(key);
    if (budget === undefined) return undefined;
    const pods = this.#pods.lister
      .inNamespace(budget.metadata.namespace ?? "")
      .filter((p) => selects(budget.spec?.selector, p.metadata.labels));
    if (pods.length === 0) this.#x.events.event(budget, "Normal", "NoPods", "No matching pods found");
    const nowMs = this.#x.clock.wallMs();
    const scale = needsScale(budget) ? await this.#scaleOf(budget, pods) : pods.length;
    if (typeof scale === "string") return this.#failSafe(budget, scale);
    const { status, notDeleted, againMs } = plan(budget, { pods, scale, nowMs, now: timeText(nowMs) });
    const { namespace = "" } = budget.metadata;
    for (const pod of notDeleted)
      this.#x.events.event(pod, "Warning", "NotDeleted", `Pod was expected by PDB ${namespace}/${namespace} to be deleted but it wasn't`);
    if (status !== undefined) await this.#write(budget, status);
    return againMs;
  }
  async #write(budget: PodDisruptionBudget, status: NonNullable<PodDisruptionBudget["status"]>): Promise<void> {
    const of = this.#x.client.resource<PodDisruptionBudget>(RESOURCES.podDisruptionBudgets, budget.metadata.namespace);
    await of.updateStatus({ ...budget, status }).catch((error: unknown) => {
      // An eviction was written meanwhile: its event brings the budget back here.
      if (!isConflict(error)) throw error;
    });
  }

  /** The replicas of all the pods' controllers, or why they cannot be counted. */
  async #scaleOf(budget: PodDisruptionBudget, pods: readonly Pod[]): Promise<number | string> {
    try {
      const { sum, hasUnmanaged } = await this.#scales.of(pods);
      if (hasUnmanaged) this.#unmanaged(budget);
      return sum;
    } catch (error) {
      const why = (error as Error).message;
      const message = `Failed to calculate the number of expected pods: ${why}`;
      this.#x.events.event(budget, "Warning", "CalculateExpectedPodCountFailed", message);
      return why;
    }
  }
  /** A budget that cannot be counted allows nothing: what it allowed before may be wrong by now. */
  async #failSafe(budget: PodDisruptionBudget, why: string): Promise<number> {
    const status = failedStatus(budget, why, timeText(this.#x.clock.wallMs()));
    if (status !== undefined) await this.#write(budget, status);
    return AGAIN_MS;
  }
  /** Takes back a pod's announced disruption that did not happen. */
  async #callOff(key: string): Promise<number | undefined> {
    const pod = this.#pods.lister.get(key);
    const leftMs = pod && staleInMs(pod, this.#x.clock.wallMs());
    if (pod === undefined || leftMs === undefined || leftMs > 0) return leftMs;
    const condition = { type: TARGET, status: "False", lastTransitionTime: timeText(this.#x.clock.wallMs()), reason: null, message: null };
    const patch = { metadata: { uid: pod.metadata.uid }, status: { conditions: [condition] } };
    await this.#x.client
      .resource<Pod>(RESOURCES.pods, pod.metadata.namespace)
      .patch(pod.metadata.name, "strategic", patch, { subresource: "status" })
      .catch(ignoreNotFoundOrConflict);
    return undefined;
  }
  #warnOfSeveral(key: string): undefined {
    const pod = this.#pods.lister.get(key);
    const [first, second] = pod === undefined ? [] : this.#covering(pod);
    if (pod === undefined || first === undefined || second === undefined) return;
    const { namespace, name } = pod.metadata;
    const chosen = JSON.stringify(splitKey(first).name);
    const message = `Pod "${namespace}"/"${name}" matches multiple PodDisruptionBudgets.  Chose ${chosen} arbitrarily.`;
    this.#x.events.event(pod, "Warning", "MultiplePodDisruptionBudgets", message);
  }
  #unmanaged(budget: PodDisruptionBudget): void {
    const selector = labelSelectorText(selectorOf(budget.spec?.selector) ?? []);
    this.#x.events.event(
      budget,
      "Warning",
      "UnmanagedPods",
      `Pods selected by this PodDisruptionBudget (selector: ${selector}) were found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. To account for these pods please set ".spec.minAvailable" field of the PDB to an integer value.`,
    );
  }
}
