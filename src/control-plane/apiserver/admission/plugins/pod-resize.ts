import {
  type Amounts,
  amountsOf,
  asMilli,
  asWhole,
  compareQuantities,
  type JsonObject,
  podAmounts,
  type Quantity,
  ZERO_QUANTITY,
} from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { podSpec } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionReader } from "../types.ts";

const SYSTEM = "kubernetes.io/os";

/** Refuses to resize a pod beyond what its node could ever give, or where no kubelet can do it. What only lacks room now waits on the node. */
export const podResizeValidator = (reader: AdmissionReader): AdmissionPlugin => ({
  name: "PodResizeValidator",
  concerns: matchResources(["/pods"], { operations: ["UPDATE"], subresources: ["resize"] }),
  validate: async (request) => {
    const { object, old } = request;
    const spec = object && podSpec(object);
    const name = spec?.["nodeName"];
    // The generation changes with the spec.
    if (spec === undefined || typeof name !== "string" || name === "" || object?.metadata.generation === old?.metadata.generation) return;
    const node = await reader.get("", "nodes", "", name);
    if (node === undefined) throw refuse(request, `node ${JSON.stringify(name)} not found`);
    const system = node.metadata.labels?.[SYSTEM] ?? "linux";
    if (system !== "linux") {
      const why = `pod resize is only supported on linux nodes, node ${JSON.stringify(name)} is ${JSON.stringify(system)}`;
      throw refuse(request, why, [{ reason: "UnsupportedPlatform" }]);
    }
    const lacks = lacking(podAmounts(spec, "requests"), amountsOf((node["status"] as JsonObject | undefined)?.["allocatable"]));
    if (lacks.length > 0)
      throw refuse(request, `node didn't have enough allocatable resources: ${lacks.join("; ")}`, [{ reason: "NodeCapacity" }]);
  },
});
/** The resources that can be resized, in the units of the message. */
const UNITS: readonly (readonly [name: string, inUnit: (amount: Quantity) => bigint])[] = [
  ["cpu", asMilli],
  ["memory", asWhole],
];
const lacking = (requests: Amounts, allocatable: Amounts): readonly string[] =>
  UNITS.flatMap(([name, inUnit]) => {
    const asked = requests.get(name) ?? ZERO_QUANTITY;
    const has = allocatable.get(name) ?? ZERO_QUANTITY;
    return compareQuantities(asked, has) <= 0 ? [] : [`${name}, requested: ${inUnit(asked)}, allocatable: ${inUnit(has)}`];
  });
