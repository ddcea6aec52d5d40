import { type Random, utf8, utf8Text } from "../../../src/lib/base/index.ts";
import { putRequest, rangeRequest } from "../../../src/store/etcd/api/index.ts";
import * as damage from "../damage.ts";
import type { Unit } from "../guarded.ts";
import { Operator } from "../operator.ts";
import { Violation } from "../record.ts";
import { bringUp, demand, takeDown } from "../scene.ts";
import { AS_ROOT, Stage } from "../stage.ts";
import { pick } from "../weather.ts";
import type { Node, World } from "../world.ts";

/** This allows for several elections, and for a start that waits for an unresponsive peer. */
export const SERVICE_MS_MAX = 20_000;
const REFUSALS = ["StartRefused", "CannotRecover", "MemberRemoved", "CannotJoin"];

interface Addition {
  readonly isLearner: boolean;
  /** The member is also listed at these addresses, where nothing listens. */
  readonly otherUrls?: readonly string[];
}

/** A cluster of machines whose service managers restart any process that exits. It records the acknowledged writes. */
export class Site {
  readonly world: World;
  readonly stage: Stage;
  readonly operator: Operator;
  readonly random: Random;
  /** These nodes may refuse to start. For any other node that has its real data directory, a refusal is a violation. */
  readonly mayBeRefused = new Set<Node>();
  /** The last refusal of each node. */
  readonly refusals = new Map<Node, string>();
  /** Keeps the real data directories of the nodes that temporarily run on a substitute. */
  readonly #unmounted = new Map<Node, damage.Copy>();
  readonly #acknowledged: string[] = [];
  #writes = 0;

  constructor(world: World) {
    this.world = world;
    this.stage = new Stage(world);
    this.random = world.random.fork("site");
    this.operator = new Operator(this.stage, this.random.fork("operator"));
    world.observer = {
      started: (node) => this.stage.spawn(() => this.operator.publish(node)),
      died: (node) => this.operator.restartLater(node),
      refused: (node, error) => this.#refused(node, error),
      removed: (node) => {
        this.#refused(node, { name: "MemberRemoved", message: "it stops as removed" });
        takeDown(this, [node]);
      },
      reached: () => {},
    };
  }

  get nodes(): readonly Node[] {
    return this.world.nodes;
  }

  #refused(node: Node, error: Error): boolean {
    if (!REFUSALS.includes(error.name)) return false;
    this.refusals.set(node, error.message);
    if (!this.mayBeRefused.has(node) && !this.#unmounted.has(node))
      this.world.fail(new Violation(`the sound ${node.name} is refused: ${error.message}`));
    return true;
  }

  /** Members of separately bootstrapped clusters must never exchange an entry or a vote. */
  checkLinks(): void {
    for (const node of this.nodes)
      for (const { url } of node.member?.peers.views() ?? []) {
        const peer = this.nodes.find((each) => each.url === url);
        if (peer?.member !== undefined && peer.otherRecords !== node.otherRecords && this.#isLinked(peer, node))
          throw new Violation(`${node.name} is linked to ${peer.name}, which has another history`);
      }
  }
  #isLinked(from: Node, to: Node): boolean {
    return from.member?.peers.views().some(({ url }) => url === to.url) === true;
  }

  // ---------------------------------------------------------------- clients

  /** Resolves with true if the write is acknowledged. Only writes to the original cluster must be durable. */
  async write(node: Node | undefined, bytes = 1): Promise<boolean> {
    const key = `k${++this.#writes}`;
    const mustLast = node?.otherRecords === undefined;
    const answer = await this.stage.ask(node, (api) => api.put(AS_ROOT, putRequest({ key: utf8(key), value: new Uint8Array(bytes) })));
    if (answer !== undefined && mustLast) this.#acknowledged.push(key);
    return answer !== undefined;
  }

  /** Resolves with true if the node acknowledges a write within that time. */
  async writesWithin(node: Node, ms: number): Promise<boolean> {
    for (const endMs = this.world.nowMs + ms; !(await this.write(node)); await this.stage.sleep(100))
      if (this.world.nowMs > endMs) return false;
    return true;
  }

