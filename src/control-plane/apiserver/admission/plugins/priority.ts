import type { Json, JsonObject, KubeObject } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { isPods, podSpec } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../types.ts";

/** Sets a pod's priority from its class, or from the global default. A priority in the pod must be equal. Keeps the system's classes. */
export function priority(reader: AdmissionReader): AdmissionPlugin {
  return {
    name: "Priority",
    concerns: matchResources(["/pods", "scheduling.k8s.io/priorityclasses"], { operations: ["CREATE", "UPDATE", "DELETE"] }),
    admit: async (request) => {
      const { object, old } = request;
      if (!object || !isPods(request) || request.subresource !== "") return;
      if (request.operation === "UPDATE" && old) keepPriority(podSpec(object), podSpec(old));
      else if (request.operation === "CREATE") await resolve(reader, request, podSpec(object));
    },
    validate: async (request) => {
      const { object, row } = request;
      if (request.operation === "DELETE") return keepSystemClass(request);
      if (!object || row.group !== "scheduling.k8s.io" || row.resource !== "priorityclasses" || object["globalDefault"] !== true) return;
      const other = (await classes(reader)).find((c) => c["globalDefault"] === true && c.metadata.name !== object.metadata.name);
      if (!other) return;
      const why = `PriorityClass ${other.metadata.name} is already marked as default. Only one default can exist`;
      throw refuse(request, why);
    },
  };
}
const SYSTEM_CLASSES = ["system-node-critical", "system-cluster-critical"];
/** Pods that name them would be refused. */
function keepSystemClass(request: AdmissionRequest): void {
  const { row, name } = request;
  if (row.group !== "scheduling.k8s.io" || row.resource !== "priorityclasses" || !SYSTEM_CLASSES.includes(name)) return;
  throw refuse(request, "this is a system priority class and cannot be deleted");
}

const classes = (reader: AdmissionReader): Promise<readonly KubeObject[]> => reader.list("scheduling.k8s.io", "priorityclasses", "");

function keepPriority(spec: JsonObject, old: JsonObject): void {
  for (const field of ["priority", "preemptionPolicy"])
    if (spec[field] === undefined && old[field] !== undefined) spec[field] = old[field] as Json;
}

async function resolve(reader: AdmissionReader, request: AdmissionRequest, spec: JsonObject): Promise<void> {
  const found = await classOf(reader, request, spec);
  if (found.name !== "") spec["priorityClassName"] = found.name;
  const contradict = (what: string, given: Json, computed: Json): never => {
    const why = `the ${what} (${given}) must not be provided in pod spec; priority admission controller computed ${computed} from the given PriorityClass name`;
    throw refuse(request, why);
  };
  if (spec["priority"] !== undefined && spec["priority"] !== found.value)
    contradict("integer value of priority", spec["priority"] as Json, found.value);
  spec["priority"] = found.value;
  const policy = spec["preemptionPolicy"];
  if (policy !== undefined && policy !== found.preemption) contradict("string value of PreemptionPolicy", policy, found.preemption);
  spec["preemptionPolicy"] = found.preemption;
}

interface PriorityOf {
  readonly name: string;
  readonly value: number;
  readonly preemption: string;
}
async function classOf(reader: AdmissionReader, request: AdmissionRequest, spec: JsonObject): Promise<PriorityOf> {
  const name = spec["priorityClassName"];
  if (typeof name === "string" && name !== "") {
    const found = await reader.get("scheduling.k8s.io", "priorityclasses", "", name);
    if (found) return described(found);
    throw refuse(request, `no PriorityClass with name ${name} was found`);
  }
  // For a moment there may be two defaults; the lower one does less harm.
  const defaults = (await classes(reader)).filter((c) => c["globalDefault"] === true).map(described);
  return defaults.sort((a, b) => a.value - b.value)[0] ?? { name: "", value: 0, preemption: "PreemptLowerPriority" };
}
const described = (c: KubeObject): PriorityOf => ({
  name: c.metadata.name ?? "",
  value: Number(c["value"] ?? 0),
  preemption: String(c["preemptionPolicy"] ?? "PreemptLowerPriority"),
});
