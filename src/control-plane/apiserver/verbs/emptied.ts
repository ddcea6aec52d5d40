import type { Json, JsonObject, KubeObject } from "../../../kube/meta/index.ts";
import type { Emptied } from "../../../kube/schema/index.ts";
import type { Exchange } from "./exchange.ts";

/** Of the body that a request sent last, or of what its patch made. */
const sent = new WeakMap<Exchange, readonly Emptied[]>();

/** Notes where a request sent an empty list or map whose field is printed even without a value: the object has null there. */
export function noteEmptied(x: Exchange, emptied: readonly Emptied[]): void {
  if (emptied.length > 0) sent.set(x, emptied);
  else sent.delete(x);
}

/** The object with what was sent empty, for field owners: they count an empty list, and no null. Shares all else with `object`. */
export function asSent(x: Exchange, object: KubeObject): KubeObject {
  let shown: Json = object as Json;
  for (const { path, value } of sent.get(x) ?? []) shown = withValue(shown, path, value);
  return shown as KubeObject;
}
function withValue(at: Json, [key, ...rest]: Emptied["path"], value: Json): Json {
  if (key === undefined) return at === null ? value : at;
  const inner = typeof at === "object" && at !== null ? (at as JsonObject)[key] : undefined;
  if (inner === undefined) return at;
  const changed = withValue(inner, rest, value);
  if (changed === inner) return at;
  return Array.isArray(at) ? at.with(Number(key), changed) : { ...(at as JsonObject), [key]: changed };
}
