import { invalidObject, isObject, type Json, type JsonObject, type KubeObject, sortedJson } from "../../../../kube/meta/index.ts";
import { matchResources } from "../chain.ts";
import type { PodParts } from "../pod-security/check.ts";
import {
  ALL_PRIVILEGED,
  type LevelVersion,
  levelText,
  type Policy,
  policyOf,
  strictness,
  violations,
  violationText,
} from "../pod-security/policy.ts";
import { podSpec } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "../types.ts";

/** Existing pods that are checked when a namespace becomes stricter. */
const PODS_CHECKED_MAX = 3_000;

/** Where a kind keeps the pods that it makes. */
const TEMPLATES: Readonly<Record<string, readonly string[]>> = {
  "/podtemplates": ["template"],
  "/replicationcontrollers": ["spec", "template"],
  "apps/replicasets": ["spec", "template"],
  "apps/deployments": ["spec", "template"],
  "apps/daemonsets": ["spec", "template"],
  "apps/statefulsets": ["spec", "template"],
  "batch/jobs": ["spec", "template"],
  "batch/cronjobs": ["spec", "jobTemplate", "spec", "template"],
};

/** Where no labels say more, and what is never judged. */
export interface PodSecuritySettings {
  readonly defaults: Policy;
  readonly exempt: {
    readonly usernames: ReadonlySet<string>;
    readonly namespaces: ReadonlySet<string>;
    readonly runtimeClasses: ReadonlySet<string>;
  };
}
const NONE: ReadonlySet<string> = new Set();
const USUAL: PodSecuritySettings = { defaults: ALL_PRIVILEGED, exempt: { usernames: NONE, namespaces: NONE, runtimeClasses: NONE } };
interface Judging {
  readonly reader: AdmissionReader;
  readonly settings: PodSecuritySettings;
}

/** Enforces the Pod Security Standards in a namespace's labels: pods are refused, objects with pod templates only cause warnings. */
export const podSecurity = (reader: AdmissionReader, settings = USUAL): AdmissionPlugin => ({
  name: "PodSecurity",
  concerns: matchResources(["/namespaces", "/pods", ...Object.keys(TEMPLATES)], {
    operations: ["CREATE", "UPDATE"],
    subresources: ["", "ephemeralcontainers", "resize"],
  }),
  validate: async (request) => {
    const { row, object } = request;
    if (!object || (request.operation !== "CREATE" && request.operation !== "UPDATE")) return;
    const kind = `${row.group}/${row.resource}`;
    const judging = { reader, settings };
    if (kind === "/namespaces") return checkNamespace(judging, request, object);
    if (kind === "/pods") return checkPod(judging, request, object);
    const path = TEMPLATES[kind];
    if (path !== undefined && request.subresource === "") await warnTemplate(judging, request, object, path);
  },
});

const evaluate = (policy: LevelVersion, pod: PodParts): string => violationText(violations(policy, pod));

const ANNOTATION = "pod-security.kubernetes.io/";
/** Tells the audit trail why a pod was not judged. */
function isExempt({ settings }: Judging, request: AdmissionRequest, spec: JsonObject): boolean {
  const { namespaces, usernames, runtimeClasses } = settings.exempt;
  const runtimeClass = spec["runtimeClassName"];
  const why = namespaces.has(request.namespace)
    ? "namespace"
    : usernames.has(request.user.name)
      ? "user"
      : typeof runtimeClass === "string" && runtimeClasses.has(runtimeClass)
        ? "runtimeClass"
        : undefined;
  if (why !== undefined) request.annotate?.(`${ANNOTATION}exempt`, why);
  return why !== undefined;
}
async function policyFor({ reader, settings }: Judging, request: AdmissionRequest): Promise<Policy | undefined> {
  const namespace = await reader.get("", "namespaces", "", request.namespace);
  return namespace && policyOf(namespace.metadata.labels, settings.defaults).policy;
}

async function checkPod(judging: Judging, request: AdmissionRequest, pod: KubeObject): Promise<void> {
  if (!["", "ephemeralcontainers", "resize"].includes(request.subresource)) return;
  if (isExempt(judging, request, podSpec(pod))) return;
  if (request.operation === "UPDATE" && request.subresource === "" && !significant(pod, request.old)) return;
  const policy = await policyFor(judging, request);
  if (policy === undefined) return;
  const parts: PodParts = { metadata: pod.metadata, spec: podSpec(pod) };
  request.annotate?.(`${ANNOTATION}enforce-policy`, levelText(policy.enforce));
  record(request, policy.audit, parts);
  const bad = evaluate(policy.enforce, parts);
  if (bad !== "") throw refuse(request, `violates PodSecurity ${JSON.stringify(levelText(policy.enforce))}: ${bad}`);
  warn(request, policy.warn, parts);
}
/** Ignores updates that change nothing relevant, so that a namespace with running pods can become stricter. */
function significant(pod: KubeObject, old: KubeObject | undefined): boolean {
  if (!old) return true;
  const essence = (o: KubeObject): string => {
    const images = (field: string): Json =>
      (Array.isArray(podSpec(o)[field]) ? (podSpec(o)[field] as JsonObject[]).map((c) => [c["name"] ?? "", c["image"] ?? ""]) : []) as Json;
    const annotations = Object.entries(o.metadata.annotations ?? {}).filter(
      ([k]) => k.includes("seccomp.security.alpha") || k.includes("apparmor.security.beta"),
    );
    return sortedJson([images("initContainers"), images("containers"), images("ephemeralContainers"), annotations as Json]);
  };
  return essence(pod) !== essence(old);
}
const wouldViolate = (policy: LevelVersion, parts: PodParts): string => {
  const bad = evaluate(policy, parts);
  return bad === "" ? "" : `would violate PodSecurity ${JSON.stringify(levelText(policy))}: ${bad}`;
};
function warn(request: AdmissionRequest, policy: LevelVersion, parts: PodParts): void {
  const why = wouldViolate(policy, parts);
  if (why !== "") request.warn(why);
}
function record(request: AdmissionRequest, policy: LevelVersion, parts: PodParts): void {
  const why = request.annotate === undefined ? "" : wouldViolate(policy, parts);
  if (why !== "") request.annotate?.(`${ANNOTATION}audit-violations`, why);
}

