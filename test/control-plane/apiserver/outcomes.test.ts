// A request takes effect at most once, and its work stops when it ends. The tests inject store and webhook failures at exact points.
// Tier change: it is too slow for the quick tier.
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { StepAsideGate } from "../../../src/control-plane/apiserver/step-aside-gate.ts";
import { type LoopbackHandle, loopbackTransport, loopbackUser } from "../../../src/kube/client/index.ts";
import type { Json, KubeObject } from "../../../src/kube/meta/index.ts";
import { utf8, utf8Text } from "../../../src/lib/base/index.ts";
import { type MemoryMember, openInMemory } from "../../../src/master/memory/index.ts";
import { asUnsent, type EtcdApi, EtcdError } from "../../../src/store/etcd/api/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";
import { violation } from "../../kit/violation.ts";
import { serveWebhook, type TestWebhook } from "../../kit/webhook.ts";
import { answering, rule } from "./admission/webhooks/kit.ts";
import { answerTo, definition } from "./custom/conversion/converter.ts";

const NS = "/api/v1/namespaces/default";
const MAPS = `${NS}/configmaps`;
const HOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
const TWICE = violation("one call is stored twice");
const LATE = violation("a request that has ended is stored");

const clock = new MovableClock();
const gate = new StepAsideGate();
let store: MemoryMember;
let at: SecureApi;
type Txn = EtcdApi["txn"];
type Step = (real: () => ReturnType<Txn>) => ReturnType<Txn>;
/** Each step intercepts one transaction on a key that contains `key`, and may run the real call. */
let script: { readonly key: string; readonly steps: Step[] } = { key: "", steps: [] };
/** Requests that the server has not finished, although their clients may have an answer. */
let running = 0;

beforeAll(async () => {
  store = await openInMemory();
  const txn: Txn = async (context, request) => {
    const send = () => store.api.txn(context, request);
    const step = utf8Text(request.compare[0]?.key ?? utf8("")).includes(script.key) ? script.steps.shift() : undefined;
    return step === undefined ? send() : step(send);
  };
  const etcd = new Proxy(store.api, { get: (own, name) => (name === "txn" ? txn : Reflect.get(own, name)?.bind(own)) });
  at = await openSecureApi({ etcd, clock });
});
afterEach(() => {
  script = { key: "", steps: [] };
  gate.comeBack();
});
afterAll(async () => {
  await at.stop();
  await store.stop();
});

async function send(
  method: string,
  path: string,
  body?: object,
  { signal, type }: { signal?: AbortSignal; type?: string | undefined } = {},
) {
  const handle: LoopbackHandle = (request) => {
    running++;
    return gate.handleRequest(request, (passed) => at.api.server.handle(passed).finally(() => running--));
  };
  const transport = loopbackTransport({ handle, identity: loopbackUser("root", ["system:masters"]) });
  const patchType = Array.isArray(body) ? "application/json-patch+json" : "application/merge-patch+json";
  const headers = { "content-type": type ?? (method === "PATCH" ? patchType : "application/json") };
  const response = await transport.request({ method, path, headers, body: body && utf8(JSON.stringify(body)), signal, stream: false });
  const json = JSON.parse(utf8Text(await response.bytes()));
  return { code: response.status, retry: response.header("retry-after"), aside: response.header("trimast-aside"), json };
}
const pass: Step = (real) => real();
const storedThenLost: Step = async (real) => {
  await real();
  throw new EtcdError("timeout");
};
const lost = () => Promise.reject(new EtcdError("timeout"));
const unsent = () => Promise.reject(asUnsent(new EtcdError("timeoutLeaderFail")));
const UNKNOWN = { code: 500, retry: undefined, aside: undefined };
const NOT_STORED = { code: 503, retry: "1" };
const namesOf = async (label: string) =>
  (await send("GET", `${MAPS}?labelSelector=${label}`)).json.items.map(({ metadata }: KubeObject) => metadata.name);

describe("the answer to a failed write", () => {
  test.each([
    ["that is stored", storedThenLost, UNKNOWN],
    ["that may still be stored", lost, UNKNOWN],
    ["that never left", unsent, NOT_STORED],
  ])("%s", async (_, step, expected) => {
    script = { key: "/failed-", steps: [step] };
    expect(await send("POST", MAPS, { metadata: { generateName: "failed-" } })).toMatchObject(expected);
  });

  test("of a collection's deletion invites no retry once an object is gone", async () => {
    for (const name of ["part-a", "part-b"]) await send("POST", MAPS, { metadata: { name, labels: { part: "" } } });
    script = { key: "/part-", steps: [pass, unsent] };
    expect(await send("DELETE", `${MAPS}?labelSelector=part`)).toMatchObject(UNKNOWN);
    script = { key: "/part-", steps: [unsent] };
    expect(await send("DELETE", `${MAPS}?labelSelector=part`)).toMatchObject(NOT_STORED);
    expect(await namesOf("part")).toHaveLength(1);
  });

  test("of a master that steps aside is unknown if its transaction has left", async () => {
    const held = deferred();
    script = { key: "/aside-", steps: [(real) => held.promise.then(real)] };
    const answer = send("POST", MAPS, { metadata: { generateName: "aside-" } });
    await until("it has left", () => script.steps.length === 0);
    gate.stepAside("noLeader");
    expect(await answer).toMatchObject(UNKNOWN);
    held.resolve();
  });
});

