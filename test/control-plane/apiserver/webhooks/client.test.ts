import { afterEach, describe, expect, test } from "vitest";
import { CallError, type ClientConfig, WebhookClient } from "../../../../src/control-plane/apiserver/webhooks/index.ts";
import type { Json, KubeObject } from "../../../../src/kube/meta/index.ts";
import { type Dial, dialTcp } from "../../../../src/lib/http/index.ts";
import { selfSigned } from "../../../../src/lib/pki/index.ts";
import { serveWebhook } from "../../../kit/webhook.ts";
import { TestReader } from "../reader.ts";

const ends: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});
const serve = async (...given: Parameters<typeof serveWebhook>) => {
  const webhook = await serveWebhook(...given);
  ends.push(() => webhook.stop());
  return webhook;
};

const QUESTION = { kind: "Question", of: "ünïcode" };
const SHOP = { namespace: "shop", name: "guard" };
/** Each address that is dialled. */
const dialled: string[] = [];
const client = (reader = new TestReader()): WebhookClient => {
  dialled.length = 0;
  const dial: Dial = (target, signal) => {
    dialled.push(`${target.host}:${target.port}`);
    return dialTcp(target, signal);
  };
  return new WebhookClient({ dial, reader, pick: () => 0 });
};
const refusal = async (config: ClientConfig, reader?: TestReader, timeoutMs = 10_000): Promise<string> => {
  const outcome = await client(reader)
    .call(config, QUESTION, { timeoutMs })
    .catch((error: unknown) => error);
  expect(outcome).toBeInstanceOf(CallError);
  return (outcome as CallError).message;
};

describe("a webhook at an address", () => {
  test("is asked with JSON and its time, and answers", async () => {
    const webhook = await serve(() => ({ yes: true }));
    const config = { url: `${webhook.url}/deep/path`, caBundle: webhook.caBundle };
    expect(await client().call(config, QUESTION, { timeoutMs: 9_100 })).toEqual({ kind: "answer", body: { yes: true } });
    const [asked] = webhook.asked;
    expect(asked).toMatchObject({ path: "/deep/path?timeout=10s", body: QUESTION, headers: { "content-type": "application/json" } });
    expect(Object.keys(asked?.headers ?? {}).filter((h) => /authorization|x-remote|impersonate/.test(h))).toEqual([]);
  });

  test("is asked at a clean path, as by Go's client: envtest writes two slashes", async () => {
    const webhook = await serve(() => ({ yes: true }));
    for (const path of ["//validate", "/a//b/", "/"])
      await client().call({ ...webhook, url: webhook.url + path }, QUESTION, { timeoutMs: 10_000 });
    expect(webhook.asked.map(({ path }) => path)).toEqual(["/validate?timeout=10s", "/a/b?timeout=10s", "/?timeout=10s"]);
  });

  test("is asked again over the same connection", async () => {
    const webhook = await serve(() => ({ yes: true }));
    const asking = client();
    for (let i = 0; i < 3; i++) await asking.call(webhook, QUESTION, { timeoutMs: 10_000 });
    expect([webhook.asked.length, dialled.length]).toEqual([3, 1]);
  });

  const answers: readonly { readonly name: string; readonly code: number; readonly body: string; readonly text: string }[] = [
    { name: "a Status", code: 418, body: JSON.stringify({ kind: "Status", message: "no tea" }), text: "no tea" },
    { name: "500", code: 500, body: "oh\n", text: 'an error on the server ("oh") has prevented the request from succeeding' },
    { name: "404", code: 404, body: "?", text: "the server could not find the requested resource" },
    { name: "a redirect", code: 302, body: "", text: "the server responded with the status code 302 but did not return more information" },
    { name: "nothing", code: 200, body: "", text: "0-length response with status code: 200 and content type: application/json" },
    { name: "a page", code: 200, body: "<html>", text: "couldn't get version/kind; json parse error: " },
    { name: "more than may be", code: 200, body: `"${"x".repeat(3 * 1024 * 1024)}"`, text: "the answer is longer than 3145728 bytes" },
  ];
  for (const { name, code, body, text } of answers)
    test(`that answers with ${name} has failed`, async () => {
      const webhook = await serve((_, response) => {
        response.writeHead(code, { location: "/elsewhere" });
        response.end(body);
        return undefined;
      });
      expect(await refusal(webhook)).toContain(text);
      expect(webhook.asked).toHaveLength(1);
    });

  test("that is silent has failed when its time is over", async () => {
    const webhook = await serve(() => undefined);
    expect(await refusal(webhook, undefined, 50)).toBe(`Post "${webhook.url}/?timeout=1s": context deadline exceeded`);
  });
  test("that stops in the middle of its answer has failed when its time is over", async () => {
    const webhook = await serve((_, response) => void response.write("{") as undefined);
    expect(await refusal(webhook, undefined, 200)).toContain("context deadline exceeded");
  });
  test("that hangs up has failed", async () => {
    const webhook = await serve((_, response) => void response.destroy() as undefined);
    expect(await refusal(webhook)).toBe(`Post "${webhook.url}/?timeout=10s": EOF`);
  });
  test("that is gone has failed", async () => {
    const webhook = await serve(() => ({}));
    await webhook.stop();
    const { url, port } = webhook;
    expect(await refusal(webhook)).toBe(`Post "${url}/?timeout=10s": dial tcp 127.0.0.1:${port}: connect: connection refused`);
  });
  test("is told nothing if its certificate is another authority's", async () => {
    const webhook = await serve(() => ({}));
    const other = selfSigned({ commonName: "localhost", ips: ["127.0.0.1"], usages: ["server"] });
    const caBundle = Buffer.from(other.certPem).toString("base64");
    const why = "tls: failed to verify certificate: x509: certificate signed by unknown authority";
    for (const config of [{ url: webhook.url, caBundle }, { url: webhook.url }]) expect(await refusal(config)).toContain(why);
    expect(webhook.asked).toEqual([]);
  });
  test("is never asked without TLS", async () => {
    expect(await refusal({ url: "http://127.0.0.1:1/" })).toBe('"http://127.0.0.1:1/" is no https URL');
    expect(dialled).toEqual([]);
  });
});

