import { duplicate, type KubeObject, required } from "../../../../kube/meta/index.ts";
import { objects, text } from "../shared/read.ts";
import { isRepeat } from "../shared/repeats.ts";
import type { Errors } from "../shared/rules.ts";
import { statusOf } from "../shared/sections.ts";

export function statusErrors(o: KubeObject): Errors {
  const types = objects(statusOf(o), "conditions").map((c) => text(c, "type"));
  return types.flatMap((type, i) => {
    const path = `status.conditions[${i}].type`;
    return [...(isRepeat(types, i) ? [duplicate(path, type)] : []), ...(type === "" ? [required(path)] : [])];
  });
}
