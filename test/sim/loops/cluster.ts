import type { RestClient } from "../../../src/kube/client/index.ts";
import { KUBERNETES_VERSION } from "../../../src/kube/meta/index.ts";
import { assertDefined, type Random } from "../../../src/lib/base/index.ts";
import type { Log } from "../../../src/lib/host/index.ts";
import { SimClock } from "../../../src/lib/host/sim/index.ts";
import { HollowNodes, hollowNode } from "../../../src/node/kubelet/index.ts";
import type { MasterVerbs } from "../../chaos/attack.ts";
import { type LoopsCluster, NODE_COUNT, type NodeVerbs } from "../../chaos/loops/campaign.ts";
import { demandEqualCaches } from "../caches/compared.ts";
import { type Handle, Masters, type MastersOptions } from "../masters.ts";
import { Violation } from "../record.ts";
import type { Stage } from "../stage.ts";
import { type Node, SILENT } from "../world.ts";

const START_MS_MAX = 60_000;
/** A command, or a process that starts, takes up to this long before it acts. */
const LAUNCH_MS_MAX = 300;
/** A master that is told to stop is killed after this time. */
const STOP_MS_MAX = 5_000;

interface ClusterOptions extends Pick<MastersOptions, "webhooksOf"> {
  readonly hollowNodes?: number;
}

/** Simulates the cluster and the CLI commands that `chaos -- loops` uses. */
export class SimulatedCluster implements LoopsCluster {
  readonly log: Log = SILENT;
  readonly masters: MasterVerbs;
  readonly nodes: NodeVerbs;
  readonly #stage: Stage;
  readonly #random: Random;
  readonly #clock: SimClock;
  readonly #apis: Masters;
  readonly #hollowNodes: number;
  /** The clock of the nodes' process; undefined while that is down. */
  #nodesClock: SimClock | undefined;
  #nodesLife = 0;

  /** `door` intercepts the requests of each master's scheduler and controllers to its apiserver. */
  constructor(stage: Stage, random: Random, door: (handle: Handle, node: Node) => Handle, options: ClusterOptions = {}) {
    const { hollowNodes = NODE_COUNT, ...masters } = options;
    const { world } = stage;
    this.#stage = stage;
    this.#random = random;
    this.#hollowNodes = hollowNodes;
    this.#clock = new SimClock(world.schedule);
    this.#apis = new Masters(stage, { ...masters, hasLoops: true, loopsDoor: door });
    const started = (node: Node): void => stage.spawn(() => this.#apis.start(node));
    world.observer = { started, died: () => {}, refused: () => false, reached: () => {} };
    const kill = (name: string): Promise<void> => this.#command(async () => world.crash(await this.#master(name), "kill"));
    this.masters = {
      clock: this.#clock,
      kill,
      killAnother: kill,
      pause: (name) => this.#command(async () => (await this.#master(name)).clock.pause()),
      resume: (name) => this.#command(async () => (await this.#master(name)).clock.resume()),
      restartRolling: () => this.#command(() => this.#restartRolling()),
      startAll: () => this.#command(() => this.#startAll()),
    };
    this.nodes = {
      kill: async () => this.#killNodes(),
      start: () => this.#startNodes(),
      pause: () => this.#nodesClock?.pause(),
      resume: () => this.#nodesClock?.resume(),
    };
  }

  client(clock = this.#clock): RestClient {
    const names = this.#stage.nodes.map(({ name }) => name);
    const first = this.#random.below(names.length);
    return this.#apis.client(clock, [...names.slice(first), ...names.slice(0, first)]);
  }

  demandEqualCaches(): Promise<void> {
    return demandEqualCaches(this.#stage, this.#apis);
  }

  async #command(act: () => Promise<void>): Promise<void> {
    await this.#stage.sleep(this.#random.below(LAUNCH_MS_MAX));
    await act();
  }
  async #master(name: string): Promise<Node> {
    const stage = this.#stage;
    if (name === "leader") await this.#demand("a leader is elected", () => stage.leader !== undefined);
    return assertDefined(name === "leader" ? stage.leader : stage.nodes.find((node) => node.name === name), name);
  }
  async #demand(what: string, holds: () => boolean): Promise<void> {
    if (!(await this.#stage.waitFor(START_MS_MAX, holds))) throw new Violation(`never: ${what}`);
  }

  async #startMasters(): Promise<void> {
    const { nodes, world } = this.#stage;
    for (const node of nodes) if (node.member === undefined) void world.start(node);
    await this.#demand("all masters serve", () => nodes.every((node) => this.#apis.isServing(node)));
  }
  async #startAll(): Promise<void> {
    await this.#startMasters();
    this.#startNodes();
  }
  /** Uses the order of `trimast restart --rolling`: the followers, then the leader, then the nodes. */
  async #restartRolling(): Promise<void> {
    const stage = this.#stage;
    const leader = await this.#master("leader");
    for (const node of [...stage.nodes.filter((each) => each !== leader), leader]) {
      const stopped = this.#apis.stopLoops(node).then(() => node.member?.stop({ transfer: true }));
      await Promise.race([stopped, stage.sleep(STOP_MS_MAX)]);
      stage.world.crash(node, "kill");
      await this.#command(() => this.#startMasters());
    }
    this.#killNodes();
    this.#startNodes();
  }

  #killNodes(): void {
    this.#nodesClock?.die();
    this.#nodesClock = undefined;
  }
  #startNodes(): void {
    if (this.#nodesClock !== undefined || this.#hollowNodes === 0) return;
    const { world } = this.#stage;
    const clock = new SimClock(world.schedule);
    this.#nodesClock = clock;
    const host = { clock, random: this.#random.fork(`nodes ${++this.#nodesLife}`), log: world.logOf({ name: "nodes" } as Node) };
    const nodes = Array.from({ length: this.#hollowNodes }, (_, i) => hollowNode(`node-${i + 1}`, i));
    const hollow = new HollowNodes({ ...host, client: this.client(clock), nodes, version: KUBERNETES_VERSION });
    clock.after(this.#random.below(LAUNCH_MS_MAX), () => hollow.start());
  }
}
