import { internalError, type JsonObject, type KubeObject, StatusError, secondsText } from "../../../kube/meta/index.ts";
import type { Exchange } from "../verbs/index.ts";

/** What binding and eviction share: writes of pods that are part of another request. */

export const SUCCESS = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Success", code: 201 } as const;
/** Changes that are part of a request were admitted together with it. */
export const admitted = (): void => {};

/** Kubernetes returns some errors as plain text, without a reason. */
export const unnamed = (message: string): StatusError =>
  new StatusError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code: 500 });

/** The same request for the pod itself: a write to a part of it, whose changes the main resource's strategy does not revert. */
export function podsOf(x: Exchange, name: string): Exchange {
  const row = x.api.table.row("", "pods");
  const version = row?.versions[0];
  if (!row || !version) throw internalError("pods are not served");
  return {
    ...x,
    found: { row, version },
    info: { ...x.info, name },
    part: { kind: "part", name: "binding", verbs: ["update"], strategy: { keepsGeneration: true } },
  };
}

/** The pod's conditions with this one in its place. Its time changes with its status only. */
export function withPodCondition(pod: KubeObject, condition: JsonObject, nowMs: number): readonly JsonObject[] {
  const status = pod["status"] as JsonObject | undefined;
  const conditions = (status?.["conditions"] ?? []) as readonly JsonObject[];
  const existing = conditions.find(({ type }) => type === condition["type"]);
  const isSame = existing?.["status"] === condition["status"];
  const lastTransitionTime = (isSame ? existing?.["lastTransitionTime"] : undefined) ?? secondsText(nowMs);
  const { type, status: value, ...why } = condition;
  const next = { type, status: value, lastProbeTime: null, lastTransitionTime, ...why } as JsonObject;
  return existing === undefined ? [...conditions, next] : conditions.map((one) => (one === existing ? next : one));
}
