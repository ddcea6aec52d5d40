// Tier change: it is too slow for the quick tier.
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import type { JsonObject } from "../../../../../src/kube/meta/index.ts";
import type { Asked } from "../../../../kit/webhook.ts";
import { answering, Guarded, MAPS, patching, requestOf, rule, type Told } from "./kit.ts";

let api: Guarded;
beforeAll(async () => {
  api = await Guarded.open();
});
afterEach(() => api.clear());
afterAll(() => api.stop());

const create = (name = "a", query = ""): Promise<Told> => api.send("POST", `${MAPS}${query}`, { metadata: { name }, data: { x: "1" } });
const UID = "11111111-2222-3333-4444-555555555555";
const BY = 'admission webhook "a.example.com"';
const FAILED = 'failed calling webhook "a.example.com": ';

describe("a refusal", () => {
  const cases = [
    { status: undefined, code: 400, reason: undefined, message: `${BY} denied the request without explanation` },
    { status: { message: "no" }, code: 400, reason: undefined, message: `${BY} denied the request: no` },
    { status: { reason: "Forbidden" }, code: 400, reason: "Forbidden", message: `${BY} denied the request: Forbidden` },
    { status: { code: 422, reason: "Invalid", message: "no" }, code: 422, reason: "Invalid", message: `${BY} denied the request: no` },
    { status: { code: 200, status: "Success" }, code: 400, reason: undefined, message: `${BY} denied the request without explanation` },
    { status: { code: 703 }, code: 703, reason: undefined, message: `${BY} denied the request without explanation` },
    { status: { code: 70_000 }, code: 999, reason: undefined, message: `${BY} denied the request without explanation` },
  ];
  for (const which of ["mutating", "validating"] as const)
    for (const { status, code, reason, message } of cases)
      test(`of ${JSON.stringify(status)} is answered with its own words (${which})`, async () => {
        const webhook = await api.webhook((asked) => answering(asked, { allowed: false, ...(status && { status }) }));
        await api.guard(which, webhook, { failurePolicy: "Ignore" });
        const told = await create();
        expect(told.code).toBe(code);
        expect([told.body["status"], told.body["reason"], told.body["message"]]).toEqual(["Failure", reason, message]);
        expect((await api.send("GET", `${MAPS}/a`)).code).toBe(404);
      });

  test("comes with the webhook's warnings, but for those that no header can hold", async () => {
    const webhook = await api.webhook((asked) => answering(asked, { allowed: false, warnings: ["", "be\ncareful", 'say "x"'] }));
    await api.guard("validating", webhook);
    const { code, warnings } = await create();
    expect(code).toBe(400);
    expect(warnings).toBe('299 - "say \\"x\\""');
  });
});

describe("an answer that cannot count", () => {
  const invalid = `${FAILED}received invalid webhook response: `;
  const cases: readonly { readonly name: string; readonly answer: (asked: Asked) => object; readonly text: string }[] = [
    { name: "is about another request", answer: (a) => answering(a, { uid: "x" }) as object, text: `${invalid}expected response.uid="` },
    {
      name: "has no kind",
      answer: (a) => ({ response: (answering(a) as JsonObject)["response"] }),
      text: `${invalid}expected webhook response of admission.k8s.io/v1, Kind=AdmissionReview, got /, Kind=`,
    },
    {
      name: "is of another version",
      answer: (a) => ({ ...(answering(a) as object), apiVersion: "admission.k8s.io/v1beta1" }),
      text: `${FAILED}failed to call webhook: converting (v1beta1.AdmissionReview) to (v1.AdmissionReview): unknown conversion`,
    },
    {
      name: "is of another kind",
      answer: (a) => ({ ...(answering(a) as object), kind: "Tea" }),
      text: `${FAILED}failed to call webhook: no kind "Tea" is registered for version "admission.k8s.io/v1"`,
    },
    { name: "has no response", answer: (a) => a.body, text: `${invalid}webhook response was absent` },
    {
      name: "is a Status",
      answer: () => ({ kind: "Status", status: "Failure", message: "oh" }),
      text: `${FAILED}failed to call webhook: oh`,
    },
    {
      name: "says yes in its own way",
      answer: (a) => answering(a, { allowed: "yes" }) as object,
      text: "json: cannot unmarshal string into Go struct field AdmissionResponse.response.allowed of type bool",
    },
    { name: "is a list", answer: () => [], text: `${FAILED}failed to call webhook: ` },
  ];
  for (const which of ["mutating", "validating"] as const)
    for (const { name, answer, text } of cases)
      test(`because it ${name} refuses the write, unless failures are ignored (${which})`, async () => {
        const webhook = await api.webhook((asked) => answer(asked) as JsonObject);
        await api.guard(which, webhook, { failurePolicy: "Ignore" });
        expect((await create("ignored")).code).toBe(201);
        await api.guard(which, webhook);
        const told = await create();
        expect([told.code, told.body["reason"]]).toEqual([500, "InternalError"]);
        expect(told.body["message"]).toContain(text);
        expect((await api.send("GET", `${MAPS}/a`)).code).toBe(404);
      });

  test("because nobody gives one, names where it was sought", async () => {
    const webhook = await api.webhook();
    await api.guard("validating", webhook, { timeoutSeconds: 3 });
    await webhook.stop();
    expect((await create()).body["message"]).toBe(
      `Internal error occurred: ${FAILED}failed to call webhook: Post "${webhook.url}/?timeout=3s": dial tcp 127.0.0.1:${webhook.port}: connect: connection refused`,
    );
  });
  test("because it has a patch of a validating webhook", async () => {
    const webhook = await api.webhook((asked) => answering(asked, patching({ op: "remove", path: "/data" })));
    await api.guard("validating", webhook);
    expect((await create()).body["message"]).toContain(`${invalid}validating webhook may not return response.patch`);
  });
});

