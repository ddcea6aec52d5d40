// Holds one or two faults for three virtual minutes. While a majority is connected, and everywhere after the repair, writes go on, the
// leader and the Leases settle, a rollout ends and a dead node is noticed. In the end, new work costs what it did before.
import { RESOURCES } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { KUBERNETES_VERSION } from "../../../src/kube/meta/index.ts";
import { assertDefined, crc32c, seededRandom, utf8 } from "../../../src/lib/base/index.ts";
import { SimClock } from "../../../src/lib/host/sim/index.ts";
import { HollowNodes, hollowNode } from "../../../src/node/kubelet/index.ts";
import { putRequest } from "../../../src/store/etcd/api/index.ts";
import { NewWork } from "../../chaos/loops/new-work.ts";
import { inWorld } from "../loops/run.ts";
import { WorkMeter } from "../loops/work-meter.ts";
import { Masters } from "../masters.ts";
import { Violation } from "../record.ts";
import type { ScenarioResult, SeedOptions } from "../scenario.ts";
import type { Stage } from "../stage.ts";
import { type Node, SILENT } from "../world.ts";
import { describeState, type Fault, type FaultyState, hasConnectedMajority, stateOf } from "./states.ts";

const HOLD_MS = 180_000;
/** After this time, neither the leader nor a Lease may change hands. */
const SETTLE_MS = 20_000;
/** This allows for a node's grace period of 50 s. */
const WORK_MS_MAX = 70_000;
const CHECK_EVERY_MS = 2_000;
const LEASES = ["kube-scheduler", "kube-controller-manager"];
const REPLICAS = 2;
const ON_WORKER = { "kubernetes.io/hostname": "worker" };

export async function runLastingSeed(seed: number, options: SeedOptions = {}): Promise<ScenarioResult> {
  const state = stateOf(seed, seededRandom(seed).fork("state"));
  const counts = new Map([[`${state.size} masters ${hasConnectedMajority(state) ? "with" : "without"} a majority`, 1]]);
  const { trace, violation } = await inWorld({ ...options, seed, members: state.size }, (stage) => new Story(stage, state).play());
  return { seed, violation, trace, fingerprint: crc32c(Buffer.from(trace.join("\n"))), operations: 0, counts };
}

class Story {
  readonly #stage: Stage;
  readonly #state: FaultyState;
  readonly #masters: Masters;
  readonly #meter: WorkMeter;
  readonly #client: RestClient;
  /** The clock of each hollow node's process. */
  readonly #nodes = new Map<string, SimClock>();

  constructor(stage: Stage, state: FaultyState) {
    this.#stage = stage;
    this.#state = state;
    this.#meter = new WorkMeter(stage);
    this.#masters = new Masters(stage, { hasLoops: true, loopsDoor: (handle) => this.#meter.counting(handle) });
    this.#client = this.#connect(new SimClock(stage.world.schedule));
  }

