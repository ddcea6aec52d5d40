import { equalJson, type Json, type KubeObject } from "../../../kube/meta/index.ts";

const AUTO_UPDATE = "apf.kubernetes.io/autoupdate-spec";
/** Fairness needs these as they are; their values are no matter of taste. */
const MANDATORY = ["exempt", "catch-all"];

/**
 * What a built-in flow schema or priority level has to become; undefined: it is right. `expected` has its defaults. As Kubernetes decides it: the
 * annotation says whether a spec follows the release, and without one an unchanged spec does.
 */
export function revisionOf(current: KubeObject, expected: KubeObject): KubeObject | undefined {
  const { annotations = {}, generation, name = "" } = current.metadata;
  const said = parseBoolean(annotations[AUTO_UPDATE]);
  const follows = MANDATORY.includes(name) || (said ?? generation === 1);
  const isChanged = follows && !isAsExpected(current, expected);
  if (!isChanged && said === follows) return undefined;
  return {
    ...current,
    metadata: { ...current.metadata, annotations: { ...annotations, [AUTO_UPDATE]: `${follows}` } },
    ...(isChanged ? { spec: expected["spec"] } : {}),
  };
}
/** Go's strconv.ParseBool. */
function parseBoolean(text: string | undefined): boolean | undefined {
  if (["1", "t", "T", "TRUE", "true", "True"].includes(text ?? "")) return true;
  return ["0", "f", "F", "FALSE", "false", "False"].includes(text ?? "") ? false : undefined;
}
/** The shares of the level `exempt` are the administrator's. */
function isAsExpected(current: KubeObject, expected: KubeObject): boolean {
  const [is, should] = [current["spec"], expected["spec"]] as readonly (Json & { readonly exempt?: Json })[];
  const isExemptLevel = current.kind === "PriorityLevelConfiguration" && current.metadata.name === "exempt";
  if (!isExemptLevel) return equalJson(is, should);
  return is?.exempt !== undefined && equalJson(is, { ...(should as object), exempt: is.exempt } as Json);
}
