import { equalJson, type JsonObject } from "../../../../kube/meta/index.ts";

export type Toleration = JsonObject;
const text = (toleration: Toleration, field: string): string => String(toleration[field] ?? "");

/** Whether `wide` tolerates all that `narrow` does. */
function covers(wide: Toleration, narrow: Toleration): boolean {
  if (equalJson(wide, narrow)) return true;
  const exists = text(wide, "operator") === "Exists";
  if (text(narrow, "key") !== text(wide, "key") && !(exists && text(wide, "key") === "")) return false;
  if (text(narrow, "effect") !== text(wide, "effect") && text(wide, "effect") !== "") return false;
  const [most, asked] = [wide["tolerationSeconds"], narrow["tolerationSeconds"]];
  if (text(wide, "effect") === "NoExecute" && most !== undefined && (asked === undefined || Number(asked) > Number(most))) return false;
  if (exists) return true;
  return text(narrow, "operator") === "Equal" && text(narrow, "value") === text(wide, "value");
}
/** Without those that another one covers. */
export function mergeTolerations(first: readonly Toleration[], second: readonly Toleration[]): readonly Toleration[] {
  const all = [...first, ...second];
  const merged: Toleration[] = [];
  for (const [i, one] of all.entries()) {
    const isCovered = merged.some((other) => covers(other, one));
    const isCoveredLater = all.slice(i + 1).some((other) => !equalJson(other, one) && covers(other, one));
    if (!isCovered && !isCoveredLater) merged.push(one);
  }
  return merged;
}
/** An empty list allows everything. */
export const areAllowed = (tolerations: readonly Toleration[], allowed: readonly Toleration[]): boolean =>
  allowed.length === 0 || tolerations.every((one) => allowed.some((other) => covers(other, one)));
