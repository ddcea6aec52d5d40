import { RESOURCES, type ReplicaSet, type ReplicationController } from "../../../kube/api/index.ts";
import type { ControllerDefinition } from "../framework/types.ts";
import { SetController } from "../replicaset/reconcile.ts";

const VIEWS = new WeakMap<ReplicationController, ReplicaSet>();
/** A replication controller as a replica set; one view an object, so that its selector is parsed once. */
function asReplicaSet(rc: ReplicationController): ReplicaSet {
  const known = VIEWS.get(rc);
  if (known !== undefined) return known;
  const { replicas = 1, selector = {}, template = { spec: { containers: [] } }, ...rest } = rc.spec;
  const view = { ...rc, spec: { ...rest, replicas, selector: { matchLabels: selector }, template } } as ReplicaSet;
  VIEWS.set(rc, view);
  return view;
}

export const replicationControllerRow: ControllerDefinition = {
  name: "replicationcontroller",
  account: "replication-controller",
  workers: 5,
  reads: [RESOURCES.replicationControllers, RESOURCES.pods],
  create: (context) =>
    new SetController<ReplicationController>(context, {
      resource: RESOURCES.replicationControllers,
      countsTerminating: false,
      view: asReplicaSet,
    }),
};
