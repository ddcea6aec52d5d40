import type { ActiveFault } from "../../faults/injector/index.js";
import {
  type Action,
  type ActionTiming,
  checkEarlyReadiness,
  type Finding,
  findGrantedLeases,
  isSameWatch,
  type Plan,
  type PlannedFault,
} from "../../faults/search/index.js";
import { getFaultDefinition, killsClient, LEASES } from "../../faults/table/index.js";
import { onFirstHit } from "../cluster/inside/index.js";
import { type ChildDamage, cordonNodes, damageChild } from "./damage.js";
import { SECOND_FAULT_MS, STALE_MS, TAKEOVER_MS_MAX } from "./limits.js";
import { LostUpdateCheck } from "./lost-update-check.js";
import { ControllerReplica } from "./replica.js";
import { FIRST_REPLICA_USER, SECOND_REPLICA_USER, type Testbed } from "./testbed.js";

// Injects the faults of one plan during a run of `trimast try`, which tests a controller with the user's shell steps. A
// plan is a list of actions, each scheduled before or after a step. A fault "hits" when it affects a request.

/** Returns whether the action injects a fault into the controller's connections, rather than into single requests. */
const isOutage = (action: Action): boolean => action.do === "set" && getFaultDefinition(action.fault.kind).at === "connection";

/** Carries out each action of a plan before or after the test step at which it is scheduled. */
export class PlanExecutor {
  /** The plan may start a second replica while the first is still running. */
  secondReplica: ControllerReplica | undefined;
  /** If true, an exit of the controller is not a failure, because the plan took away something that it depends on. */
  excusesExit: boolean;
  /** The run ends when the controller has repaired this damage. */
  damage: ChildDamage | undefined;
  /** Holds a finding from a check that is specific to this plan. */
  finding: Finding | undefined;
  /**
   * This is set once a simulated competing writer has added an annotation. The controller may copy or hash it, so states
   * are no longer compared, and the run ends when the controller is next idle.
   */
  lostUpdateCheck: LostUpdateCheck | undefined;
  isPaused = false;
  /**
   * Says what the plan is keeping unavailable past the end of a step: the controller ("program") is stopped, or the
   * nodes are cordoned.
   */
  withheld: "program" | "nodes" | undefined;
  /** If set, this explains why the run is inconclusive. */
  inconclusiveReason: string | undefined;
  readonly #testbed: Testbed;
  readonly #replica: ControllerReplica;
  readonly #plan: Plan | undefined;
  readonly #activeFaults: ActiveFault[] = [];
  /** Lists the faults that end after a duration. */
  readonly #timedFaults: ActiveFault[] = [];
  readonly #pendingTasks = new Set<Promise<unknown>>();
  /** The fault that withholds a watch's events between a "hold" action and its "release". */
  #holdFault: ActiveFault | undefined;
  /** A fault that is already active, but whose duration is counted only from the start of the next test step. */
  #deferredTimer: { readonly activeFault: ActiveFault; readonly forMs: number } | undefined;
  /**
   * A fault to inject once the controller has reopened its watch. Events are withheld until then, so that the new watch
   * fails before it receives any.
   */
  #secondFault:
    | { readonly held: ActiveFault; readonly fault: PlannedFault; readonly atMs: number; readonly hasReopened: boolean }
    | undefined;
  /** True once the plan has acted directly, for example by killing the controller, rather than through a request. */
  #hasIntervened = false;
  #takeoverDeadlineMs: number | undefined;

  constructor(testbed: Testbed, replica: ControllerReplica, plan: Plan | undefined) {
    this.#testbed = testbed;
    this.#replica = replica;
    this.#plan = plan;
    this.excusesExit = plan?.excusesExit === true;
    testbed.hasOutages = plan?.actions.some(isOutage) === true;
  }

