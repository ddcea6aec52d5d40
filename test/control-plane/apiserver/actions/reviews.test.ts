import { afterAll, beforeAll, expect, test } from "vitest";
import { StatusError } from "../../../../src/kube/meta/index.ts";
import { startCluster, type TestCluster } from "../../../../src/testing/cluster/index.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster?.stop());

const post = (path: string, body: object): Promise<unknown> => cluster.client.json({ method: "POST", path, body });

/** What a request of the node itself is answered: the same list, with the same selectors. */
const isListed = (node: string, query: string): Promise<boolean> =>
  cluster
    .as(`system:node:${node}`, ["system:nodes"])
    .json({ method: "GET", path: `/api/v1/pods?${query}` })
    .then(
      () => true,
      (error: unknown) => {
        if (error instanceof StatusError && error.status.code === 403) return false;
        throw error;
      },
    );
const requirement = (key: string, operator: string, ...values: readonly string[]) => ({ requirements: [{ key, operator, values }] });

test.each<readonly [string, object, string]>([
  ["none", {}, ""],
  ["its own name", { fieldSelector: requirement("spec.nodeName", "In", "n1") }, "fieldSelector=spec.nodeName%3Dn1"],
  ["its own name as text", { fieldSelector: { rawSelector: "spec.nodeName=n1" } }, "fieldSelector=spec.nodeName%3Dn1"],
  ["all but its name", { fieldSelector: requirement("spec.nodeName", "NotIn", "n1") }, "fieldSelector=spec.nodeName!%3Dn1"],
  ["another's name", { fieldSelector: requirement("spec.nodeName", "In", "n2") }, "fieldSelector=spec.nodeName%3Dn2"],
  ["a label", { labelSelector: requirement("app", "In", "a", "b") }, "labelSelector=app%20in%20(a,b)"],
])("a review says of a list what the list itself is answered: selector %s", async (_, selectors, query) => {
  const resourceAttributes = { verb: "list", version: "v1", resource: "pods", ...selectors };
  const spec = { user: "system:node:n1", groups: ["system:nodes"], resourceAttributes };
  const review = { kind: "SubjectAccessReview", apiVersion: "authorization.k8s.io/v1", spec };
  const { status } = (await post("/apis/authorization.k8s.io/v1/subjectaccessreviews", review)) as { status: { allowed: boolean } };
  expect(status.allowed).toBe(await isListed("n1", query));
});

test("a token is for the account with the uid that the request names", async () => {
  const accounts = "/api/v1/namespaces/default/serviceaccounts";
  const { metadata } = (await post(accounts, { metadata: { name: "till" } })) as { metadata: { uid: string } };
  const request = (uid?: string) =>
    post(`${accounts}/till/token`, { kind: "TokenRequest", apiVersion: "authentication.k8s.io/v1", metadata: { uid }, spec: {} });
  expect(await request()).toMatchObject({ metadata: { uid: metadata.uid } });
  expect(await request(metadata.uid)).toMatchObject({ metadata: { uid: metadata.uid } });
  await expect(request("another")).rejects.toMatchObject({
    status: { code: 409, message: expect.stringContaining("does not match the UID of the service account") },
  });
});