describe("a dry run", () => {
  test("reaches webhooks and says so", async () => {
    const webhook = await api.webhook();
    await api.guard("mutating", webhook, { sideEffects: "NoneOnDryRun" });
    expect((await create("a", "?dryRun=All")).code).toBe(201);
    expect(requestOf(webhook.asked[0])).toMatchObject({ dryRun: true, options: { dryRun: ["All"] } });
  });
});

describe("a mutating webhook", () => {
  const setting = (key: string, value: string) => (asked: Asked) => answering(asked, patching({ op: "add", path: `/data/${key}`, value }));

  test("changes the object, which then gets the defaults of what was added", async () => {
    const port = { op: "add", path: "/spec/ports", value: [{ port: 80 }] };
    const webhook = await api.webhook((asked) => answering(asked, patching(port, { op: "add", path: "/spec/nonsense", value: 1 })));
    const rules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["services"] }];
    await api.guard("mutating", webhook, { rules });
    const services = "/api/v1/namespaces/default/services";
    const made = await api.done("POST", services, { metadata: { name: "a" }, spec: { clusterIP: "None" } });
    await api.done("DELETE", `${services}/a`);
    expect(made["spec"]).toMatchObject({ ports: [{ port: 80, protocol: "TCP", targetPort: 80 }] });
    expect(made["spec"]).not.toHaveProperty("nonsense");
  });

  test("can set whole numbers that a double does not hold", async () => {
    const patch = '[{"op":"add","path":"/spec/template/spec/terminationGracePeriodSeconds","value":9007199254740993}]';
    const webhook = await api.webhook((asked) =>
      answering(asked, { patchType: "JSONPatch", patch: Buffer.from(patch).toString("base64") }),
    );
    await api.guard("mutating", webhook, { rules: [rule("deployments", { operations: ["CREATE"] })] });
    const deployments = "/apis/apps/v1/namespaces/default/deployments";
    const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "i" }] } };
    await api.done("POST", deployments, { metadata: { name: "a" }, spec: { selector: { matchLabels: { a: "b" } }, template } });
    const made = await api.text(`${deployments}/a`);
    await api.done("DELETE", `${deployments}/a`);
    expect(made).toContain('"terminationGracePeriodSeconds":9007199254740993');
  });

  test("sees what those before it made, in the order of the configurations' names; validating ones see the end", async () => {
    const [first, second] = [await api.webhook(setting("a", "1")), await api.webhook(setting("b", "2"))];
    const last = await api.webhook();
    await api.guard("validating", last);
    await api.configure(
      "mutating",
      ...[first, second].map(({ url, caBundle }) => ({ client: { url, caBundle }, objectSelector: {}, reinvocationPolicy: "Never" })),
    );
    expect((await create()).body["data"]).toEqual({ x: "1", a: "1", b: "2" });
    const seen = [first, second, last].map(({ asked }) => asked.map((a) => (requestOf(a)["object"] as JsonObject)["data"]));
    expect(seen).toEqual([[{ x: "1" }], [{ x: "1", a: "1" }], [{ x: "1", a: "1", b: "2" }]]);
  });

  test("is asked once more if a later one changed the object and it wants to know", async () => {
    const [curious, content, changing] = [await api.webhook(), await api.webhook(), await api.webhook(setting("b", "2"))];
    await api.guard("mutating", curious, { reinvocationPolicy: "IfNeeded" });
    await api.guard("mutating", content, { reinvocationPolicy: "Never" });
    await api.guard("mutating", changing, { reinvocationPolicy: "IfNeeded" });
    await create();
    expect([curious, content, changing].map(({ asked }) => asked.length)).toEqual([2, 1, 1]);
    expect(requestOf(curious.asked[1])).toMatchObject({ object: { data: { x: "1", b: "2" } } });
  });

  const bad = [
    { name: "does not fit", patch: [{ op: "remove", path: "/data/nope" }], text: "/data/nope" },
    { name: "tests what is not so", patch: [{ op: "test", path: "/data/x", value: "2" }], text: "test" },
    {
      name: "makes another kind of it",
      patch: [{ op: "replace", path: "/kind", value: "Secret" }],
      text: "attempted to change the object's kind",
    },
    { name: "makes it no object", patch: [{ op: "replace", path: "", value: [] }], text: "attempted to change the object's kind" },
    { name: "breaks its types", patch: [{ op: "replace", path: "/data", value: [1] }], text: "data" },
    { name: "renames it", patch: [{ op: "replace", path: "/metadata/name", value: "b" }], text: "name" },
    { name: "moves it", patch: [{ op: "replace", path: "/metadata/namespace", value: "kube-system" }], text: "namespace" },
    { name: "makes another one of it", patch: [{ op: "replace", path: "/metadata/uid", value: UID }], text: "metadata.uid: Invalid value" },
  ];
  for (const { name, patch, text } of bad)
    test(`whose patch ${name} ends the update, whatever its failure policy`, async () => {
      const webhook = await api.webhook((asked) => answering(asked, patching(...patch)));
      await create();
      await api.guard("mutating", webhook, { failurePolicy: "Ignore" });
      const told = await api.send("PATCH", `${MAPS}/a`, { data: { y: "1" } });
      expect(told.code, JSON.stringify(told.body)).toBeGreaterThanOrEqual(400);
      expect(told.body["message"]).toContain(text);
      expect((await api.done("GET", `${MAPS}/a`))["data"]).toEqual({ x: "1" });
    });

  test("whose patch gives a new object a uid, a time or other fields' owners changes nothing of them", async () => {
    const made = { op: "add", path: "/metadata/creationTimestamp", value: "2020-01-01T00:00:00Z" };
    const owners = { op: "add", path: "/metadata/managedFields", value: [{ manager: "x", operation: "Take", apiVersion: "v1" }] };
    const webhook = await api.webhook((asked) =>
      answering(asked, patching({ op: "add", path: "/metadata/uid", value: UID }, made, owners)),
    );
    await api.guard("mutating", webhook);
    const { code, body, warnings } = await create();
    expect(code, JSON.stringify(body)).toBe(201);
    const { uid, creationTimestamp, managedFields } = body["metadata"] as JsonObject;
    expect([uid === UID, String(creationTimestamp).startsWith("2020")]).toEqual([false, false]);
    expect(managedFields).toMatchObject([{ operation: "Update", fieldsV1: { "f:data": {} } }]);
    expect(warnings).toContain("was in an invalid state after admission");
    expect(warnings).toContain("operation must be `Apply` or `Update`");
  });

  test("whose patch moves a new object to another namespace ends the write", async () => {
    const patch = patching({ op: "add", path: "/metadata/namespace", value: "kube-system" });
    const webhook = await api.webhook((asked) => answering(asked, patch));
    await api.guard("mutating", webhook, { failurePolicy: "Ignore" });
    const { code, body } = await create();
    expect([code, body["message"]]).toEqual([400, "the namespace of the provided object does not match the namespace sent on the request"]);
    for (const namespace of ["default", "kube-system"])
      expect((await api.send("GET", `/api/v1/namespaces/${namespace}/configmaps/a`)).code).toBe(404);
  });

  const unreadable = [
    { name: "is no JSON", response: { patchType: "JSONPatch", patch: "aGk=" }, text: "received undecodable patch in webhook response: " },
    { name: "is no list", response: { patchType: "JSONPatch", patch: "e30=" }, text: "received undecodable patch in webhook response: " },
    { name: "is no base64", response: { patchType: "JSONPatch", patch: "W%0=" }, text: "illegal base64 data at input byte 1" },
    { name: "has no type", response: { patch: "W10=" }, text: "webhook returned response.patch but not response.patchType" },
    { name: "is absent", response: { patchType: "JSONPatch" }, text: "webhook returned response.patchType but not response.patch" },
    { name: "is of another type", response: { ...patching({ op: "x" }), patchType: "Merge" }, text: 'unsupported patch type "Merge"' },
  ];
  for (const { name, response, text } of unreadable)
    test(`whose patch ${name} has failed`, async () => {
      const webhook = await api.webhook((asked) => answering(asked, response));
      await api.guard("mutating", webhook);
      expect((await create()).body["message"]).toContain(text);
    });

  test("cannot change what is deleted", async () => {
    const webhook = await api.webhook((asked) => answering(asked, patching({ op: "remove", path: "/data" })));
    await create();
    await api.guard("mutating", webhook);
    const told = await api.send("DELETE", `${MAPS}/a`);
    expect(told.body["message"]).toContain(`${BY} attempted to modify the object, which is not supported for this operation`);
    expect((await api.send("GET", `${MAPS}/a`)).code).toBe(200);
  });
});

