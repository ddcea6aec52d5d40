import { assertDefined } from "../../lib/base/index.ts";
import type { Timer } from "../../lib/host/index.ts";
import { SimNet } from "../../lib/host/sim/index.ts";
import { MemoryFiles, openMember } from "../../master/memory/index.ts";
import type { MemoryStore } from "../../store/backend/index.ts";
import { EVENTS_MAX, type QuorumEvent, type RaftReport, type ReportedMember, tellStory } from "../../store/raft/story/index.ts";
import { KillableClock } from "./killable-clock.ts";
import { MasterInstance, type SharedDependencies } from "./master.ts";

export type MasterState = "running" | "paused" | "down";

/** Holds a master's identity and data, which survive a kill. `instance` is undefined while the master is down. */
interface MasterSlot {
  readonly name: string;
  readonly number: number;
  readonly files: MemoryFiles;
  instance: MasterInstance | undefined;
  startCount: number;
  /** The events of earlier starts are kept, as a real master's log file keeps them. */
  pastEvents: readonly QuorumEvent[];
  readonly observers: Set<(state: MasterState) => void>;
}

function stateOf({ instance }: MasterSlot): MasterState {
  if (instance === undefined) return "down";
  return instance.isPaused ? "paused" : "running";
}

const listEvents = ({ pastEvents, instance }: MasterSlot): readonly QuorumEvent[] => [
  ...pastEvents,
  ...(instance?.store.member.history.report().events ?? []),
];

function notifyObservers(slot: MasterSlot): void {
  for (const observer of slot.observers) observer(stateOf(slot));
}

/** The dependencies that come from the caller, such as the `world` with the cluster's clock and randomness. */
type MastersOptions = Omit<SharedDependencies, "getServingName" | "isFailover">;

/** The timeout for a failover: an election and the start of an API server. */
const FAILOVER_MS_MAX = 30_000;
const POLL_MS = 2;
/** A master that cannot stop gracefully, for lack of a quorum, is killed after this time. */
const STOP_MS_MAX = 5_000;

/**
 * Runs the masters of an in-process test cluster as real Raft members on an in-memory network, and lets a test kill,
 * restart, pause and partition them. One master serves the shared addresses for as long as it is healthy.
 */
export class Masters {
  readonly #shared: SharedDependencies;
  readonly #slots: readonly MasterSlot[];
  readonly #net: SimNet;
  /** Maps the name of each partitioned master to the timer that ends its partition, if that has a duration. */
  readonly #partitionTimers = new Map<string, Timer | undefined>();
  #serving: MasterInstance | undefined;
  #hasStarted = false;
  #isStopped = false;

