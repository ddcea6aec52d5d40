import type { DeviceAttribute, DeviceConstraint } from "../../../kube/api/index.ts";
import { encodeJson } from "../../../kube/meta/index.ts";
import type { Offered } from "./pools.ts";

/** A device, and the request that it is for: NAME or NAME/ALTERNATIVE. */
interface Assigned {
  readonly path: string;
  readonly offered: Offered;
}

/** Constraints and configurations name requests, "" for none: all. An alternative counts as its request too. */
export const concerns = (requests: readonly string[] | undefined, path: string): boolean =>
  requests === undefined || requests.length === 0 || requests.includes(path) || requests.includes(path.split("/")[0] ?? "");

/** Whether these devices together have one value of the attribute, or each its own. */
export function isMet({ requests, matchAttribute, distinctAttribute }: DeviceConstraint, assigned: readonly Assigned[]): boolean {
  const name = matchAttribute ?? distinctAttribute ?? "";
  const values = assigned.filter(({ path }) => concerns(requests, path)).map(({ offered }) => attributeText(offered, name));
  if (values.includes(undefined)) return false;
  const different = new Set(values).size;
  return matchAttribute === undefined ? different === values.length : different <= 1;
}
/** Undefined: the device does not have it. Names without a domain belong to the driver's. */
function attributeText({ slice, device: { attributes = {} } }: Offered, name: string): string | undefined {
  const slash = name.indexOf("/");
  const own = name.slice(0, slash) === slice.spec.driver ? attributes[name.slice(slash + 1)] : undefined;
  return textOf(attributes[name] ?? own);
}
/** Equal for equal values of the same type. */
const textOf = (value: DeviceAttribute | undefined): string | undefined => (value === undefined ? undefined : encodeJson(value));
