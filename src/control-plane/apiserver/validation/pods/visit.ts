import type { JsonObject } from "../../../../kube/meta/index.ts";
import { objects } from "../shared/read.ts";

const CONTAINER_LISTS = ["initContainers", "containers", "ephemeralContainers"] as const;
/** Every container with its path, in Kubernetes' order. */
export function allContainers(spec: JsonObject, path: string): readonly { readonly container: JsonObject; readonly at: string }[] {
  const all: { readonly container: JsonObject; readonly at: string }[] = [];
  for (const list of CONTAINER_LISTS)
    for (const [i, container] of objects(spec, list).entries()) all.push({ container, at: `${path}.${list}[${i}]` });
  return all;
}
