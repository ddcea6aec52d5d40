import pLimit from "p-limit";
import { type Container, type Job, type JobStatus, type Pod, type PodTemplateSpec, RESOURCES } from "../../../kube/api/index.ts";
import { controllerOf, type Informer, keyOf, splitKey } from "../../../kube/client/index.ts";
import { Expectations } from "../framework/expectations.ts";
import { GENERATED_BASE_MAX, POD_WRITES_MAX } from "../framework/limits.ts";
import {
  type ControllerContext,
  type ControllerDefinition,
  OVER,
  type RunningController,
  type Watch,
  watching,
} from "../framework/types.ts";
import { claim } from "../shared/claim.ts";
import { warnOfDifference } from "../shared/differences.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { candidatesOf, indexOwners, ownerIn } from "../shared/indexes.ts";
import { PodControl } from "../shared/pod-control.ts";
import { isBeingDeleted, selects } from "../shared/pods.ts";
import { isJsonEqual } from "../shared/same.ts";
import { TakeoverGuard } from "../shared/takeover.ts";
import type { End } from "./ends.ts";
import { removeTracking, removeTrackingIfInSamePhase } from "./finalizer.ts";
import { type Create, escapesFailJob, isTracked, type Plan, plan } from "./plan.ts";
import { finishedCondition, INDEX, INDEX_FAILURES, INDEX_IGNORED, MANAGER, TRACKING } from "./tracking.ts";

export const jobRow: ControllerDefinition = {
  name: "job",
  account: "job-controller",
  workers: 5,
  reads: [RESOURCES.jobs, RESOURCES.pods],
  create: (context) => new JobController(context),
};

/** Another controller works on the job. */
const isForeign = ({ spec }: Job): boolean => spec.managedBy !== undefined && spec.managedBy !== MANAGER;
/** Keys of pods that lost their job, or whose job is over, and that keep its finalizer. */
const ORPHAN = "orphan pod ";

