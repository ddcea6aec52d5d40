import { RESOURCES } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { timeOf, until } from "../../kit/until.ts";

export const NEW_WORK = "new-work";
/** With a few replicas, a controller that repeats its names gets past the used ones before anybody notices. */
export const REPLICAS = 100;
const GROWTH = 4;
const POLL_MS = 250;
const WAIT_MS_MAX = 120_000;
const LABELS = { app: "fleet" };
const STORAGE = { storageClassName: NEW_WORK, accessModes: ["ReadWriteOnce"] };

/** Work that shows whether the scheduler and the controllers still do their job. It runs on simulated masters and on real ones. */
export class NewWork {
  readonly #client: RestClient;
  readonly #podSpec: object;
  #rounds = 0;

  constructor(client: RestClient, nodeSelector: Record<string, string> = {}) {
    this.#client = client;
    this.#podSpec = {
      nodeSelector,
      automountServiceAccountToken: false,
      containers: [{ name: "c", image: "busybox", command: ["sleep", "inf"] }],
    };
  }

  async deploy(replicas = REPLICAS): Promise<void> {
    const metadata = { name: NEW_WORK };
    await this.#client.apply({ apiVersion: "v1", kind: "Namespace", metadata });
    await this.#apply("v1", "ServiceAccount", "default", {});
    const binding = { provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" };
    await this.#client.apply({ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata, ...binding });
    await this.#scale(replicas);
  }

  /** The Deployment loses pods and grows, a Job runs, and a pod gets its volume. Returns how long that took. */
  async playRound(lostPods: number): Promise<number> {
    const { clock } = this.#client;
    const [name, startMs] = [`round-${++this.#rounds}`, clock.monotonicMs()];
    await Promise.all([this.#replaceAndGrow(lostPods), this.#runJob(name), this.runPodWithVolume(name)]);
    const tookMs = clock.monotonicMs() - startMs;
    await this.#scale(REPLICAS);
    return tookMs;
  }

  async runPodWithVolume(name: string): Promise<void> {
    const size = { storage: "1Gi" };
    const spec = { ...STORAGE, capacity: size, hostPath: { path: `/${name}` } };
    await this.#client.apply({ apiVersion: "v1", kind: "PersistentVolume", metadata: { name: `${NEW_WORK}-${name}` }, spec });
    await this.#apply("v1", "PersistentVolumeClaim", name, { spec: { ...STORAGE, resources: { requests: size } } });
    const volumes = [{ name: "data", persistentVolumeClaim: { claimName: name } }];
    await this.#apply("v1", "Pod", name, { spec: { ...this.#podSpec, volumes } });
    await this.#until(`the pod ${name} runs with its volume`, async () => (await this.#pods.get(name)).status?.phase === "Running");
    await this.#pods.delete(name);
  }

  get #pods() {
    return this.#client.resource(RESOURCES.pods, NEW_WORK);
  }

  async #replaceAndGrow(lostPods: number): Promise<void> {
    const { items } = await this.#client.metadata(RESOURCES.pods, NEW_WORK).list({ labelSelector: "app=fleet" });
    const lost = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined).slice(0, lostPods);
    await Promise.all(lost.map(({ metadata }) => this.#pods.delete(metadata.name)));
    await this.#scale(REPLICAS + GROWTH);
  }

  async #scale(replicas: number): Promise<void> {
    const template = { metadata: { labels: LABELS }, spec: this.#podSpec };
    await this.#apply("apps/v1", "Deployment", "fleet", { spec: { replicas, selector: { matchLabels: LABELS }, template } });
    await this.#until(`${replicas} pods are available`, async () => {
      const { status } = await this.#client.resource(RESOURCES.deployments, NEW_WORK).get("fleet");
      return status?.replicas === replicas && status.availableReplicas === replicas;
    });
  }

  async #runJob(name: string): Promise<void> {
    const spec = { ...this.#podSpec, restartPolicy: "Never", containers: [{ name: "c", image: "busybox", command: ["true"] }] };
    await this.#apply("batch/v1", "Job", name, { spec: { template: { spec } } });
    const jobs = this.#client.resource(RESOURCES.jobs, NEW_WORK);
    await this.#until(`the Job ${name} completes`, async () => (await jobs.get(name)).status?.completionTime !== undefined);
  }

  async #apply(apiVersion: string, kind: string, name: string, fields: object): Promise<void> {
    await this.#client.apply({ apiVersion, kind, metadata: { name, namespace: NEW_WORK }, ...fields });
  }

  async #until(what: string, holds: () => Promise<boolean>): Promise<void> {
    await until(what, holds, { timeoutMs: WAIT_MS_MAX, everyMs: POLL_MS, endsAtError: true, time: timeOf(this.#client.clock) });
  }
}
