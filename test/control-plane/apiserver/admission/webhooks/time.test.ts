import { expect, test } from "vitest";
import { webhookPlugins } from "../../../../../src/control-plane/apiserver/admission/webhooks/index.ts";
import { CallError, type Webhooks } from "../../../../../src/control-plane/apiserver/webhooks/index.ts";
import type { KubeObject } from "../../../../../src/kube/meta/index.ts";
import type { Clock } from "../../../../../src/lib/host/index.ts";
import { Cluster } from "../../policies/kit.ts";
import { rule } from "./kit.ts";

test("webhooks that fail and are ignored take no more time than the request has", async () => {
  let nowMs = 1_000_000;
  const now = (): number => nowMs;
  const clock: Clock = { monotonicMs: now, wallMs: now, after: () => ({ cancel: () => {} }), soon: (run) => void setImmediate(run) };
  const given: number[] = [];
  const webhooks: Webhooks = {
    call: async (_config, _body, { timeoutMs }) => {
      given.push(timeoutMs);
      nowMs += timeoutMs;
      throw new CallError("context deadline exceeded");
    },
  };
  const cluster = new Cluster();
  const slow = Array.from({ length: 4 }, (_, i) => ({
    name: `${i}.example.com`,
    rules: [rule("configmaps")],
    failurePolicy: "Ignore",
    timeoutSeconds: 25,
    sideEffects: "None",
    admissionReviewVersions: ["v1"],
  }));
  const configuration = { apiVersion: "admissionregistration.k8s.io/v1", kind: "MutatingWebhookConfiguration", metadata: { name: "slow" } };
  cluster.put("admissionregistration.k8s.io/mutatingwebhookconfigurations", { ...configuration, webhooks: slow } as unknown as KubeObject);
  const { mutating } = webhookPlugins({ ...cluster.parts, clock, webhooks });
  await expect(mutating.admit?.(cluster.request({ nowMs }))).rejects.toThrow("Timeout: request did not complete within requested timeout");
  expect(given).toEqual([25_000, 25_000, 10_000]);
});
