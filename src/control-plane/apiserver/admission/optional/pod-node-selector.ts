import { type KubeObject, labelValueErrors, qualifiedNameErrors, type StatusError, withoutReason } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { podSpec } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../types.ts";

export type Labels = Readonly<Record<string, string>>;
export interface NodeSelectorSettings {
  /** Of namespaces without an annotation of their own. */
  readonly usual: Labels;
  /** All that pods of a namespace may select by. Absent or empty: anything. */
  readonly allowed: ReadonlyMap<string, Labels>;
}
const ANNOTATION = "scheduler.alpha.kubernetes.io/node-selector";

/** "disk=ssd,zone=a"; undefined: it is none. */
export function readLabels(text: string): Labels | undefined {
  if (text === "") return {};
  const pairs = text.split(",").map((pair) => pair.split("=").map((part) => part.trim()));
  const isRight = pairs.every(
    ([key = "", value = "", ...more]) => more.length === 0 && qualifiedNameErrors(key).length === 0 && labelValueErrors(value).length === 0,
  );
  return isRight && pairs.every((pair) => pair.length === 2) ? Object.fromEntries(pairs) : undefined;
}

/** Pods of a namespace run on the nodes that it selects. */
export function podNodeSelector(reader: AdmissionReader, { usual, allowed }: NodeSelectorSettings): AdmissionPlugin {
  const selectorOf = async (request: AdmissionRequest): Promise<Labels> => {
    const namespace = await reader.get("", "namespaces", "", request.namespace);
    const text = namespace?.metadata.annotations?.[ANNOTATION];
    const own = text === undefined ? usual : readLabels(text);
    if (own === undefined) throw withoutReason(`the namespace's annotation ${ANNOTATION} is no list of labels: ${text}`);
    return own;
  };
  const check = async (request: AdmissionRequest): Promise<Labels> => {
    const own = await selectorOf(request);
    const ofPod = selectorIn(request);
    if (Object.entries(ofPod).some(([key, value]) => own[key] !== undefined && own[key] !== value))
      throw conflict(request, "selector conflicts with its namespace node label selector");
    return { ...own, ...ofPod };
  };
  const checkAllowed = (request: AdmissionRequest): void => {
    const all = Object.entries(allowed.get(request.namespace) ?? {});
    const isAllowed = ([key, value]: readonly [string, string]): boolean => all.some(([k, v]) => k === key && v === value);
    if (all.length > 0 && !Object.entries(selectorIn(request)).every(isAllowed))
      throw conflict(request, "selector labels conflict with its namespace whitelist");
  };
  return {
    name: "PodNodeSelector",
    concerns: matchResources(["/pods"]),
    admit: async (request) => {
      const merged = await check(request);
      if (Object.keys(merged).length > 0) podSpec(request.object as KubeObject)["nodeSelector"] = merged;
      checkAllowed(request);
    },
    validate: async (request) => {
      await check(request);
      checkAllowed(request);
    },
  };
}
const selectorIn = ({ object }: AdmissionRequest): Labels => (podSpec(object as KubeObject)["nodeSelector"] ?? {}) as Labels;
const conflict = (request: AdmissionRequest, why: string): StatusError => refuse(request, `pod node label ${why}`);
