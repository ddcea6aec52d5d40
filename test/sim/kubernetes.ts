import { type Pod, RESOURCES } from "../../src/kube/api/index.ts";
import { InformerFactory, type Lease, type RestClient } from "../../src/kube/client/index.ts";
import { KUBERNETES_VERSION } from "../../src/kube/meta/index.ts";
import { crc32c, type Random, seededRandom } from "../../src/lib/base/index.ts";
import { SimClock } from "../../src/lib/host/sim/index.ts";
import { HollowNodes, hollowNode } from "../../src/node/kubelet/index.ts";
import { Masters } from "./masters.ts";
import { Operator } from "./operator.ts";
import { Violation } from "./record.ts";
import type { ScenarioResult, SeedOptions } from "./scenario.ts";
import { SICKNESSES, type SicknessName } from "./sicknesses.ts";
import { Stage } from "./stage.ts";
import { CALM, pick } from "./weather.ts";
import { type Node, SILENT, World } from "./world.ts";

const PROMISED_MS = 3_000;
/** Once the API is back, a pod gets this much extra time to be scheduled and started. */
const POD_MS = 1_500;
/** If the scheduler and controllers cannot release their Leases, failover waits until a standby sees them expire. */
const LEASE_MS = 20_000;
const START_MS_MAX = 30_000;
/** These faults get longer deadlines: the master keeps serving, but every request needed to run a pod is slow. */
const SLOW: readonly SicknessName[] = ["slowLink", "slowDisk", "narrowLink"];

/** Runs one seed of Kubernetes failover. A client, its informer and a node all start on the master that then becomes unhealthy. */
export async function runKubernetesSeed(seed: number, options: SeedOptions = {}): Promise<ScenarioResult> {
  const world = new World({ ...options, seed, members: 3, weather: { ...CALM, settings: {}, segmentBytes: 1024 * 1024 } });
  const story = new Story(world, seededRandom(seed).fork("story"));
  const played = { isOver: false };
  story.stage.spawn(() => story.play(seed).finally(() => Object.assign(played, { isOver: true })));
  await world.run(Number.POSITIVE_INFINITY, () => played.isOver);
  const { trace, violation } = world;
  return { seed, violation, trace, fingerprint: crc32c(Buffer.from(trace.join("\n"))), operations: 0, counts: story.counts };
}

class Story {
  readonly stage: Stage;
  readonly counts = new Map<string, number>();
  readonly #masters: Masters;
  readonly #operator: Operator;
  readonly #random: Random;
  readonly #clock: SimClock;
  /** The last phase that the informer saw for each pod. */
  readonly #phases = new Map<string, string | undefined>();
  #lists = 0;

  constructor(world: World, random: Random) {
    const stage = new Stage(world);
    this.stage = stage;
    this.#random = random;
    this.#clock = new SimClock(world.schedule);
    this.#masters = new Masters(stage, { hasLoops: true });
    this.#operator = new Operator(stage, random.fork("operator"));
    const started = (node: Node): void => stage.spawn(() => this.#masters.start(node));
    world.observer = { started, died: () => {}, refused: () => false, reached: () => {} };
  }

  async play(seed: number): Promise<void> {
    const { stage } = this;
    const nodes = [...stage.nodes];
    for (const node of nodes) this.#operator.start(node);
    await this.#demand(START_MS_MAX, "the masters start", () => nodes.every((node) => this.#masters.isServing(node)));
    const names = Object.keys(SICKNESSES) as SicknessName[];
    const sickness = names[seed % names.length] as SicknessName;
    const sick = pick(this.#random, [stage.leader as Node, ...nodes]);
    const order = [sick, ...nodes.filter((node) => node !== sick)].map(({ name }) => name);
    const client = this.#masters.client(this.#clock, order, ({ method, path, stream }) => {
      if (method === "GET" && path.includes("/pods") && (!stream || path.includes("sendInitialEvents"))) this.#lists++;
    });
    this.#startClients(client, this.#masters.client(this.#clock, order));
    await this.#runPod(client, "before", { seenMs: START_MS_MAX, runsMs: START_MS_MAX });
    const holders = await client.resource<Lease>(RESOURCES.leases, "kube-system").list();
    const hasLoops = holders.items.some(({ spec }) => spec?.holderIdentity === sick.name);
    const lists = this.#lists;

    const label = `${sickness} ${sick === stage.leader ? "leader" : "follower"}${hasLoops ? " with loops" : ""}`;
    stage.world.note(`${sick.name}: ${label}`);
    this.counts.set(label, 1);
    SICKNESSES[sickness].begin({
      stage,
      node: sick,
      others: nodes.filter((node) => node !== sick),
      electionMs: 1_000,
      random: this.#random,
    });
    const factor = SLOW.includes(sickness) ? 3 : 1;
    const takeoverMs = sickness === "paused" && hasLoops ? LEASE_MS : 0;
    await this.#runPod(client, "during", { seenMs: PROMISED_MS * factor, runsMs: (PROMISED_MS + POD_MS) * factor + takeoverMs });
    if (this.#lists > lists) throw new Violation("the informer has listed again");
  }

  #startClients(client: RestClient, nodeClient: RestClient): void {
    const host = { clock: this.#clock, random: this.#random.fork("clients"), log: SILENT };
    new HollowNodes({ ...host, client: nodeClient, nodes: [hollowNode("node-1", 0)], version: KUBERNETES_VERSION }).start();
    const informers = new InformerFactory({ ...host, client });
    const seen = ({ metadata, status }: Pod): void => void this.#phases.set(metadata.name, status?.phase);
    informers.of<Pod>(RESOURCES.pods).addHandlers({ add: seen, update: (_, pod) => seen(pod) });
    informers.start();
  }

  async #runPod(client: RestClient, name: string, { seenMs, runsMs }: { readonly seenMs: number; readonly runsMs: number }): Promise<void> {
    const { stage } = this;
    const pod = { metadata: { name }, spec: { containers: [{ name: "c", image: "c" }] } };
    stage.spawn(async () => {
      while (!this.#phases.has(name)) {
        await client
          .resource(RESOURCES.pods, "default")
          .create(pod)
          .catch((error) => stage.world.note(`creating ${name}: ${error.message}`));
        await stage.sleep(100);
      }
    });
    await Promise.all([
      this.#demand(seenMs, `the pod ${name} is made and its watcher told`, () => this.#phases.has(name)),
      this.#demand(runsMs, `the pod ${name} runs`, () => this.#phases.get(name) === "Running"),
    ]);
  }

  async #demand(ms: number, what: string, holds: () => boolean): Promise<void> {
    const { stage } = this;
    const beganMs = stage.world.nowMs;
    if (!(await stage.waitFor(ms + 2 * LEASE_MS, holds))) throw new Violation(`never: ${what}`);
    const tookMs = Math.round(stage.world.nowMs - beganMs);
    stage.world.note(`${what} after ${tookMs} ms`);
    if (tookMs > ms) throw new Violation(`late: ${what} after ${tookMs} ms, not ${ms}`);
  }
}
