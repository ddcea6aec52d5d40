import type { Armed } from "../../faults/injector/index.js";
import type { Action, Cue, Plan, PlannedFault } from "../../faults/search/index.js";
import { LEASES, rowOf } from "../../faults/table/index.js";
import { atHit } from "../testing/inside/index.js";
import { Copy } from "./copies.js";
import { STALE_MS, TAKEOVER_MS_MAX } from "./limits.js";
import { PROGRAM, SECOND_COPY, type Stage } from "./stage.js";

/** Carries out the actions of one plan, each at its cue. */
export class Director {
  /** Started by the plan, while the first copy still runs. */
  second: Copy | undefined;
  /** The plan has taken away what the program stands on, so that it is right to exit. */
  excusesExit = false;
  /** Why the run says nothing about the program. */
  spoiled: string | undefined;
  readonly #stage: Stage;
  readonly #copy: Copy;
  readonly #plan: Plan | undefined;
  readonly #armed: Armed[] = [];
  readonly #work = new Set<Promise<unknown>>();
  #held: Armed | undefined;
  /** A delay whose time begins when the step does. */
  #delay: { readonly armed: Armed; readonly forMs: number } | undefined;
  #hasActed = false;
  #takeoverMs: number | undefined;

  constructor(stage: Stage, copy: Copy, plan: Plan | undefined) {
    this.#stage = stage;
    this.#copy = copy;
    this.#plan = plan;
  }

