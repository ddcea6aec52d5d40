import { EXPOSITION_TYPE, encodeJson, type Family, familiesText, gauge } from "../../lib/base/index.ts";
import { processFamilies } from "../../lib/host/process/index.ts";
import { configurationOf } from "./configuration.ts";
import type { NodeContext } from "./pods/context.ts";
import type { NodePods } from "./pods/pods.ts";
import type { NodeDocument } from "./server/runtime.ts";
import {
  cadvisorFamilies,
  KernelDetails,
  type NodeLoad,
  resourceFamilies,
  scrapeErrorFamily,
  summaryOf,
  type UsageMeter,
} from "./usage/index.ts";

export interface DocumentSources {
  readonly context: NodeContext;
  readonly meter: UsageMeter;
  readonly pods: Pick<NodePods, "probeFamilies" | "volumeFamilies">;
  /** Metrics of other parts of this process. */
  readonly measured: () => readonly Family[];
  /** Where the node's endpoint listens. */
  readonly port: () => number;
}
const json = (value: unknown): NodeDocument => ({ type: "application/json", text: encodeJson(value) });
const metrics = (families: readonly Family[]): NodeDocument => ({ type: EXPOSITION_TYPE, text: familiesText(families) });

/** The pages about a node that are made on request. */
export function nodeDocuments(from: DocumentSources): (path: string) => Promise<NodeDocument> | undefined {
  const details = new KernelDetails((pod) => from.context.groups.pathOf(pod));
  return (path) => nodeDocument(from, details, path);
}
function nodeDocument(from: DocumentSources, details: KernelDetails, path: string): Promise<NodeDocument> | undefined {
  const { context, meter, pods, port } = from;
  switch (path) {
    case "stats/summary":
      return meter.read().then((load) => json(summaryOf(load, details)));
    case "metrics/resource":
      return meter.read().then(
        (load) => metrics(resourceFamilies(load)),
        (error: unknown) => {
          context.log.warn("cannot measure the usage of resources", { why: String(error) });
          return metrics([scrapeErrorFamily(true, context.clock.wallMs())]);
        },
      );
    case "metrics/cadvisor":
      return meter.read().then((load) => metrics(cadvisorFamilies(load, details)));
    case "metrics":
      return meter.read().then(async (load) => metrics([...kubeletFamilies(load, from), ...(await pods.volumeFamilies())]));
    case "metrics/probes":
      return Promise.resolve(metrics(pods.probeFamilies()));
    case "configz":
      return Promise.resolve(json({ kubeletconfig: configurationOf(context, port()) }));
    default:
      return undefined;
  }
}

function kubeletFamilies({ nodeName, pods }: NodeLoad, { context, measured }: DocumentSources): readonly Family[] {
  const running = pods.reduce((sum, { containers }) => sum + containers.length, 0);
  return [
    gauge("kubelet_node_name", "The node's name.", [[{ node: nodeName }, 1]]),
    gauge("kubelet_running_pods", "Pods that have a container that runs.", [[{}, pods.filter((p) => p.containers.length > 0).length]]),
    gauge("kubelet_running_containers", "Containers by their state.", [[{ container_state: "running" }, running]]),
    ...processFamilies(context.clock.wallMs()),
    ...context.metrics.families(),
    ...measured(),
  ];
}
