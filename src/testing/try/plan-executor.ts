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
import { SECOND_FAULT_DELAY_MS, STALE_CACHE_LAG_MS, TAKEOVER_MS_MAX } from "./limits.js";
import { LostUpdateCheck } from "./lost-update-check.js";
import { ControllerReplica } from "./replica.js";
import { FIRST_REPLICA_USER, SECOND_REPLICA_USER, type Testbed } from "./testbed.js";

// `trimast try` tests a controller by running the user's shell commands (the steps). They first run without faults, which gives
// the baseline, and then once for each fault plan. After each step, the cluster's state is compared with the baseline.
//
// This module carries out the plan of one run. A plan is a list of actions, each scheduled before or after a step. Most actions
// pass a fault to the injector, which intercepts the controller's requests. A fault "hits" each time that it affects a request.
// The `Testbed` holds the run's cluster, the injector, and the log of the controller's requests (`events`). A "Lease" is the
// Kubernetes object, and an "etcd lease" is the store's.
//
// After a disruption, the controller has a limited time to recover. `recordDisruption` logs an event and restarts that time, so it is
// also called for events from which recovery can begin, such as the end of a fault or a takeover by the second replica.

/** Returns whether the action injects a fault that applies to whole connections, rather than to single requests. */
const isConnectionFault = (action: Action): boolean =>
  action.do === "set" && getFaultDefinition(action.fault.kind).injectionPoint === "connection";

/** The log prints this after the replica's name, as in "NAME is killed, and starts again". */
const KILLED_LOG_TEXT = "is killed";
/** Replaces `KILLED_LOG_TEXT` when a replica that an earlier action stopped is started: "NAME was down, and starts again". */
const WAS_DOWN_LOG_TEXT = "was down";

/** Carries out each action of a plan before or after the test step at which it is scheduled. */
export class PlanExecutor {
  /** The plan may start a second replica while the first is still running. */
  secondReplica: ControllerReplica | undefined;
  /** If true, an exit of the controller is not a failure, because the plan took away something that it depends on. */
  excusesExit: boolean;
  /** Set if the plan has deleted, edited or failed an object that the controller created. The run ends when that is repaired. */
  damage: ChildDamage | undefined;
  /** A failure of the controller that was found by a check that is specific to this plan, such as `lostUpdateCheck`. */
  finding: Finding | undefined;
  /**
   * Set once a simulated competing writer has added an annotation to an object. The controller may copy or hash the annotation,
   * so the state is no longer compared with the baseline, and the run ends when the controller is next idle.
   */
  lostUpdateCheck: LostUpdateCheck | undefined;
  /** True while the first replica is suspended with SIGSTOP. */
  isPaused = false;
  /** What the plan keeps unavailable past the end of a step: the controller is down, or the nodes are cordoned. */
  keptUnavailable: "controller" | "nodes" | undefined;
  /** If set, this explains why the run is inconclusive. */
  inconclusiveReason: string | undefined;
  readonly #testbed: Testbed;
  readonly #replica: ControllerReplica;
  readonly #plan: Plan | undefined;
  readonly #activeFaults: ActiveFault[] = [];
  /** Lists all faults that were injected with a duration, including those that have already ended. */
  readonly #timedFaults: ActiveFault[] = [];
  readonly #pendingTasks = new Set<Promise<unknown>>();
  /** The fault that keeps a watch open but silent, from a "hold" action until the matching "release" action. */
  #silencingFault: ActiveFault | undefined;
  /** A fault that is already active, but whose duration is counted only from the start of the next test step. */
  #deferredTimer: { readonly activeFault: ActiveFault; readonly forMs: number } | undefined;
  /**
   * A fault to inject at `injectAtMs`, shortly after the controller has reopened a broken watch. `silencingFault` stays active
   * until then, so that the new watch fails before it receives any events.
   */
  #secondFault:
    | { readonly silencingFault: ActiveFault; readonly fault: PlannedFault; readonly injectAtMs: number; readonly hasReopened: boolean }
    | undefined;
  /** True once the plan has acted directly, for example by killing the controller, rather than through a request. */
  #hasIntervened = false;
  #takeoverDeadlineMs: number | undefined;

  constructor(testbed: Testbed, replica: ControllerReplica, plan: Plan | undefined) {
    this.#testbed = testbed;
    this.#replica = replica;
    this.#plan = plan;
    // A plan sets `excusesExit` if its fault is a legitimate reason for the controller to exit, such as an outage of the server.
    this.excusesExit = plan?.excusesExit === true;
    testbed.hasConnectionFaults = plan?.actions.some(isConnectionFault) === true;
  }

