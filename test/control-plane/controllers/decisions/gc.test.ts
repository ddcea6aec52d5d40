import { type Node, OwnerGraph } from "../../../../src/control-plane/controllers/gc/graph.ts";
import { OwnerKinds } from "../../../../src/control-plane/controllers/gc/kinds.ts";
import { type OwnerState, plan } from "../../../../src/control-plane/controllers/gc/plan.ts";
import type { Discovered } from "../../../../src/control-plane/controllers/shared/discovery.ts";
import type { ApiObject } from "../../../../src/kube/client/index.ts";
import type { OwnerReference } from "../../../../src/kube/meta/index.ts";
import { stored } from "../../../kit/stored.ts";
import { decisions, words } from "./table.ts";

const served = (group: string, kind: string, resource: string, servedVersions: readonly string[], namespaced = true): Discovered => ({
  ...{ group, kind, resource, namespaced, servedVersions },
  version: servedVersions[0] ?? "",
  verbs: new Set(),
});
const SECRETS = served("", "Secret", "secrets", ["v1"]);
const BUILT_IN = [SECRETS, served("", "Node", "nodes", ["v1"], false)];
const TREES = served("garden.dev", "Tree", "trees", ["v2", "v1"]);
const node = (name: string, more: Partial<Node> = {}): Node => ({
  ...{ resource: SECRETS, namespace: "ns", name, uid: name, owners: [], isDeleting: false, finalizers: [] },
  ...more,
});
const ref = (more: Partial<OwnerReference> = {}): OwnerReference => ({
  apiVersion: "v1",
  kind: "Secret",
  name: "owner",
  uid: "owner",
  ...more,
});
const TREE = { apiVersion: "garden.dev/v2", kind: "Tree" };

interface Reference extends Partial<OwnerReference> {
  /** The dependent's namespace. */
  readonly from?: string;
  /** A watch has reported the deletion of the owner, which was of this resource. */
  readonly deleted?: Discovered;
  /** The custom resources that the second discovery finds. The first always finds `TREES`. */
  readonly later?: readonly Discovered[];
}
function lookUp({ from = "ns", deleted, later = [TREES], ...reference }: Reference): string {
  const [kinds, graph] = [new OwnerKinds(), new OwnerGraph()];
  for (const custom of [[TREES], later]) kinds.setServedResources([...BUILT_IN, ...custom]);
  if (deleted !== undefined) graph.setAbsent(node("owner", { resource: deleted }));
  const found = kinds.lookUp(graph, node("dependent", { namespace: from }), ref(reference));
  return found.kind === "ask" ? `ask ${found.resource.resource} in ${found.namespace || "the cluster"}` : found.kind;
}
decisions("garbage collector: an owner reference", lookUp, [
  ["isDangling", "its kind is namespaced", {}, "ask secrets in ns"],
  ["isDangling", "its kind is cluster-scoped", { kind: "Node" }, "ask nodes in the cluster"],
  ["isDangling", "a cluster-scoped object names a namespaced kind", { from: "" }, "invalid"],
  ["isDangling", "the owner was seen to go", { deleted: SECRETS }, "absent"],
  ["isDangling", "the owner was seen to go in another namespace", { deleted: SECRETS, from: "far" }, "ask secrets in far"],
  ["isDangling", "the owner was seen to go, and its CRD too", { ...TREE, deleted: TREES, later: [] }, "absent"],
  ["apiResource", "its kind is no longer served", { ...TREE, later: [] }, "unmapped"],
  ["apiResource", "its kind was never served", { kind: "Rose" }, "unmapped"],
  ["apiResource", "its kind is of another group", { kind: "Tree" }, "unmapped"],
  ["apiResource", "its version is served, but not preferred", { ...TREE, apiVersion: "garden.dev/v1" }, "ask trees in ns"],
  ["apiResource", "its version is not served", { ...TREE, apiVersion: "garden.dev/v3" }, "unmapped"],
  ["apiResource", "its version is not served, and the owner was seen to go", { apiVersion: "v1beta1", deleted: SECRETS }, "unmapped"],
  ["apiResource", "its version is no longer served", { ...TREE, later: [served("garden.dev", "Tree", "trees", ["v3"])] }, "unmapped"],
  ["NewDiscoveryRESTMapper", "its kind is in lower case", { kind: "secret" }, "ask secrets in ns"],
  ["NewDiscoveryRESTMapper", "its kind is in lower case, and the owner was seen to go", { kind: "secret", deleted: SECRETS }, "absent"],
  ["NewDiscoveryRESTMapper", "its kind is in upper case", { kind: "SECRET", deleted: SECRETS }, "unmapped"],
  ["NewDiscoveryRESTMapper", "its kind is the resource's name", { kind: "secrets", deleted: SECRETS }, "unmapped"],
  [
    "NewDiscoveryRESTMapper",
    "its kind exists, and is also the lower case of another",
    { ...TREE, kind: "tree", later: [served("garden.dev", "tree", "saplings", ["v2"]), TREES] },
    "ask saplings in ns",
  ],
]);

