import type { Job, JobCondition, JobStatus, Pod } from "../../../kube/api/index.ts";
import { msOf, timeText } from "../../../kube/client/index.ts";
import { BURST_REPLICAS_MAX } from "../framework/limits.ts";
import type { PlannedEvent } from "../framework/types.ts";
import { isActive, isBeingDeleted, isOver, isReady } from "../shared/pods.ts";
import { rankForDeletion, withCrowds } from "../shared/ranking.ts";
import { type End, endsOf, finishedMs, hasFailed, pauseAfter, pauseFor } from "./ends.ts";
import { formatIndexes, parseIndexes } from "./indexes.ts";
import { successMessage, verdictOn } from "./policies.ts";
import { INDEX, INDEX_FAILURES, INDEX_IGNORED, TRACKING } from "./tracking.ts";

/** Finished pods that are counted in one pass. Until then the status lists them by uid. */
const UNCOUNTED_MAX = 500;

interface Observed {
  readonly job: Job;
  readonly pods: readonly Pod[];
  /** Ends of pods that are gone. */
  readonly former?: readonly End[];
  /** By uid: pods that have lost the job's finalizer, which the cache may not show yet. They are counted already, or never. */
  readonly released?: ReadonlySet<string>;
  /** The cache shows all earlier writes, so pods may be created and deleted. */
  readonly mayAct: boolean;
  readonly nowMs: number;
}
export interface Create {
  readonly index: number | undefined;
  /** Failures of the pod's index, where they are counted by index. */
  readonly failures: IndexFailures | undefined;
}
export interface IndexFailures {
  readonly counted: number;
  readonly ignored: number;
}
export interface Plan {
  readonly creates: readonly Create[];
  readonly deletes: readonly Pod[];
  /** True if the job failed, so that its deleted pods count as failures. Surplus pods do not. */
  readonly deletesAreFailures: boolean;
  readonly status: JobStatus;
  /** Counted by the status: they lose their finalizer when it is written. */
  readonly release: readonly Pod[];
  readonly events: readonly PlannedEvent[];
  readonly requeueAfterMs: number | undefined;
  /** Input of the next plan. */
  readonly ends: readonly End[];
}

export const isTracked = (pod: Pod): boolean => (pod.metadata.finalizers ?? []).includes(TRACKING);
export const plan = (observed: Observed): Plan => new Planner(observed).plan();

/** A Job stops a pod by removing its finalizer and then deleting it. */
const isStopped = (pod: Pod): boolean => isBeingDeleted(pod) && !isTracked(pod);
const isDecided = (conditions: readonly JobCondition[] = []): boolean =>
  conditions.some(({ type, status }) => type in END && status === "True");
/** Returns whether a stopped pod has just failed in a way for which Kubernetes would fail the Job. */
export function escapesFailJob(job: Job, pod: Pod, old: Pod | undefined): boolean {
  const hasJustFailed = hasFailed(job, pod) && (old === undefined || !hasFailed(job, old));
  const isOpen = !isBeingDeleted(job) && !isDecided(job.status?.conditions);
  return hasJustFailed && isOpen && isStopped(pod) && verdictOn(job, pod).kind === "failJob";
}

const onlyFailed = (job: Job): boolean => job.spec.podReplacementPolicy === "Failed";
const indexOf = (pod: Pod): number => {
  const text = pod.metadata.annotations?.[INDEX];
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : -1;
};
/** Failures of the pod's index when the pod was created. */
const failuresBefore = (pod: Pod): IndexFailures => ({
  counted: countIn(pod.metadata.annotations?.[INDEX_FAILURES]),
  ignored: countIn(pod.metadata.annotations?.[INDEX_IGNORED]),
});
const countIn = (text = ""): number => (/^\d{1,10}$/.test(text) ? Number(text) : 0);
const sumOf = ({ counted, ignored }: IndexFailures): number => counted + ignored;

