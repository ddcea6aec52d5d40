import type { Container, Pod } from "../../../kube/api/index.ts";
import { allContainersOf, changedResources, containersOf } from "../config/index.ts";
import {
  type ContainerView,
  CRASH_LOOP,
  type Exit,
  endOf,
  INITIALIZING,
  isInitialized,
  isSidecar,
  listStatuses,
  phaseOf,
  restart,
  type Views,
  viewOf,
  waitsWith,
} from "./containers.ts";
import type { Next } from "./stages.ts";

// Each function returns the states of a pod's containers after one event.

export const COMPLETED: Exit = { code: 0, reason: "Completed" };
export const RUN: Next = { kind: "running", notReady: [] };

const isPlainInit = ({ spec }: Pod, container: Container): boolean =>
  spec.initContainers?.includes(container) === true && !isSidecar(container);

function run(view: ContainerView, { image = "" }: { readonly image?: string }, ready: boolean, now: string): ContainerView {
  return { ...view, image, state: { kind: "running", ready, startedAt: view.state.kind === "running" ? view.state.startedAt : now } };
}

function restartsAfter(pod: Pod, container: Container, { code }: Exit): boolean {
  const policy = container.restartPolicy ?? pod.spec.restartPolicy ?? "Always";
  if (isPlainInit(pod, container) && code === 0) return false;
  return policy === "Always" || (policy === "OnFailure" && code !== 0);
}

function exit(pod: Pod, container: Container, view: ContainerView, how: Exit, now: string): ContainerView {
  const image = container.image ?? "";
  if (!restartsAfter(pod, container, how)) return { ...view, image, state: { kind: "ended", ...endOf(view, how, now) } };
  const { name, namespace, uid } = pod.metadata;
  const message = `back-off restarting failed container=${container.name} pod=${name}_${namespace}(${uid})`;
  return { ...restart(view, how, now, { reason: CRASH_LOOP, message }), image };
}

/** Applies a stage to one container. A stage without `container` is about the regular ones, and any other container takes its usual course. */
function advanceContainer(pod: Pod, container: Container, view: ContainerView, next: Next, now: string): ContainerView {
  if (next.kind === "stays" || view.state.kind === "ended") return view;
  const isTarget = next.container === undefined ? pod.spec.containers.includes(container) : next.container === container.name;
  if (isTarget && next.kind === "waiting")
    return { ...view, image: container.image ?? "", state: { kind: "waiting", reason: next.reason, message: next.message } };
  if (isTarget && next.kind === "exited") return exit(pod, container, view, next, now);
  const isInit = !pod.spec.containers.includes(container);
  if (isPlainInit(pod, container) && !isTarget) return exit(pod, container, view, COMPLETED, now);
  if (next.kind !== "running") return view.state.kind === "running" ? view : run(view, container, true, now);
  const isHeld = isInit && isTarget;
  const isNotReady = isHeld || next.notReady.includes(container.name) || (!isInit && next.notReady.includes("*"));
  return run(view, container, !isNotReady, now);
}

/** Debug containers start once the others may, and are never restarted. */
function startDebugContainers(pod: Pod, views: Map<string, ContainerView>, now: string): Views {
  for (const container of pod.spec.ephemeralContainers ?? [])
    if (viewOf(views, container).state.kind === "waiting") views.set(container.name, run(viewOf(views, container), container, false, now));
  return views;
}

/** Stops the sidecars and debug containers of a pod whose work is over. */
function settle(pod: Pod, views: Map<string, ContainerView>, now: string): Views {
  const phase = phaseOf(pod, views);
  if (phase === "Pending" || phase === "Running") return startDebugContainers(pod, views, now);
  for (const [name, view] of views)
    if (view.state.kind === "running") views.set(name, { ...view, state: { kind: "ended", ...endOf(view, COMPLETED, now) } });
  return views;
}

