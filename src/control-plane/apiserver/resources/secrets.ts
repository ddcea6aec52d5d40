import { isObject, type Json, type JsonObject, type KubeObject } from "../../../kube/meta/index.ts";
import { keep } from "./strategies.ts";
import type { Strategy } from "./types.ts";

/** stringData is write-only: it is merged into data and then removed. */
function withoutPlain(object: KubeObject): KubeObject {
  const { stringData: plain, ...rest } = object;
  if (plain === undefined) return object;
  const entries = isObject(plain as Json) ? Object.entries(plain as JsonObject) : [];
  if (entries.length === 0) return rest;
  const data = isObject(object["data"] as Json) ? (object["data"] as JsonObject) : {};
  const added = entries.map(([key, value]) => [key, Buffer.from(String(value)).toString("base64")]);
  return { ...rest, data: { ...data, ...Object.fromEntries(added) } };
}
/** What was applied, or put in by admission. */
function mergePlain(object: KubeObject): void {
  const { data } = withoutPlain(object);
  delete object["stringData"];
  if (data !== undefined) object["data"] = data;
}

export const secretStrategy: Strategy = {
  settled: withoutPlain,
  prepareForCreate: mergePlain,
  prepareForUpdate: (object, old) => {
    mergePlain(object);
    if (!object["type"]) keep(object, old, "type");
  },
};
