import { isObject, type Json, type JsonObject, type KubeObject } from "../meta/index.ts";

export interface Resource {
  readonly group: string;
  readonly resource: string;
}
export const isPods = ({ group, resource }: Resource): boolean => group === "" && resource === "pods";
/** Resources that quotas ignore. Source: quota's ignoredResources. */
export const isNeverCounted = ({ group, resource }: Resource): boolean =>
  resource === "events" && (group === "" || group === "events.k8s.io");
/** The pod has a deadline. */
export const isTerminating = (pod: KubeObject): boolean => Number(specOf(pod)["activeDeadlineSeconds"] ?? -1) >= 0;
export const specOf = (object: KubeObject): JsonObject => (isObject(object["spec"] as Json) ? (object["spec"] as JsonObject) : {});
export const statusOf = (object: KubeObject): JsonObject => (isObject(object["status"] as Json) ? (object["status"] as JsonObject) : {});
export const listOf = (object: JsonObject, field: string): readonly JsonObject[] =>
  Array.isArray(object[field]) ? (object[field] as JsonObject[]) : [];
