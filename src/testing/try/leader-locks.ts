import { type Item, LEADER_ANNOTATION, type Snapshot } from "../../faults/search/index.ts";
import { type ClientEvent, LEASES } from "../../faults/table/index.ts";
import { RESOURCES } from "../../kube/api/index.ts";
import type { Testbed } from "./testbed.ts";

/**
 * Releases the Kubernetes leader election locks of a controller process that `trimast try` has killed, so that the next process does
 * not have to wait for them to expire. `events` holds the killed process's requests.
 */
export async function releaseLeaderLocks({ cluster, history }: Testbed, events: readonly ClientEvent[]): Promise<void> {
  for (const object of listWrittenObjects(events, history.currentState)) {
    const [namespace = "", name = ""] = object.name.split("/");
    if (object.resource === LEASES) {
      // client-go acquires a Lease immediately if it has no holder.
      await cluster.client.resource(RESOURCES.leases, namespace).patch(name, "merge", { spec: { holderIdentity: "" } });
    } else if (isAnnotationLock(object)) {
      const client = cluster.client.resource(object.resource === "configmaps" ? RESOURCES.configMaps : RESOURCES.endpoints, namespace);
      await client.patch(name, "merge", { metadata: { annotations: { [LEADER_ANNOTATION]: "{}" } } });
    }
  }
}

function listWrittenObjects(events: readonly ClientEvent[], clusterState: Snapshot): readonly Item[] {
  const ids = events.flatMap((event) =>
    event.kind === "write" && event.side === "api" ? event.changed.map(({ name }) => `${event.resource}/${name}`) : [],
  );
  return [...new Set(ids)].flatMap((id) => clusterState.get(id) ?? []);
}

/** Older clients keep the leader election record in an annotation of a ConfigMap or an Endpoints object. */
function isAnnotationLock({ resource, text }: Item): boolean {
  return (resource === "configmaps" || resource === "endpoints") && text.includes(`"${LEADER_ANNOTATION}"`);
}
