import type { Random } from "../../src/lib/base/index.ts";
import { changeMembers, SUPPORTED_CLUSTER_VERSION } from "../../src/store/etcd/member/index.ts";
import { Violation } from "./record.ts";
import { type Release, TODAY } from "./release.ts";
import { AS_ROOT, type Stage } from "./stage.ts";
import { pick } from "./weather.ts";
import type { Node } from "./world.ts";

const VOTERS_MIN = 3;
const JOINERS_MAX = 2;

/** Simulates administrators and service managers: it restarts processes, adds and removes members, and installs releases. */
export class Operator {
  /** Directories that were emptied or put back from a copy: their members must be refused, and are then removed. */
  readonly forgetful = new Set<Node>();
  /** Nodes that are not started before this time. */
  readonly heldUntilMs = new Map<Node, number>();
  /** Set while the cluster may still go back to this release. */
  oldRelease: Release | undefined;
  /** A change of membership is under way, or its outcome is unknown. */
  isChanging = false;
  /** Called before each start. */
  onStart: (node: Node) => void = () => {};
  readonly #stage: Stage;
  readonly #random: Random;
  /** Nodes whose removal was asked for. */
  readonly #leaving = new Set<Node>();
  #joiners = 0;

  constructor(stage: Stage, random: Random) {
    this.#stage = stage;
    this.#random = random;
  }