describe("a webhook behind a service", () => {
  const object = (value: Json): KubeObject => value as unknown as KubeObject;
  const service = (more: object = {}) =>
    object({ metadata: { namespace: "shop", name: "guard" }, spec: { ports: [{ port: 443 }], ...more } } as Json);
  const slice = (address: string, port: number, more: object = {}) => {
    const labels = { "kubernetes.io/service-name": "guard" };
    const endpoints = [{ addresses: [address], conditions: { ready: true }, ...more }];
    return object({ metadata: { namespace: "shop", name: "guard-1", labels }, endpoints, ports: [{ port }] } as Json);
  };
  const node = (runtime: string) =>
    object({ metadata: { name: runtime }, status: { nodeInfo: { containerRuntimeVersion: `${runtime}://1` } } });

  test("is reached at its endpoint and known by the service's name", async () => {
    const webhook = await serve(() => ({ yes: true }), ["guard.shop.svc"]);
    const reader = new TestReader().put("services", service()).put("endpointslices", slice("127.0.0.1", webhook.port));
    const config = { service: { ...SHOP, path: "/check" }, caBundle: webhook.caBundle };
    expect(await client(reader).call(config, QUESTION, { timeoutMs: 10_000 })).toEqual({ kind: "answer", body: { yes: true } });
    expect(webhook.asked[0]).toMatchObject({ path: "/check?timeout=10s" });
  });
  test("is told nothing if its certificate has another name", async () => {
    const webhook = await serve(() => ({}), ["guard.other.svc"]);
    const reader = new TestReader().put("services", service()).put("endpointslices", slice("127.0.0.1", webhook.port));
    expect(await refusal({ service: SHOP, caBundle: webhook.caBundle }, reader)).toContain(
      'Post "https://guard.shop.svc:443/?timeout=10s"',
    );
    expect(webhook.asked).toEqual([]);
  });

  const missing = [
    { name: "no service", put: (r: TestReader) => r, text: 'service "guard" not found' },
    {
      name: "no such port",
      put: (r: TestReader) => r.put("services", service({ ports: [{ port: 80 }] })),
      text: 'no service port 443 found for service "guard"',
    },
    {
      name: "no endpoints",
      put: (r: TestReader) => r.put("services", service()),
      text: 'no endpoints available for service "guard"',
    },
    {
      name: "no endpoint that is ready",
      put: (r: TestReader) => r.put("services", service()).put("endpointslices", slice("127.0.0.1", 1, { conditions: { ready: false } })),
      text: 'no endpoints available for service "guard"',
    },
  ];
  for (const { name, put, text } of missing) {
    test(`has failed with ${name}`, async () => {
      const reader = put(new TestReader()).put("nodes", node("hollow"), node("containerd"));
      expect(await refusal({ service: SHOP }, reader)).toBe(`Post "https://guard.shop.svc:443/?timeout=10s": ${text}`);
      expect(await refusal({ service: SHOP }, reader.clear("nodes"))).toContain(text);
    });
    test(`has nobody behind it with ${name} in a cluster whose nodes are all hollow`, async () => {
      const reader = put(new TestReader()).put("nodes", node("hollow"));
      expect(await client(reader).call({ service: SHOP }, QUESTION, { timeoutMs: 10_000 })).toEqual({ kind: "hollow" });
    });
  }
  test("is not dialled at a hollow pod's address", async () => {
    const pod = {
      metadata: { namespace: "shop", name: "guard" },
      spec: { nodeName: "hollow" },
      status: { podIPs: [{ ip: "10.200.0.9" }] },
    };
    const reader = new TestReader()
      .put("services", service())
      .put("endpointslices", slice("10.200.0.9", 9443, { targetRef: { namespace: "shop", name: "guard" } }))
      .put("pods", object(pod))
      .put("nodes", node("hollow"), node("containerd"));
    expect(await client(reader).call({ service: SHOP }, QUESTION, { timeoutMs: 10_000 })).toEqual({ kind: "hollow" });
    expect(dialled).toEqual([]);
  });
});
