import type { Container, ContainerStatus, Pod } from "../../../kube/api/index.ts";
import { allContainersOf } from "../config/index.ts";

// A hollow node keeps no record of containers. It reads their states from the pod's status, changes them, and writes them back.

export interface Exit {
  readonly code: number;
  readonly reason: string;
}
export interface Ended extends Exit {
  readonly startedAt: string;
  readonly finishedAt: string;
}
export type ContainerState =
  | { readonly kind: "waiting"; readonly reason: string; readonly message?: string }
  | { readonly kind: "running"; readonly ready: boolean; readonly startedAt: string }
  | ({ readonly kind: "ended" } & Ended);

export interface ContainerView {
  readonly state: ContainerState;
  /** The container was last started with this image, which differs from the spec's after an update. */
  readonly image: string;
  readonly restarts: number;
  readonly lastEnd: Ended | undefined;
}
/** Maps the name of each of a pod's containers, of all three kinds, to its view. */
export type Views = ReadonlyMap<string, ContainerView>;

export const CRASH_LOOP = "CrashLoopBackOff";
/** A container waits with this reason while an init container before it has not finished. */
export const INITIALIZING = "PodInitializing";
export const CREATING = "ContainerCreating";

export const isSidecar = (container: Container): boolean => container.restartPolicy === "Always";
export const viewOf = (views: Views, { name }: { readonly name: string }): ContainerView => views.get(name) as ContainerView;
export const waitsWith = ({ state }: ContainerView, reason: string): boolean => state.kind === "waiting" && state.reason === reason;

export const listStatuses = ({ status }: Pod): readonly ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
  ...(status?.ephemeralContainerStatuses ?? []),
];

function readEnd(state: ContainerStatus["state"], now: string): Ended | undefined {
  if (state?.terminated === undefined) return undefined;
  const { exitCode: code, reason = "", startedAt, finishedAt } = state.terminated;
  return { code, reason, startedAt: startedAt ?? now, finishedAt: finishedAt ?? now };
}

function readState({ state, ready }: ContainerStatus, now: string): ContainerState {
  const end = readEnd(state, now);
  if (end !== undefined) return { kind: "ended", ...end };
  if (state?.running !== undefined) return { kind: "running", ready: ready === true, startedAt: state.running.startedAt ?? now };
  return { kind: "waiting", reason: state?.waiting?.reason ?? CREATING, message: state?.waiting?.message ?? "" };
}

export function readViews(pod: Pod, now: string): Views {
  const statuses = new Map(listStatuses(pod).map((status) => [status.name, status]));
  return new Map(
    allContainersOf(pod).map(({ name, image = "" }): [string, ContainerView] => {
      const status = statuses.get(name);
      if (status === undefined) return [name, { state: { kind: "waiting", reason: CREATING }, image, restarts: 0, lastEnd: undefined }];
      return [
        name,
        { state: readState(status, now), image: status.image, restarts: status.restartCount, lastEnd: readEnd(status.lastState, now) },
      ];
    }),
  );
}

export const endOf = ({ state }: ContainerView, { code, reason }: Exit, now: string): Ended => ({
  code,
  reason,
  startedAt: state.kind === "running" ? state.startedAt : now,
  finishedAt: now,
});

/** Ends a container's run, and leaves it waiting for the next. */
export const restart = (view: ContainerView, exit: Exit, now: string, waiting = { reason: CREATING, message: "" }): ContainerView => ({
  ...view,
  state: { kind: "waiting", ...waiting },
  restarts: view.restarts + 1,
  lastEnd: endOf(view, exit, now),
});

export const isInitialized = ({ spec }: Pod, views: Views): boolean =>
  !spec.containers.some((one) => waitsWith(viewOf(views, one), INITIALIZING));

/** Derives the phase from the containers, as a kubelet does. Sidecars and debug containers do not decide it. */
export function phaseOf(pod: Pod, views: Views): "Pending" | "Running" | "Succeeded" | "Failed" {
  const hasFailed = (container: Container): boolean => {
    const { state } = viewOf(views, container);
    return state.kind === "ended" && state.code !== 0;
  };
  if (pod.spec.initContainers?.some((container) => !isSidecar(container) && hasFailed(container))) return "Failed";
  const regular = pod.spec.containers.map((container) => viewOf(views, container));
  if (regular.every(({ state }) => state.kind === "ended")) return pod.spec.containers.some(hasFailed) ? "Failed" : "Succeeded";
  const hasNeverRun = regular.some(({ state, lastEnd }) => state.kind === "waiting" && lastEnd === undefined);
  return hasNeverRun || !isInitialized(pod, views) ? "Pending" : "Running";
}