  start(node: Node): void {
    if (node.member !== undefined || node.isStarting || this.#stage.gone.has(node)) return;
    const waitMs = (this.heldUntilMs.get(node) ?? 0) - this.#stage.world.nowMs;
    if (waitMs > 0 && !this.#stage.isQuiet) return this.#stage.later(waitMs, () => this.start(node));
    this.onStart(node);
    void this.#stage.world.start(node);
  }

  restartLater(node: Node): void {
    this.#stage.later(20 + this.#random.below(this.#random.chance(1, 2) ? 100 : 1_500), () => this.start(node));
  }

  /** Publishes the member's attributes, as a master does after each start. */
  async publish(node: Node): Promise<void> {
    const { member, name, life } = node;
    if (member === undefined) return;
    const publish = { id: member.id, name, clientUrls: [`http://${name}:2379`], speaks: SUPPORTED_CLUSTER_VERSION };
    while (node.life === life && (await this.#stage.ask(node, async () => member.propose({ kind: "publish", publish }, {}))) === undefined)
      await this.#stage.sleep(100);
  }

  /** Returns false for a refusal that the node's faults do not explain. */
  refused(node: Node, error: Error & { readonly refusal?: unknown }): boolean {
    const hasLog = node.disk.paths().some((path) => path.endsWith(".wal"));
    if (error.message.includes("the log is missing")) return !hasLog;
    // A member may be removed before its first start.
    const saysRemoved = error.name === "MemberRemoved" || /would bootstrap a second one|the cluster has no member at/.test(error.message);
    if (saysRemoved) return this.#leaving.has(node);
    // Its peers may all be down or cut off, or they have not applied its addition.
    if (error.name === "CannotJoin") return !hasLog;
    if (/went on without/.test(error.message)) return this.#leaving.has(node) || this.#stage.gone.has(node);
    const isForgetful = error.refusal === "oldCopy" || /has already been bootstrapped|began with an empty directory/.test(error.message);
    if (!isForgetful || !this.forgetful.has(node)) return false;
    this.#stage.gone.add(node);
    this.#stage.spawn(() => this.remove(node));
    return true;
  }

  /** A removed member exits cleanly, so the service manager does not restart it. */
  removed(node: Node): void {
    const { world, gone } = this.#stage;
    if (!this.#leaving.has(node) && !gone.has(node)) world.fail(new Violation(`${node.name} stops as removed, and was not`));
    gone.add(node);
    world.crash(node, "kill");
  }

  /** A member that has lost its votes and acknowledged entries must never connect to a peer. */
  checkForgetful(): void {
    for (const node of this.forgetful) {
      if (node.member?.peers.views().some((view) => view.up))
        throw new Violation(`${node.name} takes part, though its directory was replaced`);
    }
  }

  get voters(): readonly Node[] {
    const members = this.#stage.leader?.member?.state.members;
    return this.#stage.nodes.filter((node) => members?.get(node.id)?.isLearner === false);
  }

  /** Adds a learner, promotes it, or removes or demotes a member: whichever is next. */
  async changeMembers(): Promise<"demotion" | "other" | undefined> {
    const { voters } = this;
    if (this.isChanging || voters.length === 0) return undefined;
    const learner = this.#stage.nodes.find((node) => !voters.includes(node));
    const shrinks = learner === undefined && voters.length > VOTERS_MIN && this.#random.chance(2, 3);
    const demotes = shrinks && (this.#stage.leader?.member?.versions?.cluster ?? 0) >= 2 && this.#random.chance(1, 2);
    this.isChanging = true;
    if (learner !== undefined) await (this.#random.chance(1, 4) ? this.remove(learner) : this.#promote(learner));
    else if (demotes) await this.demote(pick(this.#random, voters));
    else if (shrinks) await this.remove(pick(this.#random, voters));
    else if (this.#joiners < JOINERS_MAX) await this.#add();
    this.isChanging = false;
    return demotes ? "demotion" : "other";
  }

  async addVoter(): Promise<void> {
    await this.#promote(await this.#add());
  }

  /** Retries a call until its effect is applied. Lagging members are ignored, because they may show an outdated membership. */
  async insist(
    isDone: (members: NonNullable<Node["member"]>["state"]["members"]) => boolean,
    call: Parameters<Stage["ask"]>[1],
  ): Promise<void> {
    const stage = this.#stage;
    const { highest } = stage.world.record;
    while (
      !stage.world.nodes.some(({ member }) => member !== undefined && member.state.appliedIndex >= highest && isDone(member.state.members))
    ) {
      await stage.ask(stage.anyUp(this.#random), call);
      await stage.sleep(30);
    }
  }

  async #add(): Promise<Node> {
    const { world } = this.#stage;
    const index = world.nodes.length;
    const url = `http://m${index + 1}:2380`;
    const found: { id?: Node["id"] | undefined } = {};
    this.#joiners++;

    await this.insist(
      (members) => {
        found.id = members.list().find((m) => m.peerUrls.includes(url))?.id;
        return found.id !== undefined;
      },
      (api) => api.memberAdd(AS_ROOT, { peerUrls: [url], isLearner: true }),
    );
    const node = world.addJoiner(found.id as Node["id"], index);
    world.note(`${node.name} is added as a learner`);
    this.start(node);
    return node;
  }

  async #promote(node: Node): Promise<void> {
    await this.insist(
      (members) => members.get(node.id)?.isLearner === false,
      (api) => api.memberPromote(AS_ROOT, node.id),
    );
    this.#stage.world.note(`${node.name} is promoted`);
  }

  async demote({ id, name }: Node): Promise<void> {
    const memberOf = (api: Node["api"]) => this.#stage.nodes.find((node) => node.api === api)?.member as NonNullable<Node["member"]>;
    await this.insist(
      (members) => members.get(id)?.isLearner === true,
      (api) => changeMembers(memberOf(api), AS_ROOT, { kind: "demote", id }),
    );
    this.#stage.world.note(`${name} is demoted`);
  }

  async remove(node: Node): Promise<void> {
    const stage = this.#stage;
    this.#leaving.add(node);
    await this.insist(
      (members) => members.wasRemoved(node.id),
      (api) => api.memberRemove(AS_ROOT, node.id),
    );
    stage.world.note(`${node.name} is removed`);
    // The others may need its vote until they have all heard of the change.
    const isKnown = (): boolean => stage.nodes.every((each) => each === node || each.member?.state.members.wasRemoved(node.id));
    await stage.waitFor(Number.POSITIVE_INFINITY, isKnown);
    stage.gone.add(node);
    this.forgetful.delete(node);
    stage.world.crash(node, "kill");
  }

  /** Upgrades or downgrades a node. Once all nodes run the current release, it may finish the upgrade instead. */
  async changeRelease(node: Node): Promise<void> {
    const stage = this.#stage;
    if (this.oldRelease !== undefined && stage.nodes.every((each) => each.release === TODAY) && this.#random.chance(1, 2))
      this.oldRelease = undefined;
    if (this.oldRelease === undefined) {
      const isRaised = await stage.ask(node, (api) => api.finishUpgrade(AS_ROOT));
      if (isRaised) stage.world.note(`the cluster's version is raised through ${node.name}`);
      return;
    }
    const targets = node.release === TODAY ? [node] : stage.nodes.filter((each) => each === node || this.#random.chance(1, 2));
    const release = node.release === TODAY ? this.oldRelease : TODAY;
    for (const each of targets) {
      stage.world.crash(each, "kill");
      each.release = release;
    }
  }
}
