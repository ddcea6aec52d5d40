// Tier change: it starts an API server.
import { afterAll, beforeAll, expect, test } from "vitest";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import { PREVIOUS_RELEASE } from "../../../../src/kube/meta/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { refusalOf } from "../nodes/kit.ts";

// The oracle's recordings hold the same requests for the latest release.

let api: SecureApi;
let client: RestClient;
beforeAll(async () => {
  api = await openSecureApi({ release: PREVIOUS_RELEASE });
  client = api.as("admin", ["system:masters"]);
});
afterAll(() => api.stop());

test.each(["clusterTrustBundles", "podCertificateRequests", "storageVersionMigrations", "deviceTaintRules"] as const)(
  "the previous release does not serve %s",
  async (name) => {
    const { group, version, resource } = RESOURCES[name];
    expect((await refusalOf(client.json({ method: "GET", path: `/apis/${group}/${version}/${resource}` }))).code).toBe(404);
  },
);

test("an HPA has no generation there, and cannot scale to zero", async () => {
  const scalers = client.resource(RESOURCES.horizontalPodAutoscalers, "default");
  const metrics = [{ type: "External", external: { metric: { name: "queue" }, target: { type: "Value", value: "1" } } }];
  await scalers.create({
    metadata: { name: "h" },
    spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" }, maxReplicas: 2, metrics },
  });
  expect((await scalers.patch("h", "merge", { spec: { maxReplicas: 3 } })).metadata.generation).toBeUndefined();
  expect((await refusalOf(scalers.patch("h", "merge", { spec: { minReplicas: 0 } }))).message).toContain("greater than or equal to 1");
});

test("metrics.k8s.io has only v1beta1 there", async () => {
  api.api.serveGroup({ group: "metrics.k8s.io", resources: [], read: async () => ({ code: 200, body: {} }) });
  const { versions } = await client.json<{ versions: { version: string }[] }>({ method: "GET", path: "/apis/metrics.k8s.io" });
  expect(versions.map(({ version }) => version)).toEqual(["v1beta1"]);
});
