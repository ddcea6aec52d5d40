import {
  amountsOf,
  type Json,
  type JsonObject,
  type KubeObject,
  parseJson,
  signOf,
  withoutReason,
  ZERO_QUANTITY,
} from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { containersOf, listOf, podSpec } from "../pods.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../types.ts";
import { areAllowed, mergeTolerations, type Toleration } from "./tolerations.ts";

/** Of namespaces without annotations of their own. */
export interface TolerationSettings {
  readonly default: readonly Toleration[];
  readonly whitelist: readonly Toleration[];
}
const PREFIX = "scheduler.alpha.kubernetes.io/";
const MEMORY_PRESSURE = { key: "node.kubernetes.io/memory-pressure", operator: "Exists", effect: "NoSchedule" };

/** Gives pods the tolerations of their namespace, and refuses those that it does not allow. */
export function podTolerations(reader: AdmissionReader, settings: TolerationSettings): AdmissionPlugin {
  const said = async (request: AdmissionRequest, name: string): Promise<readonly Toleration[] | undefined> => {
    const namespace = await reader.get("", "namespaces", "", request.namespace);
    const text = namespace?.metadata.annotations?.[`${PREFIX}${name}`];
    return text === undefined ? undefined : readTolerations(request, text);
  };
  const check = async (request: AdmissionRequest): Promise<void> => {
    const tolerations = listOf(podSpec(request.object as KubeObject), "tolerations");
    if (tolerations.length === 0) return;
    const own = await said(request, "tolerationsWhitelist");
    if (areAllowed(tolerations, own ?? settings.whitelist)) return;
    const whose = own === undefined ? "cluster" : "namespace";
    throw withoutReason(`pod tolerations (possibly merged with namespace default tolerations) conflict with its ${whose} whitelist`);
  };
  return {
    name: "PodTolerationRestriction",
    concerns: matchResources(["/pods"], { operations: ["CREATE", "UPDATE"] }),
    admit: async (request) => {
      const spec = podSpec(request.object as KubeObject);
      const usual = request.operation === "CREATE" ? ((await said(request, "defaultTolerations")) ?? settings.default) : [];
      const added = isBestEffort(spec) ? usual : [...usual, MEMORY_PRESSURE];
      if (added.length > 0) spec["tolerations"] = [...mergeTolerations(listOf(spec, "tolerations"), added)];
      await check(request);
    },
    validate: check,
  };
}

/** Whether no container asks for processor or memory. */
function isBestEffort(spec: JsonObject): boolean {
  const holders = [spec, ...containersOf(spec)].map((holder) => (holder["resources"] ?? {}) as JsonObject);
  return holders.every((resources) =>
    [resources["requests"], resources["limits"]].every((list) => {
      const amounts = amountsOf(list);
      return ["cpu", "memory"].every((name) => signOf(amounts.get(name) ?? ZERO_QUANTITY) === 0);
    }),
  );
}
function readTolerations(request: AdmissionRequest, text: string): readonly Toleration[] {
  if (text === "") return [];
  let value: Json;
  try {
    value = parseJson(text) as Json;
  } catch (error) {
    throw withoutReason(`the tolerations of namespace ${request.namespace} cannot be read: ${(error as Error).message}`);
  }
  return Array.isArray(value) ? (value as Toleration[]) : [];
}
