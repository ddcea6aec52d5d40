import { request } from "node:https";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { StatusError } from "../../../src/kube/meta/index.ts";
import { startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";

interface Answer {
  readonly code: number | undefined;
  readonly challenge: string | undefined;
}

describe("clients of registries", () => {
  let cluster: TestCluster;
  let server: string;
  let token: string;
  beforeAll(async () => {
    cluster = await startCluster();
    ({ server } = await cluster.https());
    const accounts = "/api/v1/namespaces/default/serviceaccounts";
    await cluster.client.json({ method: "POST", path: accounts, body: { metadata: { name: "pusher" } } });
    const body = { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest", spec: {} };
    const made = await cluster.client.json<{ status: { token: string } }>({ method: "POST", path: `${accounts}/pusher/token`, body });
    ({ token } = made.status);
  });
  afterAll(() => cluster.stop());

  const ask = (path: string, authorization?: string): Promise<Answer> =>
    new Promise((resolve, reject) => {
      const headers = authorization === undefined ? {} : { authorization };
      const outgoing = request(`${server}${path}`, { headers, rejectUnauthorized: false, agent: false }, (response) => {
        response.resume();
        resolve({ code: response.statusCode, challenge: response.headers["www-authenticate"] });
      });
      outgoing.on("error", reject).end();
    });
  const basic = (password: string): string => `Basic ${Buffer.from(`any:${password}`).toString("base64")}`;

  test("are asked for a password, which is a token of the cluster", async () => {
    expect(await ask("/v2/")).toEqual({ code: 401, challenge: 'Basic realm="trimast"' });
    expect(await ask("/v2/", basic("wrong"))).toEqual({ code: 401, challenge: 'Basic realm="trimast"' });
    // Known, and without a role that lets it.
    expect(await ask("/v2/", basic(token))).toEqual({ code: 403, challenge: undefined });
    const rules = [{ nonResourceURLs: ["/v2/*"], verbs: ["get"] }];
    const roles = "/apis/rbac.authorization.k8s.io/v1";
    await cluster.client.json({ method: "POST", path: `${roles}/clusterroles`, body: { metadata: { name: "images" }, rules } });
    const binding = {
      metadata: { name: "images" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "images" },
      subjects: [{ kind: "ServiceAccount", name: "pusher", namespace: "default" }],
    };
    await cluster.client.json({ method: "POST", path: `${roles}/clusterrolebindings`, body: binding });
    // Allowed; this cluster has no images.
    await expect.poll(async () => (await ask("/v2/", basic(token))).code).toBe(404);
  });

  test("elsewhere a password counts for nothing", async () => {
    expect(await ask("/api/v1/nodes", basic(token))).toEqual({ code: 403, challenge: undefined });
    expect(await ask("/v2x", basic(token))).toEqual({ code: 403, challenge: undefined });
  });

  test("nodes read images with their certificate, and change none", async () => {
    const node = cluster.as("system:node:n1", ["system:nodes"]);
    const code = (method: "GET" | "PUT"): Promise<unknown> =>
      node
        .json({ method, path: "/v2/app/manifests/1", ...(method === "PUT" ? { body: {} } : {}) })
        .catch((error: StatusError) => error.status.code);
    expect([await code("GET"), await code("PUT")]).toEqual([404, 403]);
  });
});
