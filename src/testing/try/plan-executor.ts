import type { ActiveFault } from "../../faults/injector/index.ts";
import {
  type Action,
  type ActionTiming,
  checkEarlyReadiness,
  type Finding,
  findGrantedLeases,
  type Plan,
  type PlannedFault,
} from "../../faults/search/index.ts";
import { getFaultDefinition, killsClient, LEASES } from "../../faults/table/index.ts";
import { onFirstHit } from "../cluster/inside/index.ts";
import { type ChildDamage, cordonNodes, damageChild } from "./damage.ts";
import { FaultTimers } from "./fault-timers.ts";
import { STALE_CACHE_LAG_MS, TAKEOVER_MS_MAX } from "./limits.ts";
import { LostUpdateCheck } from "./lost-update-check.ts";
import { ControllerReplica } from "./replica.ts";
import { SilencedWatch } from "./silenced-watch.ts";
import type { Testbed } from "./testbed.ts";
import { FIRST_REPLICA_USER, SECOND_REPLICA_USER } from "./users.ts";

// `trimast try` tests a controller by running the user's test steps once for each plan of faults. This file carries out the plan of one
// run. A plan is a list of actions, each scheduled before or after a step. Some actions act directly, for example by killing the
// controller. Most pass a fault to the injector, which intercepts the controller's requests. A fault "hits" the requests that it affects.
//
// The testbed holds what belongs to the run: the cluster, the injector, the processes and the recorded requests (`events`).
// After a disruption, such as a kill, the controller has a limited time to recover. `testbed.recordDisruption` restarts that time.
//
// A timed fault ends after a given duration. An open-ended fault lasts from one action to another:
// - "hold" silences a watch, which stays open without events. "release" breaks that watch, so that the controller must reopen it.
//   Optionally, a second fault then breaks the reopened watch too.
// - "stop" kills the controller, and "start" starts it again.
// - "cordon" makes all nodes unschedulable, and "uncordon" undoes that.

/** The action "set" passes a fault to the injector. */
type SetFaultAction = ActionTiming & Extract<Action, { readonly do: "set" }>;
/** The part of an "uncordon" action that names the owners of the pods which could not be scheduled. */
type PendingPodOwners = Parameters<typeof checkEarlyReadiness>[0];

/** Returns whether the action injects a fault that applies to whole connections, rather than to single requests. */
const isConnectionFault = (action: Action): boolean =>
  action.do === "set" && getFaultDefinition(action.fault.kind).injectionPoint === "connection";

function isScheduledAt(action: ActionTiming, timing: ActionTiming): boolean {
  if ("before" in timing) return "before" in action && action.before === timing.before;
  return "after" in action && action.after === timing.after;
}

function findLastFault(plan: Plan | undefined): PlannedFault | undefined {
  const action = plan?.actions.findLast((candidate) => "fault" in candidate);
  return action?.do === "release" ? (action.again ?? action.fault) : action?.fault;
}

/** The log prints this after the replica's name, as in "NAME is killed, and starts again". */
const KILLED_LOG_TEXT = "is killed";
/** Replaces `KILLED_LOG_TEXT` when a replica that an earlier action stopped is started: "NAME was down, and starts again". */
const WAS_DOWN_LOG_TEXT = "was down";

/** Carries out each action of a plan before or after the test step at which it is scheduled. */
export class PlanExecutor {
  /** The plan may start a second replica of the controller while the first is still running. Messages call it the "second copy". */
  secondReplica: ControllerReplica | undefined;
  /** If true, an exit of the controller is not a failure, because the plan took away something that it depends on. */
  allowsControllerExit: boolean;
  /** Set if the plan has damaged a child, which is an object that the controller created. The run ends when the child is repaired. */
  childDamage: ChildDamage | undefined;
  /** A failure of the controller that only this kind of plan can reveal, such as a lost update. */
  finding: Finding | undefined;
  /** True while the first replica is suspended with SIGSTOP. */
  isControllerPaused = false;
  /** If set, this explains why the run is inconclusive. */
  inconclusiveReason: string | undefined;

  readonly #testbed: Testbed;
  readonly #firstReplica: ControllerReplica;
  readonly #plan: Plan | undefined;
  readonly #injectedFaults: ActiveFault[] = [];
  /** The last fault of the plan, once it has been injected. */
  #lastFault: ActiveFault | undefined;
  readonly #timers: FaultTimers;
  readonly #pendingTasks = new Set<Promise<unknown>>();
  readonly #silencedWatch: SilencedWatch;
  /** What stays unavailable until a later action: the controller is stopped, or the nodes are cordoned. */
  #keptUnavailable: "controller" | "nodes" | undefined;
  #lostUpdateCheck: LostUpdateCheck | undefined;
  /** True once the plan has acted directly, for example by killing the controller, rather than through a request. */
  #hasActedDirectly = false;
  /** This is set while the second replica has yet to become the leader. */
  #takeoverDeadlineMs: number | undefined;

