import {
  type PersistentVolume,
  type PersistentVolumeClaim,
  type PersistentVolumeStatus,
  type Pod,
  RESOURCES,
  type StorageClass,
} from "../../../kube/api/index.ts";
import { type Informer, isConflict, isNotFound, keyOf } from "../../../kube/client/index.ts";
import { boundVolume, unboundVolume } from "../../../kube/volumes/index.ts";
import {
  type ControllerContext,
  type ControllerDefinition,
  type PlannedEvent,
  type RunningController,
  type Watch,
  watching,
} from "../framework/types.ts";
import { type Around, boundClaim, type ClaimAction, claimStatus, planClaim, planVolume, provisioning } from "./plan.ts";

/** Binds claims to volumes, and writes the status of both. */
export const persistentVolumeRow: ControllerDefinition = {
  name: "persistentvolume-binder",
  account: "persistent-volume-binder",
  component: "persistentvolume-controller",
  // A single worker, so that two claims never get the same volume.
  workers: 1,
  reads: [RESOURCES.persistentVolumes, RESOURCES.persistentVolumeClaims, RESOURCES.storageClasses, RESOURCES.pods],
  create: (context) => new Binder(context),
};

/** Claims that found nothing look again so often. Source: --pvclaimbinder-sync-period. */
const SYNC_MS = 15_000;
const DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class";
const PROVISIONERS = ["volume.beta.kubernetes.io/storage-provisioner", "volume.kubernetes.io/storage-provisioner"] as const;

