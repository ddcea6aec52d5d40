import { present } from "../../lib/base/index.js";
import type { Timer } from "../../lib/host/index.js";
import { SimNet } from "../../lib/host/sim/index.js";
import { MemoryFiles, openMember } from "../../master/memory/index.js";
import type { MemoryStore } from "../../store/backend/index.js";
import { MasterLife, type Shared } from "./master.js";
import { MortalClock } from "./mortal-clock.js";

interface Seat {
  readonly name: string;
  readonly number: number;
  readonly files: MemoryFiles;
  life: MasterLife | undefined;
  lives: number;
}

/** The timeout for a failover: an election and the start of an API server. */
const FAILOVER_MS_MAX = 30_000;
const LOOK_MS = 2;
/** A master that cannot stop gracefully, for lack of a quorum, is killed after this time. */
const STOP_MS_MAX = 5_000;

/** Runs a cluster's masters in one process, as real members on an in-memory network. One of them serves all clients while it is healthy. */
export class Masters {
  readonly #shared: Shared;
  readonly #seats: readonly Seat[];
  readonly #net: SimNet;
  readonly #partitions = new Map<string, Timer | undefined>();
  #serving: MasterLife | undefined;
  #hasStarted = false;
  #isStopped = false;

  private constructor(count: number, image: MemoryStore | undefined, shared: Omit<Shared, "serving" | "isFailover">) {
    const { clock, random } = shared.world;
    this.#shared = { ...shared, serving: () => this.#serving?.name, isFailover: () => count > 1 && this.#hasStarted };
    this.#seats = Array.from({ length: count }, (_, i) => ({
      name: `m${i + 1}`,
      number: i + 1,
      files: new MemoryFiles(image, i + 1),
      life: undefined,
      lives: 0,
    }));
    // Frames are delivered in order and without latency.
    const soon = (_ms: number, run: () => void): void => clock.soon(run);
    this.#net = new SimNet({ schedule: { nowMs: 0, at: soon, after: soon }, random: random.fork("net"), latencyMs: { min: 0, max: 0 } });
  }
  static async start(count: number, image: MemoryStore | undefined, shared: Omit<Shared, "serving" | "isFailover">): Promise<Masters> {
    const masters = new Masters(count, image, shared);
    try {
      await Promise.all(masters.#seats.map((seat) => masters.#open(seat)));
      await masters.#settle();
      masters.#hasStarted = true;
    } catch (error) {
      await masters.stop();
      throw error;
    }
    return masters;
  }

  get count(): number {
    return this.#seats.length;
  }
  /** Returns undefined while all masters are down. */
  get serving(): MasterLife | undefined {
    return this.#serving;
  }
  /** If several members consider themselves leader, returns the one with the highest term. */
  get leader(): MasterLife | undefined {
    const leaders = this.#living.filter(({ store }) => store.member.isLeader);
    return leaders.sort((a, b) => b.store.member.status.term - a.store.member.status.term)[0];
  }

  /** Resolves to the killed master's name once the others serve again, or immediately if they have no quorum. */
  async kill(who: string): Promise<string> {
    const seat = this.#seatOf(who);
    if (seat.life === undefined) throw new Error(`${seat.name} is down already`);
    this.#kill(seat);
    await this.#settle();
    return seat.name;
  }
  async restart(name: string): Promise<void> {
    const seat = this.#seatOf(name);
    if (seat.life !== undefined) throw new Error(`${seat.name} is running`);
    await this.#open(seat);
    await this.#settle();
  }
  partition(who: string, forMs: number | undefined): string {
    if (this.count === 1) throw new Error("a partition needs more than one master: startCluster({ masters: 3 })");
    const { name } = this.#seatOf(who);
    this.#partitions.get(name)?.cancel();
    const end = (): void => {
      this.#partitions.delete(name);
      this.#setHoles();
    };
    this.#partitions.set(name, forMs === undefined ? undefined : this.#shared.world.clock.after(forMs, end));
    this.#setHoles();
    return name;
  }
  /** Ends all partitions. */
  async heal(): Promise<void> {
    this.#endPartitions();
    await this.#settle();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#endPartitions();
    const orderly = async (): Promise<void> => {
      await Promise.all(this.#living.map((life) => life.stopServing()));
      await Promise.all(this.#living.map(({ store }) => store.stop()));
    };
    let late: Timer | undefined;
    const isLate = new Promise<void>((resolve) => {
      late = this.#shared.world.clock.after(this.#hasQuorum ? STOP_MS_MAX : 0, resolve);
    });
    await Promise.race([orderly(), isLate]).finally(() => {
      late?.cancel();
      for (const seat of this.#seats) this.#kill(seat);
    });
  }

  get #living(): readonly MasterLife[] {
    return this.#seats.flatMap(({ life }) => life ?? []);
  }
  get #connected(): readonly MasterLife[] {
    return this.#living.filter(({ name }) => !this.#partitions.has(name));
  }
  get #hasQuorum(): boolean {
    return this.#connected.length > this.count / 2;
  }

  #seatOf(who: string): Seat {
    if (this.#isStopped) throw new Error("the cluster is stopped");
    const { leader } = this;
    if (who === "leader" && leader === undefined) throw new Error("there is no leader now");
    const name = who === "leader" ? leader?.name : who === "follower" ? this.#living.find((life) => life !== leader)?.name : who;
    const seat = this.#seats.find((one) => one.name === name);
    if (seat !== undefined) return seat;
    throw new Error(
      who === "follower"
        ? "no follower is running"
        : `no master is named ${who}: there are ${this.#seats.map((one) => one.name).join(", ")}`,
    );
  }

  async #open(seat: Seat): Promise<void> {
    const { world } = this.#shared;
    const clock = new MortalClock(world.clock);
    const random = world.random.fork(`store ${seat.name} ${++seat.lives}`);
    const store = await openMember(
      seat.files,
      { clock, random, net: this.#net.host(seat.name, clock) },
      { number: seat.number, of: this.count },
    );
    seat.life = new MasterLife(seat.name, store, clock, this.#shared);
    if (this.#isStopped) return this.#kill(seat);
    store.member.health.onChange(() => this.#serving && this.#chooseServing());
  }
  #kill(seat: Seat): void {
    const { life } = seat;
    seat.life = undefined;
    seat.files.kill();
    this.#net.kill(seat.name);
    if (life === this.#serving) this.#serving = undefined;
    life?.die();
    // Pick a successor now, so that clients wait during the election instead of being refused.
    if (this.#serving === undefined) this.#chooseServing();
  }

  /** Picks the serving master. The leader is preferred, so that killing it also affects the clients. */
  #chooseServing(): void {
    const before = this.#serving;
    if (this.#isStopped || before?.isHealthy) return;
    const healthy = this.#connected.filter((life) => life.isHealthy);
    const next = healthy.find((life) => life === this.leader) ?? healthy[0] ?? before ?? this.#living[0];
    if (next === before) return;
    this.#serving = next;
    before?.stepAside();
    // The error is not lost: callers that need the API receive it.
    next?.serve().catch(() => undefined);
  }

  /** Waits for a leader and an API server, provided that the connected masters form a quorum. */
  async #settle(): Promise<void> {
    const { clock } = this.#shared.world;
    const untilMs = clock.monotonicMs() + FAILOVER_MS_MAX;
    const hasLeader = (): boolean =>
      this.#connected.some((life) => life === this.leader) && this.#connected.every((life) => life.isHealthy);
    while (this.count > 1 && this.#hasQuorum && !this.#isStopped && !hasLeader()) {
      if (clock.monotonicMs() > untilMs) throw new Error(`the masters have no leader after ${FAILOVER_MS_MAX / 1_000} s`);
      await new Promise<void>((resolve) => clock.after(LOOK_MS, resolve));
    }
    this.#chooseServing();
    if (!this.#hasQuorum || this.#isStopped) return;
    const serving = present(this.#serving, "one of a quorum serves");
    // Also stop waiting if this master is killed meanwhile, or is the partitioned one.
    await new Promise<unknown>((resolve, reject) => {
      const forget = serving.track(() => resolve(undefined));
      serving.serve().then(resolve, reject).finally(forget);
    });
  }

  #endPartitions(): void {
    for (const timer of this.#partitions.values()) timer?.cancel();
    this.#partitions.clear();
    this.#setHoles();
  }
  #setHoles(): void {
    const isCut = (name: string): boolean => this.#partitions.has(name);
    for (const from of this.#seats)
      for (const to of this.#seats) this.#net.setHole(from.name, to.name, from !== to && (isCut(from.name) || isCut(to.name)));
  }
}