  private constructor(count: number, snapshot: MemoryStore | undefined, shared: MastersOptions) {
    const { clock, random } = shared.world;
    this.#shared = { ...shared, getServingName: () => this.#serving?.name, isFailover: () => count > 1 && this.#hasStarted };
    this.#slots = Array.from({ length: count }, (_, i) => ({
      name: `m${i + 1}`,
      number: i + 1,
      files: new MemoryFiles(snapshot, i + 1),
      instance: undefined,
      startCount: 0,
      pastEvents: [],
      observers: new Set(),
    }));
    // Network messages are delivered in order and without latency.
    const soon = (_ms: number, run: () => void): void => clock.soon(run);
    this.#net = new SimNet({ schedule: { nowMs: 0, at: soon, after: soon }, random: random.fork("net"), latencyMs: { min: 0, max: 0 } });
  }

  static async start(count: number, snapshot: MemoryStore | undefined, shared: MastersOptions): Promise<Masters> {
    const masters = new Masters(count, snapshot, shared);
    try {
      await Promise.all(masters.#slots.map((slot) => masters.#open(slot)));
      await masters.#waitUntilServing();
      masters.#hasStarted = true;
    } catch (error) {
      await masters.stop();
      throw error;
    }
    return masters;
  }

  get count(): number {
    return this.#slots.length;
  }

  /** The leader comes first, so that its failure hits a client that starts with the first endpoint. */
  get namesFromLeader(): readonly string[] {
    const names = this.#slots.map(({ name }) => name);
    const leader = this.leader?.name;
    return leader === undefined ? names : [leader, ...names.filter((name) => name !== leader)];
  }

  /** Returns the name of a master that is given by its name or as "leader" or "follower". Throws if there is no such master. */
  nameOf(nameOrRole: string): string {
    return this.#resolveSlot(nameOrRole).name;
  }

  reportRaft(): RaftReport {
    const members = this.#slots.map((slot): ReportedMember => {
      if (slot.instance === undefined || slot.instance.isPaused) return { name: slot.name, role: "unknown", why: stateOf(slot) };
      const { name, role, term, log } = slot.instance.store.member.history.report();
      return { name, role, term, log };
    });
    const events = this.#slots.flatMap(listEvents).sort((a, b) => a.atMs - b.atMs);
    return { members, events, story: tellStory(events, members).map(({ text }) => text) };
  }

  /** Returns undefined while that master is down. */
  instanceOf(name: string): MasterInstance | undefined {
    return this.#slots.find((slot) => slot.name === name)?.instance;
  }

  /** Reports a master's state now and after each change. Returns a function that ends the reports. */
  observeState(name: string, observer: (state: MasterState) => void): () => void {
    const slot = this.#resolveSlot(name);
    slot.observers.add(observer);
    observer(stateOf(slot));
    return () => void slot.observers.delete(observer);
  }

  /** Returns undefined while all masters are down or paused. */
  get serving(): MasterInstance | undefined {
    return this.#serving;
  }

  /** If several members consider themselves leader, returns the one with the highest term. */
  get leader(): MasterInstance | undefined {
    const leaders = this.#running.filter(({ store }) => store.member.isLeader);
    return leaders.sort((a, b) => b.store.member.status.term - a.store.member.status.term)[0];
  }

  /**
   * Runs `act`, at once unless it needs the "leader" during an election. A test cannot foresee elections, because a stall of its process
   * can start one.
   */
  async afterElection<T>(nameOrRole: string, act: () => T | Promise<T>): Promise<T> {
    const isElecting = (): boolean => nameOrRole === "leader" && this.leader === undefined && this.#canHoldElection;
    while (isElecting()) await this.#shared.world.advanceTimeUntilSettled(this.#waitUntilServing());
    return act();
  }

  /**
   * Kills a master, which is given by its name or as "leader" or "follower". Resolves with its name once the others serve again,
   * or immediately if they have no quorum.
   */
  async kill(nameOrRole: string): Promise<string> {
    const slot = this.#resolveSlot(nameOrRole);
    if (slot.instance === undefined) throw new Error(`${slot.name} is down already`);
    this.#moveClientsIfLeader(slot);
    this.#kill(slot);
    await this.#waitUntilServing();
    return slot.name;
  }

  async restart(name: string): Promise<void> {
    const slot = this.#resolveSlot(name);
    if (slot.instance !== undefined) throw new Error(`${slot.name} is ${stateOf(slot)}`);
    await this.#open(slot);
    await this.#waitUntilServing();
  }

  /** Freezes a master as SIGSTOP would. Resolves like `kill`. */
  async pause(nameOrRole: string): Promise<string> {
    const slot = this.#resolveSlot(nameOrRole);
    if (stateOf(slot) !== "running") throw new Error(`${slot.name} is ${stateOf(slot)}: only a running master can be paused`);
    this.#moveClientsIfLeader(slot);
    slot.instance?.pause();
    notifyObservers(slot);
    this.#chooseServing();
    await this.#waitUntilServing();
    return slot.name;
  }

  async resume(name: string): Promise<void> {
    const slot = this.#resolveSlot(name);
    if (stateOf(slot) !== "paused") throw new Error(`${slot.name} is ${stateOf(slot)}: only a paused master can be resumed`);
    this.#resume(slot);
    await this.#waitUntilServing();
  }

  /** Disconnects a master from the others for `forMs`, or until `heal` if that is undefined. Returns the name of the master. */
  partition(nameOrRole: string, forMs: number | undefined): string {
    if (this.count === 1) throw new Error("a partition needs more than one master: startCluster({ masters: 3 })");
    const slot = this.#resolveSlot(nameOrRole);
    const { name } = slot;
    this.#moveClientsIfLeader(slot);
    this.#startServing();
    this.#partitionTimers.get(name)?.cancel();
    const end = (): void => {
      this.#partitionTimers.delete(name);
      this.#applyPartitions();
    };
    this.#partitionTimers.set(name, forMs === undefined ? undefined : this.#shared.world.clock.after(forMs, end));
    this.#applyPartitions();
    return name;
  }

  /** Ends all partitions and pauses. */
  async heal(): Promise<void> {
    for (const slot of this.#slots) if (stateOf(slot) === "paused") this.#resume(slot);
    this.#endPartitions();
    await this.#waitUntilServing();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#endPartitions();
    const stopGracefully = async (): Promise<void> => {
      // The API servers, controllers and schedulers use the store, so they stop first.
      await Promise.all(this.#running.map((instance) => instance.shutDownApiAndLoops()));
      await Promise.all(this.#running.map(({ store }) => store.stop()));
    };

    // A graceful stop needs a quorum. Without one, the masters are killed immediately.
    const graceMs = this.#hasQuorum ? STOP_MS_MAX : 0;
    let timer: Timer | undefined;
    const timeout = new Promise<void>((resolve) => {
      timer = this.#shared.world.clock.after(graceMs, resolve);
    });
    await Promise.race([stopGracefully(), timeout]).finally(() => {
      timer?.cancel();
      for (const slot of this.#slots) this.#kill(slot);
    });
  }

  get #running(): readonly MasterInstance[] {
    return this.#slots.flatMap(({ instance }) => instance ?? []).filter(({ isPaused }) => !isPaused);
  }

  get #connected(): readonly MasterInstance[] {
    return this.#running.filter(({ name }) => !this.#partitionTimers.has(name));
  }

  get #hasQuorum(): boolean {
    return this.#connected.length > this.count / 2;
  }

  get #canHoldElection(): boolean {
    return this.count > 1 && this.#hasQuorum && !this.#isStopped;
  }

  get #hasLeaderAndHealthyFollowers(): boolean {
    return this.#connected.some((instance) => instance === this.leader) && this.#connected.every((instance) => instance.isHealthy);
  }

  #resolveSlot(nameOrRole: string): MasterSlot {
    if (this.#isStopped) throw new Error("the cluster is stopped");
    const name = this.#resolveName(nameOrRole);
    const slot = this.#slots.find((candidate) => candidate.name === name);
    if (slot !== undefined) return slot;
    throw new Error(`no master is named ${name}: there are ${this.#slots.map((candidate) => candidate.name).join(", ")}`);
  }

  #resolveName(nameOrRole: string): string {
    const { leader } = this;
    if (nameOrRole === "leader") {
      if (leader === undefined) throw new Error("there is no leader now");
      return leader.name;
    }
    if (nameOrRole === "follower") {
      const follower = this.#running.find((instance) => instance !== leader);
      if (follower === undefined) throw new Error("no follower is running");
      return follower.name;
    }
    return nameOrRole;
  }

  async #open(slot: MasterSlot): Promise<void> {
    const { world } = this.#shared;
    const clock = new KillableClock(world.clock);
    // Each start of each master has its own stream. Otherwise its controllers would draw the names of pods that already exist.
    const random = world.random.fork(`store ${slot.name} ${++slot.startCount}`);
    const store = await openMember(
      slot.files,
      { clock, random, net: this.#net.host(slot.name, clock) },
      { memberNumber: slot.number, memberCount: this.count, earlySuspicion: this.#shared.earlySuspicion },
    );
    slot.instance = new MasterInstance(slot.name, store, { clock, random }, this.#shared);
    if (this.#isStopped) return this.#kill(slot);
    notifyObservers(slot);
    store.member.health.onChange(() => {
      // During startup no master serves yet, and `#waitUntilServing` makes the first choice.
      if (this.#serving !== undefined) this.#chooseServing();
    });
  }

  #resume(slot: MasterSlot): void {
    slot.instance?.resume();
    notifyObservers(slot);
    this.#chooseServing();
  }

  #kill(slot: MasterSlot): void {
    const { instance } = slot;
    slot.pastEvents = listEvents(slot).slice(-EVENTS_MAX);
    slot.instance = undefined;
    notifyObservers(slot);
    slot.files.kill();
    this.#net.kill(slot.name);
    if (instance === this.#serving) this.#serving = undefined;
    instance?.kill();
    // Pick a successor now, so that clients wait during the election instead of being refused.
    if (this.#serving === undefined) this.#chooseServing();
  }

  /** Moves the clients to another master if the serving one is down, paused or unhealthy. */
  #chooseServing(): void {
    const current = this.#running.find((instance) => instance === this.#serving);
    if (this.#isStopped || current?.isHealthy) return;
    const next = this.#findHealthyMaster() ?? current ?? this.#running[0];
    if (next === this.#serving) return;
    this.#moveClients(next);
    this.#startServing();
  }

  /**
   * A fault of the leader must reach the clients of the shared addresses, even if a follower serves them. They move just before the
   * fault, because moving them after each election would reset requests at moments that the test did not choose.
   */
  #moveClientsIfLeader({ instance }: MasterSlot): void {
    if (instance !== undefined && instance === this.leader && instance !== this.#serving) this.#moveClients(instance);
  }

  #moveClients(next: MasterInstance | undefined): void {
    const previous = this.#serving;
    this.#serving = next;
    previous?.endServing();
  }

  #startServing(): void {
    // The error is not lost: callers that need the API receive it.
    this.#serving?.serve().catch(() => undefined);
  }

  /** The leader is preferred, because a fault of the leader would move the clients to it anyway. */
  #findHealthyMaster(): MasterInstance | undefined {
    const healthy = this.#connected.filter((instance) => instance.isHealthy);
    return healthy.find((instance) => instance === this.leader) ?? healthy[0];
  }

  /** Waits for a leader and an API server, provided that the connected masters form a quorum. */
  async #waitUntilServing(): Promise<void> {
    const { clock } = this.#shared.world;
    const deadlineMs = clock.monotonicMs() + FAILOVER_MS_MAX;
    while (this.#canHoldElection && !this.#hasLeaderAndHealthyFollowers) {
      if (clock.monotonicMs() > deadlineMs) throw new Error(`the masters have no leader after ${FAILOVER_MS_MAX / 1_000} s`);
      await new Promise<void>((resolve) => clock.after(POLL_MS, resolve));
    }

    this.#chooseServing();
    if (!this.#hasQuorum || this.#isStopped) return;
    const serving = assertDefined(this.#serving, "a serving master, since there is a quorum");
    // Also stop waiting if this master is killed meanwhile, or another one takes over because it is partitioned.
    await new Promise<unknown>((resolve, reject) => {
      const unregister = serving.onServingEnd(() => resolve(undefined));
      serving.serve().then(resolve, reject).finally(unregister);
    });
  }

  #endPartitions(): void {
    for (const timer of this.#partitionTimers.values()) timer?.cancel();
    this.#partitionTimers.clear();
    this.#applyPartitions();
  }

  #applyPartitions(): void {
    const isPartitioned = (name: string): boolean => this.#partitionTimers.has(name);
    for (const from of this.#slots) {
      for (const to of this.#slots) {
        const isBlackHole = from !== to && (isPartitioned(from.name) || isPartitioned(to.name));
        this.#net.setHole(from.name, to.name, isBlackHole);
      }
    }
  }
}
