import { crc32c, fromLatin1, type LeaseId, NO_BYTES, NO_LEASE, type Random, seededRandom } from "../../src/lib/base/index.ts";
import { type CallContext, putRequest, rangeRequest, type WatchResponse } from "../../src/store/etcd/api/index.ts";
import { Clients, VALUE_BYTES_MAX } from "./clients.ts";
import { Truth } from "./history.ts";
import { checkLeases, checkMember, watchExpiries } from "./invariants.ts";
import { healDisk } from "./nemesis.ts";
import { Operator } from "./operator.ts";
import { Violation } from "./record.ts";
import type { ScenarioResult, SeedOptions } from "./scenario.ts";
import { SICKNESSES, type Sickness, type SicknessName } from "./sicknesses.ts";
import { AS_ROOT, Stage } from "./stage.ts";
import { CALM, pick, type Weather } from "./weather.ts";
import { type Node, World } from "./world.ts";

/** Service must resume within this many election timeouts (3 s by default), plus round trips between the healthy members. */
const ELECTIONS_MAX = 3;
const ROUND_TRIPS_MAX = 16;
const SETTLE_ELECTIONS_MAX = 60;
/** Catch-up traffic is limited to this multiple of the missing bytes, plus CHATTER_BYTES_PER_MS for heartbeats and probes. */
const RESENT_FACTOR_MAX = 3;
const CHATTER_BYTES_PER_MS = 8;
const LEADER_REQUIRED: CallContext = { ...AS_ROOT, requireLeader: true };

interface Plan {
  readonly electionMs: number;
  /** The longest round trip between any two members. */
  readonly roundTripMs: number;
}

/**
 * Runs one liveness seed under continuous client load. (A) A minority becomes unhealthy and must report it, while the other members must
 * serve in time. (B) The faults are healed, and all members must catch up without excess traffic. (C) Each member in turn is killed while
 * another one lags.
 */
export async function runSickSeed(seed: number, options: SeedOptions = {}): Promise<ScenarioResult> {
  const random = seededRandom(seed).fork("plan");
  const electionMs = pick(random, [500, 1_000, 1_000, 1_000, 4_000]);
  const plan = { electionMs, roundTripMs: pick(random, [6, 6, 6, electionMs / 10, electionMs * 0.6]) };
  const weather: Weather = {
    ...CALM,
    tuning: { ...CALM.tuning, checkpointMs: pick(random, [300, 2_000]) },
    settings: { keepEntries: pick(random, [10, 5_000]), electionMs, heartbeatMs: electionMs / pick(random, [5, 10]) },
    segmentBytes: 256 * 1024,
    latencyMs: { min: plan.roundTripMs * 0.4, max: plan.roundTripMs / 2 },
  };
  const world = new World({ ...options, seed, members: options.members ?? (seed % 4 === 0 ? 5 : 3), weather });
  const liveness = new Liveness(world, plan);
  const played = { isOver: false };
  liveness.stage.spawn(() => liveness.play().finally(() => Object.assign(played, { isOver: true })));
  await world.run(Number.POSITIVE_INFINITY, () => played.isOver);
  const { trace, violation } = world;
  const fingerprint = crc32c(Buffer.from(trace.join("\n")));
  return { seed, violation, trace, fingerprint, operations: liveness.clients.operations.length, counts: liveness.counts };
}

interface Watch {
  revision: number;
  isEnded: boolean;
  close(): void;
}

class Liveness {
  readonly stage: Stage;
  readonly clients: Clients;
  readonly counts = new Map<string, number>();
  readonly #world: World;
  readonly #plan: Plan;
  readonly #operator: Operator;
  readonly #random: Random;
  #lease = NO_LEASE;

