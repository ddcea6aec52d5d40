import { type Node, type Pod, RESOURCES } from "../../../kube/api/index.ts";
import { isNotFound, timeText } from "../../../kube/client/index.ts";
import type { ControllerContext, ControllerDefinition, RunningController } from "../framework/types.ts";
import { indexNodes } from "../shared/indexes.ts";
import { isBeingDeleted, isOver } from "../shared/pods.ts";
import { type Garbage, plan } from "./plan.ts";

/** How often pods are looked through, and how long a node must be missing. Source: the pod garbage collector. */
const PERIOD_MS = 20_000;
const QUARANTINE_MS = 40_000;
/** Source: --terminated-pod-gc-threshold. */
const TERMINATED_MAX = 12_500;
const ALL = "pods";
/** An index, and its one value: pods that have ended or are being deleted. */
const ENDING = "ending";

/** Deletes leftover pods: those of deleted nodes, terminating ones that were never scheduled, and excess finished ones. */
export const podGcRow: ControllerDefinition = {
  name: "podgc",
  account: "pod-garbage-collector",
  workers: 1,
  reads: [RESOURCES.pods, RESOURCES.nodes],
  create,
};

function create({ informers, client, clock, options, log }: ControllerContext): RunningController {
  const pods = informers.of<Pod>(RESOURCES.pods);
  const nodes = informers.of<Node>(RESOURCES.nodes);
  indexNodes(pods);
  pods.addIndex(ENDING, (pod) => (isOver(pod) || isBeingDeleted(pod) ? [ENDING] : []));
  const missingSinceMs = new Map<string, number>();
  const exists = (name: string): Promise<boolean> =>
    client
      .resource<Node>(RESOURCES.nodes)
      .get(name)
      .then(
        () => true,
        (error: unknown) => {
          if (isNotFound(error)) return false;
          throw error;
        },
      );

  return {
    watches: [],
    begin: (enqueue) => enqueue(ALL),
    reconcile: async () => {
      const gone = await goneNodes();
      // Other pods are no garbage, and to look through 150,000 of them held the API up for 0.4 s.
      const candidates = new Set([...pods.lister.by(ENDING, ENDING), ...[...gone].flatMap((name) => pods.lister.by("node", name))]);
      const facts = {
        nodes: new Map(nodes.lister.list().map((n) => [n.metadata.name, n])),
        gone,
        terminatedMax: options.terminatedPodsMax ?? TERMINATED_MAX,
      };
      for (const garbage of plan([...candidates], facts))
        await remove(garbage).catch((error: Error) =>
          log.warn("cannot remove a pod", { pod: garbage.pod.metadata.name, why: error.message }),
        );
      return PERIOD_MS;
    },
  };

  /** Nodes that are missing for a while, and on the server too, because the cache may be outdated. */
  async function goneNodes(): Promise<ReadonlySet<string>> {
    const now = clock.monotonicMs();
    const named = new Set(pods.lister.valuesOf("node"));
    for (const name of [...missingSinceMs.keys()]) if (!named.has(name) || nodes.lister.get(name)) missingSinceMs.delete(name);
    const gone = new Set<string>();
    for (const name of named) {
      if (nodes.lister.get(name)) continue;
      const since = missingSinceMs.get(name) ?? now;
      missingSinceMs.set(name, since);
      if (now - since >= QUARANTINE_MS && !(await exists(name))) gone.add(name);
    }
    return gone;
  }
  async function remove(garbage: Garbage): Promise<void> {
    const { name, namespace = "", uid, generation } = garbage.pod.metadata;
    const of = client.resource<Pod>(RESOURCES.pods, namespace);
    try {
      if (garbage.kind !== "terminated" && !isOver(garbage.pod)) {
        const condition = {
          type: "DisruptionTarget",
          status: "True",
          reason: "DeletionByPodGC",
          message: garbage.message,
          lastTransitionTime: timeText(clock.wallMs()),
          observedGeneration: generation,
        };
        const status = { phase: "Failed", ...(garbage.message === "" ? {} : { conditions: [condition] }) };
        await of.patch(name, "strategic", { metadata: { uid }, status }, { subresource: "status" });
      }
      await of.delete(name, { gracePeriodSeconds: 0, preconditions: { uid } });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
}