  get hasInjectedFault(): boolean {
    return this.#hasIntervened || this.damage !== undefined || this.#activeFaults.some(({ hits }) => hits > 0);
  }
  /** Returns whether a watch is silenced, the controller is down or the nodes are cordoned, until a later action undoes that. */
  get hasOpenEndedFault(): boolean {
    return this.#silencingFault !== undefined || this.keptUnavailable !== undefined;
  }
  /** Returns whether a fault is in progress that will end without a further action of the plan. */
  get isBusy(): boolean {
    return (
      this.#pendingTasks.size > 0 ||
      this.lostUpdateCheck?.isPending === true ||
      this.#takeoverDeadlineMs !== undefined ||
      this.#secondFault !== undefined ||
      this.#hasRunningTimer
    );
  }
  /** Returns whether a fault with a duration is active, even if its timer has not started yet. */
  get hasTimedFault(): boolean {
    return this.#deferredTimer !== undefined || this.#hasRunningTimer;
  }
  /** Returns whether the injector is counting down the duration of any fault. */
  get #hasRunningTimer(): boolean {
    return this.#testbed.injector.faults().some(({ leftMs }) => leftMs !== undefined);
  }
  /** Returns the progress of a plan that kills the store's Raft leader. While it is under way, a step may lose its connection too. */
  get leaderKillProgress(): "none" | "under way" | "over" {
    if (this.#plan?.kind !== "kill-leader" || !this.hasInjectedFault) return "none";
    return this.#pendingTasks.size > 0 || this.#testbed.injector.faults().length > 0 ? "under way" : "over";
  }

  /** Returns whether the controller loses its connections just before that step. The controller may be slow to notice. */
  isDisconnectedAt(step: number): boolean {
    return this.#plan?.actions.some((action) => isConnectionFault(action) && "before" in action && action.before === step) === true;
  }
  /** Counts the controller's reads that a fault made fail. Its webhook may then correctly reject a test step's request. */
  get failedReadCount(): number {
    const readFaults = this.#activeFaults.filter(({ fault }) =>
      ["read", "page", "discovery"].includes(getFaultDefinition(fault.kind).injectionPoint),
    );
    return readFaults.reduce((sum, { hits }) => sum + hits, 0);
  }
  /**
   * Ends the timed faults when the controller exits. Otherwise it would crash-loop until the server is back, which tests
   * nothing new and exhausts the restart limit.
   */
  onControllerExit(): void {
    // This applies only to plans with a grace period (`graceMs`), which is extra time for the controller to recover, because its
    // client backs off after errors.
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
   * Ends the open-ended fault (see `hasOpenEndedFault`) ahead of schedule. Call it when a step is blocked, because the step waits for
   * something that the controller cannot do while that fault lasts.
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
        // This action injects `action.fault`. If `action.lastsMs` is given, the fault ends that long after its first hit.
        // The controller may not have started yet, but its ports must exist before a fault can block them.
        if (isConnectionFault(action)) await this.#testbed.openPorts();
        if (this.#needsDeferredTimer(action)) return this.#injectFaultWithDeferredTimer(action.fault);
        return this.#injectFaultWithHandlers(action.fault, action.lastsMs);
      case "hold":
        this.#silencingFault = this.#injectFault({ kind: "watch-silent", side: action.watch.side, target: action.watch.resource });
        return;
      case "release":
        return this.#release(action);
      case "stop":
      case "cordon":
        this.#hasIntervened = true;
        this.keptUnavailable = action.do === "stop" ? "controller" : "nodes";
        await this.#track(action.do === "stop" ? this.#replica.stop(KILLED_LOG_TEXT) : cordonNodes(this.#testbed, true));
        return;
      case "start":
        return this.#restoreAvailability();
      case "uncordon":
        return this.#restoreAvailability(action);
      case "restart":
        this.#hasIntervened = true;
        // The killed process's Leases and etcd leases are normally released. With `keepsLocks`, the new process finds them still held.
        return this.#replica.restart(KILLED_LOG_TEXT, { keepsLocks: action.keepsLocks === true });
      case "pause":
        // The fault selects the request at which the controller is paused.
        return onFirstHit(this.#testbed.injector, this.#injectFault(action.fault), () => this.#track(this.#pause()));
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
        return this.#revokeEtcdLease(action.nth);
    }
  }

  /** Breaks the silenced watch with `fault`. If the action has a second fault (`again`), that breaks the reopened watch too. */
  #release({ fault, again: secondFault }: Extract<Action, { readonly do: "release" }>): void {
    const silencingFault = this.#silencingFault;
    if (silencingFault === undefined) return;
    this.#silencingFault = undefined;
    this.#injectFault(fault);
    const { nowMs, config, injector } = this.#testbed;
    // If the watch is not reopened, the second fault is injected when the controller's time to recover (`patienceMs`) is over.
    const injectAtMs = nowMs + config.scenario.patienceMs;
    if (secondFault === undefined) injector.end(silencingFault.id);
    else this.#secondFault = { silencingFault, fault: secondFault, injectAtMs, hasReopened: false };
  }
  #pollSecondFault(): void {
    if (this.#secondFault === undefined) return;
    const { silencingFault, fault, injectAtMs, hasReopened } = this.#secondFault;
    const { nowMs, watches, injector } = this.#testbed;
    // `side` is the API that the watch uses (Kubernetes or etcd). A fault without a `target` applies to all resources.
    if (!hasReopened && watches.some((watch) => isSameWatch(watch, { side: fault.side, resource: fault.target ?? "*" })))
      this.#secondFault = { silencingFault, fault, injectAtMs: nowMs + SECOND_FAULT_DELAY_MS, hasReopened: true };
    else if (nowMs >= injectAtMs) {
      this.#injectFault(fault);
      injector.end(silencingFault.id);
      this.#secondFault = undefined;
    }
  }
  /**
   * Starts the stopped controller, or uncordons the nodes. Before it uncordons them, it checks that the objects in
   * `readiness.owners` do not report that they are ready while their pods are still pending.
   */
  async #restoreAvailability(readiness: Parameters<typeof checkEarlyReadiness>[0] = { owners: [] }): Promise<void> {
    const wasUnavailable = this.keptUnavailable;
    this.keptUnavailable = undefined;
    if (wasUnavailable === "controller") await this.#replica.restart(WAS_DOWN_LOG_TEXT);
    if (wasUnavailable !== "nodes") return;
    this.finding = checkEarlyReadiness(readiness, this.#testbed.events, this.#testbed.history.currentState);
    await this.#track(cordonNodes(this.#testbed, false));
  }
  /** Suspends the first replica, and starts a second replica that should take over its Lease. */
  async #pause(): Promise<void> {
    // A process cannot know that it was paused between checking its Lease and writing. Such a write is therefore not reported as
    // a violation, and only the resulting state is checked.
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

  /** Injects a fault into the first replica's requests. `revision` is used only by faults that simulate a compaction or a stale list. */
  #injectFault(fault: PlannedFault, revision = this.#testbed.history.revision): ActiveFault {
    const activeFault = this.#testbed.injector.set({
      ...fault,
      user: FIRST_REPLICA_USER,
      ...(getFaultDefinition(fault.kind).extraParameter === "revision" && { revision }),
    });
    this.#activeFaults.push(activeFault);
    if (fault.forMs !== undefined) this.#trackTimedFault(activeFault);
    if (fault.kind === "endpoint-down" && this.#testbed.config.scenario.endpoints !== 3)
      this.inconclusiveReason = "endpoint-down needs --endpoints 3";
    return activeFault;
  }
  /**
   * Registers a fault that has a duration. If the plan has a grace period, the end of the fault is recorded as a disruption,
   * which restarts the controller's time to recover.
   */
  #trackTimedFault(activeFault: ActiveFault): void {
    this.#timedFaults.push(activeFault);
    if (this.#plan?.graceMs !== undefined) activeFault.whenEnded(() => this.#testbed.recordDisruption(`${activeFault.fault.kind} is over`));
  }
  async #endAfter(activeFault: ActiveFault, ms: number): Promise<void> {
    const timer = setTimeout(() => this.#testbed.injector.end(activeFault.id), ms);
    await activeFault.ended();
    clearTimeout(timer);
  }
  /**
   * Returns whether the action delays watch events ("watch-late") or refuses connections ("server-away") for a fixed time
   * (`forMs`) that is meant to overlap the next step. An action with `lastsMs` is excluded, because it is timed from its first hit.
   */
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
  #injectFaultWithDeferredTimer({ forMs = 0, ...fault }: PlannedFault): void {
    this.#deferredTimer = { activeFault: this.#injectFault(fault), forMs };
    this.#trackTimedFault(this.#deferredTimer.activeFault);
  }
  /**
   * Injects the fault. If it is meant to kill the controller or the Raft leader, the kill follows at its first hit. With
   * `durationAfterHitMs`, the fault ends that long after its first hit, whereas `fault.forMs` counts from the injection.
   */
  #injectFaultWithHandlers(fault: PlannedFault, durationAfterHitMs: number | undefined): void {
    const { injector, cluster } = this.#testbed;
    const activeFault = this.#injectFault(fault);
    const whenHit = (work: () => Promise<unknown>): void => onFirstHit(injector, activeFault, () => this.#track(work()));
    // The fault blocks the request that it hit. End it as soon as the controller is dead, so that the writes of the restarted
    // process do not queue behind that request.
    if (killsClient(fault.kind)) whenHit(() => this.#replica.restart(KILLED_LOG_TEXT, { beforeStart: () => injector.end(activeFault.id) }));
    if (fault.kind === "kill-leader") whenHit(() => cluster.kill("leader"));
    if (durationAfterHitMs === undefined) return;
    this.#trackTimedFault(activeFault);
    // A connection fault may have hit already, because it resets the open connections when it is injected.
    if (activeFault.hits > 0 && getFaultDefinition(fault.kind).injectionPoint === "connection")
      void this.#track(this.#endAfter(activeFault, durationAfterHitMs));
    else whenHit(() => this.#endAfter(activeFault, durationAfterHitMs));
  }
  /** Registers background work that `finish` waits for. If the work fails, the run is inconclusive. */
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

  /**
   * Simulates a restart against an API server whose cache is behind, so that the controller goes back in time. Its lists with
   * resourceVersion=0 show the state just before its `nth` deletion (counted from 0) of that resource.
   */
  async #restartWithStaleList(resource: string, nth: number): Promise<void> {
    const deletions = this.#testbed.events
      .filter((event) => event.kind === "write")
      .filter((write) => write.verb === "delete" && write.resource === resource && write.outcome === "stored");
    // `changed` lists the object versions that a write produced.
    const revision = deletions[nth]?.changed[0]?.revision;
    if (revision === undefined) return;
    // The fault counts as injected even if the controller only makes consistent lists: it was restarted, and saw the
    // current state.
    this.#hasIntervened = true;
    const beforeStart = (): void => {
      const stale = this.#injectFault({ kind: "stale-list", side: "api" }, revision - 1);
      const watchDelay = this.#testbed.injector.set({
        kind: "watch-late",
        side: "api",
        user: FIRST_REPLICA_USER,
        delayMs: STALE_CACHE_LAG_MS,
      });
      // The simulated cache catches up a fixed time after the first list, however long the controller takes to start.
      const catchUp = (): Promise<unknown> =>
        new Promise((resolve) => setTimeout(resolve, STALE_CACHE_LAG_MS)).then(() => this.#testbed.injector.end(watchDelay.id));
      onFirstHit(this.#testbed.injector, stale, () => this.#track(catchUp()));
    };
    await this.#replica.restart(KILLED_LOG_TEXT, { beforeStart });
  }

  /** Blocks the first replica's Lease renewals, and starts a second replica. Plans and messages call it the "second copy". */
  async #startSecondReplica(): Promise<void> {
    this.#injectFault({ kind: "renewals-withheld", side: "api" });
    this.excusesExit = true;
    this.#takeoverDeadlineMs = performance.now() + TAKEOVER_MS_MAX;
    this.secondReplica = new ControllerReplica(this.#testbed, SECOND_REPLICA_USER);
    await this.secondReplica.start();
  }
  /** Advances the pending faults, and detects that the second replica has taken over or never will. */
  poll(): void {
    // "write-rival" is the competing writer, which annotates an object just before the controller updates it.
    if (this.#activeFaults.some(({ fault, hits }) => fault.kind === "write-rival" && hits > 0))
      this.lostUpdateCheck ??= new LostUpdateCheck(this.#testbed);
    this.finding ??= this.lostUpdateCheck?.poll();
    this.#pollSecondFault();
    this.secondReplica?.poll();
    if (this.#takeoverDeadlineMs === undefined) return;
    // `holder` is the holder identity that the write stored in the Lease.
    const hasTakenOver = this.#testbed.events.some(
      (event) => event.user === SECOND_REPLICA_USER && event.kind === "write" && event.resource === LEASES && event.holder,
    );
    const exitDescription = this.secondReplica?.process?.hasEnded ? this.secondReplica.process.exitDescription : undefined;
    if (!hasTakenOver && exitDescription === undefined && performance.now() < this.#takeoverDeadlineMs) return;
    if (hasTakenOver) this.#testbed.recordDisruption("the second copy leads");
    else
      this.inconclusiveReason ??=
        exitDescription === undefined
          ? "the second copy did not take the Lease"
          : `the second copy ${exitDescription}; check that two copies can run at the same time`;
    this.#takeoverDeadlineMs = undefined;
  }

  /** Revokes the `nth` etcd lease (counted from 0) that the controller's current process was granted. */
  async #revokeEtcdLease(nth: number): Promise<void> {
    const lease = findGrantedLeases(this.#replica.events)[nth];
    if (lease === undefined || !(await this.#replica.expireLease(lease))) return;
    this.#hasIntervened = true;
    this.excusesExit = true;
    this.#testbed.recordDisruption(`lease ${nth + 1} is revoked`);
  }
}
