import type { FlowSchema, PriorityLevelConfiguration } from "../../../kube/api/index.ts";

const unstored = <K extends string>(kind: K, name: string) => ({
  apiVersion: "flowcontrol.apiserver.k8s.io/v1",
  kind,
  metadata: { name, uid: "", resourceVersion: "", creationTimestamp: "" },
});
const everything = (...groups: readonly string[]) => [
  {
    subjects: groups.map((name) => ({ kind: "Group", group: { name } })),
    resourceRules: [{ verbs: ["*"], apiGroups: ["*"], resources: ["*"], namespaces: ["*"], clusterScope: true }],
    nonResourceRules: [{ verbs: ["*"], nonResourceURLs: ["*"] }],
  },
];
/** In use where the cluster does not have them, as before its objects are read. Source: Kubernetes' mandatory objects. */
export const MANDATORY_LEVELS: readonly PriorityLevelConfiguration[] = [
  {
    ...unstored("PriorityLevelConfiguration", "exempt"),
    spec: { type: "Exempt", exempt: { nominalConcurrencyShares: 0, lendablePercent: 0 } },
    status: {},
  },
  {
    ...unstored("PriorityLevelConfiguration", "catch-all"),
    spec: { type: "Limited", limited: { nominalConcurrencyShares: 5, lendablePercent: 0, limitResponse: { type: "Reject" } } },
    status: {},
  },
];
export const MANDATORY_SCHEMAS: readonly FlowSchema[] = [
  {
    ...unstored("FlowSchema", "exempt"),
    spec: { matchingPrecedence: 1, priorityLevelConfiguration: { name: "exempt" }, rules: everything("system:masters") },
    status: {},
  },
  {
    ...unstored("FlowSchema", "catch-all"),
    spec: {
      matchingPrecedence: 10_000,
      priorityLevelConfiguration: { name: "catch-all" },
      distinguisherMethod: { type: "ByUser" },
      rules: everything("system:unauthenticated", "system:authenticated"),
    },
    status: {},
  },
];
