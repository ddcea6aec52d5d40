import type { JsonObject } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { isPods, listOf, podSpec } from "../pods.ts";
import type { AdmissionPlugin } from "../types.ts";

const TAINTS = ["not-ready", "unreachable"] as const;
export type TolerationSeconds = Readonly<Record<(typeof TAINTS)[number], number>>;
/** Kubernetes --default-not-ready-toleration-seconds and its twin. */
const SECONDS = 300;

/** Unless a pod says otherwise, it stays for five minutes on a node that is not ready or unreachable. */
export const defaultTolerations = (seconds?: TolerationSeconds): AdmissionPlugin => ({
  name: "DefaultTolerationSeconds",
  concerns: matchResources(["/pods"], { operations: ["CREATE", "UPDATE"] }),
  admit: ({ object, row, subresource, operation }) => {
    if (!object || !isPods({ row }) || subresource !== "" || (operation !== "CREATE" && operation !== "UPDATE")) return;
    const spec = podSpec(object);
    const given = listOf(spec, "tolerations");
    const added = TAINTS.filter((taint) => !given.some((t) => coversKey(t, `node.kubernetes.io/${taint}`))).map((taint) => ({
      key: `node.kubernetes.io/${taint}`,
      operator: "Exists",
      effect: "NoExecute",
      tolerationSeconds: seconds?.[taint] ?? SECONDS,
    }));
    if (added.length > 0) spec["tolerations"] = [...given, ...added];
  },
});
/** Unlike `tolerates`, this ignores operator and value, as Kubernetes' plugin does. */
function coversKey(t: JsonObject, key: string): boolean {
  const keyFits = (t["key"] ?? "") === key || (t["key"] ?? "") === "";
  return keyFits && ((t["effect"] ?? "") === "NoExecute" || (t["effect"] ?? "") === "");
}
