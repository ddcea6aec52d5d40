import type { Json, JsonObject } from "../../../src/kube/meta/index.ts";
import type { Random } from "../../../src/lib/base/index.ts";
import type { Clock } from "../../../src/lib/host/index.ts";
import { pause } from "../../../src/lib/host/index.ts";
import { pick } from "../../sim/weather.ts";

/** The value of this label on a namespace says which of its writes the webhook delays. */
export const SLOW = "example.com/slow";
export const SLOW_WRITES = {
  creations: { operations: ["CREATE"], resources: ["pods", "jobs", "services"] },
  deletions: { operations: ["DELETE"], resources: ["pods"] },
  bindings: { operations: ["CREATE"], resources: ["pods/binding"] },
  status: {
    operations: ["UPDATE"],
    resources: ["replicasets", "daemonsets", "statefulsets", "jobs", "cronjobs", "persistentvolumeclaims"].map((name) => `${name}/status`),
  },
};
export const DELAYS_MS = [0, 300, 1_000, 2_000];

export interface WebhookAddress {
  readonly url: string;
  readonly caBundle?: string;
}
export const webhookConfiguration = (clientConfig: WebhookAddress) => ({
  metadata: { name: "slow-writes" },
  webhooks: Object.entries(SLOW_WRITES).map(([name, rule]) => ({
    name: `${name}.example.com`,
    clientConfig,
    rules: [{ apiGroups: ["*"], apiVersions: ["v1"], ...rule }],
    namespaceSelector: { matchLabels: { [SLOW]: name } },
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
  })),
});

export async function allowSlowly(review: Json, clock: Clock, random: Random): Promise<JsonObject> {
  await pause(clock, pick(random, DELAYS_MS));
  const { uid = "" } = (review as JsonObject)["request"] as JsonObject;
  return { apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response: { uid, allowed: true } };
}