  constructor(testbed: Testbed, replica: ControllerReplica, plan: Plan | undefined) {
    this.#testbed = testbed;
    this.#firstReplica = replica;
    this.#plan = plan;
    // A plan has a grace period if even a correct controller backs off after its fault.
    const causesBackoff = plan?.graceMs !== undefined;
    this.#timers = new FaultTimers({ testbed, causesBackoff, trackTask: (work) => this.#trackTask(work) });
    this.#silencedWatch = new SilencedWatch(testbed, (fault) => this.#injectFault(fault));
    this.allowsControllerExit = plan?.excusesExit === true;
    // Connection faults need TCP relays between the controller and the cluster. They must be requested before the controller starts.
    testbed.processes.hasConnectionFaults = plan?.actions.some(isConnectionFault) === true;
  }

  // ---- The progress of the plan

  /** Returns whether the plan has had any effect yet. A fault that has hit no request does not count. */
  get hasInjectedFault(): boolean {
    return this.#hasActedDirectly || this.childDamage !== undefined || this.#injectedFaults.some(({ hits }) => hits > 0);
  }

  /** Returns whether a watch is silenced, the controller is down or the nodes are cordoned, until a later action undoes that. */
  get hasOpenEndedFault(): boolean {
    return this.#silencedWatch.isSilenced || this.#keptUnavailable !== undefined;
  }

  get hasCordonedNodes(): boolean {
    return this.#keptUnavailable === "nodes";
  }

  /** Returns whether a simulated competing writer has annotated an object just before the controller updated it. */
  get hasInjectedCompetingWrite(): boolean {
    return this.#lostUpdateCheck !== undefined;
  }

  /** Returns whether the plan has work in progress that will end by itself. Meanwhile, the run does not time out the controller. */
  get hasFaultInProgress(): boolean {
    return (
      this.#pendingTasks.size > 0 ||
      this.#lostUpdateCheck?.isPending === true ||
      this.#takeoverDeadlineMs !== undefined ||
      this.#silencedWatch.isSecondFaultPending ||
      this.#timers.isInjectorCountingDown
    );
  }

  /** Returns whether the next step must start immediately to overlap a timed fault. Faults timed from their first hit do not count. */
  get hasTimedFault(): boolean {
    return this.#timers.isWaitingForStep || this.#timers.isInjectorCountingDown;
  }

  /** Returns the progress of a plan that kills the store's Raft leader. While it is under way, a step may lose its connection too. */
  get leaderKillProgress(): "none" | "under way" | "over" {
    if (this.#plan?.kind !== "kill-leader" || !this.hasInjectedFault) return "none";
    return this.#pendingTasks.size > 0 || this.#testbed.injector.faults().length > 0 ? "under way" : "over";
  }

  /** Returns whether the controller loses its connections just before that step. The controller may be slow to notice. */
  isDisconnectedAt(step: number): boolean {
    return this.#plan?.actions.some((action) => isConnectionFault(action) && isScheduledAt(action, { before: step })) === true;
  }

  /** Counts the controller's reads that a fault made fail. */
  get failedReadCount(): number {
    const readFaults = this.#injectedFaults.filter(({ fault }) =>
      ["read", "page", "discovery"].includes(getFaultDefinition(fault.kind).injectionPoint),
    );
    return readFaults.reduce((sum, { hits }) => sum + hits, 0);
  }

  // ---- Calls from the run

  poll(): void {
    const hasCompetingWrite = this.#injectedFaults.some(({ fault, hits }) => fault.kind === "write-rival" && hits > 0);
    if (hasCompetingWrite) this.#lostUpdateCheck ??= new LostUpdateCheck(this.#testbed);
    this.finding ??= this.#lostUpdateCheck?.poll();
    this.#silencedWatch.poll();
    this.secondReplica?.poll();
    this.#pollTakeover();
  }

  onControllerExit(): void {
    this.#timers.onControllerExit();
  }

  /** Carries out the plan's actions that are due at this point, and returns whether there were any. */
  async runActionsAt(timing: ActionTiming): Promise<boolean> {
    const actions = this.#plan?.actions.filter((action) => isScheduledAt(action, timing)) ?? [];
    for (const action of actions) await this.#execute(action);
    return actions.length > 0;
  }

  /** Starts the timer of a fault that must overlap the step. Call it once the step has sent a request, or is no longer expected to. */
  onStepBegun(): void {
    this.#timers.onStepBegun();
  }

  /** Ends the open-ended fault ahead of schedule, for a step that cannot finish while the fault lasts. */
  async endOpenEndedFault(): Promise<void> {
    const endingAction = this.#plan?.actions.find((action) => ["release", "start", "uncordon"].includes(action.do));
    if (endingAction !== undefined) await this.#execute(endingAction);
  }

