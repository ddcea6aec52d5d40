import type { Node, Pod } from "../../../kube/api/index.ts";
import type { ApiObject } from "../../../kube/client/index.ts";
import { type LabelSelector, matchesLabels, parseLabelSelector } from "../../../kube/meta/index.ts";
import type { Question } from "../access/types.ts";
import { type MeasuredNode, measuredPods } from "./kubelets.ts";
import { WINDOW } from "./limits.ts";
import { nodeUsage, type PodUsage, usageOf, usageTexts } from "./usage.ts";

export interface MetricsFacts {
  /** Hollow nodes, of whatever process. */
  nodes(): readonly ApiObject[];
  /** Pods of all nodes in this process. */
  pods(): readonly Pod[];
  /** Nodes that run containers. */
  readonly measured: readonly MeasuredNode[];
  /** RFC 3339. */
  now(): string;
}
export interface Document {
  readonly code: number;
  readonly body: unknown;
}

export const METRICS_GROUP = "metrics.k8s.io";
/** Both versions have the same fields. */
const VERSIONS = ["v1", "v1beta1"];
const VERBS = ["get", "list"];
const RESOURCES = [
  { name: "nodes", singularName: "", namespaced: false, kind: "NodeMetrics", verbs: VERBS },
  { name: "pods", singularName: "", namespaced: true, kind: "PodMetrics", verbs: VERBS },
];

export const METRICS_API = { group: METRICS_GROUP, resources: RESOURCES };

/** Splits a path below a version of metrics.k8s.io, and returns undefined for others. Authorization uses the same segments. */
function parsePath(path: string): { readonly version: string; readonly segments: readonly string[] } | undefined {
  const [start, root, group, version = "", ...segments] = (path.endsWith("/") ? path.slice(0, -1) : path).split("/");
  return start === "" && root === "apis" && group === METRICS_GROUP && VERSIONS.includes(version) ? { version, segments } : undefined;
}

/** What a request means to the API's authorizers. */
export function parseMetricsRequest(method: string, url: string): Question {
  const [path = "", query = ""] = url.split("?");
  const read = method === "GET" || method === "HEAD";
  const { version = "", segments = [] } = parsePath(path) ?? {};
  if (segments.length === 0) return { verb: method.toLowerCase(), path };
  const isNamespaced = segments[0] === "namespaces" && segments.length > 2;
  const [resource = "", name = "", subresource = ""] = isNamespaced ? segments.slice(2) : segments;
  const watches = new URLSearchParams(query).has("watch");
  const verb = !read ? method.toLowerCase() : name !== "" ? "get" : watches ? "watch" : "list";
  const namespace = isNamespaced ? (segments[1] ?? "") : "";
  return { verb, group: METRICS_GROUP, version, resource, subresource, namespace, name };
}

/** Whether the answer needs nodes and pods. Masters also send requests that only check whether the server is available. */
export const isUsageRequest = (url: string): boolean => (parsePath(url.split("?")[0] ?? "")?.segments.length ?? 0) > 0;

/** What is answered to a path and query of metrics.k8s.io. */
export function buildMetricsResponse(url: string, facts: MetricsFacts): Document {
  const [path = "", query = ""] = url.split("?");
  const asked = new URLSearchParams(query);
  const { version = "", segments: parts = ["?"] } = parsePath(path) ?? {};
  const apiVersion = `${METRICS_GROUP}/${version}`;
  if (parts.length === 0)
    return { code: 200, body: { kind: "APIResourceList", apiVersion: "v1", groupVersion: apiVersion, resources: RESOURCES } };
  try {
    const chosen = { ...selection(asked), apiVersion };
    if (parts[0] === "nodes") return nodes(parts[1], chosen, facts);
    if (parts[0] === "namespaces" && parts[2] === "pods") return pods(parts[1], parts[3], chosen, facts);
    if (parts[0] === "pods" && parts.length === 1) return pods(undefined, undefined, chosen, facts);
  } catch (error) {
    return refusal(400, "BadRequest", (error as Error).message);
  }
  return refusal(404, "NotFound", "the server could not find the requested resource");
}
export const refusal = (code: number, reason: string, message: string): Document => ({
  code,
  body: { kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, reason, code },
});
const missing = (resource: string, name: string): Document =>
  refusal(404, "NotFound", `${resource}.${METRICS_GROUP} ${JSON.stringify(name)} not found`);

