// Runs a pod for each Database, and replaces one that has ended. Bug: it reports Ready as soon as the pod exists.
import { call, isFixed } from "./kit.mjs";
import { childMetadata, getOrCreate, operate, setStatus } from "./kit-operator.mjs";

const PODS = "/api/v1/namespaces/default/pods";
const IMAGE = "postgres";

async function reconcile(database) {
  const desired = { metadata: childMetadata(database), spec: { containers: [{ name: "db", image: IMAGE }] } };
  const { metadata, spec, status } = await getOrCreate(PODS, desired);
  const isStaying = metadata.deletionTimestamp === undefined;
  const isUsable = !["Failed", "Succeeded"].includes(status.phase) && spec.containers[0].image === IMAGE;
  if (isStaying && !isUsable) await call("DELETE", `${PODS}/${metadata.name}`);
  const isReady =
    isStaying && isUsable && status.conditions?.some((condition) => condition.type === "Ready" && condition.status === "True");
  await setStatus(database, { conditions: [{ type: "Ready", status: isReady || !isFixed ? "True" : "False" }] });
}

await operate(reconcile, { owns: [PODS] });
