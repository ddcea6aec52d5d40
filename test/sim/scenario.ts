import { crc32c, type Random, seededRandom } from "../../src/lib/base/index.ts";
import type { StoreMember } from "../../src/store/etcd/member/index.ts";
import { ACCIDENTS } from "./accidents.ts";
import type { Bug } from "./bugs.ts";
import { Clients } from "./clients.ts";
import { earlierRelease, LAST_VERSION } from "./earlier-releases.ts";
import { ENDINGS } from "./endings.ts";
import { Truth } from "./history.ts";
import { checkLeases, checkMember, checkStart, watchExpiries } from "./invariants.ts";
import { healDisk, Nemesis } from "./nemesis.ts";
import { Operator } from "./operator.ts";
import { Violation } from "./record.ts";
import { TODAY } from "./release.ts";
import { type Scene, shuffled } from "./scene.ts";
import { Stage } from "./stage.ts";
import { drawWeather, pick } from "./weather.ts";
import { type Node, World } from "./world.ts";

export interface ScenarioResult {
  readonly seed: number;
  readonly violation: Error | undefined;
  readonly trace: readonly string[];
  /** The same for the same seed. */
  readonly fingerprint: number;
  readonly operations: number;
  /** How often each fault struck, and what came of it; how often each rule decided, as `rule NAME`. */
  readonly counts: ReadonlyMap<string, number>;
}

export interface SeedOptions {
  readonly members?: number;
  readonly bug?: Bug | undefined;
  readonly isVerbose?: boolean;
  readonly earlySuspicion?: boolean | undefined;
}

const FAULTS_UNTIL_MS = 6_000;
const SETTLE_MS_MAX = 40_000;
/** Several election timeouts. */
const FAILOVER_MS_MAX = 10_000;
const ACCIDENT_MS_MAX = 120_000;
const RUN_DOWN_MS = 8_000;
/** How a seed's cluster begins, by the seed's remainder: with the cluster version of release 0.3.0, as a new one, or on the last release. */
const BEGINNINGS: readonly { readonly foundingVersion?: number; readonly version?: string }[] = [
  { foundingVersion: 1 },
  {},
  {},
  {},
  { version: LAST_VERSION },
];

/**
 * One seed's life of a cluster: clients write, read and watch while members die, hang, are damaged, cut off, upgraded and replaced. Then
 * everything heals, the cluster has to serve and to survive its leader again, then an accident, and the checkers look at what was said.
 */
export async function runSeed(seed: number, options: SeedOptions = {}): Promise<ScenarioResult> {
  const { foundingVersion, version } = BEGINNINGS[seed % BEGINNINGS.length] ?? {};
  const oldRelease = version === undefined ? undefined : earlierRelease(version);
  const weather = drawWeather(seededRandom(seed).fork("weather"));
  const world = new World({
    ...options,
    seed,
    members: options.members ?? (seed % 4 === 0 ? 5 : 3),
    weather,
    foundingVersion,
    isGuarded: true,
  });
  const scenario = new Scenario(world, oldRelease);
  const played = { isOver: false };
  scenario.stage.spawn(() => scenario.play().finally(() => Object.assign(played, { isOver: true })));
  await world.run(Number.POSITIVE_INFINITY, () => played.isOver);
  const { trace, violation } = world;
  const fingerprint = crc32c(Buffer.from(trace.join("\n")));
  const counts = new Map([...scenario.nemesis.counts, ...[...world.decisions].map(([rule, times]) => [`rule ${rule}`, times] as const)]);
  return { seed, violation, trace, fingerprint, operations: scenario.clients.operations.length, counts };
}

class Scenario {
  readonly stage: Stage;
  readonly clients: Clients;
  readonly nemesis: Nemesis;
  readonly #world: World;
  readonly #operator: Operator;
  readonly #random: Random;

