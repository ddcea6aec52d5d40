import { parseDuration } from "../../../kube/meta/index.ts";
import { type Rule, readConfiguration, ruleOf, type Section } from "../authentication/index.ts";
import { ALLOWED_MS, CONDITIONS_MAX, REFUSED_MS, REVIEW_MS_MAX } from "./limits.ts";

export const REVIEW_VERSIONS = ["v1", "v1beta1"] as const;
export interface AccessWebhook {
  readonly name: string;
  /** A file, as it is written. */
  readonly kubeconfig: string;
  readonly reviewVersion: (typeof REVIEW_VERSIONS)[number];
  readonly timeoutMs: number;
  /** How long answers hold; 0: for their question only. */
  readonly allowedMs: number;
  readonly refusedMs: number;
  readonly deniesWithoutAnswer: boolean;
  readonly conditions: readonly Rule[];
}
/** The name begins an authorizer's reason for a refusal. By default it is the kind in lower case. */
export type AuthorizerConfig = { readonly kind: "Node" | "RBAC"; readonly name?: string } | ({ readonly kind: "Webhook" } & AccessWebhook);

/** The authorizers of an AuthorizationConfiguration (Kubernetes 1.36), in their order. Throws AuthenticationConfigError. */
export function parseAuthorization(text: string, file: string): readonly AuthorizerConfig[] {
  const top = readConfiguration(text, file, "AuthorizationConfiguration", ["authorizers"]);
  const authorizers = top.sections("authorizers", ["type", "name", "webhook"]);
  if (authorizers.length === 0) top.refuseField("authorizers", "name at least one");
  const names = new Set<string>();
  return authorizers.map((authorizer) => {
    const name = authorizer.text("name");
    if (name === "" || names.has(name)) authorizer.refuseField("name", "write a name of its own");
    names.add(name);
    return authorizerOf(authorizer, name);
  });
}

/** Authorizers of kube-apiserver that do not exist here, with what to use instead. */
const OTHERS: ReadonlyMap<string, string> = new Map([
  ["ABAC", "there are no policy files here: write roles for RBAC"],
  ["AlwaysAllow", "bind the ClusterRole cluster-admin to the group system:authenticated instead"],
  ["AlwaysDeny", "leave it out: what no authorizer allows is refused"],
]);
function authorizerOf(authorizer: Section, name: string): AuthorizerConfig {
  const type = authorizer.text("type");
  if (type === "Webhook") {
    if (!authorizer.has("webhook")) authorizer.refuseField("webhook", "write a mapping");
    return { kind: type, name, ...webhookOf(authorizer.section("webhook", WEBHOOK_KEYS)) };
  }
  if (type !== "Node" && type !== "RBAC")
    return authorizer.refuseField("type", `${type}: ${OTHERS.get(type) ?? "write Node, RBAC or Webhook"}`);
  if (authorizer.has("webhook")) authorizer.refuseField("webhook", `leave it out, or write type: Webhook; ${type} asks none`);
  return { kind: type, name };
}

const WEBHOOK_KEYS = [
  "authorizedTTL",
  "cacheAuthorizedRequests",
  "unauthorizedTTL",
  "cacheUnauthorizedRequests",
  "timeout",
  "subjectAccessReviewVersion",
  "matchConditionSubjectAccessReviewVersion",
  "failurePolicy",
  "connectionInfo",
  "matchConditions",
];
function webhookOf(webhook: Section): Omit<AccessWebhook, "name"> {
  const kubeconfig = kubeconfigIn(webhook.section("connectionInfo", ["type", "kubeConfigFile"]));
  const version = webhook.text("subjectAccessReviewVersion");
  const reviewVersion = REVIEW_VERSIONS.find((one) => one === version);
  if (reviewVersion === undefined) return webhook.refuseField("subjectAccessReviewVersion", `write ${REVIEW_VERSIONS.join(" or ")}`);
  if (!["", "v1"].includes(webhook.text("matchConditionSubjectAccessReviewVersion")))
    webhook.refuseField("matchConditionSubjectAccessReviewVersion", "write v1");
  const failurePolicy = webhook.text("failurePolicy");
  if (failurePolicy !== "NoOpinion" && failurePolicy !== "Deny") webhook.refuseField("failurePolicy", "write NoOpinion or Deny");
  const timeoutMs = durationIn(webhook, "timeout");
  if (!(timeoutMs > 0 && timeoutMs <= REVIEW_MS_MAX)) webhook.refuseField("timeout", "write a time up to 30s");
  // As in Kubernetes, 0s stands for the usual time: Go programs write it for a field that is not set.
  const allowedMs = durationIn(webhook, "authorizedTTL") || ALLOWED_MS;
  const refusedMs = durationIn(webhook, "unauthorizedTTL") || REFUSED_MS;
  return {
    kubeconfig,
    reviewVersion,
    timeoutMs,
    allowedMs: webhook.flag("cacheAuthorizedRequests", true) ? allowedMs : 0,
    refusedMs: webhook.flag("cacheUnauthorizedRequests", true) ? refusedMs : 0,
    deniesWithoutAnswer: failurePolicy === "Deny",
    conditions: conditionsIn(webhook),
  };
}

function kubeconfigIn(info: Section): string {
  const type = info.text("type");
  if (type === "InClusterConfig")
    info.refuseField(
      "type",
      "InClusterConfig would have the API ask itself, so no API server takes it: write KubeConfigFile and kubeConfigFile",
    );
  if (type !== "KubeConfigFile" || info.text("kubeConfigFile") === "") info.refuse("write type: KubeConfigFile and kubeConfigFile");
  return info.text("kubeConfigFile");
}

function conditionsIn(webhook: Section): readonly Rule[] {
  const conditions = webhook.sections("matchConditions", ["expression"]);
  if (conditions.length > CONDITIONS_MAX) webhook.refuseField("matchConditions", `write at most ${CONDITIONS_MAX}`);
  return conditions.map((condition) =>
    ruleOf(condition.requiredText("expression", "write an expression"), "request", "bool", condition.placeOf("expression")),
  );
}

const NANOSECONDS_IN_MS = 1_000_000;
function durationIn(section: Section, key: string): number {
  const nanoseconds = parseDuration(section.text(key) || "0s");
  if (nanoseconds === undefined || nanoseconds < 0n) return section.refuseField(key, "write a time such as 3s or 1m30s");
  return Number(nanoseconds) / NANOSECONDS_IN_MS;
}
