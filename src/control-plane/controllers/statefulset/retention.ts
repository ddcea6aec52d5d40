import { type PersistentVolumeClaim, type Pod, RESOURCES, type StatefulSet } from "../../../kube/api/index.ts";
import { controllerOf, type Informer, isConflict, keyOf } from "../../../kube/client/index.ts";
import type { ControllerContext } from "../framework/types.ts";
import { assertMayAdopt } from "../shared/claim.ts";
import { type Difference, warnOfDifference } from "../shared/differences.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import type { OwnWrites } from "../shared/own-writes.ts";
import { isBeingDeleted } from "../shared/pods.ts";
import { claimName, claimOwners, ordinalOf, outdatedOwners, podName, type Reference, wantedOrdinals } from "./identity.ts";

/**
 * Applies a set's retention policy to its claims during one pass. A claim gets an owner only when the pass reaches its pod, as in
 * Kubernetes. Unlike there, it loses an owner immediately, so that data which the policy retains is not deleted.
 */
export class Retention {
  readonly #x: ControllerContext;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #writes: OwnWrites;
  readonly #set: StatefulSet;
  /** The cache may not show this pass's writes yet, so they are kept by the claim's name. */
  readonly #written = new Map<string, PersistentVolumeClaim>();
  /** Holds, by name, the claims to which Kubernetes would have given other owners so far. */
  readonly #differences = new Map<string, Difference["kind"]>();

  constructor(context: ControllerContext, claims: Informer<PersistentVolumeClaim>, writes: OwnWrites, set: StatefulSet) {
    this.#x = context;
    this.#claims = claims;
    this.#writes = writes;
    this.#set = set;
  }

  claimsOf(ordinal: number): readonly PersistentVolumeClaim[] {
    const set = this.#set;
    const names = (set.spec.volumeClaimTemplates ?? []).map(({ metadata }) => claimName(set, metadata.name, ordinal));
    return names.flatMap((name) => this.#written.get(name) ?? this.#claims.lister.named(set.metadata.namespace ?? "", name) ?? []);
  }
  /** Removes the owners that the policy no longer allows. It tries every claim, and returns the errors. */
  async releaseAll(pods: readonly Pod[]): Promise<readonly unknown[]> {
    const set = this.#set;
    if (isBeingDeleted(set)) return [];
    const byOrdinal = new Map(pods.map((pod) => [ordinalOf(set, pod.metadata.name), pod]));
    const errors: unknown[] = [];
    for (const ordinal of new Set([...wantedOrdinals(set), ...byOrdinal.keys()]))
      for (const claim of this.claimsOf(ordinal))
        await this.#release(ordinal, byOrdinal.get(ordinal), claim).catch((error: unknown) => errors.push(error));
    return errors;
  }
  async assignOwners(pod: Pod): Promise<void> {
    const set = this.#set;
    const ordinal = ordinalOf(set, pod.metadata.name);
    for (const claim of this.claimsOf(ordinal)) {
      this.#differences.delete(claim.metadata.name);
      const owners = claimOwners(set, pod, claim);
      if (owners === undefined) continue;
      // A deletion with the policy Orphan may have released this claim. If the set took it back, its data would be deleted.
      const gainsOwner = owners.some(({ uid }) => !claim.metadata.ownerReferences?.some((owner) => owner.uid === uid));
      if (gainsOwner) await assertMayAdopt({ client: this.#x.client, owner: set, ownerResource: RESOURCES.statefulSets });
      await this.#write(ordinal, claim, owners);
    }
  }
  /** Kubernetes corrects the owners after a refused creation too, so a release is no difference then, but a missing owner is. */
  noteRefusedPod(ordinal: number): void {
    const isDeletedWithSet = this.#set.spec.persistentVolumeClaimRetentionPolicy?.whenDeleted === "Delete";
    for (const claim of this.claimsOf(ordinal)) {
      if (isDeletedWithSet && controllerOf(claim) === undefined) this.#differences.set(claim.metadata.name, "claimOfRefusedPod");
      else this.#differences.delete(claim.metadata.name);
    }
  }
  warnOfDifferences(): void {
    for (const [subject, kind] of this.#differences) warnOfDifference(this.#x, this.#set, { kind, subject });
  }

  async #release(ordinal: number, pod: Pod | undefined, claim: PersistentVolumeClaim): Promise<void> {
    const outdated = outdatedOwners(this.#set, pod, claim);
    if (outdated.length === 0 || isBeingDeleted(claim)) return;
    const kept = (claim.metadata.ownerReferences ?? []).filter((owner) => !outdated.includes(owner));
    await this.#write(ordinal, claim, kept);
    this.#differences.set(claim.metadata.name, outdated[0]?.kind === "Pod" ? "claimReleasedFromPod" : "claimReleasedFromSet");
  }
  async #write(ordinal: number, claim: PersistentVolumeClaim, owners: readonly Reference[]): Promise<void> {
    const set = this.#set;
    const written = await this.#x.client
      .resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, set.metadata.namespace)
      .update({ ...claim, metadata: { ...claim.metadata, ownerReferences: [...owners] } })
      .catch(ignoreNotFoundError)
      .catch((error: Error) => {
        const text = `Update Pod ${podName(set, ordinal)} in StatefulSet ${set.metadata.name} failed error: ${error.message}`;
        if (!isConflict(error)) this.#x.events.event(set, "Warning", "FailedUpdate", text);
        throw error;
      });
    if (written === undefined) return;
    this.#written.set(claim.metadata.name, written);
    this.#writes.record(keyOf(set), this.#claims, written);
  }
}