  get hasInjectedFault(): boolean {
    return this.#hasIntervened || this.damage !== undefined || this.#activeFaults.some(({ hits }) => hits > 0);
  }
  /** Returns whether events, the controller or its pods are held back past the end of a step. */
  get isHolding(): boolean {
    return this.#holdFault !== undefined || this.withheld !== undefined;
  }
  /** Returns whether a fault is in progress that will end by itself. */
  get isBusy(): boolean {
    return (
      this.#pendingTasks.size > 0 ||
      this.lostUpdateCheck?.isPending === true ||
      this.#takeoverDeadlineMs !== undefined ||
      this.#secondFault !== undefined ||
      this.#hasRunningTimer
    );
  }
  get hasTimedFault(): boolean {
    return this.#deferredTimer !== undefined || this.#hasRunningTimer;
  }
  get #hasRunningTimer(): boolean {
    return this.#testbed.injector.faults().some(({ leftMs }) => leftMs !== undefined);
  }
  /** Returns the progress of the `kill-leader` fault. While it is under way, a test step may lose its own connection too. */
  get leaderKill(): "none" | "under way" | "over" {
    if (this.#plan?.kind !== "kill-leader" || !this.hasInjectedFault) return "none";
    return this.#pendingTasks.size > 0 || this.#testbed.injector.faults().length > 0 ? "under way" : "over";
  }

  /** Returns whether the controller loses its connections just before that step. The controller may be slow to notice. */
  isDisconnectedAt(step: number): boolean {
    return this.#plan?.actions.some((action) => isOutage(action) && "before" in action && action.before === step) === true;
  }
  /** Counts the controller's reads that a fault made fail. Its webhook may then correctly reject a test step's request. */
  get failedReads(): number {
    const readFaults = this.#activeFaults.filter(({ fault }) => ["read", "page", "discovery"].includes(getFaultDefinition(fault.kind).at));
    return readFaults.reduce((sum, { hits }) => sum + hits, 0);
  }
  /**
   * Ends the timed faults when the controller exits. Otherwise it would crash-loop until the server is back, which tests
   * nothing new and exhausts the restart limit.
   */
  onControllerExit(): void {
    // This applies only to plans with a grace period, which is extra recovery time for the client's backoff.
    if (this.#plan?.graceMs === undefined) return;
    for (const { id, hits } of this.#timedFaults) if (hits > 0) this.#testbed.injector.end(id);
  }

  /** Carries out the plan's actions that are due at this point, and returns whether there were any. */
  async runActionsAt(timing: ActionTiming): Promise<boolean> {
    const isDue = (action: ActionTiming): boolean =>
      "before" in timing ? "before" in action && action.before === timing.before : "after" in action && action.after === timing.after;
    const actions = this.#plan?.actions.filter(isDue) ?? [];
    for (const action of actions) await this.#execute(action);
    return actions.length > 0;
  }
  /** Starts the deferred timer. Call it once the test step has sent its first request, or is no longer expected to send one. */
  onStepBegun(): void {
    if (this.#deferredTimer === undefined) return;
    const { activeFault, forMs } = this.#deferredTimer;
    this.#deferredTimer = undefined;
    void this.#track(this.#endAfter(activeFault, forMs));
  }
  /**
   * Stops withholding events, the controller or its nodes ahead of schedule, because a step is waiting for the
   * controller, which cannot see the step's changes.
   */
  async releaseEarly(): Promise<void> {
    const release = this.#plan?.actions.find((action) => ["release", "start", "uncordon"].includes(action.do));
    if (release !== undefined) await this.#execute(release);
  }
  async finish(): Promise<void> {
    this.#testbed.injector.heal();
    await Promise.allSettled(this.#pendingTasks);
  }

  async #execute(action: ActionTiming & Action): Promise<void> {
    switch (action.do) {
      case "set":
        if (isOutage(action)) await this.#testbed.openPorts();
        if (this.#needsDeferredTimer(action)) return this.#setFaultWithDeferredTimer(action.fault);
        return this.#setFaultWithHandlers(action.fault, action.lastsMs);
      case "hold":
        this.#holdFault = this.#setFault({ kind: "watch-silent", side: action.watch.side, target: action.watch.resource });
        return;
      case "release":
        return this.#release(action);
      case "stop":
      case "cordon":
        this.#hasIntervened = true;
        this.withheld = action.do === "stop" ? "program" : "nodes";
        await this.#track(action.do === "stop" ? this.#replica.stop("is killed") : cordonNodes(this.#testbed, true));
        return;
      case "start":
      case "uncordon":
        return this.#endWithholding(action.do === "uncordon" ? action : { owners: [] });
      case "restart":
        this.#hasIntervened = true;
        return this.#replica.restart("is killed", { keepsLocks: action.keepsLocks === true });
      case "pause":
        return onFirstHit(this.#testbed.injector, this.#setFault(action.fault), () => this.#track(this.#pause()));
      case "resume":
        return this.#setPaused(false);
      case "delete child":
      case "edit child":
      case "fail pod":
      case "evict pod":
        await this.#track(
          damageChild(this.#testbed, action).then((damage) => {
            this.damage = damage;
          }),
        );
        return;
      case "time travel":
        return this.#restartWithStaleList(action.resource, action.nth);
      case "second copy":
        return this.#startSecondReplica();
      case "end lease":
        return this.#endLease(action.nth);
    }
  }

  /** Breaks the held watch with `fault`. If `again` is set, that fault then breaks the reopened watch too. */
  #release({ fault, again }: Extract<Action, { readonly do: "release" }>): void {
    const held = this.#holdFault;
    if (held === undefined) return;
    this.#holdFault = undefined;
    this.#setFault(fault);
    const { nowMs, config, injector } = this.#testbed;
    if (again === undefined) injector.end(held.id);
    else this.#secondFault = { held, fault: again, atMs: nowMs + config.scenario.patienceMs, hasReopened: false };
  }
  #pollSecondFault(): void {
    if (this.#secondFault === undefined) return;
    const { held, fault, atMs, hasReopened } = this.#secondFault;
    const { nowMs, watches, injector } = this.#testbed;
    if (!hasReopened && watches.some((watch) => isSameWatch(watch, { side: fault.side, resource: fault.target ?? "*" })))
      this.#secondFault = { held, fault, atMs: nowMs + SECOND_FAULT_MS, hasReopened: true };
    else if (nowMs >= atMs) {
      this.#setFault(fault);
      injector.end(held.id);
      this.#secondFault = undefined;
    }
  }
  /** Starts the stopped controller, or uncordons the nodes after checking that nothing reported readiness without its pods. */
  async #endWithholding(readiness: Parameters<typeof checkEarlyReadiness>[0]): Promise<void> {
    const { withheld } = this;
    this.withheld = undefined;
    if (withheld === "program") await this.#replica.restart("was down");
    if (withheld !== "nodes") return;
    this.finding = checkEarlyReadiness(readiness, this.#testbed.events, this.#testbed.history.currentState);
    await this.#track(cordonNodes(this.#testbed, false));
  }
  /**
   * A process cannot know that it was paused between checking its Lease and writing. The write is therefore not reported
   * as a violation; only the resulting state is checked.
   */
  async #pause(): Promise<void> {
    this.#testbed.waivedRule = "wrote without its Lease";
    this.#setPaused(true);
    await this.#startSecondReplica();
  }
  #setPaused(isPaused: boolean): void {
    if (this.isPaused === isPaused) return;
    this.#replica.process?.setPaused(isPaused);
    this.isPaused = isPaused;
    this.#testbed.recordDisruption(`${FIRST_REPLICA_USER} is ${isPaused ? "paused" : "resumed"}`);
  }

  #setFault(fault: PlannedFault, revision = this.#testbed.history.revision): ActiveFault {
    const activeFault = this.#testbed.injector.set({
      ...fault,
      user: FIRST_REPLICA_USER,
      ...(getFaultDefinition(fault.kind).needs === "revision" && { revision }),
    });
    this.#activeFaults.push(activeFault);
    if (fault.forMs !== undefined) this.#trackTimedFault(activeFault);
    if (fault.kind === "endpoint-down" && this.#testbed.config.scenario.endpoints !== 3)
      this.inconclusiveReason = "endpoint-down needs --endpoints 3";
    return activeFault;
  }
  /** The grace period covers a client's backoff, so it counts from the end of the fault. */
  #trackTimedFault(activeFault: ActiveFault): void {
    this.#timedFaults.push(activeFault);
    if (this.#plan?.graceMs !== undefined) activeFault.whenEnded(() => this.#testbed.recordDisruption(`${activeFault.fault.kind} is over`));
  }
  async #endAfter(activeFault: ActiveFault, ms: number): Promise<void> {
    const timer = setTimeout(() => this.#testbed.injector.end(activeFault.id), ms);
    await activeFault.ended();
    clearTimeout(timer);
  }
  #needsDeferredTimer(action: ActionTiming & Extract<Action, { readonly do: "set" }>): boolean {
    const isBeforeStep = "before" in action && this.#testbed.config.scenario.steps[action.before - 1] !== undefined;
    const { kind, forMs } = action.fault;
    return (
      isBeforeStep &&
      (kind === "watch-late" || kind === "server-away") &&
      forMs !== undefined &&
      action.lastsMs === undefined &&
      this.#deferredTimer === undefined
    );
  }
  /** Defers the fault's timer. Otherwise the fault could end before a slow step has changed anything, and the plan would pass untested. */
  #setFaultWithDeferredTimer({ forMs = 0, ...fault }: PlannedFault): void {
    this.#deferredTimer = { activeFault: this.#setFault(fault), forMs };
    this.#trackTimedFault(this.#deferredTimer.activeFault);
  }
  /** Injects the fault, and schedules any kill that goes with it. With `lastsMs`, the fault ends that long after its first hit. */
  #setFaultWithHandlers(fault: PlannedFault, lastsMs: number | undefined): void {
    const { injector, cluster } = this.#testbed;
    const activeFault = this.#setFault(fault);
    const whenHit = (work: () => Promise<unknown>): void => onFirstHit(injector, activeFault, () => this.#track(work()));
    // Release the response once the controller is dead, so that the next replica's writes do not queue behind it.
    if (killsClient(fault.kind)) whenHit(() => this.#replica.restart("is killed", { between: () => injector.end(activeFault.id) }));
    if (fault.kind === "kill-leader") whenHit(() => cluster.kill("leader"));
    if (lastsMs === undefined) return;
    this.#trackTimedFault(activeFault);
    if (activeFault.hits > 0 && getFaultDefinition(fault.kind).at === "connection") void this.#track(this.#endAfter(activeFault, lastsMs));
    else whenHit(() => this.#endAfter(activeFault, lastsMs));
  }
  #track(work: Promise<unknown>): Promise<unknown> {
    const tracked = work
      .catch((error: Error) => {
        this.inconclusiveReason ??= `the fault could not be carried out: ${error.message}`;
      })
      .finally(() => {
        this.#pendingTasks.delete(tracked);
        this.#testbed.recordActivity();
      });
    this.#pendingTasks.add(tracked);
    return tracked;
  }

  /** Restarts the controller, and serves it lists from just before its `nth` deletion (counted from 0) of that resource. */
  async #restartWithStaleList(resource: string, nth: number): Promise<void> {
    const deletions = this.#testbed.events
      .filter((event) => event.kind === "write")
      .filter((write) => write.verb === "delete" && write.resource === resource && write.outcome === "stored");
    const revision = deletions[nth]?.changed[0]?.revision;
    if (revision === undefined) return;
    // The fault counts as injected even if the controller only makes consistent lists: it was restarted, and saw the
    // current state.
    this.#hasIntervened = true;
    const between = (): void => {
      const stale = this.#setFault({ kind: "stale-list", side: "api" }, revision - 1);
      const watchDelay = this.#testbed.injector.set({ kind: "watch-late", side: "api", user: FIRST_REPLICA_USER, delayMs: STALE_MS });
      // The stale master catches up a fixed time after the first list, however long the controller takes to start.
      const catchUp = (): Promise<unknown> =>
        new Promise((resolve) => setTimeout(resolve, STALE_MS)).then(() => this.#testbed.injector.end(watchDelay.id));
      onFirstHit(this.#testbed.injector, stale, () => this.#track(catchUp()));
    };
    await this.#replica.restart("is killed", { between });
  }

  async #startSecondReplica(): Promise<void> {
    this.#setFault({ kind: "renewals-withheld", side: "api" });
    this.excusesExit = true;
    this.#takeoverDeadlineMs = performance.now() + TAKEOVER_MS_MAX;
    this.secondReplica = new ControllerReplica(this.#testbed, SECOND_REPLICA_USER);
    await this.secondReplica.start();
  }
  /** Advances the pending faults, and detects that the second replica has taken over or never will. */
  poll(): void {
    if (this.#activeFaults.some(({ fault, hits }) => fault.kind === "write-rival" && hits > 0))
      this.lostUpdateCheck ??= new LostUpdateCheck(this.#testbed);
    this.finding ??= this.lostUpdateCheck?.poll();
    this.#pollSecondFault();
    this.secondReplica?.poll();
    if (this.#takeoverDeadlineMs === undefined) return;
    const hasTakenOver = this.#testbed.events.some(
      (event) => event.user === SECOND_REPLICA_USER && event.kind === "write" && event.resource === LEASES && event.holder,
    );
    const ended = this.secondReplica?.process?.hasEnded ? this.secondReplica.process.exitDescription : undefined;
    if (!hasTakenOver && ended === undefined && performance.now() < this.#takeoverDeadlineMs) return;
    if (hasTakenOver) this.#testbed.recordDisruption("the second copy leads");
    else
      this.inconclusiveReason ??=
        ended === undefined ? "the second copy did not take the Lease" : `the second copy ${ended}: can two run side by side?`;
    this.#takeoverDeadlineMs = undefined;
  }

  async #endLease(nth: number): Promise<void> {
    const lease = findGrantedLeases(this.#replica.events)[nth];
    if (lease === undefined || !(await this.#replica.expireLease(lease))) return;
    this.#hasIntervened = true;
    this.excusesExit = true;
    this.#testbed.recordDisruption(`lease ${nth + 1} is revoked`);
  }
}
