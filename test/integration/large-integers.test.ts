// Sends objects with the extreme 64-bit integers down every path that encodes or decodes an object a second time.

import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { fromBytes, readRecording } from "../../src/dashboard/recording/index.ts";
import { httpsTransport, RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { encodeJson, utf8Text } from "../../src/lib/base/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { writeAuditedCluster } from "../kit/audited-cluster.ts";
import { Workshop } from "../kit/command-line.ts";
import { missingLinux, missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { serveWebhook, type TestWebhook } from "../kit/webhook.ts";

const MS_MAX = 240_000;
const MAX = 2n ** 63n - 1n;
const MIN = -(2n ** 63n);
const PODS = "/api/v1/namespaces/default/pods";
const WIDGETS = "/apis/example.com/v1/namespaces/default/widgets";

const pod = (name: string) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: {
    tolerations: [{ key: "k", operator: "Exists", effect: "NoExecute", tolerationSeconds: MAX }],
    topologySpreadConstraints: [{ maxSkew: 1, topologyKey: "zone", whenUnsatisfiable: "ScheduleAnyway", nodeTaintsPolicy: "Honor" }],
    containers: [{ name: "c", image: "i" }],
  },
});
const SPEC = {
  size: { type: "integer", format: "int64", default: MAX, enum: [MAX, MIN] },
  ids: { type: "array", items: { type: "integer" }, "x-kubernetes-list-type": "set" },
  seen: { type: "string" },
};
const CRD = {
  metadata: { name: "widgets.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { plural: "widgets", kind: "Widget" },
    versions: [
      {
        ...{ name: "v1", served: true, storage: true },
        additionalPrinterColumns: [{ name: "Size", type: "integer", jsonPath: ".spec.size" }],
        schema: { openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties: SPEC } } } },
      },
    ],
  },
};

const at = new Workshop();
afterAll(() => at.close());

