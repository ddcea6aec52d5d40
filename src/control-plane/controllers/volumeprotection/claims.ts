import { type PersistentVolumeClaim, type Pod, RESOURCES } from "../../../kube/api/index.ts";
import { controllerOf, type Informer, keyOf, type RestClient, timeText } from "../../../kube/client/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, type Watch, watching } from "../framework/types.ts";
import { ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { claimOf, indexClaims } from "../shared/indexes.ts";
import { writeFinalizers } from "./finalizers.ts";
import { CLAIM_FINALIZER, plan } from "./plan.ts";
import { isTerminated, planUsage } from "./usage.ts";

/** Keeps a PVC as long as a pod with a node uses it, and reports in the condition Unused since when no pod references it. */
export const pvcProtectionController: ControllerDefinition = {
  name: "persistentvolumeclaim-protection",
  account: "pvc-protection-controller",
  workers: 1,
  reads: [RESOURCES.persistentVolumeClaims, RESOURCES.pods],
  create: (context) => new ClaimProtection(context),
};

/** The kubelet has stopped the pod, or it was force-deleted: the remaining object only waits for finalizers. */
const isShutDown = ({ metadata }: Pod): boolean => metadata.deletionTimestamp !== undefined && metadata.deletionGracePeriodSeconds === 0;

/**
 * An ephemeral volume's claim is deleted together with its pod. So a stopped pod that waits for its dependents no longer counts as using it: otherwise
 * each would wait for the other.
 */
export function usesClaim(pod: Pod, claim: PersistentVolumeClaim): boolean {
  if (!pod.spec.nodeName) return false;
  return (pod.spec.volumes ?? []).some((volume) => {
    if (claimOf(pod, volume) !== claim.metadata.name) return false;
    return volume.ephemeral === undefined || (!isShutDown(pod) && controllerOf(claim)?.uid === pod.metadata.uid);
  });
}

class ClaimProtection implements RunningController {
  readonly watches: readonly Watch[];
  readonly #client: RestClient;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #pods: Informer<Pod>;
  readonly #live: LivePods;
  readonly #clock: Clock;
  readonly #reportsUsage: boolean;
  constructor({ informers, client, clock, release }: ControllerContext) {
    this.#client = client;
    this.#clock = clock;
    this.#reportsUsage = release.isOn("PersistentVolumeClaimUnusedSinceTime");
    this.#claims = informers.of<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims);
    this.#pods = indexClaims(informers.of<Pod>(RESOURCES.pods));
    this.#live = new LivePods(client);
    this.watches = [
      watching(this.#claims, (claim, { kind }) => {
        this.#live.note(claim, kind === "delete");
        return kind === "delete" ? undefined : [keyOf(claim)];
      }),
      watching(this.#pods, (pod, { kind, old }) => {
        const changesUsage = this.#reportsUsage && (old === undefined || isTerminated(old) !== isTerminated(pod));
        if (kind !== "delete" && !isShutDown(pod) && !changesUsage) return undefined;
        return (pod.spec.volumes ?? []).flatMap((volume) => {
          const claim = claimOf(pod, volume);
          return claim === undefined ? [] : `${pod.metadata.namespace}/${claim}`;
        });
      }),
    ];
  }

  async reconcile(key: string): Promise<undefined> {
    const claim = this.#claims.lister.get(key);
    if (claim === undefined) return undefined;
    const pods = this.#pods.lister.by("claim", key);
    const finalizers = plan(claim, CLAIM_FINALIZER, () => pods.some((pod) => usesClaim(pod, claim)));
    const isLosing = claim.metadata.deletionTimestamp !== undefined && finalizers !== undefined;
    // The cache may not show a pod yet that was given a node: its data would go while it starts.
    if (isLosing && (await this.#live.use(claim))) return undefined;
    await writeFinalizers(this.#client, RESOURCES.persistentVolumeClaims, claim, finalizers);
    // After a write of the finalizers, the PVC's new version is reconciled next.
    if (finalizers === undefined && this.#reportsUsage) await this.#writeUsage(claim, pods);
    return undefined;
  }
  /** The cached pods suffice, because the event of a pod that the cache lacks corrects the condition. */
  async #writeUsage(claim: PersistentVolumeClaim, pods: readonly Pod[]): Promise<void> {
    const status = planUsage(claim, pods, timeText(this.#clock.wallMs()));
    if (status === undefined) return;
    await this.#client
      .resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, claim.metadata.namespace)
      .unread.updateStatus({ ...claim, status })
      .catch(ignoreNotFoundOrConflict);
  }
}

/** Lists a namespace's pods from the server. One list can release all PVCs whose deletion was seen before the list was requested. */
class LivePods {
  readonly #client: RestClient;
  /** Counts lists. */
  #turn = 0;
  /** By the uid of a deleted claim: the last list before it was seen. */
  readonly #seen = new Map<string, number>();
  #last: { readonly namespace: string; readonly turn: number; readonly pods: readonly Pod[] } | undefined;
  constructor(client: RestClient) {
    this.#client = client;
  }
  note({ metadata }: PersistentVolumeClaim, isGone: boolean): void {
    if (isGone) this.#seen.delete(metadata.uid);
    else if (metadata.deletionTimestamp !== undefined && !this.#seen.has(metadata.uid)) this.#seen.set(metadata.uid, this.#turn);
    // No claim waits for it any more.
    if (this.#seen.size === 0) this.#last = undefined;
  }
  async use(claim: PersistentVolumeClaim): Promise<boolean> {
    const { namespace = "", uid } = claim.metadata;
    const hasUser = (pods: readonly Pod[]): boolean => pods.some((pod) => usesClaim(pod, claim));
    const last = this.#last;
    // A pod in an earlier list proves nothing: it may be gone by now, and then no further event arrives for the PVC.
    if (last?.namespace === namespace && last.turn > (this.#seen.get(uid) ?? this.#turn) && !hasUser(last.pods)) return false;
    const turn = ++this.#turn;
    const { items } = await this.#client.resource<Pod>(RESOURCES.pods, namespace).list();
    this.#last = { namespace, turn, pods: items };
    return hasUser(items);
  }
}
