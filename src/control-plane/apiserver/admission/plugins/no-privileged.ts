import { forbiddenField, invalidObject, type JsonObject } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import { listOf } from "../pods.ts";
import type { AdmissionPlugin } from "../types.ts";

const TEMPLATE_SPEC_PATH = "spec.template.spec";
/** Maps each resource to the path of its pod spec. */
const POD_SPEC_PATHS: Readonly<Record<string, string>> = {
  "/pods": "spec",
  "/podtemplates": "template.spec",
  "/replicationcontrollers": TEMPLATE_SPEC_PATH,
  "apps/daemonsets": TEMPLATE_SPEC_PATH,
  "apps/deployments": TEMPLATE_SPEC_PATH,
  "apps/replicasets": TEMPLATE_SPEC_PATH,
  "apps/statefulsets": TEMPLATE_SPEC_PATH,
  "batch/jobs": TEMPLATE_SPEC_PATH,
  "batch/cronjobs": `spec.jobTemplate.${TEMPLATE_SPEC_PATH}`,
};
const CONTAINER_FIELDS = ["containers", "initContainers", "ephemeralContainers"];

const getNestedObject = (object: JsonObject, path: string): JsonObject =>
  path.split(".").reduce((parent, key) => (parent[key] ?? {}) as JsonObject, object);

/**
 * Rejects privileged and hostProcess containers, as kube-apiserver does without --allow-privileged. kube-apiserver
 * enforces that in validation, so this plugin returns a validation error too.
 */
export const noPrivileged: AdmissionPlugin = {
  name: "NoPrivileged",
  concerns: matchResources(Object.keys(POD_SPEC_PATHS), { operations: ["CREATE", "UPDATE"], subresources: ["", "ephemeralcontainers"] }),
  validate: ({ object, row }) => {
    const path = POD_SPEC_PATHS[`${row.group}/${row.resource}`];
    if (object === undefined || path === undefined) return;
    const spec = getNestedObject(object as JsonObject, path);
    const containers = CONTAINER_FIELDS.flatMap((field) =>
      listOf(spec, field).map((container, i) => ({ container, fieldPath: `${path}.${field}[${i}]` })),
    );

    const errors = containers
      .filter(({ container }) => getNestedObject(container, "securityContext")["privileged"] === true)
      .map(({ fieldPath }) => forbiddenField(`${fieldPath}.securityContext.privileged`, "disallowed by cluster policy"));
    const specAndContainers = [spec, ...containers.map(({ container }) => container)];
    if (specAndContainers.some((item) => getNestedObject(item, "securityContext.windowsOptions")["hostProcess"] === true))
      errors.push(forbiddenField(path, "hostProcess containers are disallowed by cluster policy"));
    if (errors.length > 0) throw invalidObject({ group: row.group, kind: row.kind }, object.metadata.name ?? "", errors);
  },
};