/** Applies a stage to the containers for which `selects` holds. While the pod initializes, an unfinished init container holds up all later ones. */
export function advance(pod: Pod, before: Views, next: Next, now: string, selects: (view: ContainerView) => boolean = () => true): Views {
  const views = new Map(before);
  const isStarting = !isInitialized(pod, before) || pod.status?.containerStatuses === undefined;
  let isHeldUp = false;
  for (const container of containersOf(pod)) {
    const previous = viewOf(before, container);
    const held: ContainerView = { ...previous, image: container.image ?? "", state: { kind: "waiting", reason: INITIALIZING } };
    const isSelected = selects(previous) || waitsWith(previous, INITIALIZING);
    const view: ContainerView = isHeldUp ? held : isSelected ? advanceContainer(pod, container, previous, next, now) : previous;
    views.set(container.name, view);
    if (!isStarting || pod.spec.containers.includes(container)) continue;
    const isNamed = next.kind !== "stays" && next.container === container.name;
    const { state } = view;
    isHeldUp ||= isSidecar(container) ? state.kind !== "running" || isNamed : state.kind !== "ended" || state.code !== 0;
  }
  return settle(pod, views, now);
}

/** Ends all containers for good, as when the pod is deleted or has passed its deadline. */
export function endAll(pod: Pod, before: Views, how: Exit, now: string): Views {
  const end = (view: ContainerView, exit: Exit): ContainerView =>
    view.state.kind === "ended" ? view : { ...view, state: { kind: "ended", ...endOf(view, exit, now) } };
  const isRegular = new Set(pod.spec.containers.map(({ name }) => name));
  return new Map([...before].map(([name, view]) => [name, end(view, isRegular.has(name) ? how : COMPLETED)]));
}

/** Returns the containers after their node has started again. Those that their restart policy brings back are waiting. */
export function reboot(pod: Pod, before: Views, how: Exit, now: string): Views {
  const views = new Map(before);
  for (const container of allContainersOf(pod)) {
    const view = viewOf(before, container);
    if (view.state.kind !== "running") continue;
    const isRestarted = containersOf(pod).some((one) => one === container && restartsAfter(pod, one, how));
    views.set(container.name, isRestarted ? restart(view, how, now) : { ...view, state: { kind: "ended", ...endOf(view, how, now) } });
  }
  if (["Succeeded", "Failed"].includes(phaseOf(pod, views))) return endAll(pod, views, how, now);
  // The pod gets a new sandbox, in which its init containers run again.
  for (const container of pod.spec.initContainers ?? []) {
    const view = viewOf(views, container);
    if (view.state.kind === "ended") views.set(container.name, { ...restart(view, COMPLETED, now), lastEnd: undefined });
  }
  return views;
}

/** Returns the containers that must start again, because their image has changed or their resize policy demands it. */
export function listOutdated(pod: Pod): readonly Container[] {
  // A status from a real kubelet, as in an imported cluster, spells the same image differently.
  if ((pod.status?.observedGeneration ?? 1) >= (pod.metadata.generation ?? 1)) return [];
  const statuses = listStatuses(pod);
  return containersOf(pod).filter(({ name, image = "", resources = {}, resizePolicy = [] }) => {
    const status = statuses.find((one) => one.name === name);
    if (status === undefined || status.state?.terminated !== undefined) return false;
    const resized = status.resources === undefined ? [] : changedResources(resources, status.resources);
    const needsRestart = resizePolicy.some(
      ({ resourceName, restartPolicy }) => restartPolicy === "RestartContainer" && resized.includes(resourceName),
    );
    return status.image !== image || needsRestart;
  });
}

/** Starts the outdated containers again, as `next` says. */
export function replace(pod: Pod, before: Views, next: Next, now: string): Views {
  const views = new Map(before);
  const replaced = new Set<ContainerView>();
  for (const { name, image = "" } of listOutdated(pod)) {
    const view = viewOf(before, { name });
    const stopped = { ...(view.state.kind === "running" ? restart(view, COMPLETED, now) : view), image };
    views.set(name, stopped);
    replaced.add(stopped);
  }
  return advance(pod, views, next, now, (view) => replaced.has(view));
}
