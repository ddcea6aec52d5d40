import type { JsonObject } from "../../../src/kube/meta/index.ts";
import { answering, requestOf } from "../../control-plane/apiserver/admission/webhooks/kit.ts";
import { type Asked, serveWebhook, type TestWebhook } from "../../kit/webhook.ts";

export type Data = Readonly<Record<string, string>>;

const CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
export const NAMESPACE = "guarded";
/** A webhook's time, and after which the slow ones answer: yes, but too late. */
const TIMEOUT_SECONDS = 1;
const TOO_LATE_MS = 1_500;
/** What others need to think. */
const THINK_MS = 60;

/** Objects that the first webhook refuses. Two writes may each be good, and bad together. */
export const isRefused = ({ verdict, left, right }: Data): boolean => verdict === "bad" || (left !== undefined && right !== undefined);
/** Objects that the second one refuses, which comes later. */
export const isRefusedLater = ({ later }: Data): boolean => later === "bad";
export const isSlow = ({ slow }: Data): boolean => slow !== undefined;

/** A webhook that refuses some objects, and says yes too late to others. */
export function serveGuard(refuses: (data: Data) => boolean): Promise<TestWebhook> {
  return serveWebhook(async (asked: Asked) => {
    const data = ((requestOf(asked)["object"] as JsonObject)["data"] ?? {}) as Data;
    const thinkMs = isSlow(data) ? TOO_LATE_MS : Math.random() * THINK_MS;
    await new Promise((done) => setTimeout(done, thinkMs));
    return answering(asked, { allowed: !refuses(data) });
  });
}

export const configurationOf = (name: string, { url, caBundle }: TestWebhook) => ({
  path: CONFIGURATIONS,
  body: {
    metadata: { name },
    webhooks: [
      {
        name: `${name}.example.com`,
        clientConfig: { url, caBundle },
        rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE", "UPDATE"], resources: ["configmaps"] }],
        namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": NAMESPACE } },
        failurePolicy: "Fail",
        timeoutSeconds: TIMEOUT_SECONDS,
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
      },
    ],
  },
});