class Binder implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #classes: Informer<StorageClass>;
  readonly #pods: Informer<Pod>;

  constructor(context: ControllerContext) {
    this.#x = context;
    const { informers } = context;
    this.#volumes = informers.of<PersistentVolume>(RESOURCES.persistentVolumes);
    this.#claims = informers.of<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims);
    this.#classes = informers.of<StorageClass>(RESOURCES.storageClasses);
    this.#pods = informers.of<Pod>(RESOURCES.pods);
    const resync = { resyncMs: SYNC_MS };
    this.watches = [
      // A key with a slash is a claim's.
      watching(this.#volumes, (volume) => [volume.metadata.name, ...this.#concerned(volume)], resync),
      watching(this.#claims, (claim) => [keyOf(claim), ...(claim.spec.volumeName ? [claim.spec.volumeName] : [])], resync),
    ];
  }
  /** The volume's own claim; for an available volume, all pending claims. */
  #concerned(volume: PersistentVolume): readonly string[] {
    const { claimRef } = volume.spec;
    if (claimRef !== undefined) return [`${claimRef.namespace}/${claimRef.name}`];
    if (volume.status?.phase !== "Available") return [];
    return this.#claims.lister
      .list()
      .filter((c) => c.status?.phase === "Pending")
      .map(keyOf);
  }

  async reconcile(key: string): Promise<undefined> {
    try {
      const claim = key.includes("/") ? this.#claims.lister.get(key) : undefined;
      const volume = key.includes("/") ? undefined : this.#volumes.lister.get(key);
      if (claim !== undefined) await this.#reconcileClaim(claim);
      if (volume !== undefined) await this.#volume(volume);
    } catch (error) {
      // The cache is outdated. The next event brings the key back, and the work is done then.
      if (!isNotFound(error)) throw error;
    }
  }

  async #reconcileClaim(claim: PersistentVolumeClaim): Promise<void> {
    const around = this.#around(claim);
    const action = planClaim(claim, around);
    if (action.kind !== "phase" || action.phase !== "Lost" || claim.status?.phase === "Lost") return this.#claim(claim, action);
    // Claims and volumes come in separate watches, and either may be late: data is not reported as lost because of that.
    const claims = this.#x.client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, claim.metadata.namespace);
    const live = await claims.get(claim.metadata.name);
    const { volumeName } = live.spec;
    const volume = volumeName ? await this.#liveVolume(volumeName) : undefined;
    await this.#claim(live, planClaim(live, { ...around, volume: () => volume }));
  }
  #liveVolume(name: string): Promise<PersistentVolume | undefined> {
    const volumes = this.#x.client.resource<PersistentVolume>(RESOURCES.persistentVolumes);
    return volumes.get(name).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
      return undefined;
    });
  }

  #around(claim: PersistentVolumeClaim): Around {
    const { namespace = "", name } = claim.metadata;
    const uses = (pod: Pod): boolean => {
      const volumes = pod.spec.volumes;
      return !pod.spec.nodeName && (volumes ?? []).some((v) => v.persistentVolumeClaim?.claimName === name);
    };
    return {
      volumes: this.#volumes.lister.list(),
      volume: (wanted) => this.#volumes.lister.get(wanted),
      storageClass: (wanted) => this.#classes.lister.get(wanted),
      defaultClass: () => this.#defaultClass(),
      waitingPods: () =>
        this.#pods.lister
          .inNamespace(namespace)
          .filter(uses)
          .map((p) => p.metadata.name),
    };
  }
  /** The newest of them. */
  #defaultClass(): string | undefined {
    const created = (c: StorageClass): string => c.metadata.creationTimestamp ?? "";
    const marked = this.#classes.lister.list().filter((c) => c.metadata.annotations?.[DEFAULT_CLASS] === "true");
    return [...marked].sort((a, b) =>
      created(a) > created(b) || (created(a) === created(b) && a.metadata.name < b.metadata.name) ? -1 : 1,
    )[0]?.metadata.name;
  }

  async #claim(claim: PersistentVolumeClaim, action: ClaimAction): Promise<void> {
    const of = this.#x.client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, claim.metadata.namespace);
    switch (action.kind) {
      case "bind":
        return this.#bind(claim, action.volume);
      case "class":
        await of.update({ ...claim, spec: { ...claim.spec, storageClassName: action.name } });
        return;
      case "tell":
        return this.#tell(claim, action.event);
      case "provision": {
        const annotations = Object.fromEntries(PROVISIONERS.map((name) => [name, action.provisioner]));
        const isSaid = PROVISIONERS.every((name) => claim.metadata.annotations?.[name] === action.provisioner);
        if (!isSaid)
          await of.update({ ...claim, metadata: { ...claim.metadata, annotations: { ...claim.metadata.annotations, ...annotations } } });
        return this.#tell(claim, provisioning(action.provisioner));
      }
      case "phase": {
        const status = claimStatus(claim, action.phase);
        if (status !== undefined) await of.updateStatus({ ...claim, status });
        // Write the event for a lost volume only once.
        if (action.phase === "Pending" || claim.status?.phase !== action.phase) this.#tell(claim, action.event);
      }
    }
  }
  #tell(about: PersistentVolumeClaim | PersistentVolume, event: PlannedEvent | undefined): void {
    if (event !== undefined) this.#x.events.event(about, event.type, event.reason, event.message);
  }

  /** Four writes, the volume's first: if one fails, the next reconcile continues there. */
  async #bind(claim: PersistentVolumeClaim, volume: PersistentVolume): Promise<void> {
    const volumes = this.#x.client.resource<PersistentVolume>(RESOURCES.persistentVolumes);
    const claims = this.#x.client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, claim.metadata.namespace);
    const promised = boundVolume(volume, claim);
    const taken = promised === undefined ? volume : await volumes.update(promised);
    await this.#phase(taken, "Bound");
    const named = boundClaim(claim, taken);
    const settled = named === undefined ? claim : await claims.update(named);
    const status = claimStatus(settled, "Bound", taken);
    if (status !== undefined) await claims.updateStatus({ ...settled, status });
  }
  async #phase(volume: PersistentVolume, phase: PersistentVolumeStatus["phase"], message?: string): Promise<boolean> {
    if (volume.status?.phase === phase) return false;
    const status = { phase, ...(message !== undefined && { message }) };
    await this.#x.client.resource<PersistentVolume>(RESOURCES.persistentVolumes).updateStatus({ ...volume, status });
    return true;
  }

  async #volume(volume: PersistentVolume): Promise<void> {
    const volumes = this.#x.client.resource<PersistentVolume>(RESOURCES.persistentVolumes);
    const claim = await this.#claimOf(volume);
    const action = planVolume(volume, claim);
    switch (action?.kind) {
      case "phase":
        if (await this.#phase(volume, action.phase, action.message)) this.#tell(volume, action.event);
        return;
      case "mismatch":
        this.#tell(volume, action.ofVolume);
        if (claim !== undefined) this.#tell(claim, action.ofClaim);
        return;
      case "unbind":
        await volumes.update(unboundVolume(volume));
        return;
      case "delete":
        await volumes.delete(volume.metadata.name, { preconditions: { uid: volume.metadata.uid } }).catch((error: unknown) => {
          if (!isConflict(error)) throw error;
        });
    }
  }
  /** If the cache does not have the claim, ask the server: a volume must not be released because its claim is new. */
  async #claimOf(volume: PersistentVolume): Promise<PersistentVolumeClaim | undefined> {
    const { namespace = "", name = "", uid } = volume.spec.claimRef ?? {};
    if (!uid) return undefined;
    const known = this.#claims.lister.named(namespace, name);
    if (known?.metadata.uid === uid) return known;
    const live = await this.#x.client
      .resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, namespace)
      .get(name)
      .catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
        return undefined;
      });
    return live?.metadata.uid === uid ? live : undefined;
  }
}