function deferred() {
  let resolve = (): void => {};
  const promise = new Promise<void>((done) => (resolve = done));
  return { promise, resolve };
}

test("a patch whose answer is lost is not computed again on top of itself", async () => {
  await send("POST", MAPS, { metadata: { name: "once", finalizers: ["a.dev/first"], labels: { once: "" } } });
  // A consistent list brings the cache up to date, from which the patch then starts.
  await namesOf("once");
  script = { key: "/once", steps: [storedThenLost] };
  const answer = await send("PATCH", `${MAPS}/once`, [{ op: "add", path: "/metadata/finalizers/-", value: "a.dev/more" }]);
  expect((await send("GET", `${MAPS}/once`)).json.metadata.finalizers, TWICE).toEqual(["a.dev/first", "a.dev/more"]);
  expect(answer).toMatchObject(UNKNOWN);
});

test("a pod's deletion spares the pod that takes its name between its two writes", async () => {
  const pod = {
    metadata: { name: "same" },
    spec: { nodeName: "n", automountServiceAccountToken: false, containers: [{ name: "c", image: "c" }] },
  };
  await send("POST", `${NS}/serviceaccounts`, { metadata: { name: "default" } });
  await send("POST", `${NS}/pods`, pod);
  const replaced: Step = async (real) => {
    await send("DELETE", `${NS}/pods/same?gracePeriodSeconds=0`);
    await send("POST", `${NS}/pods`, pod);
    return real();
  };
  script = { key: "/pods/default/same", steps: [pass, replaced] };
  expect(await send("DELETE", `${NS}/pods/same?gracePeriodSeconds=0`)).toMatchObject({ code: 200 });
  expect(script.steps).toEqual([]);
  expect(await send("GET", `${NS}/pods/same`), TWICE).toMatchObject({ code: 200 });
});

test("a pod's deletion is not refused after its first write, although the version in its precondition has passed", async () => {
  const pod = { metadata: { name: "busy" }, spec: { nodeName: "n", containers: [{ name: "c", image: "c" }] } };
  await send("POST", `${NS}/serviceaccounts`, { metadata: { name: "default" } });
  const { resourceVersion } = (await send("POST", `${NS}/pods`, pod)).json.metadata;
  const overtaken: Step = async (real) => {
    await send("PATCH", `${NS}/pods/busy/status`, { status: { message: "stopping" } });
    return real();
  };
  script = { key: "/pods/default/busy", steps: [pass, overtaken] };
  const answer = await send("DELETE", `${NS}/pods/busy`, { gracePeriodSeconds: 0, preconditions: { resourceVersion } });
  expect(answer, violation("a refused write is stored")).toMatchObject({ code: 200 });
  expect(script.steps).toEqual([]);
  expect(await send("GET", `${NS}/pods/busy`)).toMatchObject({ code: 404 });
});