  get hasHit(): boolean {
    return this.#hasActed || this.#armed.some(({ hits }) => hits > 0);
  }
  /** Events are held back over the end of a step. */
  get isHolding(): boolean {
    return this.#held !== undefined;
  }
  /** A fault is under way that will end by itself. */
  get isBusy(): boolean {
    return this.#work.size > 0 || this.#takeoverMs !== undefined || this.#hasRunningTimer;
  }
  get hasTimedFault(): boolean {
    return this.#delay !== undefined || this.#hasRunningTimer;
  }
  get #hasRunningTimer(): boolean {
    return this.#stage.injector.faults().some(({ leftMs }) => leftMs !== undefined);
  }
  /** A step may have lost its own connection. */
  get hasKilledLeader(): boolean {
    return this.#plan?.kind === "kill-leader" && this.hasHit;
  }

  /** Returns whether the plan has an action there. */
  async cue(cue: Cue): Promise<boolean> {
    const isDue = (action: Cue): boolean =>
      "before" in cue ? "before" in action && action.before === cue.before : "after" in action && action.after === cue.after;
    const actions = this.#plan?.actions.filter(isDue) ?? [];
    for (const action of actions) await this.#carryOut(action);
    return actions.length > 0;
  }
  /** The step has reached the cluster, or will not. */
  stepHasBegun(): void {
    if (this.#delay === undefined) return;
    const { armed, forMs } = this.#delay;
    this.#delay = undefined;
    void this.#during(new Promise((resolve) => setTimeout(resolve, forMs)).then(() => this.#stage.injector.end(armed.id)));
  }
  /** A step waits for the program, which cannot see it. */
  async releaseEarly(): Promise<void> {
    const release = this.#plan?.actions.find((action) => action.do === "release");
    if (release !== undefined) await this.#carryOut(release);
  }
  async finish(): Promise<void> {
    this.#stage.injector.heal();
    await Promise.allSettled(this.#work);
  }

  async #carryOut(action: Cue & Action): Promise<void> {
    switch (action.do) {
      case "set":
        if (this.#delaysStep(action)) return this.#armDelay(action.fault);
        return this.#arm(action.fault, action.lastsMs);
      case "hold":
        this.#held = this.#set({ kind: "watch-silent", side: action.watch.side, target: action.watch.resource });
        return;
      case "release":
        if (this.#held === undefined) return;
        this.#set(action.fault);
        this.#stage.injector.end(this.#held.id);
        this.#held = undefined;
        return;
      case "time travel":
        return this.#travel(action.resource, action.nth);
      case "second copy":
        return this.#startSecond();
      case "end lease":
        return this.#endLease(action.nth);
    }
  }

  #set(fault: PlannedFault, revision = this.#stage.history.revision): Armed {
    const armed = this.#stage.injector.set({ ...fault, user: PROGRAM, ...(rowOf(fault.kind).needs === "revision" && { revision }) });
    this.#armed.push(armed);
    return armed;
  }
  #delaysStep(action: Cue & Extract<Action, { readonly do: "set" }>): boolean {
    const isBeforeStep = "before" in action && this.#stage.base.scenario.steps[action.before - 1] !== undefined;
    const { kind, forMs } = action.fault;
    return isBeforeStep && kind === "watch-late" && forMs !== undefined && action.lastsMs === undefined && this.#delay === undefined;
  }
  /** If its time ran from now, it could be over before a slow step has changed anything, and the plan would pass untried. */
  #armDelay({ forMs = 0, ...fault }: PlannedFault): void {
    this.#delay = { armed: this.#set(fault), forMs };
  }
  #arm(fault: PlannedFault, lastsMs: number | undefined): void {
    const { injector, cluster } = this.#stage;
    const armed = this.#set(fault);
    const whenHit = (work: () => Promise<unknown>): void => atHit(injector, armed, () => this.#during(work()));
    // The answer is released when the program is dead, so that the next copy's writes do not wait behind it.
    if (fault.kind === "kill") whenHit(() => this.#copy.restart("is killed", () => injector.end(armed.id)));
    if (fault.kind === "kill-leader") whenHit(() => cluster.kill("leader"));
    if (lastsMs !== undefined) whenHit(() => new Promise((resolve) => setTimeout(resolve, lastsMs)));
  }
  #during(work: Promise<unknown>): Promise<unknown> {
    const tracked = work
      .catch((error: Error) => {
        this.spoiled ??= `the fault could not be carried out: ${error.message}`;
      })
      .finally(() => {
        this.#work.delete(tracked);
        this.#stage.touch();
      });
    this.#work.add(tracked);
    return tracked;
  }

  async #travel(resource: string, nth: number): Promise<void> {
    const deletions = this.#stage.events
      .filter((event) => event.kind === "write")
      .filter((write) => write.verb === "delete" && write.resource === resource && write.outcome === "stored");
    const revision = deletions[nth]?.changed[0]?.revision;
    if (revision === undefined) return;
    // A program that lists consistently has met the plan too: it was restarted, and saw the present.
    this.#hasActed = true;
    await this.#copy.restart("is killed", () => {
      const stale = this.#set({ kind: "stale-list", side: "api" }, revision - 1);
      const late = this.#stage.injector.set({ kind: "watch-late", side: "api", user: PROGRAM, delayMs: STALE_MS });
      // The old master catches up: from the first list on, however long the program takes to start.
      const caughtUp = (): Promise<unknown> =>
        new Promise((resolve) => setTimeout(resolve, STALE_MS)).then(() => this.#stage.injector.end(late.id));
      atHit(this.#stage.injector, stale, () => this.#during(caughtUp()));
    });
  }

  async #startSecond(): Promise<void> {
    this.#set({ kind: "renewals-withheld", side: "api" });
    this.excusesExit = true;
    this.#takeoverMs = performance.now() + TAKEOVER_MS_MAX;
    this.second = new Copy(this.#stage, SECOND_COPY);
    await this.second.start();
  }
  /** Notices that the second copy has taken over, or never will. */
  poll(): void {
    this.second?.poll();
    if (this.#takeoverMs === undefined) return;
    const leads = this.#stage.events.some(
      (event) => event.user === SECOND_COPY && event.kind === "write" && event.resource === LEASES && event.holder,
    );
    const ended = this.second?.process?.hasEnded ? this.second.process.endText : undefined;
    if (!leads && ended === undefined && performance.now() < this.#takeoverMs) return;
    if (leads) this.#stage.disturb("the second copy leads");
    else
      this.spoiled ??=
        ended === undefined ? "the second copy did not take the Lease" : `the second copy ${ended}: can two run side by side?`;
    this.#takeoverMs = undefined;
  }

  async #endLease(nth: number): Promise<void> {
    const lease = this.#copy.leases[nth];
    if (lease === undefined || !(await this.#copy.revoke(lease))) return;
    this.#hasActed = true;
    this.excusesExit = true;
    this.#stage.disturb(`lease ${nth + 1} is revoked`);
  }
}
