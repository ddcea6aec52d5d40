import { randomUUID } from "node:crypto";
import { NODE_ANNOTATIONS, WORKER_VARIABLE } from "../../cluster/processes/index.ts";
import { VERSION } from "../../cluster/settings/index.ts";
import { type Node, RESOURCES } from "../../kube/api/index.ts";
import type { InformerFactory, InformerFactoryOptions } from "../../kube/client/index.ts";
import { DelayedTask } from "../../lib/host/index.ts";

const RESYNC_INTERVAL_MS = 5_000;
const CLEANUP_TIMEOUT_MS = 1_000;

interface AnnotatorOptions extends InformerFactoryOptions {
  readonly informers: InformerFactory;
  readonly nodeName: string;
}

/**
 * Keeps two annotations on this process's Node up to date:
 *
 * - The process's Trimast version, which `trimast status` shows.
 * - The instance ID, which is random and changes with each start of the process.
 *
 * To restart a remote worker, `trimast restart` copies the instance ID into a third annotation. When this process
 * sees its own ID there, it sends a restart request to its parent, the `trimast serve` process that supervises it.
 */
export function startProcessAnnotations(
  { client, clock, log, informers, nodeName }: AnnotatorOptions,
  hasBuiltInRuntime: boolean,
): { stop(): Promise<void> } {
  // The variable is set if `trimast serve` supervises this node on a worker machine. Other nodes cannot be restarted this
  // way, so their instance ID is null, which removes the annotation.
  const instanceId = process.env[WORKER_VARIABLE] === undefined ? null : randomUUID();
  // The built-in container runtime already reports the Trimast version as its own, so no annotation is needed then.
  const desiredAnnotations = { [NODE_ANNOTATIONS.instanceId]: instanceId, [NODE_ANNOTATIONS.version]: hasBuiltInRuntime ? null : VERSION };
  const nodes = informers.of<Node>(RESOURCES.nodes, { fieldSelector: `metadata.name=${nodeName}` });
  const patchRequest = { method: "PATCH", path: `/api/v1/nodes/${nodeName}`, contentType: "application/merge-patch+json" } as const;
  const restartIfRequested = (node: Node | undefined): void => {
    if (node?.metadata.annotations?.[NODE_ANNOTATIONS.restart] === instanceId) process.send?.("restart", undefined, undefined, () => {});
  };
  const syncAnnotations = async (): Promise<boolean> => {
    // The service ignores a restart request while no release is installed. A second `trimast restart` causes no update of the Node, so the
    // request is repeated at each resync.
    restartIfRequested(nodes.lister.get(nodeName));
    const annotations = nodes.lister.get(nodeName)?.metadata.annotations ?? {};
    if (Object.entries(desiredAnnotations).some(([key, value]) => (annotations[key] ?? null) !== value))
      await client.json({ ...patchRequest, body: { metadata: { annotations: desiredAnnotations } } });
    // The task must keep repeating, because restoring a backup brings back stale annotations.
    const isFinished = false;
    return isFinished;
  };
  const logFailure = ({ message }: Error): void => log.debug("cannot annotate the Node", { why: message });
  const task = new DelayedTask({ clock, onError: logFailure, rerunDelayMs: RESYNC_INTERVAL_MS, run: syncAnnotations });
  task.scheduleAfter(0);
  nodes.addHandlers({ add: restartIfRequested, update: (_before, node) => restartIfRequested(node) });
  return {
    stop: async () => {
      task.stop();
      // Remove the version annotation: after a downgrade, the older version would not update it.
      const body = { metadata: { annotations: { [NODE_ANNOTATIONS.version]: null } } };
      if (!hasBuiltInRuntime)
        await client.json({ ...patchRequest, body, signal: AbortSignal.timeout(CLEANUP_TIMEOUT_MS) }).catch(logFailure);
    },
  };
}