  async demandService(node: Node, when: string): Promise<void> {
    const request = rangeRequest({ key: utf8("k"), rangeEnd: utf8("l"), keysOnly: true });
    for (let tries = 0; ; tries++) {
      const refusal = () => (node.member === undefined ? `: ${this.refusals.get(node)}` : "");
      demand(tries < 10 && (await this.writesWithin(node, SERVICE_MS_MAX)), `${node.name} does not serve ${when}${refusal()}`);
      const expected = [...this.#acknowledged];
      const keys = (await this.stage.ask(node, (api) => api.range(AS_ROOT, request)))?.kvs.map(({ key }) => utf8Text(key));
      if (keys === undefined) continue;
      const lost = expected.find((key) => !keys.includes(key));
      return demand(lost === undefined, `the write of ${lost} is lost at ${node.name} ${when}`);
    }
  }

  /** Requires every running member to serve, and then gives them time to publish their attributes and record their peers' boots. */
  async demandAll(when: string): Promise<void> {
    for (const node of this.stage.nodes) await this.demandService(node, when);
    await this.stage.sleep(1_200);
  }

  // ---------------------------------------------------------------- machines

  /** Stops the nodes, and replaces their data directories with `instead`, which is empty by default. */
  unmount(nodes: readonly Node[], instead = damage.EMPTY_COPY): void {
    const records = instead === damage.EMPTY_COPY ? new Map() : undefined;
    takeDown(this, nodes);
    for (const node of nodes) {
      this.#unmounted.set(node, damage.copyOf(node));
      damage.putBack(node, instead);
      node.otherRecords = records;
      this.world.note(`${node.name} lacks its disk, and has the flags ${node.unit.members} ${node.unit.initialState}`);
    }
  }

  /** Stops the node and saves its directory for `mount`. Until then, its Raft history is checked separately from the cluster's. */
  branch(node: Node): void {
    takeDown(this, [node]);
    this.#unmounted.set(node, damage.copyOf(node));
    node.otherRecords = new Map();
  }

  async mount(node: Node): Promise<void> {
    takeDown(this, [node]);
    damage.putBack(node, this.#unmounted.get(node) as damage.Copy);
    this.#unmounted.delete(node);
    node.otherRecords = undefined;
    this.world.note(`${node.name} has its disk back`);
    await bringUp(this, [node]);
  }

  /** Resolves when the process has opened its member and has had time to greet its peers, or has been refused. */
  async restart(node: Node): Promise<void> {
    takeDown(this, [node]);
    await this.stage.sleep(10);
    void this.world.start(node);
    await this.stage.waitFor(SERVICE_MS_MAX, () => !node.isStarting);
    await this.stage.sleep(100);
    this.stage.gone.delete(node);
    this.operator.start(node);
  }

  cutOff(node: Node, from: readonly Node[]): void {
    for (const { name } of from) {
      this.world.net.setHole(node.name, name, true);
      this.world.net.setHole(name, node.name, true);
    }
  }

  /** Flags that the node's unit could have had at some moment of a cluster that grew in the order of its names. */
  anyUnit(node: Node): Unit {
    const at = this.nodes.indexOf(node);
    const members = this.nodes.slice(0, at + 1 + this.random.below(this.nodes.length - at)).map(({ name }) => name);
    return { members, initialState: pick(this.random, members.length > 1 ? ["new", "existing"] : ["new"]) };
  }

  // ---------------------------------------------------------------- members

  /** Adds the member, and does not start it. A node that was removed gets a new id and an empty directory. */
  async add(at: number, { isLearner, otherUrls = [] }: Addition): Promise<Node> {
    const peerUrls = [`http://m${at + 1}:2380`, ...otherUrls];
    let id: Node["id"] | undefined;
    // A member ID is derived from the peer URL and the current second, so wait to get a new one.
    await this.stage.sleep(1_000);
    await this.operator.insist(
      (members) => {
        id = members.list().find((m) => m.peerUrls.join() === peerUrls.join())?.id;
        return id !== undefined;
      },
      (api) => api.memberAdd(AS_ROOT, { peerUrls, isLearner }),
    );
    const node = this.nodes[at] ?? this.world.addJoiner(id as Node["id"], at);
    this.stage.gone.add(node);
    damage.putBack(node, damage.EMPTY_COPY);
    Object.assign(node, { id, unit: { members: this.nodes.map(({ name }) => name), initialState: "existing" } });
    await this.stage.waitFor(SERVICE_MS_MAX, () => this.stage.nodes.every(({ member }) => member?.state.members.get(node.id)));
    this.world.note(`${node.name} is added${isLearner ? " as a learner" : ""}`);
    return node;
  }

  promote(node: Node): Promise<void> {
    return this.operator.insist(
      (members) => members.get(node.id)?.isLearner === false,
      (api) => api.memberPromote(AS_ROOT, node.id),
    );
  }

  async remove(node: Node): Promise<void> {
    takeDown(this, [node]);
    await this.operator.remove(node);
  }
}
