import { type PersistentVolume, type PersistentVolumeClaim, type Pod, RESOURCES } from "../../../src/kube/api/index.ts";
import { isAlreadyExists, isConflict, isNotFound, type RestClient } from "../../../src/kube/client/index.ts";
import type { Random } from "../../../src/lib/base/index.ts";
import { wait } from "../clients.ts";
import { insist, NAMESPACE } from "../loops/workload.ts";
import { HOST } from "./witness.ts";

const CLASS = "local";
const ACCESS = ["ReadWriteOnce"] as const;
const BURST = 6;
const ROUND_MS = 150;
const RECYCLE_MS = 500;

const unless =
  (isFine: (error: unknown) => boolean) =>
  (error: unknown): undefined => {
    if (!isFine(error)) throw error;
    return undefined;
  };
const isFoundOnce = (error: unknown): boolean => isAlreadyExists(error);

/** Volumes as an administrator makes them on each node's disks, all of the same size. */
export async function makeVolumes(client: RestClient, { nodes, each }: { readonly nodes: number; readonly each: number }): Promise<void> {
  const storageClass = {
    metadata: { name: CLASS },
    provisioner: "kubernetes.io/no-provisioner",
    volumeBindingMode: "WaitForFirstConsumer",
  };
  await insist("the class", () => client.resource(RESOURCES.storageClasses).create(storageClass).catch(unless(isFoundOnce)));
  const of = client.resource(RESOURCES.persistentVolumes);
  for (let i = 0; i < nodes * each; i++) {
    const host = `node-${(i % nodes) + 1}`;
    const required = { nodeSelectorTerms: [{ matchExpressions: [{ key: HOST, operator: "In", values: [host] }] }] };
    const spec = {
      capacity: { storage: "1Gi" },
      accessModes: ACCESS,
      storageClassName: CLASS,
      persistentVolumeReclaimPolicy: "Retain",
      local: { path: `/disks/${i}` },
      nodeAffinity: { required },
    };
    await insist(`volume ${i}`, () => of.create({ metadata: { name: `disk-${i}` }, spec }).catch(unless(isFoundOnce)));
  }
}

interface App {
  readonly claims: readonly string[];
  readonly pods: readonly string[];
}

/** Bursts of pods whose claims wait for them: some have two claims, some share them. Others go, with their claims. */
export class VolumesWorkload {
  readonly #client: RestClient;
  readonly #random: Random;
  readonly #live: number;
  readonly #apps: App[] = [];
  #made = 0;
  #isOver = false;
  recycled = 0;
  constructor(client: RestClient, options: { readonly random: Random; readonly live: number }) {
    this.#client = client;
    this.#random = options.random;
    this.#live = options.live;
  }
  get made(): number {
    return this.#made;
  }
  stop(): void {
    this.#isOver = true;
  }
  get #pods() {
    return this.#client.resource<Pod>(RESOURCES.pods, NAMESPACE);
  }
  get #claims() {
    return this.#client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, NAMESPACE);
  }

  async run(): Promise<void> {
    await Promise.all([this.#work(), this.#recycle()]);
  }
  async #work(): Promise<void> {
    while (!this.#isOver) {
      await Promise.all(Array.from({ length: BURST }, () => this.#make()));
      while (this.#apps.length > this.#live) await this.#remove(this.#apps.splice(this.#random.below(this.#apps.length), 1)[0] as App);
      await wait(ROUND_MS);
    }
  }
  async #make(): Promise<void> {
    const name = `app-${this.#made++}`;
    const names = (kind: string, max: number): readonly string[] =>
      Array.from({ length: 1 + this.#random.below(max) }, (_, i) => `${name}-${kind}${i}`);
    const app: App = { claims: names("claim", 2), pods: names("pod", 3) };
    this.#apps.push(app);
    const resources = { requests: { storage: "1Gi" } };
    const volumes = app.claims.map((claimName, i) => ({ name: `v${i}`, persistentVolumeClaim: { claimName } }));
    const spec = { containers: [{ name: "c", image: "i" }], volumes };
    for (const claim of app.claims) {
      const wanted = { metadata: { name: claim }, spec: { accessModes: ACCESS, storageClassName: CLASS, resources } };
      await insist(claim, () => this.#claims.create(wanted).catch(unless(isFoundOnce)));
    }
    await Promise.all(
      app.pods.map((pod) => insist(pod, () => this.#pods.create({ metadata: { name: pod }, spec }).catch(unless(isFoundOnce)))),
    );
  }
  async #remove({ claims, pods }: App): Promise<void> {
    for (const pod of pods) await insist(pod, () => this.#pods.delete(pod).catch(unless(isNotFound)));
    for (const claim of claims) await insist(claim, () => this.#claims.delete(claim).catch(unless(isNotFound)));
  }
  /** An administrator wipes the disks of claims that are gone, and offers them again. */
  async #recycle(): Promise<void> {
    const of = this.#client.resource<PersistentVolume>(RESOURCES.persistentVolumes);
    while (!this.#isOver) {
      for (const volume of (await insist("volumes", () => of.listAll())).items) {
        if (volume.status?.phase !== "Released" || volume.spec.claimRef === undefined) continue;
        const { claimRef: _, ...spec } = volume.spec;
        const isDone = await insist("recycling", () =>
          of.update({ ...volume, spec }).then(
            () => true,
            unless((error) => isConflict(error) || isNotFound(error)),
          ),
        );
        if (isDone) this.recycled++;
      }
      await wait(RECYCLE_MS);
    }
  }

  /** What is not as it was asked for. */
  async unsettled(): Promise<readonly string[]> {
    const [pods, claims] = [(await this.#pods.listAll()).items, (await this.#claims.listAll()).items];
    const running = new Set(pods.filter(({ spec, status }) => spec.nodeName && status?.phase === "Running").map((p) => p.metadata.name));
    const bound = new Set(claims.filter(({ status }) => status?.phase === "Bound").map((c) => c.metadata.name));
    return this.#apps.flatMap((app) => [
      ...app.pods.filter((name) => !running.has(name)).map((name) => `pod ${name} does not run`),
      ...app.claims.filter((name) => !bound.has(name)).map((name) => `claim ${name} is not bound`),
    ]);
  }
}
