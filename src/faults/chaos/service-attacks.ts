import { type LockHolder, RETURN_MS, type Use, WAKE_MS } from "../findings/index.ts";
import { formatShortDuration, type ServiceVerb, toProcessName } from "../table/index.ts";
import type { Attack, FaultOutcome } from "./attacks.ts";
import { countReplicasMax, type ServiceProcess, type Stage, Targets, waitFor } from "./stage.ts";

// Defines the faults that hit one process of the application while all masters serve, such as "pause@worker" or "kill@holder".

/** This victim is the process that holds a lock, an election or a Lease. */
export const HOLDER = "holder";
/** This is added in each direction. */
const SLOW_SERVICE_MS = 500;
/** Longer leases are not waited for. */
const LEASE_SECONDS_MAX = 60;
const LEASE_END_MS_MAX = 90_000;
const TYPICAL_MS = 20_000;
/** A request that was on its way may still reach a master this long after its sender was hit. */
const IN_FLIGHT_MS = 2_000;

/** Returns the processes that a service's name, a replica's name or `holder` stands for now. */
export function findProcesses({ services: { processes }, observer, nowMs }: Stage, victim: string): readonly ServiceProcess[] {
  if (victim !== HOLDER) return processes.filter(({ instance, service }) => service === victim || toProcessName(instance) === victim);
  const holders = processes.filter(({ instance }) => observer.holders(nowMs()).some(({ user }) => user === instance));
  // A single process may hold a key only to announce itself. One with a standby is more likely the leader that the user means.
  const contested = holders.filter((holder) => processes.some((other) => other !== holder && other.service === holder.service));
  return contested.length > 0 ? contested : holders;
}

/** Follows one process and its standbys through a fault and its aftermath. Create it just before the fault. */
export class ServiceCheck {
  readonly #stage: Stage;
  readonly #instance: string;
  readonly #verb: ServiceVerb;
  readonly #uses: readonly Use[];
  readonly #leaseIds: ReadonlySet<string>;
  /** The process holds these locks, and has a standby. */
  readonly #locks: readonly LockHolder[];
  readonly #standbys: readonly string[];
  readonly #hadLock: boolean;
  #effectMs = Number.POSITIVE_INFINITY;
  #endMs = Number.POSITIVE_INFINITY;
  #leaseLostMs: number | undefined;
  #hasGoneOn = false;
  #wasTakeoverJudged = false;