class JobController implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #jobs: Informer<Job>;
  readonly #pods: Informer<Pod>;
  readonly #expected: Expectations;
  readonly #control: PodControl;
  readonly #limitDeletions = pLimit(POD_WRITES_MAX);
  readonly #takeover: TakeoverGuard;
  /** By the job's uid. */
  readonly #ends = new Map<string, readonly End[]>();
  /** By uid: pods whose finalizer was removed, until the cache shows that. */
  readonly #released = new Set<string>();
  /** Maps each Job's key to the resourceVersion that a status write replaced, until the cache shows a later one. */
  readonly #replaced = new Map<string, string>();

  constructor(context: ControllerContext) {
    this.#x = context;
    this.#jobs = context.informers.of<Job>(RESOURCES.jobs);
    this.#pods = indexOwners(context.informers.of<Pod>(RESOURCES.pods));
    this.#expected = new Expectations(context.clock);
    this.#control = new PodControl(context, this.#expected);
    this.#takeover = new TakeoverGuard(context, RESOURCES.jobs);
    this.watches = [
      this.#expected,
      watching(this.#jobs, (job, { kind }) => {
        if (kind !== "delete") return finishedCondition(job) === undefined ? [keyOf(job)] : [keyOf(job), ...this.#orphansOf(job)];
        this.#expected.forget(keyOf(job));
        this.#ends.delete(job.metadata.uid);
        return [keyOf(job), ...this.#orphansOf(job)];
      }),
      watching(this.#pods, (pod, { kind, old }) => this.#podChanged(pod, kind, old)),
    ];
  }
  /** Pods that the job counts no more, and that still have its finalizer. */
  #orphansOf(job: Job): readonly string[] {
    return this.#pods.lister
      .by("controller", job.metadata.uid)
      .filter(isTracked)
      .map((p) => ORPHAN + keyOf(p));
  }
  #podChanged(pod: Pod, kind: "add" | "update" | "delete", old: Pod | undefined): readonly string[] {
    if (kind === "delete" || !isTracked(pod)) this.#released.delete(pod.metadata.uid);
    const job = ownerIn(this.#jobs, "Job", pod);
    const reference = controllerOf(pod);
    if (job === undefined) {
      const wasOurs = reference?.kind === "Job" || (reference === undefined && old !== undefined && controllerOf(old)?.kind === "Job");
      // One that lost its owner may be taken back.
      const adopters = reference === undefined ? this.#selecting(pod) : [];
      const isOrphan = kind !== "delete" && isTracked(pod) && (wasOurs || reference === undefined);
      return isOrphan ? [...adopters, ORPHAN + keyOf(pod)] : adopters;
    }
    const key = keyOf(job);
    this.#control.seen(key, pod, { kind, old });
    // The pod may be gone before the next pass, so the warning cannot wait for it.
    if (kind !== "delete" && !isForeign(job) && escapesFailJob(job, pod, old))
      warnOfDifference(this.#x, job, { kind: "stoppedPodMatchesFailJob", subject: pod.metadata.name });
    const isHeld = kind !== "delete" && isBeingDeleted(pod) && isTracked(pod);
    return isHeld && finishedCondition(job) !== undefined ? [key, ORPHAN + keyOf(pod)] : [key];
  }
  #selecting(pod: Pod): readonly string[] {
    const jobs = this.#jobs.lister.inNamespace(pod.metadata.namespace ?? "");
    return jobs.filter((j) => finishedCondition(j) === undefined && selects(j.spec.selector, pod.metadata.labels)).map(keyOf);
  }

  async reconcile(key: string): Promise<number | typeof OVER | undefined> {
    if (key.startsWith(ORPHAN)) return this.#releaseOrphan(key.slice(ORPHAN.length));
    const job = this.#jobs.lister.get(key);
    // The old status does not count the pods that were released since, so they would run again. The write's event enqueues the job.
    if (job !== undefined && this.#replaced.get(key) === job.metadata.resourceVersion) return undefined;
    this.#replaced.delete(key);
    if (job === undefined || finishedCondition(job) !== undefined) {
      this.#ends.delete(job?.metadata.uid ?? "");
      return OVER;
    }
    if (isForeign(job)) return undefined;
    const mayAct = this.#expected.satisfied(key);
    const pods = await claim<Pod>({
      client: this.#x.client,
      owner: job,
      ownerResource: RESOURCES.jobs,
      resource: RESOURCES.pods,
      candidates: candidatesOf(this.#pods, job),
      matches: (pod) => selects(job.spec.selector, pod.metadata.labels),
      finalizer: TRACKING,
    });
    const { uid } = job.metadata;
    const observed = { former: this.#ends.get(uid) ?? [], released: this.#released, mayAct, nowMs: this.#x.clock.wallMs() };
    const planned = plan({ job, pods, ...observed });
    if (planned.creates.length > 0) await this.#takeover.assertCacheIsCurrent(job, pods);
    if (planned.ends.length > 0) this.#ends.set(uid, planned.ends);
    if (planned.deletes.length > 0) await this.#delete(key, job, planned);
    const made = planned.creates.length === 0 ? undefined : await this.#create(key, job, planned.creates);
    // Also when a quota refuses pods: the job's deadline counts from its start.
    const status = withoutUnmade(planned.status, planned.creates.length - (made?.done ?? 0));
    if (!isJsonEqual(status, job.status ?? {})) {
      const client = this.#x.client.resource<Job>(RESOURCES.jobs, job.metadata.namespace);
      const { resourceVersion } = job.metadata;
      const written = await client.updateStatus({ ...job, status });
      if (written.metadata.resourceVersion !== resourceVersion) this.#replaced.set(key, resourceVersion);
      for (const { type, reason, message } of planned.events) this.#x.events.event(job, type, reason, message);
    }
    // Only pods that the stored status has counted may lose their finalizer.
    await Promise.all(planned.release.map((pod) => this.#release(pod)));
    if (made?.error !== undefined) throw made.error;
    return planned.requeueAfterMs;
  }

  #create(key: string, job: Job, creates: readonly Create[]): ReturnType<PodControl["create"]> {
    this.#expected.expect(key, { adds: creates.length });
    return this.#control.create(key, job, creates.length, (i) => {
      const create = creates[i] as Create;
      return { template: templateOf(job, create), generateName: generateNameOf(job, create) };
    });
  }
  /** Each pod is deleted right after its release, because work that it finishes in between is not counted. */
  async #delete(key: string, job: Job, { deletes, deletesAreFailures }: Plan): Promise<void> {
    this.#expected.expect(key, { deletions: deletes.map((p) => p.metadata.uid) });
    const deleteOne = async (pod: Pod): Promise<void> => {
      if (!deletesAreFailures) await this.#releaseSurplus(key, pod);
      const failed = await this.#control.delete(key, job, [pod]);
      if (failed !== undefined) throw failed;
    };
    const results = await Promise.allSettled(deletes.map((pod) => this.#limitDeletions(() => deleteOne(pod))));
    const refused = results.find((result) => result.status === "rejected");
    if (refused !== undefined) throw refused.reason;
  }
  /** Without its finalizer, a pod's deletion does not count as a failure. Rejects if the pod has finished meanwhile. */
  async #releaseSurplus(key: string, pod: Pod): Promise<void> {
    const { uid } = pod.metadata;
    try {
      if (isTracked(pod) && !this.#released.has(uid)) await this.#release(pod, removeTrackingIfInSamePhase);
    } catch (error) {
      this.#expected.deleted(key, uid);
      throw error;
    }
  }
  async #release(pod: Pod, remove = removeTracking): Promise<void> {
    const { uid } = pod.metadata;
    this.#released.add(uid);
    try {
      await remove(this.#x.client.resource<Pod>(RESOURCES.pods, pod.metadata.namespace), pod);
    } catch (error) {
      this.#released.delete(uid);
      throw error;
    }
    // The cache may have shown it before the answer came.
    const now = this.#pods.lister.get(keyOf(pod));
    if (now?.metadata.uid !== uid || !isTracked(now)) this.#released.delete(uid);
  }
  /** Removes the finalizer of a pod whose job no longer counts it: otherwise the pod would stay for ever. */
  async #releaseOrphan(key: string): Promise<undefined> {
    const pod = this.#pods.lister.get(key);
    if (pod === undefined || !isTracked(pod)) return undefined;
    const reference = controllerOf(pod);
    if (reference?.kind === "Job") {
      const { namespace } = splitKey(key);
      const job = await this.#x.client.resource<Job>(RESOURCES.jobs, namespace).get(reference.name).catch(ignoreNotFoundError);
      if (job?.metadata.uid === reference.uid && (finishedCondition(job) === undefined || isForeign(job))) return undefined;
    } else if (reference !== undefined || this.#selecting(pod).length > 0) return undefined;
    await this.#release(pod);
    return undefined;
  }
}

/** A long name of a Job is shortened, so that its pods' names keep their index. */
function generateNameOf({ metadata: { name } }: Job, { index }: Create): string {
  if (index === undefined) return `${name}-`;
  const suffix = `-${index}-`;
  return name.slice(0, GENERATED_BASE_MAX - suffix.length) + suffix;
}

/** Pods that could not be created are not active. */
function withoutUnmade(status: JobStatus, unmade: number): JobStatus {
  if (unmade === 0) return status;
  const { active = 0, ...others } = status;
  return active > unmade ? { ...others, active: active - unmade } : others;
}

/** The pod of an index knows it: by an annotation, a label, its host name and a variable in each container. */
function templateOf(job: Job, { index, failures }: Create): PodTemplateSpec {
  const { template } = job.spec;
  const finalizers = [...new Set([...(template.metadata?.finalizers ?? []), TRACKING])];
  if (index === undefined) return { ...template, metadata: { ...template.metadata, finalizers } };
  const mark = { [INDEX]: String(index) };
  const count = failures === undefined ? {} : { [INDEX_FAILURES]: String(failures.counted) };
  const ignored = failures === undefined || failures.ignored === 0 ? {} : { [INDEX_IGNORED]: String(failures.ignored) };
  const labels = { ...template.metadata?.labels, ...mark };
  const annotations = { ...template.metadata?.annotations, ...mark, ...count, ...ignored };
  const { containers, initContainers } = template.spec;
  return {
    ...template,
    metadata: { ...template.metadata, labels, annotations, finalizers },
    spec: {
      ...template.spec,
      hostname: `${job.metadata.name}-${index}`,
      containers: containers.map(withIndex),
      ...(initContainers === undefined ? {} : { initContainers: initContainers.map(withIndex) }),
    },
  };
}
function withIndex(container: Container): Container {
  const env = (container as { readonly env?: readonly { readonly name: string }[] }).env ?? [];
  if (env.some((e) => e.name === "JOB_COMPLETION_INDEX")) return container;
  const variable = { name: "JOB_COMPLETION_INDEX", valueFrom: { fieldRef: { fieldPath: `metadata.labels['${INDEX}']` } } };
  return { ...container, env: [...env, variable] } as Container;
}
