import { afterAll, beforeAll, expect, test } from "vitest";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import type { JsonObject, KubeObject } from "../../../../src/kube/meta/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";

let at: SecureApi;
let client: RestClient;
beforeAll(async () => {
  at = await openSecureApi();
  client = at.as("root", ["system:masters"]);
});
afterAll(() => at.stop());

const ROLES = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/roles";
const SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";
const RULE = { verbs: ["get"], apiGroups: [""], resources: ["pods"] };

interface Step {
  readonly what: string;
  readonly method?: "POST" | "PUT" | "PATCH";
  readonly path: string;
  readonly body: JsonObject;
  readonly owners: object | undefined;
}
const role = (name: string, rules?: null | object[]): JsonObject =>
  ({ metadata: { name }, ...(rules === undefined ? {} : { rules }) }) as JsonObject;
const owned = { "f:rules": {} };

// As kube-apiserver 1.36 answered the same requests, in this order.
test.each<Step>([
  { what: "a new empty list has an owner", path: ROLES, body: role("a", []), owners: { first: owned } },
  { what: "null has none", path: ROLES, body: role("b", null), owners: undefined },
  { what: "an empty list after null is a change", method: "PUT", path: `${ROLES}/a`, body: role("a", []), owners: { second: owned } },
  { what: "null after null is none", method: "PUT", path: `${ROLES}/a`, body: role("a", null), owners: { second: owned } },
  { what: "objects without owners stay so", method: "PATCH", path: `${ROLES}/b`, body: { rules: [] }, owners: undefined },
  { what: "a list in a patch", method: "PATCH", path: `${ROLES}/a`, body: { rules: [RULE] }, owners: { third: owned } },
  { what: "an empty one in a patch", method: "PATCH", path: `${ROLES}/a`, body: { rules: [] }, owners: { fourth: owned } },
  {
    what: "deep inside",
    path: "/api/v1/namespaces/default/limitranges",
    body: { metadata: { name: "a" }, spec: { limits: [] } },
    owners: { first: { "f:spec": { "f:limits": {} } } },
  },
  {
    what: "several",
    path: SLICES,
    body: { metadata: { name: "a" }, addressType: "IPv4", endpoints: [], ports: [] },
    owners: { first: { "f:addressType": {}, "f:endpoints": {}, "f:ports": {} } },
  },
  {
    what: "fields that are left out when empty",
    path: "/api/v1/namespaces/default/configmaps",
    body: { metadata: { name: "a" }, data: {} },
    owners: undefined,
  },
])("owners of empty lists: $what", async ({ method = "POST", path, body, owners, what }) => {
  const manager = Object.keys(owners ?? { other: {} })[0];
  const contentType = method === "PATCH" ? "application/merge-patch+json" : "application/json";
  const answer = (await client.json({ method, path: `${path}?fieldManager=${manager}`, body, contentType })) as KubeObject;
  const entries = answer.metadata.managedFields?.map(({ manager, fieldsV1 }) => [manager, fieldsV1]);
  expect(entries && Object.fromEntries(entries), what).toEqual(owners);
  // It is stored as protobuf would keep it.
  expect(JSON.stringify(answer)).not.toContain("[]");
});