interface Query {
  readonly apiVersion: string;
  readonly labels: LabelSelector;
  readonly fields: ReadonlyMap<string, string>;
}
function selection(query: URLSearchParams): Omit<Query, "apiVersion"> {
  const fields = (query.get("fieldSelector") ?? "").split(",").filter((f) => f.includes("="));
  const pairs = fields.map((f): [string, string] => [f.slice(0, f.indexOf("=")), f.slice(f.lastIndexOf("=") + 1)]);
  return { labels: parseLabelSelector(query.get("labelSelector") ?? ""), fields: new Map(pairs) };
}
function isChosen({ metadata }: ApiObject, { labels, fields }: Query): boolean {
  const name = fields.get("metadata.name") ?? metadata.name;
  const namespace = fields.get("metadata.namespace") ?? metadata.namespace;
  return name === metadata.name && namespace === metadata.namespace && matchesLabels(labels, metadata.labels);
}
const metaOf = ({ metadata: { name, namespace, labels, creationTimestamp } }: ApiObject) => ({
  name,
  ...(namespace === undefined ? {} : { namespace }),
  creationTimestamp,
  ...(labels === undefined ? {} : { labels }),
});
const listOf = (kind: string, { apiVersion }: Query, items: readonly unknown[]): Document => ({
  code: 200,
  body: { kind, apiVersion, metadata: {}, items },
});

interface Timed {
  readonly time: string;
}
/** Nothing can be measured on a node that has stopped reporting. */
const listReporting = (facts: MetricsFacts): readonly ApiObject[] =>
  facts.nodes().filter((node) => !(node as Node).status?.conditions?.some(({ type, status }) => type === "Ready" && status === "Unknown"));

function usages(facts: MetricsFacts): readonly (PodUsage & Timed)[] {
  const names = new Set(listReporting(facts).map((n) => n.metadata.name));
  const declared = usageOf(facts.pods().filter((pod) => names.has(pod.spec.nodeName ?? "")));
  return [
    ...declared.map((usage) => ({ ...usage, time: facts.now() })),
    ...facts.measured.flatMap((node) => measuredPods(node, facts.pods()).map((usage) => ({ ...usage, time: node.time }))),
  ];
}
function nodeUsages(facts: MetricsFacts): readonly (Pick<MeasuredNode, "node" | "usage"> & Timed)[] {
  const all = usages(facts);
  const hollow = listReporting(facts).map((node) => ({ node, usage: nodeUsage(node.metadata.name, all), time: facts.now() }));
  return [...hollow, ...facts.measured];
}
function pods(namespace: string | undefined, name: string | undefined, chosen: Query, facts: MetricsFacts): Document {
  const inside = usages(facts).filter(({ pod }) => namespace === undefined || pod.metadata.namespace === namespace);
  const entry = ({ pod, containers, time }: PodUsage & Timed) => ({
    kind: "PodMetrics",
    apiVersion: chosen.apiVersion,
    metadata: metaOf(pod),
    timestamp: time,
    window: WINDOW,
    containers: containers.map((c) => ({ name: c.name, usage: usageTexts(c) })),
  });
  if (name === undefined) return listOf("PodMetricsList", chosen, inside.filter(({ pod }) => isChosen(pod, chosen)).map(entry));
  const found = inside.find(({ pod }) => pod.metadata.name === name);
  return found === undefined ? missing("pods", `${namespace ?? ""}/${name}`) : { code: 200, body: entry(found) };
}
function nodes(name: string | undefined, chosen: Query, facts: MetricsFacts): Document {
  const all = nodeUsages(facts);
  const entry = ({ node, usage, time }: (typeof all)[number]) => ({
    kind: "NodeMetrics",
    apiVersion: chosen.apiVersion,
    metadata: metaOf(node),
    timestamp: time,
    window: WINDOW,
    usage: usageTexts(usage),
  });
  if (name === undefined) return listOf("NodeMetricsList", chosen, all.filter(({ node }) => isChosen(node, chosen)).map(entry));
  const found = all.find(({ node }) => node.metadata.name === name);
  return found === undefined ? missing("nodes", name) : { code: 200, body: entry(found) };
}