  constructor(world: World, plan: Plan) {
    this.#world = world;
    this.#plan = plan;
    this.#random = world.random.fork("liveness");
    const stage = new Stage(world, plan.electionMs / 1_000);
    const operator = new Operator(stage, this.#random.fork("operator"));
    this.stage = stage;
    this.#operator = operator;
    this.clients = new Clients(stage);
    world.record.nowMs = () => world.nowMs;
    world.observer = {
      started: (node) => watchExpiries(node, stage, this.clients.leases),
      died: (node) => operator.restartLater(node),
      refused: () => false,
      reached: () => {},
    };
    world.note(`election timeout ${plan.electionMs} ms, round trip ${plan.roundTripMs} ms`);
  }

  async play(): Promise<void> {
    const { stage, clients } = this;
    for (const node of stage.nodes) this.#operator.start(node);
    await this.#within(SETTLE_ELECTIONS_MAX * this.#plan.electionMs, "the first lease", stage.nodes[0] as Node, async (api) => {
      this.#lease = (await api.leaseGrant(AS_ROOT, { id: NO_LEASE, ttl: 10_000 })).id;
    });
    await this.#settle("at the start");
    clients.startPlain(this.#random.fork("clients"));
    stage.spawn(() => this.#watchInvariants());
    await stage.sleep(this.#random.below(this.#plan.electionMs));
    await this.#heal(await this.#sicken());
    for (const node of [...stage.nodes]) await this.#killWhileAnotherIsBehind(node);
    stage.isQuiet = true;
    await this.#settle("at the end");
    const truth = new Truth(this.#world.record.log(2), this.#world.founders);
    truth.check(clients.operations);
    for (const watch of clients.watches) truth.checkWatch(watch);
  }

  async #watchInvariants(): Promise<void> {
    for (;;) {
      await this.stage.sleep(this.#plan.electionMs / 10);
      checkLeases(this.stage, this.clients.leases);
      for (const node of this.stage.nodes) checkMember(node);
    }
  }

  get #boundMs(): number {
    return ELECTIONS_MAX * this.#plan.electionMs + ROUND_TRIPS_MAX * this.#plan.roundTripMs;
  }

  // ---------------------------------------------------------------- A

  async #sicken(): Promise<ReadonlyMap<Node, Sickness>> {
    const { stage } = this;
    const all = [...stage.nodes];
    const watches = new Map(all.map((node) => [node, this.#watch(node)]));
    const sick = new Map<Node, Sickness>();
    for (let left = (all.length - 1) / 2; left > 0; left--) {
      const node = (this.#random.chance(1, 2) ? stage.leader : undefined) ?? pick(this.#random, all);
      if (sick.has(node)) continue;
      const name = pick(this.#random, Object.keys(SICKNESSES) as SicknessName[]);
      const label = `${name} ${node === stage.leader ? "leader" : "follower"}`;
      this.#world.note(`${node.name}: ${label}`);
      this.counts.set(label, 1);
      sick.set(node, SICKNESSES[name]);
      const others = all.filter((other) => other !== node);
      SICKNESSES[name].begin({ stage, node, others, electionMs: this.#plan.electionMs, random: this.#random });
    }
    const healthy = all.filter((node) => !sick.has(node));
    // With two faulty members, the second may be elected before its fault is detected.
    const boundMs = this.#boundMs * sick.size;
    const noticed = [...sick].flatMap(([node, { isNoticed }]) => (isNoticed ? [this.#demandNotice(node, watches.get(node), boundMs)] : []));
    await Promise.all([...healthy.map((node) => this.#demandService(node, boundMs)), ...noticed]);
    // Check again later, because the recovery must be stable.
    await stage.sleep(this.#random.below(4 * this.#plan.electionMs));
    await Promise.all(healthy.map((node) => this.#demandService(node, boundMs)));
    for (const watch of watches.values()) watch?.close();
    return sick;
  }

  #watch(node: Node): Watch | undefined {
    if (node.api === undefined || node.member?.health.isLeftBehind || node.member?.leaderless || node.member?.outOfService)
      return undefined;
    const watch = { revision: 0, isEnded: false, close: () => stream.close() };
    const deliver = (r: WatchResponse): void => void Object.assign(watch, { revision: r.events.at(-1)?.kv.modRevision ?? watch.revision });
    const stream = node.api.watch(LEADER_REQUIRED, { deliver, closed: () => Object.assign(watch, { isEnded: true }) });
    const options = { startRevision: 0, progressNotify: false, filters: [], prevKv: false, watchId: 0n, fragment: false };
    stream.create({ key: fromLatin1("live"), rangeEnd: NO_BYTES, ...options });
    return watch;
  }

  /** Requires a put with its watch event, a linearizable read and a lease renewal to each complete within `boundMs`. */
  async #demandService(node: Node, boundMs: number): Promise<void> {
    const key = fromLatin1("live");
    const put = async (api: NonNullable<Node["api"]>): Promise<void> => {
      const watch = this.#watch(node);
      const value = fromLatin1(this.clients.unansweredValue());
      const { header } = await api.put(AS_ROOT, putRequest({ key, value })).finally(() => this.stage.later(boundMs, () => watch?.close()));
      if (watch !== undefined) await this.stage.waitFor(boundMs * 2, () => watch.isEnded || watch.revision >= header.revision);
    };
    await Promise.all([
      this.#within(boundMs, "a put", node, put),
      this.#within(boundMs, "a read", node, (api) => api.range(AS_ROOT, rangeRequest({ key }))),
      this.#within(boundMs, "a renewal", node, (api) => api.leaseKeepAlive(AS_ROOT, this.#lease as LeaseId)),
    ]);
    if (!(await this.stage.waitFor(boundMs, () => node.member?.health.sickness === undefined)))
      throw new Violation(`${node.name} serves, and says that it is sick: ${this.#states()}`);
  }

  async #demandNotice(node: Node, watch: Watch | undefined, boundMs: number): Promise<void> {
    // Send a write, because an idle member that still receives heartbeats would not detect its fault.
    node.api?.put(AS_ROOT, putRequest({ key: fromLatin1("live"), value: fromLatin1(this.clients.unansweredValue()) })).catch(() => {});
    const isNoticed = (): boolean => node.member?.health.sickness !== undefined && watch?.isEnded !== false;
    if (!(await this.stage.waitFor(boundMs, isNoticed))) throw new Violation(`${node.name} is sick and silent: ${this.#states()}`);
  }

  /** Repeats the call after each error of the API. */
  async #within(ms: number, what: string, node: Node, call: (api: NonNullable<Node["api"]>) => Promise<unknown>): Promise<void> {
    const { stage } = this;
    const state = { isDone: false, isOver: false };
    stage.spawn(async () => {
      while (!state.isDone && !state.isOver) {
        const { api } = node;
        state.isDone = api !== undefined && (await call(api).then(() => true, unlessOfTheApi));
        if (!state.isDone) await stage.sleep(20);
      }
    });
    state.isOver = !(await stage.waitFor(ms, () => state.isDone));
    if (state.isOver) throw new Violation(`no service: ${what} at ${node.name} takes more than ${ms} ms: ${this.#states()}`);
  }

  // ---------------------------------------------------------------- B

  async #heal(sick: ReadonlyMap<Node, Sickness>): Promise<void> {
    const { stage } = this;
    const world = this.#world;
    const appliedBefore = new Map([...sick.keys()].map((node) => [node, node.member?.state.appliedIndex ?? 0]));
    world.note("everything heals");
    world.net.heal();
    stage.gone.clear();
    for (const node of stage.nodes) {
      healDisk(node);
      node.clock.resume();
      this.#operator.start(node);
    }
    // A paused leader sends its waiting writes at the instant that it resumes, before it can learn of its successor. That is not catch-up.
    await stage.sleep(0);
    const [beganMs, sentBefore] = [world.nowMs, new Map([...sick.keys()].map((node) => [node, world.net.bytesSentTo(node.name)]))];
    const countSnapshots = (): number => stage.nodes.reduce((sum, { member }) => sum + (member?.counters.snapshotsSent ?? 0), 0);
    const snapshotsBefore = countSnapshots();
    await this.#settle("after everything healed");
    for (const [node, before] of sentBefore) {
      const entries = world.record.log((appliedBefore.get(node) ?? 0) + 1 < 2 ? 2 : (appliedBefore.get(node) ?? 0) + 1);
      const logBytes = entries.reduce((sum, { data }) => sum + data.length, 0);
      // A snapshot is not installed if an acknowledgement that was held up in a pause shows that the log suffices after all.
      const mayHaveGotSnapshot = (node.member?.counters.snapshotsInstalled ?? 0) > 0 || countSnapshots() > snapshotsBefore;
      const missing = logBytes + (mayHaveGotSnapshot ? (node.member?.mvcc.sizeBytes() ?? 0) : 0);
      const sent = world.net.bytesSentTo(node.name) - before;
      // Clients go on writing: an entry that is not committed yet has been sent, but is not in the record.
      const isUnderWay = (stage.leader?.member?.raft.status().lastIndex ?? 0) > world.record.highest;
      const allowed = RESENT_FACTOR_MAX * missing + CHATTER_BYTES_PER_MS * (world.nowMs - beganMs + this.#plan.electionMs);
      if (sent > allowed + (isUnderWay ? VALUE_BYTES_MAX : 0))
        throw new Violation(`waste: ${node.name} lacked ${missing} bytes, and was sent ${sent}`);
    }
  }

  /** Waits until every member is healthy, needs no repair, and has applied everything committed before this call. */
  async #settle(when: string): Promise<void> {
    const { highest } = this.#world.record;
    const isWhole = ({ member }: Node): boolean =>
      member !== undefined &&
      member.state.appliedIndex >= highest &&
      member.repairing === undefined &&
      member.health.sickness === undefined;
    const isSettled = (): boolean => this.stage.leader !== undefined && this.stage.nodes.every(isWhole);
    if (!(await this.stage.waitFor(SETTLE_ELECTIONS_MAX * this.#plan.electionMs, isSettled)))
      throw new Violation(`the cluster did not settle ${when}: ${this.#states()}`);
  }

  // ---------------------------------------------------------------- C

  async #killWhileAnotherIsBehind(node: Node): Promise<void> {
    const { stage } = this;
    const { leader } = stage;
    const others = stage.nodes.filter((other) => other !== node);
    const behind = others.find((other) => other !== leader);
    // Skip this if a member has undetected corruption, which would be a second fault.
    if (leader === undefined || behind === undefined || stage.nodes.some(({ faults }) => faults.isDamaged)) return;
    this.#world.net.setHole(leader.name, behind.name, true);
    void this.clients.write(leader, "k0");
    await stage.sleep(this.#plan.roundTripMs + 10);
    stage.gone.add(node);
    this.#world.crash(node, "kill");
    this.#world.net.heal();
    await Promise.all(others.map((other) => this.#demandService(other, this.#boundMs)));
    stage.gone.delete(node);
    this.#operator.start(node);
    await this.#settle(`after ${node.name} returned`);
  }

  #states(): string {
    const describe = ({ name, member: m }: Node): string =>
      m === undefined
        ? `${name} down`
        : `${name} ${m.status.role} term ${m.status.term} applied ${m.state.appliedIndex} ${m.health.sickness}`;
    return this.#world.nodes.map(describe).join("; ");
  }
}

function unlessOfTheApi(error: Error): false {
  if (error.name === "EtcdError") return false;
  throw error;
}