test("validating webhooks are asked side by side, and may ask the server themselves", async () => {
  const arrived: (() => void)[] = [];
  const together = new Promise<void>((done) => arrived.push(done));
  let count = 0;
  const answer = async (asked: Asked) => {
    if (++count === 2) arrived[0]?.();
    await together;
    await api.done("GET", MAPS);
    return answering(asked);
  };
  for (const webhook of [await api.webhook(answer), await api.webhook(answer)]) await api.guard("validating", webhook);
  expect((await create()).code).toBe(201);
});

test("a webhook that writes the very object that it is asked about gets a conflict for the client, and no endless race", async () => {
  const others = { name: "others", expression: "request.userInfo.username != 'hook'" };
  const webhook = await api.webhook(async (asked) => {
    await api.send("PATCH", `${MAPS}/a`, { data: { turn: String(webhook.asked.length) } }, "hook");
    return answering(asked);
  });
  await create();
  await api.guard("validating", webhook, { matchConditions: [others] });
  expect(await api.send("PATCH", `${MAPS}/a`, { data: { mine: "1" } })).toMatchObject({ code: 409, body: { reason: "Conflict" } });
  const { data } = await api.done("GET", `${MAPS}/a`);
  expect(data).toEqual({ x: "1", turn: String(webhook.asked.length) });
});