  constructor(world: World, oldRelease: Operator["oldRelease"]) {
    this.#world = world;
    this.#random = world.random.fork("scenario");
    const stage = new Stage(world);
    const operator = new Operator(stage, this.#random.fork("operator"));
    operator.oldRelease = oldRelease;
    for (const node of world.nodes) node.release = oldRelease ?? TODAY;
    this.stage = stage;
    this.#operator = operator;
    this.clients = new Clients(stage);
    this.nemesis = new Nemesis(stage, operator, this.clients, this.#random.fork("nemesis"));
    operator.onStart = (node) => this.nemesis.beforeStart(node);
    world.record.nowMs = () => world.nowMs;
    world.observer = {
      started: (node) => {
        stage.spawn(async () => checkStart(node));
        if (node.release === TODAY) watchExpiries(node, stage, this.clients.leases);
        if (!stage.gone.has(node)) stage.spawn(() => operator.publish(node));
      },
      died: (node) => operator.restartLater(node),
      refused: (node, error) => operator.refused(node, error),
      removed: (node) => operator.removed(node),
      reached: (node, step) => this.nemesis.reached(node, step),
    };
  }

  async play(): Promise<void> {
    const { stage, clients } = this;
    for (const node of stage.nodes) this.#operator.start(node);
    // A cluster that the earlier release never ran is a new one.
    if (this.#operator.oldRelease !== undefined) await stage.waitFor(SETTLE_MS_MAX, () => stage.nodes.every((node) => node.store.meta));
    clients.start(this.#random.fork("clients"));
    stage.spawn(() => this.nemesis.run());
    stage.spawn(() => this.#watchInvariants());
    await stage.sleep(FAULTS_UNTIL_MS);
    this.#heal();
    await stage.waitFor(SETTLE_MS_MAX, () => this.#isSettled());
    if (this.#isBeyondBudget()) return void this.nemesis.counts.set("beyondBudget", 1);
    await this.#settle("after everything healed");
    await this.#demandService();
    await (this.#random.chance(1, 4) ? this.#demandRenewal() : this.#demandFailover());
    await this.#settle("after the last fault");
    this.#check();
    await this.#upgradeAll();
    if (this.#random.chance(1, 3)) return this.#strike(ENDINGS);
    await this.#strike(ACCIDENTS);
    await this.#settle("after the accident");
    await this.#demandService();
    await this.#settle("at the end");
    this.#check();
  }

  async #watchInvariants(): Promise<void> {
    for (;;) {
      await this.stage.sleep(50);
      this.#operator.checkForgetful();
      checkLeases(this.stage, this.clients.leases);
      for (const node of this.stage.nodes) checkMember(node);
    }
  }

  // ---------------------------------------------------------------- the end

  #heal(): void {
    this.stage.isQuiet = true;
    this.#world.net.heal();
    this.#world.note("everything heals");
    for (const node of this.stage.nodes) {
      healDisk(node);
      node.doom = undefined;
      node.clock.resume();
      this.#operator.start(node);
    }
  }

  /** One member is lost for good, and a power cut has torn the log of another: the only whole copy may be gone, so nobody may be elected. */
  #isBeyondBudget(): boolean {
    const isInDoubt = this.stage.nodes.some(({ member }) => member?.raft.floor?.()?.isProven === false);
    return this.stage.leader === undefined && this.#operator.forgetful.size > 0 && isInDoubt;
  }

  async #settle(when: string): Promise<void> {
    if (await this.stage.waitFor(SETTLE_MS_MAX, () => this.#isSettled())) return;
    throw new Violation(`the cluster did not settle ${when}: ${this.#states()}`);
  }

  #isSettled(): boolean {
    const { nodes, leader } = this.stage;
    const revision = leader?.member?.mvcc.revision();
    const isWhole = ({ member, disk }: Node): boolean =>
      member?.state.appliedIndex === this.#world.record.highest &&
      member.repairing === undefined &&
      !member.stopped &&
      !disk.paths().some((path) => path.includes(".damaged-") && member.versions !== undefined);
    const areWatchesDone = [...this.clients.openWatches].every((watch) => watch.upTo === revision);
    const isOperatorDone = !this.#operator.isChanging && this.#operator.forgetful.size === 0;
    return leader !== undefined && isOperatorDone && areWatchesDone && nodes.every(isWhole);
  }

  #states(): string {
    const progress = [...(this.stage.leader?.member?.raft.progress() ?? [])].map(([id, p]) => `${id}: ${JSON.stringify(p)}`);
    const describe = (m: StoreMember): string =>
      `${m.status.role} term ${m.status.term} applied ${m.state.appliedIndex} last ${m.raft.status().lastIndex} repairing ${m.repairing} ${m.busyWith.join(", ")}`;
    const nodes = this.stage.nodes.map(({ name, member }) => `${name} ${member === undefined ? "down" : describe(member)}`);
    return [...nodes, ...progress, `watches at ${[...this.clients.openWatches].map((watch) => watch.upTo)}`].join("\n  ");
  }

  /** Retries for a while: a member may find old damage only now. */
  async #demand(what: string, attempt: () => Promise<boolean>): Promise<void> {
    for (const end = this.#world.nowMs + FAILOVER_MS_MAX; !(await attempt()); await this.stage.sleep(50)) {
      if (this.#world.nowMs > end) throw new Violation(`${what}: ${this.#states()}`);
    }
  }

  async #writeAndRead(node: Node | undefined): Promise<boolean> {
    await this.clients.freeSpace(node);
    return (await this.clients.write(node, "k0")) && this.clients.read(node, "k0", false);
  }

  async #demandService(): Promise<void> {
    for (const node of this.#operator.voters) await this.#demand(`${node.name} does not serve`, () => this.#writeAndRead(node));
  }

  /** The leader dies while a member that was repaired is one entry behind: it can only elect the other by voting. */
  async #demandFailover(): Promise<void> {
    const { stage, nemesis } = this;
    const { leader } = stage;
    const followers = this.#operator.voters.filter((node) => node !== leader);
    if (leader === undefined || followers.length < 2 || stage.nodes.some((node) => node.faults.damagedKeys.size > 0)) return;
    const behind = followers.find((node) => node === nemesis.lastHarmed) ?? pick(this.#random, followers);
    this.#world.net.setHole(leader.name, behind.name, true);
    await this.clients.write(leader, "k0");
    stage.gone.add(leader);
    this.#world.crash(leader, "kill");
    this.#world.net.heal();
    await this.#demand(`no service after ${leader.name} died`, () => this.#writeAndRead(behind));
    stage.gone.delete(leader);
    this.#operator.start(leader);
  }

  /** The power fails right after a renewal, before the followers have heard that its entry is committed. */
  async #demandRenewal(): Promise<void> {
    const { stage, clients } = this;
    // Each election has added a second to the lease: it must have run down by more than that.
    await stage.sleep(RUN_DOWN_MS);
    if (clients.longLease !== undefined) await clients.renew(stage.leader, clients.longLease);
    this.nemesis.powerCut();
    await this.#demand("no service after a power cut", () => this.#writeAndRead(stage.leader));
    checkLeases(stage, clients.leases);
  }

  #check(): void {
    const world = this.#world;
    const { operations, watches, leases } = this.clients;
    const truth = new Truth(world.record.log(2), world.founders);
    world.note(`checking ${operations.length} operations against ${truth.changes.length} changes`);
    truth.check(operations);
    for (const watch of watches) truth.checkWatch(watch);
    for (const [id, index] of truth.revocations) {
      const [endedMs = 0, promisedMs = 0] = [world.record.committedMs.get(index), leases.get(id)];
      if (endedMs < promisedMs) throw new Violation(`lease ${id} ended at ${endedMs} ms, though it was promised until ${promisedMs}`);
    }
    for (const { name, member, faults } of this.stage.nodes) {
      // The checker's own reads are no occasion for a repair.
      faults.damagedKeys.clear();
      if (member !== undefined) truth.checkState(name, member.state);
    }
  }

  async #upgradeAll(): Promise<void> {
    for (const node of this.stage.nodes.filter(({ release }) => release !== TODAY)) {
      this.#world.crash(node, "kill");
      node.release = TODAY;
    }
    await this.#demand("no service after the upgrade", () => this.#writeAndRead(this.stage.leader));
    await this.#settle("after the upgrade");
  }

  /** Plays one of the table's accidents. */
  async #strike(table: Readonly<Record<string, (scene: Scene) => Promise<void>>>): Promise<void> {
    const { stage, clients } = this;
    const [world, operator, random] = [this.#world, this.#operator, this.#random];
    const { leader } = stage;
    const [follower, ...others] = shuffled(random, operator.voters).filter((node) => node !== leader);
    if (leader === undefined || follower === undefined || others.length === 0) return;
    const minority = others.splice(0, Math.floor((others.length + 1) / 2));
    const [name, accident] = pick(random, Object.entries(table));
    const demandService = (node: Node, when: string) => this.#demand(`${node.name} does not serve ${when}`, () => this.#writeAndRead(node));
    world.note(`accident: ${name}`);
    this.nemesis.counts.set(name, 1);
    const roles = { leader, follower, majority: [leader, follower, ...others], minority };
    const limit = world.schedule.after(ACCIDENT_MS_MAX, () => world.fail(new Violation(`${name} does not end: ${this.#states()}`)));
    await accident({ stage, world, operator, clients, random, ...roles, demandService });
    limit.cancel();
  }
}
