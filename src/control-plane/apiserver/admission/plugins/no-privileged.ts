import { forbiddenField, invalidObject, type JsonObject } from "../../../../kube/meta/index.js";
import { among } from "../chain.js";
import { listOf } from "../pods.js";
import type { AdmissionPlugin } from "../types.js";

const TEMPLATE = "spec.template.spec";
/** Maps each resource to the path of its pod spec. */
const POD_SPECS: Readonly<Record<string, string>> = {
  "/pods": "spec",
  "/podtemplates": "template.spec",
  "/replicationcontrollers": TEMPLATE,
  "apps/daemonsets": TEMPLATE,
  "apps/deployments": TEMPLATE,
  "apps/replicasets": TEMPLATE,
  "apps/statefulsets": TEMPLATE,
  "batch/jobs": TEMPLATE,
  "batch/cronjobs": `spec.jobTemplate.${TEMPLATE}`,
};
const CONTAINERS = ["containers", "initContainers", "ephemeralContainers"];

const childAt = (object: JsonObject, path: string): JsonObject =>
  path.split(".").reduce((at, key) => (at[key] ?? {}) as JsonObject, object);

/**
 * Rejects privileged and hostProcess containers, as kube-apiserver does without --allow-privileged. kube-apiserver
 * enforces that in validation, so this plugin returns a validation error too.
 */
export const noPrivileged: AdmissionPlugin = {
  name: "NoPrivileged",
  concerns: among(Object.keys(POD_SPECS), { operations: ["CREATE", "UPDATE"], subresources: ["", "ephemeralcontainers"] }),
  validate: ({ object, row }) => {
    const path = POD_SPECS[`${row.group}/${row.resource}`];
    if (object === undefined || path === undefined) return;
    const spec = childAt(object as JsonObject, path);
    const containers = CONTAINERS.flatMap((list) => listOf(spec, list).map((one, i) => ({ one, at: `${path}.${list}[${i}]` })));
    const errors = containers
      .filter(({ one }) => childAt(one, "securityContext")["privileged"] === true)
      .map(({ at }) => forbiddenField(`${at}.securityContext.privileged`, "disallowed by cluster policy"));
    const all = [spec, ...containers.map(({ one }) => one)];
    if (all.some((one) => childAt(one, "securityContext.windowsOptions")["hostProcess"] === true))
      errors.push(forbiddenField(path, "hostProcess containers are disallowed by cluster policy"));
    if (errors.length > 0) throw invalidObject({ group: row.group, kind: row.kind }, object.metadata.name ?? "", errors);
  },
};
