import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ContainerStatus, Pod } from "../../../kube/api/index.ts";
import { allContainersOf } from "../config/index.ts";
import { logName } from "../log-folders/index.ts";
import { readLog } from "../logs/index.ts";
import type { ContainerRun } from "../plan/index.ts";
import type { CommandEnd, ContainerRef, LogOptions, NodeRuntime, Refused } from "../server/runtime.ts";
import { checkpointContainer } from "./checkpoint.ts";
import type { NodeContext } from "./context.ts";
import { LABELS, notesOf } from "./labels.ts";
import type { NodePods } from "./pods.ts";

/** What the node's endpoint serves of its containers. */
export function containerRuntime(context: NodeContext, pods: NodePods): Omit<NodeRuntime, "document"> {
  const runsOf = ({ namespace, pod, container }: ContainerRef): readonly ContainerRun[] =>
    pods.find(namespace, pod)?.view?.runs.get(container) ?? [];
  const runningId = (ref: ContainerRef): string => {
    const [run] = runsOf(ref);
    if (run?.state !== "running") throw new Error(`container not found ("${ref.container}")`);
    return run.id;
  };
  const logPath = (pod: Pod, container: string, attempt: number): string =>
    join(context.logs.pathOf(pod.metadata), logName(container, attempt));
  /** Returns the number of the run whose log is requested. If the runtime has lost the container, the number comes from the pod's status. */
  const attemptOf = (ref: ContainerRef, previous: boolean): number | undefined => {
    const run = runsOf(ref)[previous ? 1 : 0];
    if (run !== undefined) return run.attempt;
    const pod = pods.find(ref.namespace, ref.pod)?.pod;
    const status = statusOf(pod, ref.container);
    if (pod === undefined || status === undefined || (previous ? status.lastState : status.state)?.terminated === undefined)
      return undefined;
    const attempt = status.restartCount - (previous ? 1 : 0);
    return existsSync(logPath(pod, ref.container, attempt)) ? attempt : undefined;
  };
  return {
    pods: () => pods.list(),
    runningPods: () => runningPods(context),
    logFiles: MACHINE_LOGS,
    hasLogQuery: context.hasLogQuery,
    checkpoint: (ref, timeoutSeconds) => checkpointContainer(context, ref, { id: runsOf(ref)[0]?.id, timeoutSeconds }),
    nodeName: context.nodeName,
    refuses: ({ namespace, pod: name, container }) => {
      const pod = pods.find(namespace, name)?.pod;
      if (pod === undefined) return refused(404, `pod "${name}" not found in namespace "${namespace}"\n`);
      const isKnown = container === undefined || namesOf(pod).includes(container);
      return isKnown ? undefined : refused(404, `container ${container} not found in pod ${name}_${namespace}\n`);
    },
    refusesLogs: (ref, { previous }) =>
      attemptOf(ref, previous) === undefined ? refuseLogs(pods.find(ref.namespace, ref.pod)?.pod, ref, previous) : undefined,
    logs: (ref, options) => {
      const attempt = attemptOf(ref, options.previous);
      const pod = pods.find(ref.namespace, ref.pod)?.pod;
      if (attempt === undefined || pod === undefined) throw new Error("the container has no log");
      const isActive = (): boolean => runsOf(ref).some((run) => run.attempt === attempt && run.state === "running");
      return readLog(logPath(pod, ref.container, attempt), { ...options, sinceMs: sinceOf(options, context.clock.wallMs()) }, isActive);
    },
    exec: async (ref, command, streams): Promise<CommandEnd> => ({
      kind: "exited",
      code: await context.cri.exec(runningId(ref), command, streams),
    }),
    attach: async (ref, streams): Promise<CommandEnd> => {
      await context.cri.attach(runningId(ref), streams);
      return { kind: "exited", code: 0 };
    },
    connect: async (namespace, name, port) => {
      const sandbox = pods.find(namespace, name)?.view?.sandbox;
      if (sandbox?.isReady !== true) throw new Error(`pod ${name}_${namespace} does not run`);
      return context.cri.portForward(sandbox.id, port);
    },
  };
}

/** Source: the kubelet's folder of the node's logs. */
const MACHINE_LOGS = "/var/log";

/** As a kubelet tells them: the names of what runs, and nothing of what is asked for. */
async function runningPods({ cri, nodeName }: NodeContext): Promise<readonly object[]> {
  const labels = { [LABELS.node]: nodeName };
  const [sandboxes, containers] = await Promise.all([cri.listPodSandboxes(labels), cri.listContainers({ labels })]);
  const running = containers.filter(({ state }) => state === "running");
  return sandboxes
    .filter(({ isReady }) => isReady)
    .map(({ id, identity: { name, namespace, uid } }) => ({
      metadata: { name, namespace, uid },
      spec: {
        containers: running
          .filter(({ podSandboxId }) => podSandboxId === id)
          .map((one) => ({ name: one.labels[LABELS.container], image: notesOf(one).image, resources: {} })),
      },
      status: {},
    }));
}

const refused = (code: 400 | 404, message: string): Refused => ({ kind: "refused", code, message });
const namesOf = (pod: Pod): readonly string[] => allContainersOf(pod).map(({ name }) => name);

function statusOf(pod: Pod | undefined, container: string): ContainerStatus | undefined {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod?.status ?? {};
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].find(({ name }) => name === container);
}
function refuseLogs(pod: Pod | undefined, { container, pod: name }: ContainerRef, previous: boolean): Refused {
  if (previous) return refused(400, `previous terminated container "${container}" in pod "${name}" not found`);
  const reason = statusOf(pod, container)?.state.waiting?.reason ?? "ContainerCreating";
  return refused(400, `container "${container}" in pod "${name}" is waiting to start: ${WAITING[reason] ?? reason}`);
}
const WAITING: Readonly<Record<string, string>> = {
  ErrImagePull: "image can't be pulled",
  ImagePullBackOff: "trying and failing to pull image",
};

function sinceOf({ sinceSeconds, sinceTime }: LogOptions, nowMs: number): number | undefined {
  if (sinceSeconds !== undefined) return nowMs - sinceSeconds * 1_000;
  return sinceTime === undefined ? undefined : Date.parse(sinceTime);
}
