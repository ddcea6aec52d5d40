import { get } from "node:https";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type ConfigMap, RESOURCES, type Secret, type ServiceAccount } from "../../../../src/kube/api/index.ts";
import { startCluster, type TestCluster } from "../../../../src/testing/cluster/index.ts";
import { until } from "../../../kit/until.ts";

const TRACKING = "kube-apiserver-legacy-service-account-token-tracking";
let cluster: TestCluster;
let https: { readonly server: string; readonly kubeconfig: string };
beforeAll(async () => {
  cluster = await startCluster({ loops: ["controllers"] });
  https = await cluster.https();
});
afterAll(() => cluster.stop());

interface Answer {
  readonly code: number;
  readonly warning: string;
}
function ask(token: string): Promise<Answer> {
  const ca = Buffer.from(/certificate-authority-data: (\S+)/.exec(https.kubeconfig)?.[1] ?? "", "base64");
  return new Promise((resolve, reject) => {
    get(`${https.server}/version`, { ca, agent: false, headers: { authorization: `Bearer ${token}` } }, (response) => {
      response.resume();
      response.on("end", () => resolve({ code: response.statusCode ?? 0, warning: String(response.headers["warning"] ?? "") }));
    }).on("error", reject);
  });
}

test("the cluster says since when it records the use of secrets' tokens, and says so again after a wrong change", async () => {
  const of = cluster.client.resource<ConfigMap>(RESOURCES.configMaps, "kube-system");
  const isThere = async (): Promise<boolean> => /^\d{4}-\d\d-\d\d$/.test((await of.get(TRACKING)).data?.["since"] ?? "");
  await until("there is a date", isThere);
  await of.patch(TRACKING, "merge", { data: { since: "yesterday" } });
  await until("there is a date again", isThere);
});

test("the use of a secret's token is recorded, warned of where a controller made it, and refused once it is marked invalid", async () => {
  const accounts = cluster.client.resource<ServiceAccount>(RESOURCES.serviceAccounts, "default");
  const secrets = cluster.client.resource<Secret>(RESOURCES.secrets, "default");
  await until("there is an account", () => accounts.get("default"));
  const annotations = { "kubernetes.io/service-account.name": "default" };
  const type = "kubernetes.io/service-account-token";
  await secrets.create({ apiVersion: "v1", kind: "Secret", type, metadata: { name: "till", annotations } } as unknown as Secret);
  const token = await until("it has a token", async () => (await secrets.get("till")).data?.["token"]);
  const text = Buffer.from(token, "base64").toString();
  expect(await ask(text)).toEqual({ code: 200, warning: "" });
  expect((await secrets.get("till")).metadata.labels?.["kubernetes.io/legacy-token-last-used"]).toMatch(/^\d{4}-\d\d-\d\d$/);

  await accounts.patch("default", "merge", { secrets: [{ name: "till" }] });
  expect((await ask(text)).warning).toContain("instead of auto-generated secret-based tokens");
  await secrets.patch("till", "merge", { metadata: { labels: { "kubernetes.io/legacy-token-invalid-since": "2026-01-01" } } });
  expect((await ask(text)).code).toBe(401);
});
