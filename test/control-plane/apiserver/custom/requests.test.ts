// Tier change: it is too slow for the quick tier.
import { once } from "node:events";
import { request } from "node:https";
import { afterAll, beforeAll, expect, test } from "vitest";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

const PATH = "/apis/tools.example/v1/namespaces/default/saws";
const PROTOBUF = "application/vnd.kubernetes.protobuf";
const META = ";g=meta.k8s.io;v=v1";
const MERGE = { "content-type": "application/merge-patch+json" };
const saw = (name: string, more: object = {}) => ({ apiVersion: "tools.example/v1", kind: "Saw", metadata: { name }, ...more });
let at: SecureApi;
let credentials: object;

async function ask(method: string, path: string, given: object = {}, body?: object) {
  const headers = { "content-type": "application/json", ...given };
  const sent = request({ ...at.trust, ...credentials, method, path, headers, agent: false });
  const [response] = await once(sent.end(body && JSON.stringify(body)), "response");
  return { code: response.statusCode, type: response.headers["content-type"], text: String(Buffer.concat(await response.toArray())) };
}

beforeAll(async () => {
  at = await openSecureApi();
  const { keyPem, certPem } = at.ca.issue("root", { organizations: ["system:masters"], usages: ["client"] });
  credentials = { key: keyPem, cert: certPem };
  const subresources = { status: {}, scale: { specReplicasPath: ".spec.teeth", statusReplicasPath: ".status.teeth" } };
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: "v1", served: true, storage: true, subresources, schema }];
  const spec = { group: "tools.example", scope: "Namespaced", names: { plural: "saws", kind: "Saw" }, versions };
  await ask("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {}, { metadata: { name: "saws.tools.example" }, spec });
  await until("the kind is served", async () => (await ask("POST", PATH, {}, saw("a", { spec: { teeth: 1 } }))).code === 201);
});
afterAll(() => at.stop());

test.each(["", "/a", "/a/status", "/a/scale", "?watch=1&timeoutSeconds=1"])(
  "saws%s comes as JSON wherever that is accepted",
  async (tail) => {
    for (const accept of [`${PROTOBUF},application/json`, `${PROTOBUF},*/*`, "application/*"]) {
      expect(await ask("GET", PATH + tail, { accept })).toMatchObject({ code: 200, type: "application/json" });
    }
    for (const accept of [PROTOBUF, "text/html"]) {
      expect(await ask("GET", PATH + tail, { accept })).toMatchObject({
        code: 406,
        text: expect.stringContaining("only the following media"),
      });
    }
  },
);

test("metadata alone has a protobuf form", async () => {
  expect(await ask("GET", PATH, { accept: `${PROTOBUF};as=PartialObjectMetadataList${META}` })).toMatchObject({
    code: 200,
    type: PROTOBUF,
  });
});

test.each([
  ["POST", "", {}, saw("b", { kind: "Axe" }), 422, "must be Saw"],
  ["PUT", "/a", {}, saw("a", { kind: "Axe" }), 422, "must be Saw"],
  ["PATCH", "/a", MERGE, { kind: "Axe" }, 422, "must be Saw"],
  ["POST", "", {}, saw("b", { kind: undefined }), 400, "Object 'Kind' is missing"],
  ["PATCH", "/a", MERGE, { kind: null }, 422, "Object 'Kind' is missing"],
  ["PATCH", "/a", MERGE, { apiVersion: null }, 422, "Object 'apiVersion' is missing"],
  ["POST", "", {}, saw("b", { apiVersion: undefined }), 400, "the API version in the data () does not match"],
  ["POST", "", {}, saw("b", { apiVersion: "v1", kind: "ConfigMap" }), 400, "the API version in the data (v1) does not match"],
  ["PATCH", "/a", { "content-type": "application/strategic-merge-patch+json" }, {}, 415, "include: application/json-patch+json"],
  ["POST", "/own", {}, saw("own"), 201, '"name":"own"'],
  ["POST", "/a", {}, saw("a"), 409, "already exists"],
  ["POST", "/one", {}, saw("another"), 400, "does not match the name on the URL"],
])("%s saws%s with %j and %j is answered with %i", async (method, tail, headers, body, code, text) => {
  expect(await ask(method, PATH + tail, headers, body)).toMatchObject({ code, text: expect.stringContaining(text) });
});

test("empty tokens and versions are written only in the kind's own list", async () => {
  const metadataOf = async (...args: Parameters<typeof ask>) => JSON.parse((await ask(...args)).text).metadata;
  expect(await metadataOf("GET", PATH)).toHaveProperty("continue", "");
  for (const as of ["Table", "PartialObjectMetadataList"]) {
    expect(await metadataOf("GET", PATH, { accept: `application/json;as=${as}${META}` })).not.toHaveProperty("continue");
  }
  expect(await metadataOf("POST", `${PATH}?dryRun=All`, {}, saw("dry"))).not.toHaveProperty("resourceVersion");
});

test.each([
  [PATH, 200],
  [`${PATH}/a`, 200],
  [`${PATH}/a/status`, 200],
  [`${PATH}/none`, 404],
  [`${PATH}?watch=1`, 405],
  ["/api/v1/namespaces/default/configmaps", 405],
])("HEAD %s is answered with %i", async (path, code) => {
  expect(await ask("HEAD", path)).toMatchObject({ code, text: "" });
});
