import { randomUUID } from "node:crypto";
import { NODE_ANNOTATIONS, WORKER_VARIABLE } from "../../cluster/processes/index.js";
import { VERSION } from "../../cluster/settings/index.js";
import { type Node, RESOURCES } from "../../kube/api/index.js";
import type { InformerFactory, InformerFactoryOptions } from "../../kube/client/index.js";
import { DelayedTask } from "../../lib/host/index.js";

const RETRY_MS = 5_000;
const CLEANUP_TIMEOUT_MS = 1_000;

interface ReportOptions extends InformerFactoryOptions {
  readonly informers: InformerFactory;
  readonly nodeName: string;
}

/**
 * Annotates the Node with this process's release and a random ID, for `trimast status` and `trimast restart`. To
 * restart a remote worker, that command copies the ID into another annotation, and this process then notifies its
 * parent service. `hasBuiltInRuntime` means that the release is already visible as the container runtime's version.
 */
export function startProcessAnnotations(
  { client, clock, log, informers, nodeName }: ReportOptions,
  hasBuiltInRuntime: boolean,
): { stop(): Promise<void> } {
  const processId = process.env[WORKER_VARIABLE] === undefined ? null : randomUUID();
  const desired = { [NODE_ANNOTATIONS.run]: processId, [NODE_ANNOTATIONS.release]: hasBuiltInRuntime ? null : VERSION };
  const nodes = informers.of<Node>(RESOURCES.nodes, { fieldSelector: `metadata.name=${nodeName}` });
  const patch = { method: "PATCH", path: `/api/v1/nodes/${nodeName}`, contentType: "application/merge-patch+json" } as const;
  const syncAnnotations = async (): Promise<boolean> => {
    const annotations = nodes.lister.get(nodeName)?.metadata.annotations ?? {};
    if (Object.entries(desired).some(([key, value]) => (annotations[key] ?? null) !== value))
      await client.json({ ...patch, body: { metadata: { annotations: desired } } });
    // Keep checking, because a restored backup brings back the annotations of an earlier run.
    return false;
  };
  const failed = ({ message }: Error): void => log.debug("cannot annotate the Node", { why: message });
  const task = new DelayedTask({ clock, failed, againMs: RETRY_MS, run: syncAnnotations });
  task.after(0);
  const restartIfRequested = ({ metadata }: Node): void => {
    if (metadata.annotations?.[NODE_ANNOTATIONS.restart] === processId) process.send?.("restart", undefined, undefined, () => {});
  };
  nodes.addHandlers({ add: restartIfRequested, update: (_before, node) => restartIfRequested(node) });
  return {
    stop: async () => {
      task.stop();
      // Remove the annotation, because an earlier release, which may start next, would leave it in place.
      const body = { metadata: { annotations: { [NODE_ANNOTATIONS.release]: null } } };
      if (!hasBuiltInRuntime) await client.json({ ...patch, body, signal: AbortSignal.timeout(CLEANUP_TIMEOUT_MS) }).catch(failed);
    },
  };
}