  async play(): Promise<void> {
    const [stage, state] = [this.#stage, this.#state];
    const numbered = await this.#start();
    const demandNewWork = await this.#meter.takeBaseline(new NewWork(this.#client, ON_WORKER));
    const before = await this.#transitions();
    stage.world.note(`${numbered.map(({ name }) => name)}: ${describeState(state)}`);
    for (const fault of state.faults) this.#inject(fault, numbered);
    if (hasConnectedMajority(state)) {
      await this.#demandService("during", HOLD_MS, () => [stage.leader]);
      const moves = Math.max(...(await this.#transitions()).map((count, i) => count - (before[i] ?? 0)));
      // A holder with a sound link to a sound leader has no reason to lose its Leases.
      const movesMax = state.faults.filter((fault) => this.#mayMoveLeases(fault)).length;
      if (moves > movesMax) throw new Violation(`a Lease moved ${moves} times`);
    } else await stage.sleep(HOLD_MS);
    await this.#repair();
    await this.#demandService("after", SETTLE_MS + WORK_MS_MAX, () => stage.nodes);
    await demandNewWork();
  }

  #mayMoveLeases(fault: Fault): boolean {
    const { holder, faults } = this.#state;
    if (faults.length > 1) return true;
    return "peer" in fault ? holder === 1 && fault.master + fault.peer === 1 : fault.master === holder;
  }

  #connect(clock: SimClock): RestClient {
    return this.#masters.client(
      clock,
      this.#stage.nodes.map(({ name }) => name),
    );
  }

  /** Returns the masters in the order of their numbers. */
  async #start(): Promise<readonly Node[]> {
    const { world, nodes } = this.#stage;
    await Promise.all(nodes.map((node) => world.start(node)));
    await this.#demand("a leader is elected", async () => this.#stage.leader !== undefined);
    const numbered = nodes.toSorted((a, b) => Number(b.member?.isLeader) - Number(a.member?.isLeader));
    const holder = assertDefined(numbered[this.#state.holder], "the holder");
    await this.#masters.start(holder);
    await this.#demand("the Leases are taken", async () => (await this.#transitions()).length > 0);
    for (const node of nodes.filter((each) => each !== holder)) await this.#masters.start(node);
    for (const [i, name] of ["worker", "during", "after"].entries()) {
      const clock = new SimClock(world.schedule);
      const host = { clock, random: world.random.fork(name), log: SILENT };
      new HollowNodes({ ...host, client: this.#connect(clock), nodes: [hollowNode(name, i)], version: KUBERNETES_VERSION }).start();
      this.#nodes.set(name, clock);
    }
    await this.#rollOut("before");
    return numbered;
  }

  #inject(fault: Fault, numbered: readonly Node[]): void {
    const { world } = this.#stage;
    const node = assertDefined(numbered[fault.master], "a master");
    if ("peer" in fault) {
      const peer = assertDefined(numbered[fault.peer], "a peer");
      world.net.setHole(node.name, peer.name, true);
      if (fault.kind === "cut") world.net.setHole(peer.name, node.name, true);
    } else if (fault.kind === "down") world.crash(node, "kill");
    else if (fault.kind === "paused") node.clock.pause();
    else node.latency.hang();
  }

  async #repair(): Promise<void> {
    const { world, nodes } = this.#stage;
    world.note("everything heals");
    world.net.heal();
    for (const node of nodes) {
      node.clock.resume();
      node.latency.heal();
    }
    await Promise.all(
      nodes.filter(({ member }) => member === undefined).map((node) => world.start(node).then(() => this.#masters.start(node))),
    );
  }

  /** `phase` also names the node that dies, and the image that is rolled out. */
  async #demandService(phase: string, forMs: number, writers: () => readonly (Node | undefined)[]): Promise<void> {
    const stage = this.#stage;
    const endMs = stage.world.nowMs + forMs;
    await stage.sleep(SETTLE_MS);
    const roles = async () => `term ${stage.leader?.member?.status.term}, Leases ${await this.#transitions()}`;
    const settled = await roles();
    const keepWriting = async (): Promise<void> => {
      for (; stage.world.nowMs < endMs; await stage.sleep(CHECK_EVERY_MS))
        for (const node of writers()) await assertDefined(node?.api, "a leader").put({}, putRequest({ key: utf8(phase), value: utf8("") }));
    };
    await Promise.all([keepWriting(), this.#rollOut(phase), this.#killNode(phase)]);
    if ((await roles()) !== settled) throw new Violation(`${phase} the faults, ${settled} became ${await roles()}`);
  }

  async #killNode(name: string): Promise<void> {
    const readiness = async () =>
      (await this.#client.resource(RESOURCES.nodes).get(name)).status?.conditions?.find(({ type }) => type === "Ready")?.status;
    if ((await readiness()) !== "True") throw new Violation(`the living node "${name}" is not ready`);
    this.#nodes.get(name)?.die();
    await this.#demand(`the dead node "${name}" is noticed`, async () => (await readiness()) === "Unknown");
  }

  async #rollOut(image: string): Promise<void> {
    const labels = { app: "web" };
    const template = {
      metadata: { labels },
      spec: { nodeSelector: ON_WORKER, containers: [{ name: "c", image }] },
    };
    const spec = { replicas: REPLICAS, selector: { matchLabels: labels }, template };
    await this.#client.apply({ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web", namespace: "default" }, spec });
    await this.#demand(`the rollout ${image} the faults ends`, async () => {
      const { metadata, status } = await this.#client.resource(RESOURCES.deployments, "default").get("web");
      return (
        status?.observedGeneration === metadata.generation &&
        [status?.replicas, status?.updatedReplicas, status?.availableReplicas].every((count) => count === REPLICAS)
      );
    });
  }

  /** Reads each Lease's count of holders. The first request may go to a faulty master. */
  async #transitions(): Promise<readonly number[]> {
    const leases = this.#client.resource(RESOURCES.leases, "kube-system");
    const { items } = await leases.list().catch(() => leases.list());
    const held = items.filter(({ metadata }) => LEASES.includes(metadata.name));
    return held.length < LEASES.length ? [] : held.map(({ spec }) => spec?.leaseTransitions ?? 0);
  }

  async #demand(what: string, holds: () => Promise<boolean>): Promise<void> {
    const { world } = this.#stage;
    for (const endMs = world.nowMs + WORK_MS_MAX; !(await holds()); await this.#stage.sleep(CHECK_EVERY_MS))
      if (world.nowMs > endMs) throw new Violation(`not in ${WORK_MS_MAX} ms: ${what}`);
  }
}