describe("a request that ends while a webhook is slow", () => {
  let webhook: TestWebhook;
  let open = 0;
  const isSlow = (text: string) => text.includes("slow");
  const DOORS = "/apis/ex.dev/v2/namespaces/default/doors";
  beforeAll(async () => {
    webhook = await serveWebhook((asked, response) => {
      const { request } = asked.body as { request: Record<"operation" | "object" | "oldObject" | "objects", Json> };
      const about = request.operation === "DELETE" ? request.oldObject : (request.object ?? request.objects);
      if (!isSlow(JSON.stringify(about))) return request.objects === undefined ? answering(asked) : (answerTo(asked.body as never) as Json);
      open++;
      response.on("close", () => open--);
      return undefined;
    });
    const clientConfig = { url: webhook.url, caBundle: webhook.caBundle };

    await send("POST", MAPS, { metadata: { name: "doomed", labels: { doomed: "" } }, data: { note: "slow" } });
    await send("POST", MAPS, { metadata: { name: "kept" } });
    await send("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition(clientConfig));
    // With Ignore, a call that was merely counted as failed would let the write through.
    const hook = { name: "a.ex.dev", clientConfig, rules: [rule("configmaps")], failurePolicy: "Ignore", timeoutSeconds: 30 };
    await send("POST", HOOKS, {
      metadata: { name: "slow" },
      webhooks: [{ ...hook, admissionReviewVersions: ["v1"], sideEffects: "None" }],
    });
    await until("doors are served", async () => (await send("GET", DOORS)).code === 200);
  });
  afterAll(async () => {
    await send("DELETE", HOOKS);
    await webhook.stop();
  });

  const data = { note: "slow" };
  const applied = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "kept" }, data };
  const WRITES: [name: string, method: string, path: string, body?: object, type?: string][] = [
    ["create", "POST", `${MAPS}?`, { metadata: { generateName: "late-" }, data }],
    ["update", "PUT", `${MAPS}/kept?`, applied],
    ["patch", "PATCH", `${MAPS}/kept?`, { data }],
    ["apply", "PATCH", `${MAPS}/kept?fieldManager=m&`, applied, "application/apply-patch+yaml"],
    ["delete", "DELETE", `${MAPS}/doomed?`],
    ["deletecollection", "DELETE", `${MAPS}?labelSelector=doomed&`],
    [
      "create with a conversion",
      "POST",
      `${DOORS}?`,
      { apiVersion: "ex.dev/v2", kind: "Door", metadata: { name: "d" }, spec: { host: "slow", port: 1 } },
    ],
  ];
  const ENDS: [string, (client: AbortController) => void, object][] = [
    ["its client goes away", (client) => client.abort(), { code: 504 }],
    ["its timeout passes", () => clock.advance(5_000), { code: 504, retry: undefined }],
    ["the master steps aside", () => gate.stepAside("noLeader"), { ...NOT_STORED, aside: "true" }],
  ];
  const everything = async () => [(await send("GET", MAPS)).json.items, (await send("GET", DOORS)).json.items];

  describe.each(ENDS)("because %s", (_, end, expected) => {
    test.each(WRITES)("%s hangs up on it, and stores nothing", async (...[, method, path, body, type]) => {
      const [before, client] = [await everything(), new AbortController()];
      const answer = send(method, `${path}timeout=5s`, body, { signal: client.signal, type });
      await until("the webhook is called", () => open === 1);
      end(client);
      expect(await answer).toMatchObject(expected);
      await until("the call has ended", () => open === 0 && running === 0, 10_000);
      gate.comeBack();
      expect(await everything(), LATE).toEqual(before);
    });
  });

  test("is not computed again after it has lost against a newer write", async () => {
    const client = new AbortController();
    const overtaken: Step = async (real) => {
      client.abort();
      await send("PATCH", `${MAPS}/kept`, { data: { by: "newer" } });
      return real();
    };
    script = { key: "/kept", steps: [overtaken] };
    const calls = webhook.asked.length;
    await send("PATCH", `${MAPS}/kept`, { data: { by: "abandoned" } }, { signal: client.signal });
    expect((await send("GET", `${MAPS}/kept`)).json.data, LATE).toEqual({ by: "newer" });
    expect(webhook.asked.length - calls).toBe(2);
  });
});

describe("the address and node port of a service whose write had an unknown outcome", () => {
  const service = (name: string, n: number) => ({
    metadata: { name },
    spec: { type: "NodePort", clusterIP: `10.96.9.${n}`, ports: [{ port: 80, nodePort: 30_900 + n }] },
  });
  const withPortOf = (name: string, n: number) => ({
    metadata: { name },
    spec: { type: "NodePort", ports: [{ port: 80, nodePort: 30_900 + n }] },
  });

  test.each([
    ["an address that it asks for", "/ipaddresses/", service("asks-ip", 3), storedThenLost, UNKNOWN],
    ["a node port that it asks for", "/servicenodeports/", withPortOf("asks-port", 4), storedThenLost, UNKNOWN],
    ["any address", "/ipaddresses/", withPortOf("any-ip", 5), storedThenLost, NOT_STORED],
    ["nothing, as the claim never left", "/ipaddresses/", service("no-claim", 6), unsent, NOT_STORED],
    ["nothing, as the service never left", "/services/specs/", service("no-service", 7), unsent, NOT_STORED],
  ])("a retry is invited only if it can succeed: the first try may hold %s", async (_, key, body, step, expected) => {
    script = { key, steps: [step] };
    expect(await send("POST", `${NS}/services`, body)).toMatchObject(expected);
    if (expected === NOT_STORED) expect(await send("POST", `${NS}/services`, body)).toMatchObject({ code: 201 });
  });

  test("stay its own if it was stored, and are released later if not", async () => {
    script = { key: "/services/specs/", steps: [storedThenLost, lost] };
    expect(await send("POST", `${NS}/services`, service("landed", 1))).toMatchObject(UNKNOWN);
    expect(await send("POST", `${NS}/services`, service("missing", 2))).toMatchObject(UNKNOWN);
    const isTaken = async () => (await send("POST", `${NS}/services`, withPortOf("rival", 1))).code === 422;
    expect(await isTaken(), violation("two services have one node port")).toBe(true);
    await until("the lost one's are free", async () => {
      clock.advance(61_000);
      return (await send("POST", `${NS}/services`, service("next", 2))).code === 201;
    });
    expect(await isTaken(), violation("two services have one node port")).toBe(true);
  });
});
