import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import {
  type Cluster,
  DEFAULT_PLUGINS,
  type PodInfo,
  podInfo,
  scoresOf,
  type WeightedPlugin,
} from "../../../../src/control-plane/scheduler/cycle/index.ts";
import type { KubeObject } from "../../../../src/kube/meta/index.ts";
import { clusterOf } from "./kit.ts";

/**
 * Pods and nodes with what each plugin of kube-scheduler 1.36 answered about them, one case a line: why it refuses a node, and its scores where
 * nodes differ. What a plugin is not mentioned for it accepts, and scores alike.
 */
interface Answer {
  readonly everywhere?: string;
  readonly refused?: Readonly<Record<string, string>>;
  readonly scores?: Readonly<Record<string, number>>;
}
interface Case {
  readonly pod: KubeObject;
  readonly nodes: readonly KubeObject[];
  readonly pods?: readonly (KubeObject & { readonly spec: { readonly nodeName: string } })[];
  readonly volumes?: readonly KubeObject[];
  readonly claims?: readonly KubeObject[];
  readonly services?: readonly object[];
  readonly answers: Readonly<Record<string, Answer>>;
}
const CASES = readFileSync(new URL("answers.jsonl", import.meta.url), "utf8")
  .trim()
  .split("\n")
  .map((line) => JSON.parse(line) as Case);
/** The cases ask real plugins, which need objects that these did not have. */
const NOT_ASKED = new Set(["NodeVolumeLimits", "VolumeBinding", "DynamicResources", "NodeDeclaredFeatures"]);

function clusterFor({ nodes, pods = [], volumes = [], claims = [], services = [] }: Case): Cluster {
  const byNode: Record<string, KubeObject[]> = {};
  for (const pod of pods) byNode[pod.spec.nodeName] = [...(byNode[pod.spec.nodeName] ?? []), pod];
  const isServed = ({ namespace, labels }: PodInfo): boolean => services.length > 0 && namespace === "default" && labels["app"] === "a";
  return clusterOf({
    nodes,
    pods: byNode,
    objects: {
      namespaceLabels: (name) => ({ team: name === "default" ? "x" : "y" }),
      claim: (namespace, name) => claims.find(({ metadata }) => metadata.name === name && metadata.namespace === namespace),
      volume: (name) => volumes.find(({ metadata }) => metadata.name === name),
      ownersSelector: (pod) => (isServed(pod) ? [{ key: "app", operator: "=", values: ["a"] }] : undefined),
    },
  });
}
function answerOf({ plugin }: WeightedPlugin, pod: PodInfo, cluster: Cluster): Answer {
  const stage = plugin.startFilter?.(pod, cluster);
  if (stage !== undefined && "reasons" in stage) return { everywhere: stage.reasons.join() };
  const refused = cluster.nodes.flatMap((node) => {
    if (stage?.nodes?.has(node.name) === false) return [[node.name, "not looked at"]];
    const rejection = stage?.filter(node);
    return rejection === undefined
      ? []
      : [[node.name, `${[...rejection.reasons].sort().join()}${rejection.canPreempt ? "; others may go" : ""}`]];
  });
  const [scored] = scoresOf(pod, cluster, cluster.nodes, [{ plugin, weight: 1 }]);
  const scores = scored?.scores ?? [];
  return {
    ...(refused.length === 0 ? {} : { refused: Object.fromEntries(refused) }),
    ...(new Set(scores).size < 2 ? {} : { scores: Object.fromEntries(cluster.nodes.map(({ name }, i) => [name, scores[i] ?? 0])) }),
  };
}

test.each(CASES.map((one, i) => ({ ...one, name: `${i + 1}: ${Object.keys(one.answers).join(", ")}` })))("$name", (one) => {
  const [cluster, pod] = [clusterFor(one), podInfo(one.pod)];
  const answers = DEFAULT_PLUGINS.filter(({ plugin }) => !NOT_ASKED.has(plugin.name)).map((weighted) => [
    weighted.plugin.name,
    answerOf(weighted, pod, cluster),
  ]);
  expect(Object.fromEntries(answers.filter(([, answer]) => Object.keys(answer as object).length > 0))).toEqual(one.answers);
});
