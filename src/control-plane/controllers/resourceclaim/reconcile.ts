import { type Pod, RESOURCES, type ResourceClaim, type ResourceClaimTemplate } from "../../../kube/api/index.ts";
import { controllerOf, type Informer, keyOf } from "../../../kube/client/index.ts";
import { CLAIM_IN_USE } from "../../../kube/meta/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, type Watch, watching } from "../framework/types.ts";
import { createNamed, generatedName } from "../shared/create.ts";
import { ignoreNotFoundError, ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { isBeingDeleted, isOver } from "../shared/pods.ts";
import { claimFor, claimNames, isUnreserved, planClaim, planPod } from "./plan.ts";

/** Makes the claims of pods from their templates, and gives devices back when the last pod that used them is over. */
export const resourceClaimRow: ControllerDefinition = {
  name: "resourceclaim",
  account: "resource-claim-controller",
  component: "resource_claim",
  workers: 5,
  reads: [RESOURCES.pods, RESOURCES.resourceClaims, RESOURCES.resourceClaimTemplates],
  create: (context) => new ResourceClaims(context),
};
const POD = "pod ";
const CLAIM = "claim ";
/** Source: kube-controller-manager. */
const GONE_MAX = 500;
/** All controllers share the pod indexes, and the name "claim" is already used for PVCs. */
const BY_RESOURCE_CLAIM = "resource claim";

class ResourceClaims implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #pods: Informer<Pod>;
  readonly #claims: Informer<ResourceClaim>;
  readonly #templates: Informer<ResourceClaimTemplate>;
  /** Uids of pods that were seen to be deleted last: the server need not be asked about them. */
  readonly #gone = new Set<string>();
  constructor(context: ControllerContext) {
    this.#x = context;
    this.#pods = context.informers.of<Pod>(RESOURCES.pods);
    this.#claims = context.informers.of<ResourceClaim>(RESOURCES.resourceClaims);
    this.#templates = context.informers.of<ResourceClaimTemplate>(RESOURCES.resourceClaimTemplates);
    this.#pods.addIndex(BY_RESOURCE_CLAIM, (pod) => claimNames(pod).map((name) => `${pod.metadata.namespace}/${name}`));
    this.watches = [
      watching(this.#pods, (pod, { kind }) => this.#podChanged(pod, kind === "delete")),
      watching(this.#claims, (claim, { kind }) => {
        const owner = controllerOf(claim);
        const ofPod = owner?.kind === "Pod" ? [`${POD}${claim.metadata.namespace}/${owner.name}`] : [];
        const users = this.#pods.lister.by(BY_RESOURCE_CLAIM, keyOf(claim)).map((pod) => POD + keyOf(pod));
        return new Set([...(kind === "delete" ? [] : [CLAIM + keyOf(claim)]), ...ofPod, ...users]);
      }),
      watching(this.#templates, ({ metadata }, { kind }) =>
        kind === "delete" ? undefined : this.#waitingFor(metadata.namespace ?? "", metadata.name),
      ),
    ];
  }
  #podChanged(pod: Pod, isGone: boolean): readonly string[] | undefined {
    const names = claimNames(pod);
    if ((pod.spec.resourceClaims ?? []).length === 0 && names.length === 0) return undefined;
    if (isGone) this.#remember(pod);
    const isEnded = isGone || isOver(pod) || isBeingDeleted(pod);
    const claims = isEnded ? names.map((name) => `${CLAIM}${pod.metadata.namespace}/${name}`) : [];
    return [...(isGone ? [] : [POD + keyOf(pod)]), ...claims];
  }
  #remember({ metadata }: Pod): void {
    this.#gone.add(metadata.uid);
    const [oldest] = this.#gone;
    if (this.#gone.size > GONE_MAX && oldest !== undefined) this.#gone.delete(oldest);
  }
  /** Pods whose template was missing. */
  #waitingFor(namespace: string, template: string): readonly string[] {
    const uses = (pod: Pod): boolean => (pod.spec.resourceClaims ?? []).some((use) => use.resourceClaimTemplateName === template);
    return this.#pods.lister
      .inNamespace(namespace)
      .filter(uses)
      .map((pod) => POD + keyOf(pod));
  }

  async reconcile(key: string): Promise<undefined> {
    if (key.startsWith(POD)) await this.#reconcilePod(key.slice(POD.length));
    else await this.#reconcileClaim(key.slice(CLAIM.length));
  }
  async #reconcilePod(key: string): Promise<void> {
    const pod = this.#pods.lister.get(key);
    if (pod === undefined || isBeingDeleted(pod) || isOver(pod)) return;
    const { namespace = "" } = pod.metadata;
    const { missing, made } = planPod(pod, this.#claims.lister.inNamespace(namespace));
    const all = { ...made };
    for (const { name: use, template: templateName } of missing) {
      const template = this.#templates.lister.get(`${namespace}/${templateName}`);
      if (template === undefined) {
        const why = `resource claim template "${templateName}": resourceclaimtemplate.resource.k8s.io "${templateName}" not found`;
        this.#x.events.event(pod, "Warning", "FailedResourceClaimCreation", `PodResourceClaim ${use}: ${why}`);
        continue;
      }
      const claims = this.#x.client.resource<ResourceClaim>(RESOURCES.resourceClaims, namespace);
      const claim = claimFor(pod, use, template);
      const metadata = { ...claim.metadata, name: generatedName(claim.metadata.generateName, this.#x.random) };
      all[use] = (await createNamed(claims, { ...claim, metadata }, pod.metadata.uid)).metadata.name;
    }
    await this.#record(pod, all);
    if (pod.spec.nodeName) await this.#reserve(pod);
  }
  async #record(pod: Pod, all: Readonly<Record<string, string>>): Promise<void> {
    const { namespace = "", name } = pod.metadata;
    const recorded = new Map((pod.status?.resourceClaimStatuses ?? []).map((s) => [s.name, s.resourceClaimName]));
    if (Object.entries(all).every(([use, claim]) => recorded.get(use) === claim)) return;
    const resourceClaimStatuses = Object.entries(all).map(([use, resourceClaimName]) => ({ name: use, resourceClaimName }));
    const patch = { metadata: { uid: pod.metadata.uid }, status: { resourceClaimStatuses } };
    await this.#x.client
      .resource<Pod>(RESOURCES.pods, namespace)
      .patch(name, "strategic", patch, { subresource: "status" })
      .catch(ignoreNotFoundOrConflict);
  }
  /** The scheduler reserves devices for the pods that it places; others may have their node from the start. */
  async #reserve(pod: Pod): Promise<void> {
    const { namespace = "", name, uid } = pod.metadata;
    for (const claimName of claimNames(pod)) {
      const claim = this.#claims.lister.get(`${namespace}/${claimName}`);
      if (claim === undefined || !isUnreserved(claim, pod)) continue;
      const reservedFor = [...(claim.status.reservedFor ?? []), { resource: "pods", name, uid }];
      await this.#x.client
        .resource<ResourceClaim>(RESOURCES.resourceClaims, namespace)
        .updateStatus({ ...claim, status: { ...claim.status, reservedFor } })
        .catch(ignoreNotFoundOrConflict);
    }
  }

  /** Pods for which devices are reserved, and which the cache does not show yet: the scheduler may just have placed them. */
  async #unseenUsers({ metadata: { namespace = "" }, status }: ResourceClaim): Promise<ReadonlyMap<string, Pod>> {
    const unseen = (status?.reservedFor ?? []).filter(
      ({ resource, apiGroup = "", name, uid }) =>
        resource === "pods" && apiGroup === "" && !this.#gone.has(uid) && this.#pods.lister.get(`${namespace}/${name}`) === undefined,
    );
    const client = this.#x.client.resource<Pod>(RESOURCES.pods, namespace);
    const pods = await Promise.all(unseen.map(({ name }) => client.get(name).catch(ignoreNotFoundError)));
    return new Map(pods.flatMap((pod) => (pod === undefined ? [] : [[pod.metadata.name, pod] as const])));
  }

  async #reconcileClaim(key: string): Promise<void> {
    const claim = this.#claims.lister.get(key);
    if (claim === undefined) return;
    const { namespace = "", name, uid } = claim.metadata;
    const unseen = await this.#unseenUsers(claim);
    const podWith = (podName: string, podUid: string): Pod | undefined => {
      const pod = this.#pods.lister.get(`${namespace}/${podName}`) ?? unseen.get(podName);
      return pod?.metadata.uid === podUid ? pod : undefined;
    };
    const { status, dropsFinalizer, deletes } = planClaim(claim, podWith);
    const claims = this.#x.client.resource<ResourceClaim>(RESOURCES.resourceClaims, namespace);
    try {
      const now = status === undefined ? claim : await claims.updateStatus({ ...claim, status });
      const finalizers = (now.metadata.finalizers ?? []).filter((f) => f !== CLAIM_IN_USE);
      if (dropsFinalizer) await claims.update({ ...now, metadata: { ...now.metadata, finalizers } });
      if (deletes) await claims.delete(name, { preconditions: { uid } });
    } catch (error) {
      ignoreNotFoundOrConflict(error);
    }
  }
}
