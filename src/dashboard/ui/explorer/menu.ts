import type { Kind } from "../parts/kinds.ts";

/** What people look for first, in the order in which they do. Kinds that are in no row follow by their group. */
const SECTIONS: readonly (readonly [string, readonly string[]])[] = [
  [
    "Workloads",
    ["pods", "deployments.apps", "statefulsets.apps", "daemonsets.apps", "jobs.batch", "cronjobs.batch", "replicasets.apps"].concat(
      "horizontalpodautoscalers.autoscaling",
      "poddisruptionbudgets.policy",
    ),
  ],
  ["Network", ["services", "ingresses.networking.k8s.io", "endpointslices.discovery.k8s.io", "networkpolicies.networking.k8s.io"]],
  ["Settings", ["configmaps", "secrets", "resourcequotas", "limitranges"]],
  ["Storage", ["persistentvolumeclaims", "persistentvolumes", "storageclasses.storage.k8s.io"]],
  ["Cluster", ["nodes", "namespaces", "events", "customresourcedefinitions.apiextensions.k8s.io"]],
  [
    "Access",
    ["serviceaccounts", "roles", "rolebindings", "clusterroles", "clusterrolebindings"].map((name) =>
      name === "serviceaccounts" ? name : `${name}.rbac.authorization.k8s.io`,
    ),
  ],
];
/** The same objects as those of another row. */
const TWICE = new Set(["events.events.k8s.io"]);

export interface Section {
  readonly title: string;
  readonly kinds: readonly Kind[];
}

export function menuOf(kinds: readonly Kind[]): readonly Section[] {
  const byId = new Map(kinds.map((kind) => [kind.id, kind]));
  const first = SECTIONS.map(([title, ids]) => ({ title, kinds: ids.flatMap((id) => byId.get(id) ?? []) }));
  const placed = new Set([...first.flatMap((section) => section.kinds.map(({ id }) => id)), ...TWICE]);
  const rest = kinds.filter(({ id }) => !placed.has(id)).sort((a, b) => (a.kind < b.kind ? -1 : 1));
  const custom = { title: "Custom", kinds: rest.filter(isCustom) };
  const more = { title: "More", kinds: rest.filter((kind) => !isCustom(kind)) };
  return [first[0] as Section, custom, ...first.slice(1), more].filter((section) => section.kinds.length > 0);
}
/** Kubernetes' own groups have no dot, or its domain. */
export const isCustom = ({ group }: Kind): boolean => group.includes(".") && !/(^|\.)k8s\.io$/.test(group);

/** HorizontalPodAutoscaler: Horizontal pod autoscalers. */
export function titleOf({ kind, plural }: Kind): string {
  const words = kind.replace(/(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, " ");
  const ending = plural.startsWith(kind.toLowerCase()) ? plural.slice(kind.length) : undefined;
  const many = ending !== undefined ? words + ending : words.replace(/y$/, "ie") + (words.endsWith("s") ? "es" : "s");
  return many
    .split(" ")
    .map((word, i) => (i === 0 || /^[A-Z]{2}/.test(word) ? word : word.toLowerCase()))
    .join(" ");
}