/** Adds the objects to the graph in order, and describes the actions that the last one triggers. */
function observe(nodes: readonly Node[]): string {
  const graph = new OwnerGraph();
  const { look = [], elsewhere = [] } = nodes.map((one) => graph.set(one)).at(-1) ?? {};
  return words(look.length > 0 && `check ${look.join(" ")}`, elsewhere.length > 0 && "OwnerRefInvalidNamespace");
}
const child = (reference: Partial<OwnerReference> = {}): Node => node("child", { owners: [ref(reference)] });
const [OWNER, FAR] = [node("owner"), node("owner", { namespace: "far" })];
const deleting = (finalizer: string): Node => node("owner", { isDeleting: true, finalizers: [finalizer] });
decisions("garbage collector: a watch event", observe, [
  ["addDependentToOwners", "the owner is known", [OWNER, child()], "nothing"],
  ["addDependentToOwners", "the owner is unknown", [child()], "check child"],
  ["addDependentToOwners", "the owner is in another namespace", [FAR, child()], "check child; OwnerRefInvalidNamespace"],
  ["addDependentToOwners", "the owner has another name", [OWNER, child({ name: "other" })], "check child"],
  ["addDependentToOwners", "the owner has another kind", [OWNER, child({ kind: "Node" })], "check child"],
  ["processGraphChanges", "the owner appears in another namespace", [child(), FAR], "check child; OwnerRefInvalidNamespace"],
  ["processGraphChanges", "the owner appears with another name", [child({ name: "other" }), OWNER], "check child"],
  [
    "processTransitions",
    "an owner begins to wait for its dependents",
    [OWNER, child(), deleting("foregroundDeletion")],
    "check owner child",
  ],
  ["processTransitions", "an owner begins to orphan its dependents", [OWNER, child(), deleting("orphan")], "check owner"],
  ["addUnblockedOwnersToDeleteQueue", "a dependent stops blocking", [OWNER, child({ blockOwnerDeletion: true }), child()], "check owner"],
]);

interface Dependent {
  readonly owners: readonly OwnerState[];
  readonly finalizers?: readonly string[];
  readonly dependents?: "plain" | "waiting";
}
function collect({ owners, finalizers = [], dependents }: Dependent): string {
  const action = plan({
    object: stored<ApiObject>({ metadata: { name: "dependent", finalizers: [...finalizers] } }),
    owners: owners.map((state) => ({ state, reference: ref({ name: state, blockOwnerDeletion: true }) })),
    hasDependents: dependents !== undefined,
    dependentWaits: dependents === "waiting",
  });
  return words(
    action.kind === "setOwners" && `keep the reference to ${action.owners.map(({ name }) => name).join(" ")}`,
    action.kind === "delete" && action.unblock !== undefined && "unblock",
    action.kind === "delete" && `delete ${action.policy}`,
  );
}
decisions("garbage collector: a dependent", collect, [
  ["attemptToDeleteItem", "it has no owner", { owners: [] }, "nothing"],
  ["attemptToDeleteItem", "its owner exists", { owners: ["solid"] }, "nothing"],
  ["attemptToDeleteItem", "one of its owners remains", { owners: ["dangling", "solid", "waiting"] }, "keep the reference to solid"],
  ["attemptToDeleteItem", "its owner is gone", { owners: ["dangling"], dependents: "plain" }, "delete Background"],
  ["attemptToDeleteItem", "it has the orphan finalizer", { owners: ["dangling"], finalizers: ["orphan"] }, "delete Orphan"],
  [
    "attemptToDeleteItem",
    "it has the foreground finalizer",
    { owners: ["dangling"], finalizers: ["foregroundDeletion"] },
    "delete Foreground",
  ],
  ["attemptToDeleteItem", "its owner waits for it", { owners: ["waiting"] }, "delete Background"],
  ["attemptToDeleteItem", "its owner waits, and it has dependents", { owners: ["waiting"], dependents: "plain" }, "delete Foreground"],
  [
    "attemptToDeleteItem",
    "its owner and a dependent both wait",
    { owners: ["waiting"], dependents: "waiting" },
    "unblock; delete Foreground",
  ],
]);