interface Outcome {
  readonly type: "SuccessCriteriaMet" | "FailureTarget";
  readonly reason: string;
  readonly message: string;
}
interface Uncounted {
  readonly succeeded: readonly string[];
  readonly failed: readonly string[];
  /** Pods that the status listed, and that have lost their finalizer since. */
  readonly counted: { readonly succeeded: number; readonly failed: number };
}
const END = { SuccessCriteriaMet: "Complete", FailureTarget: "Failed" } as const;

class Planner {
  readonly #o: Observed;
  readonly #job: Job;
  readonly #isIndexed: boolean;
  readonly #completions: number;
  readonly #active: readonly Pod[];
  /** Pods that are not counted yet: the job's finalizer holds them. */
  readonly #tracked: readonly Pod[];
  readonly #events: PlannedEvent[] = [];
  readonly #done: ReadonlySet<number>;
  readonly #failedIndexes: ReadonlySet<number>;
  readonly #ends: readonly End[];
  /** By index: the last pod that failed, which carries the failures of its index until the next pod does. */
  readonly #last: ReadonlyMap<number, Pod>;
  /** Their uids, while the job goes on. */
  readonly #carriers: ReadonlySet<string>;
  #conditions: readonly JobCondition[];
  #startTime: string | undefined;
  #requeueAfterMs: number | undefined;

