// Tier change: it is too slow for the quick tier.
import { afterEach, expect, test } from "vitest";
import { Auditor, type AuditWebhook, parsePolicy } from "../../../../src/control-plane/apiserver/audit/index.ts";
import { ATTEMPTS_MAX, BATCHES_BYTES_MAX } from "../../../../src/control-plane/apiserver/audit/limits.ts";
import type { JsonObject } from "../../../../src/kube/meta/index.ts";
import { familiesText, seededRandom } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { sumOf } from "../../../kit/samples.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";
import { type Asked, serveWebhook, type TestWebhook } from "../../../kit/webhook.ts";

const POLICY = parsePolicy(
  `{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, users: [ann]}], omitStages: [ResponseStarted]}`,
  "p",
);
const BACKOFF_MS = 10_000;
const WAIT_MS = 30_000;

const ends: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

interface Opened {
  readonly auditor: Auditor;
  readonly webhook: TestWebhook;
  readonly clock: MovableClock;
}
async function open(more: Partial<AuditWebhook["batches"]> = {}, mode: AuditWebhook["mode"] = "batch"): Promise<Opened> {
  const webhook = await serveWebhook(() => ({}));
  const clock = new MovableClock();
  const at = { server: `${webhook.url}/events`, ca: Buffer.from(webhook.caBundle, "base64").toString(), token: () => "secret" };
  const batches = { bufferSize: 10, sizeMax: 3, waitMs: WAIT_MS, rate: undefined, ...more };
  const random = seededRandom(1);
  const auditor = new Auditor({
    policy: POLICY,
    // What becomes of the file is another test's.
    file: "/dev/null",
    webhook: { at, mode, backoffMs: BACKOFF_MS, batches },
    clock,
    log: SILENT,
    random,
  });
  ends.push(
    () => webhook.stop(),
    () => auditor.close(),
  );
  return { auditor, webhook, clock };
}
const numbersIn = ({ body }: Asked): readonly unknown[] => (body["items"] as readonly JsonObject[]).map(({ n }) => n);
const write = (auditor: Auditor, from: number, to: number): void => {
  for (let n = from; n <= to; n++) void auditor.write({ n });
};
const counted = ({ auditor }: Opened, name: string, ...labels: readonly string[]): number =>
  sumOf(familiesText(auditor.families()), [`apiserver_audit_${name}`, ...labels]) ?? 0;
const fails = (_: Asked, response: Parameters<TestWebhook["answer"]>[1]): undefined => {
  response.writeHead(503).end();
};

test("events leave in lists: as soon as one is full, and the rest after a while", async () => {
  const { auditor, webhook, clock } = await open();
  write(auditor, 1, 7);
  await until("two lists are there", () => webhook.asked.length === 2);
  expect(webhook.asked[0]).toMatchObject({
    path: "/events",
    headers: { "content-type": "application/json", authorization: "Bearer secret" },
    body: { kind: "EventList", apiVersion: "audit.k8s.io/v1" },
  });
  clock.advance(WAIT_MS);
  await until("the third is", () => webhook.asked.length === 3);
  expect(webhook.asked.map(numbersIn).sort()).toEqual([[1, 2, 3], [4, 5, 6], [7]]);
});

test("lists are throttled, and what the buffer has no room for is lost and counted", async () => {
  const opened = await open({ rate: { perSecond: 0.001, burst: 2 } });
  const { auditor, webhook, clock } = opened;
  write(auditor, 1, 30);
  await until("the first two are there", () => webhook.asked.length === 2);
  // Two lists left, one waits for its turn with ten events behind it.
  expect(counted(opened, "error_total", 'plugin="buffered"')).toBe(30 - 2 * 3 - 3 - 10);
  expect(counted(opened, "event_total")).toBe(30);
  clock.advance(1_000_000);
  await until("a third is", () => webhook.asked.length === 3);
  void auditor.write({ text: "x".repeat(BATCHES_BYTES_MAX) });
  expect(counted(opened, "error_total", 'plugin="buffered"')).toBe(12);
});

test("a list that fails is sent again, later each time, and is lost in the end", async () => {
  const opened = await open();
  const { auditor, webhook, clock } = opened;
  webhook.answer = fails;
  write(auditor, 1, 3);
  for (let attempt = 1; attempt < ATTEMPTS_MAX; attempt++) {
    await until(`attempt ${attempt}`, () => webhook.asked.length === attempt);
    await until("it pauses", () => {
      clock.advance(BACKOFF_MS);
      return webhook.asked.length > attempt;
    });
  }
  await until("it is lost", () => counted(opened, "error_total", 'plugin="webhook"') === 3);
  expect(webhook.asked).toHaveLength(ATTEMPTS_MAX);
  webhook.answer = () => ({});
  write(auditor, 4, 6);
  await until("the next one is taken", () => webhook.asked.length === ATTEMPTS_MAX + 1);
  expect(counted(opened, "error_total")).toBe(3);
});

test("a master that stops sends what waits, once, and does not wait for a webhook that is gone", async () => {
  const opened = await open();
  const { auditor, webhook } = opened;
  write(auditor, 1, 2);
  await auditor.close();
  expect(webhook.asked.map(numbersIn)).toEqual([[1, 2]]);
  webhook.answer = fails;
  write(auditor, 3, 4);
  await auditor.close();
  expect(counted(opened, "error_total", 'plugin="webhook"')).toBe(2);
});

const NODES = { method: "GET", path: "/api/v1/nodes" } as const;
test("in blocking mode a response comes when the webhook has its events, or when they are lost", async () => {
  const opened = await open({}, "blocking");
  const { auditor, webhook, clock } = opened;
  const api = await openSecureApi({ audit: auditor });
  ends.push(() => api.stop());
  const ann = api.as("ann", ["system:masters"]);
  await ann.json(NODES);
  expect(webhook.asked.map(({ body }) => (body["items"] as readonly JsonObject[])[0]?.["stage"])).toEqual([
    "RequestReceived",
    "ResponseComplete",
  ]);
  webhook.answer = fails;
  const turning = setInterval(() => clock.advance(BACKOFF_MS), 10);
  ends.push(async () => clearInterval(turning));
  await ann.json(NODES);
  await until("its events are lost", () => counted(opened, "error_total", 'plugin="webhook"') === 2);
  expect(counted(opened, "requests_rejected_total")).toBe(0);
  expect(counted(opened, "level_total", 'level="Metadata"')).toBe(2);
});

test("in strict mode a request whose beginning the webhook does not take is refused", async () => {
  const opened = await open({}, "blocking-strict");
  const { auditor, webhook, clock } = opened;
  const api = await openSecureApi({ audit: auditor });
  ends.push(() => api.stop());
  const ann = api.as("ann", ["system:masters"]);
  webhook.answer = fails;
  const turning = setInterval(() => clock.advance(BACKOFF_MS), 10);
  ends.push(async () => clearInterval(turning));
  const made = ann.json({ method: "POST", path: "/api/v1/namespaces", body: { metadata: { name: "a" } } });
  await expect(made).rejects.toThrow("failed to store audit event");
  expect(counted(opened, "requests_rejected_total")).toBe(1);
  await expect(api.as("bob", ["system:masters"]).json({ method: "GET", path: "/api/v1/namespaces/a" })).rejects.toThrow("not found");
});
