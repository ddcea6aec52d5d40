import type { Job, Pod } from "../../../kube/api/index.ts";
import { msOf } from "../../../kube/client/index.ts";
import { backoffMs, maxOf } from "../../../lib/base/index.ts";
import { conditionOf, isBeingDeleted } from "../shared/pods.ts";

/** Pause after a pod failed, doubled by each further one. */
const BACKOFF_MS = 10_000;
const BACKOFF_MS_MAX = 600_000;
/** After as many failures the pause grows no more. */
const ENDS_MAX = 8;

/** How a pod ended. It counts on when the pod is gone: deleting failed pods must not end the pause after them. */
export interface End {
  readonly uid: string;
  readonly isFailure: boolean;
  readonly atMs: number;
}

const onlyFailed = (job: Job): boolean => job.spec.podReplacementPolicy === "Failed";
/** A terminating pod counts as failed, unless the job only replaces pods that have really ended. */
export const hasFailed = (job: Job, pod: Pod): boolean =>
  pod.status?.phase === "Failed" || (!onlyFailed(job) && isBeingDeleted(pod) && pod.status?.phase !== "Succeeded");

export function finishedMs({ metadata, status }: Pod): number {
  const ends = (status?.containerStatuses ?? []).map(
    (c) => msOf((c.state?.["terminated"] as { finishedAt?: string } | undefined)?.finishedAt) ?? 0,
  );
  const ready = conditionOf(status?.conditions, "Ready");
  const unreadyMs = ready?.status === "False" ? msOf(ready.lastTransitionTime) : undefined;
  // The time of a deletion is that at which its grace is over.
  const graceMs = Number(metadata.deletionGracePeriodSeconds ?? 0) * 1_000;
  const deletedMs = msOf(metadata.deletionTimestamp);
  return maxOf([0, ...ends]) || (unreadyMs ?? (deletedMs === undefined ? msOf(metadata.creationTimestamp) : deletedMs - graceMs) ?? 0);
}

/** Ends of existing pods, and the relevant ones of former pods: the last success, and the latest failures after it. */
export function endsOf(job: Job, pods: readonly Pod[], former: readonly End[]): readonly End[] {
  const over = pods.filter((p) => p.status?.phase === "Succeeded" || hasFailed(job, p));
  const now = over.map((pod): End => ({ uid: pod.metadata.uid, isFailure: hasFailed(job, pod), atMs: finishedMs(pod) }));
  const known = new Set(now.map(({ uid }) => uid));
  const all = [...former.filter(({ uid }) => !known.has(uid)), ...now].sort((a, b) => a.atMs - b.atMs);
  const success = all.findLastIndex(({ isFailure }) => !isFailure);
  return all.slice(Math.max(0, success, all.length - ENDS_MAX));
}

/** How long the next pod has to wait: longer with each failure since the last success. */
export function pauseAfter(ends: readonly End[], nowMs: number): number {
  const successMs = maxOf([0, ...ends.filter((e) => !e.isFailure).map((e) => e.atMs)]);
  const failures = ends.filter((e) => e.isFailure && e.atMs > successMs);
  return pauseFor(failures.length, maxOf([0, ...failures.map((e) => e.atMs)]), nowMs);
}
/** `failures`: in a row; the last one was at `lastMs`. */
export function pauseFor(failures: number, lastMs: number, nowMs: number): number {
  if (failures === 0) return 0;
  const pauseMs = backoffMs(Math.min(failures - 1, ENDS_MAX), BACKOFF_MS, BACKOFF_MS_MAX);
  return Math.max(0, lastMs + pauseMs - nowMs);
}