describe("64-bit integers in a cluster", () => {
  let client: RestClient;
  let webhook: TestWebhook;
  const get = (path: string, accept = "application/json"): Promise<string> => client.text({ method: "GET", path, accept });
  const post = (path: string, body: object): Promise<string> => client.text({ method: "POST", path, body });
  const patch = (body: object): Promise<string> =>
    client.text({ method: "PATCH", path: `${WIDGETS}/a`, contentType: "application/merge-patch+json", body });

  beforeAll(async () => {
    const resources = [{ resources: ["pods"] }, { group: "example.com" }];
    const flags = ["--nodes", "1", "--config", await writeAuditedCluster(at, { level: "RequestResponse", resources })];
    await at.done("up", "--detach", ...flags, "--data-dir", at.path("live"));
    const transport = httpsTransport(readKubeconfig(at.path("live/kubeconfig")));
    client = new RestClient({ transport, clock: createNodeClock(), userAgent: "test" });
    await post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", CRD);
    await until("the kind is served", () =>
      post(WIDGETS, { apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "a" }, spec: {} }),
    );
    await until("the pod is admitted", () => post(PODS, pod("big")));
  }, MS_MAX);
  afterAll(async () => {
    client?.close();
    await webhook?.stop();
  });

  test.each([
    ["indented JSON", `${PODS}?pretty=true`, "application/json"],
    ["YAML", `${PODS}/big`, "application/yaml"],
    ["a table", WIDGETS, "application/json;as=Table;v=v1;g=meta.k8s.io"],
    ["a watch", `${WIDGETS}?watch=1&timeoutSeconds=1`, "application/json"],
    ["OpenAPI v3", "/openapi/v3/apis/example.com/v1", "application/json"],
    ["OpenAPI v2", "/openapi/v2", "application/json"],
    ["OpenAPI v2 as protobuf", "/openapi/v2", "application/com.github.proto-openapi.spec.v2@v1.0+protobuf"],
    ["the dashboard's view of a key", "/trimast/key?name=/registry/pods/default/big", "application/json"],
  ])("stay exact in %s", async (_, path, accept) => {
    await expect.poll(async () => (await get(path, accept)).includes(`${MAX}`), { timeout: 30_000 }).toBe(true);
  });

  test("do not keep a pod from being scheduled, run and explained", async () => {
    await until("the pod runs", async () => (await get(`${PODS}/big`)).includes('"phase":"Running"'));
    expect(await at.done("why", "pod/big", "--data-dir", at.path("live"))).toContain("fits");
  });

  test("are named in the refusal of a value outside an enum", async () => {
    await expect(patch({ spec: { size: MAX - 1n } })).rejects.toThrow(new RegExp(`Unsupported value: ${MAX - 1n}.*${MAX}.*${MIN}`));
  });

  test("that differ only in their last digit are different members of a set", async () => {
    const body = { apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "set" }, spec: { ids: [MAX, MAX - 1n] } };
    const apply = () =>
      client.text({ method: "PATCH", path: `${WIDGETS}/set?fieldManager=test`, contentType: "application/apply-patch+yaml", body });
    await apply();
    const text = await apply();
    for (const id of body.spec.ids) expect(text).toContain(`"v:${id}"`);
  });

  test("leave a Date beside them intact, and NaN is refused instead of deleting a field", async () => {
    expect(await patch({ spec: { size: MIN, seen: new Date(0) } })).toContain(`"seen":"1970-01-01T00:00:00.000Z","size":${MIN}`);
    await expect(patch({ spec: { size: Number.NaN } })).rejects.toThrow("spec.size is NaN");
    await expect(patch({ spec: { seen: new Date("never") } })).rejects.toThrow("spec.seen is Invalid Date");
    expect(await get("/trimast/history")).toContain(`{"path":"spec.size","before":${MAX},"after":${MIN}}`);
  });

  test("pass through a mutating webhook in both directions", async () => {
    const change = encodeJson([{ op: "add", path: "/spec/ids", value: [MIN + 1n] }]);
    webhook = await serveWebhook(({ body }) => {
      const response = { uid: (body["request"] as { uid: string }).uid, allowed: true, patchType: "JSONPatch", patch: btoa(change) };
      return { apiVersion: "admission.k8s.io/v1", kind: "AdmissionReview", response };
    });
    const rules = [{ apiGroups: ["example.com"], apiVersions: ["v1"], resources: ["widgets"], operations: ["UPDATE"] }];
    const clientConfig = { url: webhook.url, caBundle: webhook.caBundle };
    await post("/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations", {
      metadata: { name: "ids" },
      webhooks: [{ name: "ids.example.com", clientConfig, rules, sideEffects: "None", admissionReviewVersions: ["v1"] }],
    });
    await until("the webhook is called", async () => (await patch({ spec: { size: MAX } })).includes(`"ids":[${MIN + 1n}]`));
    expect(webhook.asked.at(-1)?.text).toContain(`"size":${MAX}`);
  });

  test("stay exact in the audit log", async () => {
    await get(`${PODS}/big`, "application/vnd.kubernetes.protobuf");
    const countExact = (verb: string, name: string): readonly number[] =>
      at
        .read("live/m1/audit.log")
        .split("\n")
        .filter((line) => [`"verb":"${verb}"`, `"name":"${name}"`, "ResponseComplete", '"code":20'].every((part) => line.includes(part)))
        .map((line) => line.split(`${MAX}`).length - 1);
    await expect.poll(() => countExact("create", "big")).toEqual([2]);
    expect(new Set(countExact("get", "big"))).toEqual(new Set([1]));
    expect(Math.min(...countExact("patch", "set"))).toBeGreaterThanOrEqual(2);
  });

  test("stay exact in a recording", async () => {
    await at.done("record", at.path("a.gz"), "--for", "1s", "--data-dir", at.path("live"));
    const records = [...readRecording(fromBytes(readFileSync(at.path("a.gz"))))];
    expect(records.flatMap((record) => ("value" in record ? utf8Text(record.value) : [])).join()).toContain(`"tolerationSeconds":${MAX}`);
  });
});

test.skipIf(lacks(missingLinux(), missingProgram("kubectl")))(
  "the journal of run --chaos does not change the result of a request with such an integer",
  async () => {
    at.write("pod.json", encodeJson(pod("big")));
    const script = `until kubectl create serviceaccount default 2>&1 | grep -q 'created\\|exists'; do :; done
      for attempt in 1 2 3 4 5; do kubectl create --raw ${PODS} -f pod.json; done; kubectl get --raw ${PODS}/big`;
    const flags = ["--nodes", "0", "--no-recording", "--chaos", "1", "--faults", "compaction"];
    const { stdout, stderr } = await at.run(["run", ...flags, "--", "sh", "-c", script], { timeoutMs: MS_MAX });
    expect(stdout, stderr).toContain(`"tolerationSeconds":${MAX}`);
    expect(stderr).toContain("0 answered with a server error");
  },
  MS_MAX,
);