  constructor(observed: Observed) {
    const { job, pods, released } = observed;
    this.#o = observed;
    this.#job = job;
    this.#isIndexed = job.spec.completionMode === "Indexed";
    this.#completions = job.spec.completions ?? 0;
    this.#active = pods.filter(isActive);
    this.#tracked = pods.filter((pod) => isTracked(pod) && released?.has(pod.metadata.uid) !== true);
    this.#conditions = job.status?.conditions ?? [];
    this.#startTime = job.status?.startTime;
    this.#done = this.#succeededIndexes();
    this.#failedIndexes = this.#indexesThatFailed();
    this.#ends = endsOf(job, this.#tracked, observed.former ?? []);
    this.#last = this.#lastFailures();
    const isEnding = isBeingDeleted(job) || this.#isDecided();
    this.#carriers = new Set(isEnding ? [] : [...this.#last.values()].map((pod) => pod.metadata.uid));
  }
  get #hasIndexLimit(): boolean {
    return this.#isIndexed && this.#job.spec.backoffLimitPerIndex !== undefined;
  }
  #inRange(pod: Pod): boolean {
    return !this.#isIndexed || (indexOf(pod) >= 0 && indexOf(pod) < this.#completions);
  }
  #succeededIndexes(): ReadonlySet<number> {
    if (!this.#isIndexed) return new Set();
    const found = new Set(parseIndexes(this.#job.status?.completedIndexes, this.#completions));
    for (const pod of this.#tracked) if (pod.status?.phase === "Succeeded" && this.#inRange(pod)) found.add(indexOf(pod));
    return found;
  }
  #indexesThatFailed(): ReadonlySet<number> {
    if (!this.#hasIndexLimit) return new Set();
    const found = new Set(parseIndexes(this.#job.status?.failedIndexes, this.#completions));
    // Pods that end with the job say nothing of their indexes.
    if (this.#isDecided()) return found;
    for (const pod of this.#tracked) {
      if (!hasFailed(this.#job, pod) || !this.#inRange(pod)) continue;
      const { kind } = verdictOn(this.#job, pod);
      const isOverLimit = failuresBefore(pod).counted >= (this.#job.spec.backoffLimitPerIndex ?? 0);
      if (kind === "failIndex" || (kind !== "ignore" && isOverLimit)) found.add(indexOf(pod));
    }
    return found;
  }

  /** The number of an index's failures stands in the next pod. Until there is one, the last pod that failed must not be lost. */
  #lastFailures(): ReadonlyMap<number, Pod> {
    const last = new Map<number, Pod>();
    if (!this.#hasIndexLimit) return last;
    const active = new Set(this.#active.map(indexOf));
    const isOpen = (index: number): boolean => !this.#done.has(index) && !this.#failedIndexes.has(index) && !active.has(index);
    for (const pod of this.#tracked) {
      if (!hasFailed(this.#job, pod) || !this.#inRange(pod) || !isOpen(indexOf(pod))) continue;
      const before = last.get(indexOf(pod));
      const isLater =
        before === undefined || (sumOf(failuresBefore(before)) <= sumOf(failuresBefore(pod)) && finishedMs(pod) >= finishedMs(before));
      if (isLater) last.set(indexOf(pod), pod);
    }
    return last;
  }
  #isDecided(): boolean {
    return isDecided(this.#conditions);
  }

  plan(): Plan {
    const job = this.#job;
    if (this.#startTime === undefined && !job.spec.suspend) this.#startTime = timeText(this.#o.nowMs);
    let uncounted = this.#uncounted(false);
    const counts = this.#counts(uncounted);
    const decided = this.#outcome(counts);
    if (decided?.type === "FailureTarget") uncounted = this.#uncounted(true);
    let outcome = decided;
    let { creates, deletes }: Pick<Plan, "creates" | "deletes"> = { creates: [], deletes: [] };
    // A success is stored before the other pods are stopped, because until then their failures could still fail the Job.
    if (decided !== undefined) deletes = decided.type === "FailureTarget" || this.#isDecided() ? this.#active : [];
    else {
      if (this.#o.mayAct && !isBeingDeleted(job)) ({ creates, deletes } = this.#manage(counts));
      const left = this.#active.length - deletes.length + creates.length;
      const isComplete =
        job.spec.completions === undefined ? counts.succeeded > 0 && left === 0 : counts.succeeded >= this.#completions && left === 0;
      if (isComplete)
        outcome = { type: "SuccessCriteriaMet", reason: "CompletionsReached", message: "Reached expected number of succeeded pods" };
      else if (this.#o.mayAct && !isBeingDeleted(job)) this.#suspending();
    }
    const release = this.#released(uncounted, outcome);
    const terminating = this.#o.pods.filter((p) => isBeingDeleted(p) && !isOver(p)).length + deletes.length;
    // Pods that the cache does not show yet would go on, so a Job that ends early waits until it has seen them.
    const mayHavePods = this.#active.length + terminating > 0 || (decided !== undefined && !this.#o.mayAct);
    const isSettled = uncounted.succeeded.length + uncounted.failed.length === 0 && release.length === 0 && !mayHavePods;
    const completionTime = outcome === undefined ? undefined : this.#conclude(outcome, isSettled ? counts.shown : undefined);
    const gone = new Set(deletes);
    const status = this.#status({
      ...counts,
      uncounted,
      terminating,
      completionTime,
      active: this.#active.length - deletes.length + creates.length,
      ready: this.#active.filter((p) => isReady(p) && !gone.has(p)).length,
    });
    const deletesAreFailures = decided?.type === "FailureTarget";
    return {
      creates,
      deletes,
      deletesAreFailures,
      status,
      release,
      events: this.#events,
      requeueAfterMs: this.#requeueAfterMs,
      ends: this.#ends,
    };
  }

  /** Finished pods that are not counted yet. Each is counted once, however often this runs. `hasJobFailed`: pods that end with it have failed. */
  #uncounted(hasJobFailed: boolean): Uncounted {
    const tracked = new Set(this.#tracked.map((p) => p.metadata.uid));
    const before = this.#job.status?.uncountedTerminatedPods ?? {};
    const succeeded = (before.succeeded ?? []).filter((uid) => tracked.has(uid));
    const failed = (before.failed ?? []).filter((uid) => tracked.has(uid));
    const counted = { succeeded: (before.succeeded ?? []).length - succeeded.length, failed: (before.failed ?? []).length - failed.length };
    const known = new Set([...succeeded, ...failed]);
    for (const pod of this.#tracked) {
      const { uid } = pod.metadata;
      if (known.has(uid) || this.#carriers.has(uid) || succeeded.length + failed.length >= UNCOUNTED_MAX || !this.#inRange(pod)) continue;
      if (pod.status?.phase === "Succeeded") {
        if (!this.#isIndexed) succeeded.push(uid);
      } else if ((hasFailed(this.#job, pod) || (hasJobFailed && isBeingDeleted(pod))) && verdictOn(this.#job, pod).kind !== "ignore")
        failed.push(uid);
    }
    return { succeeded, failed, counted };
  }
  #counts(uncounted: Uncounted): {
    readonly succeeded: number;
    readonly failed: number;
    readonly shown: { succeeded: number; failed: number };
  } {
    const { succeeded = 0, failed = 0 } = this.#job.status ?? {};
    const shown = {
      succeeded: this.#isIndexed ? this.#done.size : succeeded + uncounted.counted.succeeded,
      failed: failed + uncounted.counted.failed,
    };
    const carried = [...this.#last.values()].filter(
      (pod) => this.#carriers.has(pod.metadata.uid) && verdictOn(this.#job, pod).kind !== "ignore",
    );
    return {
      succeeded: this.#isIndexed ? this.#done.size : shown.succeeded + uncounted.succeeded.length,
      failed: shown.failed + uncounted.failed.length + carried.length,
      shown,
    };
  }

  /** Whether it is decided how the job ends. */
  #outcome(counts: { readonly failed: number }): Outcome | undefined {
    for (const type of ["SuccessCriteriaMet", "FailureTarget"] as const) {
      const met = this.#conditions.find((c) => c.type === type && c.status === "True");
      if (met !== undefined) return { type, reason: met.reason ?? "", message: met.message ?? "" };
    }
    const { spec } = this.#job;
    const failed = (reason: string, message: string): Outcome => ({ type: "FailureTarget", reason, message });
    for (const pod of this.#o.pods) {
      // The exit code of a pod that the Job stopped itself says nothing about its work.
      if (!hasFailed(this.#job, pod) || isStopped(pod)) continue;
      const verdict = verdictOn(this.#job, pod);
      if (verdict.kind === "failJob") return failed("PodFailurePolicy", verdict.message);
    }
    if (counts.failed > (spec.backoffLimit ?? 6) || this.#restartedTooOften())
      return failed("BackoffLimitExceeded", "Job has reached the specified backoff limit");
    if (this.#isPastDeadline()) return failed("DeadlineExceeded", "Job was active longer than specified deadline");
    if (this.#hasIndexLimit && this.#failedIndexes.size > (spec.maxFailedIndexes ?? Number.POSITIVE_INFINITY))
      return failed("MaxFailedIndexesExceeded", "Job has exceeded the specified maximal number of failed indexes");
    if (this.#failedIndexes.size > 0 && this.#failedIndexes.size + this.#done.size >= this.#completions)
      return failed("FailedIndexes", "Job has failed indexes");
    const message = this.#isIndexed ? successMessage(this.#job, this.#done) : undefined;
    return message === undefined ? undefined : { type: "SuccessCriteriaMet", reason: "SuccessPolicy", message };
  }
  /** Containers that are restarted in their place count too. */
  #restartedTooOften(): boolean {
    if (this.#job.spec.template.spec.restartPolicy !== "OnFailure") return false;
    const running = this.#o.pods.filter((p) => p.status?.phase === "Running" || p.status?.phase === "Pending");
    const restarts = running.flatMap((p) => [...(p.status?.containerStatuses ?? []), ...(p.status?.initContainerStatuses ?? [])]);
    const total = restarts.reduce((n, c) => n + (c.restartCount ?? 0), 0);
    const limit = this.#job.spec.backoffLimit ?? 6;
    return limit === 0 ? total > 0 : total >= limit;
  }
  #isPastDeadline(): boolean {
    const { activeDeadlineSeconds, suspend } = this.#job.spec;
    if (activeDeadlineSeconds === undefined || suspend || this.#startTime === undefined) return false;
    const leftMs = (msOf(this.#startTime) ?? 0) + Number(activeDeadlineSeconds) * 1_000 - this.#o.nowMs;
    if (leftMs > 0) this.#look(leftMs);
    return leftMs <= 0;
  }
  #look(ms: number): void {
    this.#requeueAfterMs = Math.min(this.#requeueAfterMs ?? ms, ms);
  }

  #manage(counts: { readonly succeeded: number }): Pick<Plan, "creates" | "deletes"> {
    const { spec } = this.#job;
    if (spec.suspend) return { creates: [], deletes: this.#active };
    const parallelism = spec.parallelism ?? 1;
    const wanted =
      spec.completions === undefined
        ? counts.succeeded > 0
          ? this.#active.length
          : parallelism
        : Math.max(0, Math.min(this.#completions - counts.succeeded, parallelism));
    const deletes = this.#surplus(this.#active.length - wanted).slice(0, BURST_REPLICAS_MAX);
    if (deletes.length > 0) return { creates: [], deletes };
    const ending = onlyFailed(this.#job) ? this.#o.pods.filter((p) => isBeingDeleted(p) && !isOver(p)).length : 0;
    const missing = Math.min(wanted - this.#active.length - ending, BURST_REPLICAS_MAX);
    return { deletes, creates: missing > 0 ? this.#creates(missing) : [] };
  }
  /** Selects surplus pods: second pods of an index and those without an index first, then as replica sets do. */
  #surplus(count: number): readonly Pod[] {
    const wrong: Pod[] = [];
    const rest: Pod[] = [];
    const seen = new Set<number>();
    for (const pod of this.#active) {
      const index = indexOf(pod);
      const isWrong =
        this.#isIndexed && (!this.#inRange(pod) || seen.has(index) || this.#done.has(index) || this.#failedIndexes.has(index));
      seen.add(index);
      (isWrong ? wrong : rest).push(pod);
    }
    const more = Math.max(0, count - wrong.length);
    return [...wrong, ...rankForDeletion(withCrowds(rest, rest), this.#o.nowMs).slice(0, more)];
  }
  #creates(missing: number): readonly Create[] {
    const { nowMs } = this.#o;
    if (!this.#hasIndexLimit) {
      const waitMs = pauseAfter(this.#ends, nowMs);
      if (waitMs > 0) {
        this.#look(waitMs);
        return [];
      }
    }
    if (!this.#isIndexed) return Array.from({ length: missing }, () => ({ index: undefined, failures: undefined }));
    const busy = new Set(this.#active.map(indexOf));
    if (onlyFailed(this.#job)) for (const pod of this.#o.pods) if (!isOver(pod)) busy.add(indexOf(pod));
    const pending: number[] = [];
    for (let index = 0; index < this.#completions && pending.length < missing; index++)
      if (!busy.has(index) && !this.#done.has(index) && !this.#failedIndexes.has(index)) pending.push(index);
    if (!this.#hasIndexLimit) return pending.map((index) => ({ index, failures: undefined }));
    // An index that waits keeps its place: with a parallelism of 1 the next one does not begin meanwhile.
    return pending.flatMap((index) => {
      const last = this.#last.get(index);
      const waitMs = last === undefined ? 0 : pauseFor(sumOf(failuresBefore(last)) + 1, finishedMs(last), nowMs);
      if (waitMs > 0) this.#look(waitMs);
      return waitMs > 0 ? [] : [{ index, failures: this.#failuresAfter(last) }];
    });
  }
  #failuresAfter(last: Pod | undefined): IndexFailures {
    if (last === undefined) return { counted: 0, ignored: 0 };
    const { counted, ignored } = failuresBefore(last);
    return verdictOn(this.#job, last).kind === "ignore" ? { counted, ignored: ignored + 1 } : { counted: counted + 1, ignored };
  }
  #suspending(): void {
    const suspended = this.#conditions.find((c) => c.type === "Suspended");
    const now = timeText(this.#o.nowMs);
    if (this.#job.spec.suspend && suspended?.status !== "True") {
      this.#say({ type: "Suspended", status: "True", reason: "JobSuspended", message: "Job suspended" });
      this.#events.push({ type: "Normal", reason: "Suspended", message: "Job suspended" });
      this.#startTime = undefined;
    }
    if (!this.#job.spec.suspend && suspended?.status === "True") {
      this.#say({ type: "Suspended", status: "False", reason: "JobResumed", message: "Job resumed" });
      this.#events.push({ type: "Normal", reason: "Resumed", message: "Job resumed" });
      // The time of its deadline begins anew.
      this.#startTime = now;
    }
  }
  #say(news: Pick<JobCondition, "type" | "status" | "reason" | "message">): void {
    const now = timeText(this.#o.nowMs);
    this.#conditions = [...this.#conditions.filter((c) => c.type !== news.type), { ...news, lastProbeTime: now, lastTransitionTime: now }];
  }

  /** Pods that may lose their finalizer once the status that counts them is written. */
  #released(
    uncounted: { readonly succeeded: readonly string[]; readonly failed: readonly string[] },
    outcome: Outcome | undefined,
  ): readonly Pod[] {
    const listed = new Set([...uncounted.succeeded, ...uncounted.failed]);
    const isFull = listed.size >= UNCOUNTED_MAX;
    const goes = (pod: Pod): boolean => {
      if (outcome === undefined && this.#carriers.has(pod.metadata.uid)) return false;
      if (listed.has(pod.metadata.uid)) return true;
      if (isFull && !this.#isIndexed) return false;
      if (isBeingDeleted(this.#job) || outcome?.type === "FailureTarget")
        return isOver(pod) || isBeingDeleted(pod) || isBeingDeleted(this.#job);
      return pod.status?.phase === "Succeeded" || hasFailed(this.#job, pod);
    };
    return this.#tracked.filter(goes);
  }

  /** First what is decided, then, with all pods gone and `counted`, the end. */
  #conclude(outcome: Outcome, counted: { readonly succeeded: number } | undefined): string | undefined {
    const { type, reason, message } = outcome;
    if (!this.#conditions.some((c) => c.type === type)) this.#say({ type, status: "True", reason, message });
    if (counted === undefined) return undefined;
    // A suspension clears the start time, but the API requires one of every finished Job that had work to do.
    if (this.#job.spec.completions !== 0) this.#startTime ??= timeText(this.#o.nowMs);
    this.#say({ type: END[type], status: "True", reason, message });
    if (type === "FailureTarget") {
      this.#events.push({ type: "Warning", reason, message });
      return undefined;
    }
    if (counted.succeeded > (this.#job.spec.completions ?? Number.POSITIVE_INFINITY)) {
      const message = "Too many succeeded pods running after completion count reached";
      this.#events.push({ type: "Warning", reason: "TooManySucceededPods", message });
    }
    this.#events.push({ type: "Normal", reason: "Completed", message: "Job completed" });
    return timeText(this.#o.nowMs);
  }

  #status(c: {
    readonly shown: { readonly succeeded: number; readonly failed: number };
    readonly uncounted: { readonly succeeded: readonly string[]; readonly failed: readonly string[] };
    readonly active: number;
    readonly ready: number;
    readonly terminating: number;
    readonly completionTime: string | undefined;
  }): JobStatus {
    const count = (name: string, value: number): object => (value === 0 ? {} : { [name]: value });
    const list = (name: string, uids: readonly string[]): object => (uids.length === 0 ? {} : { [name]: uids });
    const completed = formatIndexes(this.#done);
    return {
      ...(this.#conditions.length === 0 ? {} : { conditions: this.#conditions }),
      ...(this.#startTime === undefined ? {} : { startTime: this.#startTime }),
      ...(c.completionTime === undefined ? {} : { completionTime: c.completionTime }),
      ...count("active", c.active),
      ...count("succeeded", c.shown.succeeded),
      ...count("failed", c.shown.failed),
      ready: c.ready,
      terminating: c.terminating,
      ...(completed === "" ? {} : { completedIndexes: completed }),
      ...(this.#hasIndexLimit ? { failedIndexes: formatIndexes(this.#failedIndexes) } : {}),
      uncountedTerminatedPods: { ...list("succeeded", c.uncounted.succeeded), ...list("failed", c.uncounted.failed) },
    };
  }
}