  constructor(stage: Stage, { instance, service }: ServiceProcess, verb: ServiceVerb) {
    const isOwn = (user: string): boolean => user === instance;
    const { observer } = stage;
    this.#stage = stage;
    this.#instance = instance;
    this.#verb = verb;
    this.#uses = observer.activity.uses(stage.nowMs()).filter(({ client }) => isOwn(client.user));
    const leases = verb === "slow" ? [] : observer.heldLeases(stage.nowMs());
    this.#leaseIds = new Set(
      leases.filter(({ client, ttlSeconds }) => isOwn(client.user) && ttlSeconds <= LEASE_SECONDS_MAX).map(({ id }) => id),
    );
    this.#standbys = stage.services.processes.flatMap((other) =>
      other.service === service && other.instance !== instance ? other.instance : [],
    );
    this.#hadLock = verb !== "slow" && observer.holders(stage.nowMs()).some(({ user }) => isOwn(user));
    const mayLoseLocks = this.#leaseIds.size > 0 && this.#standbys.length > 0;
    this.#locks = mayLoseLocks ? observer.holders(stage.nowMs()).filter(({ user }) => isOwn(user)) : [];
  }

  /** Call this when the fault is in force. */
  begin(): void {
    this.#effectMs = this.#stage.nowMs();
  }

  /** Call this regularly during the fault. It returns whether the process has had leases, and has lost them all. */
  hasLostLeases(): boolean {
    const { observer, nowMs } = this.#stage;
    const holdsLease = observer.heldLeases(nowMs()).some(({ id, client }) => this.#leaseIds.has(id) && client.user === this.#instance);
    if (this.#leaseIds.size > 0 && !holdsLease) this.#leaseLostMs ??= nowMs();
    return this.#leaseLostMs !== undefined;
  }

  /** This says why a fault that was meant to outlast the process's lock did not. */
  get missedLock(): string | undefined {
    const isMissed = this.#hadLock && this.#leaseLostMs === undefined;
    return isMissed
      ? `${toProcessName(this.#instance)} kept its lock; only leases of up to ${LEASE_SECONDS_MAX} s are outlasted`
      : undefined;
  }

  /** Keeps the fault until the process's leases have expired and a standby has had its time to take over. */
  async outlastLeases(): Promise<void> {
    const name = toProcessName(this.#instance);
    if (this.#leaseIds.size === 0) return;
    await this.#stage.waitUntil(
      () => this.hasLostLeases() || this.#isStillCalling,
      LEASE_END_MS_MAX,
      () => `the leases of ${name} to expire`,
    );
    if (!this.hasLostLeases()) return;
    await this.#stage.waitUntil(
      () => this.#orphanedLocks.length === 0,
      RETURN_MS,
      () => `a standby to take over from ${name}`,
    );
    await waitFor(this.#stage, WAKE_MS);
  }

  /** Call this just before the fault ends. */
  end(): void {
    this.#endMs = this.#stage.nowMs();
    this.#hasGoneOn = this.#isStillCalling;
    if (!this.hasLostLeases() || this.#locks.length === 0) return;
    const vacantMs = this.#stage.nowMs() - (this.#leaseLostMs ?? 0);
    const [orphaned] = this.#orphanedLocks;
    this.#wasTakeoverJudged = orphaned === undefined || vacantMs >= RETURN_MS;
    if (orphaned === undefined || !this.#wasTakeoverJudged) return;
    const text = `did not take ${orphaned.lock} in the ${formatShortDuration(vacantMs)} after ${toProcessName(this.#instance)} had lost it`;
    // The cluster cannot know that these replicas were meant to be standbys, so this is no proof.
    const finding = { kind: "no takeover", level: "not judged", text, atMs: this.#effectMs } as const;
    for (const user of this.#standbys) this.#stage.tell({ kind: "finding", finding: { ...finding, client: { side: "store", user } } });
  }

  /** Call this after the repair. It waits for the process to use the cluster again. */
  async conclude(): Promise<FaultOutcome> {
    const { observer } = this.#stage;
    const name = toProcessName(this.#instance);
    if (this.#hasGoneOn)
      return { hadEffect: false, whyNot: "", miss: `the requests of ${name} went on, so the fault missed its processes`, targets: [] };
    // A former holder may make all of its calls at once, before this method runs, and then wait as a standby.
    const healedMs = this.#endMs;
    const hasCalled = (): boolean => observer.lastRequestMsOf(this.#instance) >= (this.#verb === "slow" ? this.#effectMs : healedMs);
    const wasBusy = this.#uses.length > 0 || this.#leaseIds.size > 0;
    // A watch outlasts a pause or a delay, so its client may have no reason to send anything.
    const hasKeptWatch = (): boolean =>
      ["pause", "slow"].includes(this.#verb) &&
      this.#leaseIds.size === 0 &&
      this.#uses.every((use) => use.kind === "watch" && observer.activity.hasReturned(use, healedMs));
    const hasReturned = (): boolean => hasCalled() || (wasBusy && hasKeptWatch());
    await this.#stage.waitUntil(hasReturned, wasBusy ? RETURN_MS : WAKE_MS, () => `${name} to use the cluster again`);
    // A former holder may write a moment after it wakes.
    if (this.#leaseLostMs !== undefined) await waitFor(this.#stage, WAKE_MS);
    return {
      hadEffect: wasBusy || hasReturned(),
      whyNot: `${name} did not use the cluster`,
      targets: [],
      standsFor: [...(this.#leaseLostMs === undefined ? [] : ["lease-loss"]), ...(this.#wasTakeoverJudged ? ["kill@holder"] : [])],
    };
  }

  /** A signal does not reach a container that an engine has started, and a cut does not reach a client that avoids the relay. */
  get #isStillCalling(): boolean {
    return this.#verb !== "slow" && this.#stage.observer.lastRequestMsOf(this.#instance) > this.#effectMs + IN_FLIGHT_MS;
  }

  get #orphanedLocks(): readonly LockHolder[] {
    const holders = this.#stage.observer.holders(this.#stage.nowMs());
    return this.#locks.filter(({ lock }) => !holders.some((other) => other.lock === lock && other.user !== this.#instance));
  }
}

/** A service's replicas are hit one at a time. The holders of all services are hit at once, and only once, because others hold the locks afterwards. */
export function createServiceAttack(stage: Stage, verb: ServiceVerb, victim: string): Attack {
  const toKey = (process: ServiceProcess): string => (victim === HOLDER ? process.service : process.instance);
  const targets = new Targets(() => findProcesses(stage, victim), toKey);
  let checks: readonly ServiceCheck[] = [];
  const play = async ({ instance }: ServiceProcess, check: ServiceCheck, durationMs: number): Promise<void> => {
    await stage.services.disturb(instance, verb, SLOW_SERVICE_MS);
    check.begin();
    await waitFor(stage, durationMs);
    await check.outlastLeases();
  };
  return {
    name: `${verb}@${victim}`,
    weight: 1,
    durationFactor: 4,
    roundsMax: victim === HOLDER ? 1 : countReplicasMax(findProcesses(stage, victim)),
    typicalMs: TYPICAL_MS,
    restartsService: verb === "kill" || verb === "stop",
    findTargets: () => targets.state,
    undo: targets.undo,
    perform: async ({ aimAt, durationMs }) => {
      const processes = targets.take((all) => all.filter((process) => all.find(({ service }) => service === process.service) === process));
      const plays = processes.map((process) => [process, new ServiceCheck(stage, process, verb)] as const);
      checks = plays.map(([, check]) => check);
      aimAt(
        [],
        processes.map(({ instance }) => instance),
      );
      try {
        await Promise.all(plays.map(([process, check]) => play(process, check, durationMs)));
        for (const check of checks) check.end();
      } finally {
        await Promise.all(processes.map(({ instance }) => stage.services.restore(instance, verb)));
      }
      return [];
    },
    conclude: async () => {
      const outcomes = await Promise.all(checks.map((check) => check.conclude()));
      const misses = [...outcomes.map(({ miss }) => miss), ...(victim === HOLDER ? checks.map(({ missedLock }) => missedLock) : [])];
      return {
        hadEffect: outcomes.some(({ hadEffect }) => hadEffect),
        whyNot: outcomes[0]?.whyNot ?? "no process held a lock",
        miss: misses.find((miss) => miss !== undefined),
        targets: [],
        standsFor: outcomes.flatMap(({ standsFor = [] }) => standsFor),
      };
    },
  };
}