  async finish(): Promise<void> {
    this.#testbed.hasLastFaultHit = (this.#lastFault?.hits ?? 0) > 0;
    this.#testbed.injector.heal();
    await Promise.allSettled(this.#pendingTasks);
  }

  // ---- Actions

  async #execute(action: ActionTiming & Action): Promise<void> {
    switch (action.do) {
      case "set":
        // The controller may not have started yet, so open the ports of the TCP relays before the fault tries to block them.
        if (isConnectionFault(action)) await this.#testbed.processes.openPorts();
        if (this.#mustOverlapNextStep(action)) return this.#injectFaultTimedFromNextStep(action.fault);
        return this.#injectFaultWithHitHandlers(action.fault, /* durationAfterHitMs */ action.lastsMs);
      case "hold":
        return this.#silencedWatch.silence(action.watch);
      case "release":
        return this.#silencedWatch.breakWith(action.fault, /* secondFault */ action.again);
      case "stop":
        this.#hasActedDirectly = true;
        this.#keptUnavailable = "controller";
        await this.#trackTask(this.#firstReplica.stop(KILLED_LOG_TEXT));
        return;
      case "cordon":
        this.#hasActedDirectly = true;
        this.#keptUnavailable = "nodes";
        await this.#trackTask(cordonNodes(this.#testbed, true));
        return;
      case "start":
        return this.#undoStopOrCordon();
      case "uncordon":
        return this.#undoStopOrCordon(/* podOwners */ action);
      case "restart":
        this.#hasActedDirectly = true;
        // The killed process's Leases and etcd leases are normally released. With `keepsLocks`, the new process finds them still held.
        return this.#firstReplica.restart(KILLED_LOG_TEXT, { keepsLocks: action.keepsLocks === true });
      case "pause":
        // The fault selects the request at which the controller is paused.
        return onFirstHit(this.#testbed.injector, this.#injectFault(action.fault), () => this.#trackTask(this.#pause()));
      case "resume":
        return this.#setPaused(false);
      case "delete child":
      case "edit child":
      case "fail pod":
      case "evict pod":
        await this.#trackTask(
          damageChild(this.#testbed, action).then((damage) => {
            this.childDamage = damage;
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

  /** Starts the stopped controller, or uncordons the nodes. Does nothing if `endOpenEndedFault` has already done so. */
  async #undoStopOrCordon(podOwners: PendingPodOwners = { owners: [] }): Promise<void> {
    const wasUnavailable = this.#keptUnavailable;
    this.#keptUnavailable = undefined;
    if (wasUnavailable === "controller") await this.#firstReplica.restart(WAS_DOWN_LOG_TEXT);
    if (wasUnavailable !== "nodes") return;

    // The pods are still pending, so their owners must not report that they are ready.
    this.finding = checkEarlyReadiness(podOwners, this.#testbed.events, this.#testbed.history.currentState);
    await this.#trackTask(cordonNodes(this.#testbed, false));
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
    if (this.isControllerPaused === isPaused) return;
    this.#firstReplica.process?.setPaused(isPaused);
    this.isControllerPaused = isPaused;
    this.#testbed.recordDisruption(`${FIRST_REPLICA_USER} is ${isPaused ? "paused" : "resumed"}`);
  }

  /** Injects a fault into the first replica's requests. `revision` is used only by faults that simulate a compaction or a stale list. */
  #injectFault(fault: PlannedFault, revision = this.#testbed.history.revision): ActiveFault {
    const activeFault = this.#testbed.injector.set({
      ...fault,
      user: FIRST_REPLICA_USER,
      ...(getFaultDefinition(fault.kind).extraParameter === "revision" && { revision }),
    });
    this.#injectedFaults.push(activeFault);
    if (fault === findLastFault(this.#plan)) this.#lastFault = activeFault;
    // `forMs` is a duration that counts from now. The injector itself ends the fault after that time.
    if (fault.forMs !== undefined) this.#timers.register(activeFault);
    if (fault.kind === "endpoint-down" && this.#testbed.config.scenario.endpoints !== 3)
      this.inconclusiveReason = "endpoint-down needs --endpoints 3";
    return activeFault;
  }

  /**
   * Returns whether the fault's duration should count from the start of the next step, instead of from the injection. Otherwise a watch
   * delay or an outage could end before a slow step has changed anything, and would test nothing.
   */
  #mustOverlapNextStep(action: SetFaultAction): boolean {
    const { kind, forMs } = action.fault;
    // The user's steps are numbered from 1. Other numbers stand for the controller's startup and for the end of the run.
    const isBeforeStep = "before" in action && this.#testbed.config.scenario.steps[action.before - 1] !== undefined;
    const isDelayOrOutage = kind === "watch-late" || kind === "server-away";
    const isTimedFromFirstHit = action.lastsMs !== undefined;
    const isTimedFromInjection = forMs !== undefined && !isTimedFromFirstHit;
    // Only one timer at a time can wait for a step.
    const canDeferTimer = !this.#timers.isWaitingForStep;
    return isBeforeStep && isDelayOrOutage && isTimedFromInjection && canDeferTimer;
  }

  #injectFaultTimedFromNextStep({ forMs = 0, ...faultWithoutDuration }: PlannedFault): void {
    this.#timers.startAtNextStep(this.#injectFault(faultWithoutDuration), forMs);
  }

  /** Injects the fault. Depending on the fault, its first hit then kills the controller, kills the Raft leader, or starts a timer. */
  #injectFaultWithHitHandlers(fault: PlannedFault, durationAfterHitMs: number | undefined): void {
    const { injector, cluster } = this.#testbed;
    const activeFault = this.#injectFault(fault);
    const whenHit = (work: () => Promise<unknown>): void => onFirstHit(injector, activeFault, () => this.#trackTask(work()));
    // The fault blocks the request that it hit. End it as soon as the controller is dead, so that the writes of the restarted
    // process do not queue behind that request.
    if (killsClient(fault.kind))
      whenHit(() => this.#firstReplica.restart(KILLED_LOG_TEXT, { beforeStart: () => injector.end(activeFault.id) }));
    if (fault.kind === "kill-leader") whenHit(() => cluster.kill("leader"));
    if (durationAfterHitMs !== undefined) this.#timers.startAtFirstHit(activeFault, durationAfterHitMs);
  }

  /** Registers background work that `finish` waits for. If the work fails, the run is inconclusive. */
  #trackTask(work: Promise<unknown>): Promise<unknown> {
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
    const deletionRevision = deletions[nth]?.changed[0]?.revision;
    if (deletionRevision === undefined) return;

    // The restart counts as an effect of the plan, even if the controller never lists with resourceVersion=0.
    this.#hasActedDirectly = true;
    const beforeStart = (): void => {
      const stale = this.#injectFault({ kind: "stale-list", side: "api" }, deletionRevision - 1);
      const watchDelay = this.#testbed.injector.set({
        kind: "watch-late",
        side: "api",
        user: FIRST_REPLICA_USER,
        delayMs: STALE_CACHE_LAG_MS,
      });
      // The simulated cache catches up a fixed time after the first list, however long the controller takes to start.
      const catchUp = (): Promise<unknown> =>
        new Promise((resolve) => setTimeout(resolve, STALE_CACHE_LAG_MS)).then(() => this.#testbed.injector.end(watchDelay.id));
      onFirstHit(this.#testbed.injector, stale, () => this.#trackTask(catchUp()));
    };
    await this.#firstReplica.restart(KILLED_LOG_TEXT, { beforeStart });
  }

  /** Blocks the first replica's Lease renewals, and starts a second replica, which should take over. */
  async #startSecondReplica(): Promise<void> {
    this.#injectFault({ kind: "renewals-withheld", side: "api" });
    this.allowsControllerExit = true;
    this.#takeoverDeadlineMs = performance.now() + TAKEOVER_MS_MAX;
    this.secondReplica = new ControllerReplica(this.#testbed, SECOND_REPLICA_USER);
    await this.secondReplica.start();
  }

  /** Detects that the second replica has taken over, or never will. */
  #pollTakeover(): void {
    if (this.#takeoverDeadlineMs === undefined) return;
    const hasTakenOver = this.#testbed.events.some(
      (event) => event.user === SECOND_REPLICA_USER && event.kind === "write" && event.resource === LEASES && event.holder,
    );
    const process = this.secondReplica?.process;
    const isStillTrying = !hasTakenOver && !process?.hasEnded && performance.now() < this.#takeoverDeadlineMs;
    if (isStillTrying) return;

    if (hasTakenOver) this.#testbed.recordDisruption("the second copy leads");
    else if (process?.hasEnded)
      this.inconclusiveReason ??= `the second copy ${process.exitDescription}; check that two copies can run at the same time`;
    else this.inconclusiveReason ??= "the second copy did not take the Lease";
    this.#takeoverDeadlineMs = undefined;
  }

  /** Revokes the `nth` etcd lease (counted from 0) that the controller's current process was granted. */
  async #revokeEtcdLease(nth: number): Promise<void> {
    const lease = findGrantedLeases(this.#firstReplica.currentProcessEvents)[nth];
    if (lease === undefined || !(await this.#firstReplica.etcdLeases.expire(lease))) return;
    this.#hasActedDirectly = true;
    this.allowsControllerExit = true;
    this.#testbed.recordDisruption(`lease ${nth + 1} is revoked`);
  }
}
