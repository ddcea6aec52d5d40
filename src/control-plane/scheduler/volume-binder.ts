import { type PersistentVolume, type PersistentVolumeClaim, RESOURCES } from "../../kube/api/index.ts";
import type { InformerFactory, Lister, RestClient } from "../../kube/client/index.ts";
import { boundVolume, SELECTED_NODE, unboundVolume } from "../../kube/volumes/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { pause } from "../../lib/host/index.ts";
import { Assumed } from "./assumed.ts";
import { type BeforeBinding, checkBinding, type NodeInfo, type Preparation, type ShownVolumes } from "./cycle/index.ts";

const CLAIM_POLL_MS = 100;
const claimKey = ({ namespace, claim }: BeforeBinding): string => `${namespace}/${claim}`;
const isOfVolumes = (step: Preparation): step is BeforeBinding => step.kind !== "reserve";

/** Writes that a pod's volumes need. What another pod has assumed already is not among them. */
export interface VolumeWrites {
  readonly steps: readonly BeforeBinding[];
  readonly volumes: readonly PersistentVolume[];
  readonly claims: readonly (readonly [string, PersistentVolumeClaim])[];
}
export interface VolumeWait {
  /** Volumes must be ready within this. */
  readonly limitMs: number;
  readonly signal: AbortSignal;
  /** undefined: the node is gone. */
  node(): NodeInfo | undefined;
  /** The pod was not deleted. */
  isWanted(): boolean;
}

/**
 * Volumes and claims that cycles have chosen. Later cycles see them as taken at once; the API shows them when the writes are done, and when the
 * volume controller has bound both sides.
 */
export class VolumeBinder {
  readonly volumes: Assumed<PersistentVolume>;
  readonly claims: Assumed<PersistentVolumeClaim>;
  readonly #shownVolumes: Lister<PersistentVolume>;
  readonly #shownClaims: Lister<PersistentVolumeClaim>;
  constructor(informers: InformerFactory) {
    this.#shownVolumes = informers.of<PersistentVolume>(RESOURCES.persistentVolumes).lister;
    this.#shownClaims = informers.of<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims).lister;
    this.volumes = new Assumed(this.#shownVolumes);
    this.claims = new Assumed(this.#shownClaims);
  }

  assume(before: readonly Preparation[]): VolumeWrites {
    const steps = before.filter(isOfVolumes);
    const volumes: PersistentVolume[] = [];
    const claims: [string, PersistentVolumeClaim][] = [];
    for (const step of steps) {
      const claim = this.claims.get(claimKey(step));
      if (claim === undefined) continue;
      if (step.kind === "bindVolume") {
        const volume = this.volumes.get(step.volume);
        const next = volume && boundVolume(volume, claim);
        if (next === undefined) continue;
        this.volumes.assume(step.volume, next);
        volumes.push(next);
      } else if (claim.metadata.annotations?.[SELECTED_NODE] !== step.node) {
        const annotations = { ...claim.metadata.annotations, [SELECTED_NODE]: step.node };
        const next = { ...claim, metadata: { ...claim.metadata, annotations } };
        this.claims.assume(claimKey(step), next);
        claims.push([claimKey(step), next]);
      }
    }
    return { steps, volumes, claims };
  }
  release({ volumes, claims }: VolumeWrites): void {
    for (const volume of volumes) this.volumes.forget(volume.metadata.name, volume);
    for (const [key, claim] of claims) this.claims.forget(key, claim);
  }

  /** Rejects if an object has changed since it was chosen. Volumes that were written before are then given back. */
  async write(client: RestClient, { volumes, claims }: VolumeWrites): Promise<void> {
    const of = client.resource<PersistentVolume>(RESOURCES.persistentVolumes);
    const written: PersistentVolume[] = [];
    try {
      for (const volume of volumes) written.push(await of.update(volume));
      for (const [, claim] of claims)
        await client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, claim.metadata.namespace).unread.update(claim);
    } catch (error) {
      // One that the volume controller has bound meanwhile has another version, and stays bound.
      for (const volume of written) await of.unread.update(unboundVolume(volume)).catch(() => {});
      throw error;
    }
  }

  /** Waits for the volume controller to bind the claims, which may take minutes. Rejects when that cannot happen any more. */
  async wait(clock: Clock, { steps }: VolumeWrites, waiting: VolumeWait): Promise<void> {
    const end = clock.monotonicMs() + waiting.limitMs;
    while (!this.#areBound(steps, waiting)) {
      if (waiting.signal.aborted || clock.monotonicMs() >= end) throw new Error("binding volumes: context deadline exceeded");
      await pause(clock, CLAIM_POLL_MS);
    }
  }
  #areBound(steps: readonly BeforeBinding[], { node: nodeNow, isWanted }: VolumeWait): boolean {
    const node = nodeNow();
    if (node === undefined) throw new Error("binding volumes: the node does not exist any more");
    if (!isWanted()) throw new Error("binding volumes: pod does not exist any more");
    const shown: ShownVolumes = {
      volume: (name) => this.#shownVolumes.get(name),
      claim: (namespace, name) => this.#shownClaims.get(`${namespace}/${name}`),
      isUnderWay: (step) => (step.kind === "bindVolume" ? this.volumes.has(step.volume) : this.claims.has(claimKey(step))),
    };
    const progress = steps.map((step) => checkBinding(step, node, shown));
    for (const step of progress) if (step.kind === "failed") throw new Error(`binding volumes: ${step.why}`);
    return progress.every(({ kind }) => kind === "bound");
  }
}