test("an answer of 10 MB is cut off, and the next one counts", async () => {
  const webhook = await api.webhook((asked) => answering(asked, { warnings: ["x".repeat(10 * 1024 * 1024)] }));
  await api.guard("validating", webhook);
  const told = await create();
  expect([told.code, told.body["message"]]).toEqual([500, expect.stringContaining("the answer is longer than")]);
  webhook.answer = (asked) => answering(asked);
  expect((await create()).code).toBe(201);
});

test("a webhook without a service that could answer fails, and its configuration can be removed", async () => {
  await api.configure("validating", { client: { service: { namespace: "default", name: "gone" } } });
  expect((await create()).body["message"]).toContain('Post "https://gone.default.svc:443/?timeout=10s": service "gone" not found');
  await api.clear();
  expect((await create()).code).toBe(201);
});

test("in a cluster of hollow nodes writes pass by such a webhook, and each user hears of it once", async () => {
  const nodes = "/api/v1/nodes";
  await api.done("POST", nodes, { metadata: { name: "n" } });
  await api.done("PATCH", `${nodes}/n/status`, { status: { nodeInfo: { containerRuntimeVersion: "hollow://1" } } });
  await api.configure("validating", { client: { service: { namespace: "default", name: "gone" } } });
  const told = [await create("a"), await create("b"), await api.send("POST", MAPS, { metadata: { name: "c" } }, "bob")];
  await api.done("DELETE", `${nodes}/n`);
  const warning = '299 - "what is behind admission webhook \\"a.example.com\\" is hollow: hollow pods serve nothing, so it was not asked"';
  expect(told.map(({ code, warnings }) => [code, warnings])).toEqual([
    [201, warning],
    [201, ""],
    [201, warning],
  ]);
});

test("calls are counted under Kubernetes' names", async () => {
  const webhook = await api.webhook((asked) => answering(asked, { allowed: false, status: { code: 403 } }));
  await api.guard("mutating", webhook, { name: "counted.example.com" });
  await create();
  await create();
  const response = await api.text("/metrics");
  const about = 'name="counted.example.com",operation="CREATE",type="admit"';
  expect(response).toContain(`apiserver_admission_webhook_admission_duration_seconds_count{${about},rejected="true"} 2`);
  expect(response).toContain(`apiserver_admission_webhook_rejection_count{${about},error_type="no_error",rejection_code="403"} 2`);
  expect(response).toContain(`apiserver_admission_webhook_request_total{${about},rejected="true",code="403"} 2`);
});
