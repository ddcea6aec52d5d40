import { lookupTable } from "../../../lib/base/index.ts";
import type { Question } from "../access/types.ts";

const VERBS = lookupTable({ POST: "create", GET: "get", PUT: "update", PATCH: "patch", DELETE: "delete" });
/** By the first segment of a path; a right to any of them is enough. Source: the kubelet's request attributes. */
const SUBRESOURCES = lookupTable<readonly string[]>({
  stats: ["stats"],
  metrics: ["metrics"],
  logs: ["log"],
  checkpoint: ["checkpoint"],
  statusz: ["statusz"],
  flagz: ["configz"],
  pods: ["pods", "proxy"],
  runningpods: ["pods", "proxy"],
  healthz: ["healthz", "proxy"],
  configz: ["configz", "proxy"],
});
const OTHERS: readonly string[] = ["proxy"];

/** The permissions for a request to a node, of which one is enough. `node` "": all nodes. */
export function nodeQuestions(
  method: string,
  parts: readonly string[],
  node: string,
): readonly (Question & { readonly subresource: string })[] {
  const subresources = SUBRESOURCES[parts[0] ?? ""] ?? OTHERS;
  const common = { verb: VERBS[method] ?? "", group: "", version: "v1", resource: "nodes", namespace: "", name: node };
  return subresources.map((subresource) => ({ ...common, subresource }));
}
