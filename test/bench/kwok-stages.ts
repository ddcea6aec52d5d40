const stage = (kind: string, matchExpressions: readonly object[], statusTemplate: string): string =>
  JSON.stringify({
    apiVersion: "kwok.x-k8s.io/v1alpha1",
    kind: "Stage",
    metadata: { name: `${kind.toLowerCase()}-ready` },
    spec: { resourceRef: { apiGroup: "v1", kind }, selector: { matchExpressions }, next: { statusTemplate } },
  });
const conditions = (...types: readonly string[]): string =>
  `conditions: [${types.map((type) => `{ type: ${type}, status: "True", lastTransitionTime: "{{ Now }}" }`).join(", ")}]`;

const NOT_READY = { key: '.status.conditions.[] | select(.type == "Ready") | .status', operator: "NotIn", values: ["True"] };
const NOT_DELETED = { key: ".metadata.deletionTimestamp", operator: "DoesNotExist" };
const POD_STATUS = `phase: Running
startTime: "{{ Now }}"
podIP: "{{ PodIPWith .spec.nodeName false .metadata.uid .metadata.name .metadata.namespace }}"
${conditions("Initialized", "ContainersReady", "Ready")}
containerStatuses:
{{ range .spec.containers }}
- { name: "{{ .name }}", image: "{{ .image }}", ready: true, restartCount: 0, state: { running: { startedAt: "{{ Now }}" } } }
{{ end }}`;

/** Since 0.8, kwok has no built-in stages. With this file, nodes and pods become ready in one write, as hollow ones do. */
export const KWOK_STAGES = [stage("Node", [NOT_READY], conditions("Ready")), stage("Pod", [NOT_READY, NOT_DELETED], POD_STATUS)]
  .map((text) => `---\n${text}\n`)
  .join("");