async function warnTemplate(judging: Judging, request: AdmissionRequest, object: KubeObject, path: readonly string[]): Promise<void> {
  let template: Json | undefined = object as Json;
  for (const step of path) template = isObject(template) ? template[step] : undefined;
  if (!isObject(template) || !isObject(template["spec"]) || isExempt(judging, request, template["spec"])) return;
  const policy = await policyFor(judging, request);
  if (policy === undefined) return;
  const parts: PodParts = { metadata: (template["metadata"] ?? {}) as KubeObject["metadata"], spec: template["spec"] };
  record(request, policy.audit, parts);
  warn(request, policy.warn, parts);
}

async function checkNamespace({ reader, settings }: Judging, request: AdmissionRequest, namespace: KubeObject): Promise<void> {
  if (request.subresource !== "") return;
  const { name = "", labels } = namespace.metadata;
  const now = policyOf(labels, settings.defaults);
  const old = request.old && policyOf(request.old.metadata.labels, settings.defaults);
  const known = old && sortedJson(old.errors as unknown as Json) === sortedJson(now.errors as unknown as Json);
  if (now.errors.length > 0 && !known) throw invalidObject({ group: "", kind: "Namespace" }, request.name, now.errors);
  const [enforce, before] = [now.policy.enforce, old?.policy.enforce];
  const isStricter = before === undefined || enforce.version !== before.version || strictness(enforce.level) > strictness(before.level);
  if (old !== undefined && (!isStricter || enforce.level === "privileged")) return;
  if (settings.exempt.namespaces.has(name)) return warnIgnored(request, name, now.policy, settings.defaults);
  if (old === undefined) return;
  for (const text of await existingPods({ reader, settings }, name, enforce)) request.warn(text);
}
/** Labels of an exempt namespace have no effect. */
function warnIgnored(request: AdmissionRequest, name: string, policy: Policy, defaults: Policy): void {
  const labels = request.object?.metadata.labels ?? {};
  const modes = (["enforce", "audit", "warn"] as const).filter(
    (mode) => policy[mode].level !== "privileged" && Object.keys(labels).some((label) => label.startsWith(`${ANNOTATION}${mode}`)),
  );
  const isUsual = (["enforce", "audit", "warn"] as const).every((mode) => levelText(policy[mode]) === levelText(defaults[mode]));
  if (modes.length === 0 || isUsual) return;
  const said = modes.map((mode) => `${mode}=${levelText(policy[mode])}`).join(", ");
  request.warn(`namespace ${JSON.stringify(name)} is exempt from Pod Security, and the policy (${said}) will be ignored`);
}

/** Pods with the same violations are reported together, under the first one's name. */
async function existingPods({ reader, settings }: Judging, namespace: string, enforce: LevelVersion): Promise<readonly string[]> {
  const { runtimeClasses } = settings.exempt;
  const pods = (await reader.list("", "pods", namespace)).filter(
    (pod) => !runtimeClasses.has(String(podSpec(pod)["runtimeClassName"] ?? "")),
  );
  const groups = new Map<string, string[]>();
  for (const pod of pods.slice(0, PODS_CHECKED_MAX)) {
    const found = violations(enforce, { metadata: pod.metadata, spec: podSpec(pod) });
    if (found.length === 0) continue;
    const reasons = found.map((v) => v.reason).join(", ");
    groups.set(reasons, [...(groups.get(reasons) ?? []), pod.metadata.name ?? ""]);
  }
  const head =
    pods.length > PODS_CHECKED_MAX
      ? [`new PodSecurity enforce level only checked against the first ${PODS_CHECKED_MAX} of ${pods.length} existing pods`]
      : [];
  if (groups.size === 0) return head;
  const lines = [...groups].map(([reasons, names]) => `${podsText(names.sort())}: ${reasons}`).sort();
  return [
    ...head,
    `existing pods in namespace ${JSON.stringify(namespace)} violate the new PodSecurity enforce level ${JSON.stringify(levelText(enforce))}`,
    ...lines,
  ];
}
function podsText(names: readonly string[]): string {
  const [first, ...others] = names;
  if (others.length === 0) return String(first);
  return `${first} (and ${others.length} other ${others.length === 1 ? "pod" : "pods"})`;
}
