import { expect, test } from "vitest";
import { RestClient, SeriesEventRecorder, type TransportRequest } from "../../../src/kube/client/index.ts";
import { EVENT_QUEUE_MAX, EVENT_WRITES_MAX } from "../../../src/kube/client/limits.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { ManualClock, settle } from "./manual-clock.ts";

const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {}, with: () => silent };
const MINUTE = 60_000;
const TERMINATING = {
  kind: "Status",
  apiVersion: "v1",
  status: "Failure",
  code: 403,
  reason: "Forbidden",
  message: "it is being terminated",
  details: { causes: [{ reason: "NamespaceTerminating" }] },
};
interface Sent {
  readonly method: string;
  readonly path: string;
  readonly body: { readonly series?: { readonly count: number }; readonly metadata?: { readonly name: string } };
}
function begin(): { clock: ManualClock; recorder: SeriesEventRecorder; sent: Sent[]; tell: (name: string, namespace?: string) => void } {
  const clock = new ManualClock();
  const sent: Sent[] = [];
  const request = async (r: TransportRequest) => {
    const body = r.value ?? JSON.parse(Buffer.from(r.body ?? []).toString());
    sent.push({ method: r.method, path: r.path, body });
    if (r.path.includes("/terminating/"))
      return {
        status: 403,
        header: () => undefined,
        bytes: async () => Buffer.from(JSON.stringify(TERMINATING)),
        chunks: async function* () {},
      };
    return { status: 200, header: () => undefined, bytes: async () => Buffer.from("{}"), chunks: async function* () {} };
  };
  const client = new RestClient({ transport: { request, close: () => {} }, clock, userAgent: "test" });
  const recorder = new SeriesEventRecorder({ client, clock, random: seededRandom(1), log: silent, component: "c" });
  const tell = (name: string, namespace = "default"): void => {
    const regarding = { apiVersion: "v1", kind: "Pod", namespace, name, uid: name };
    recorder.event({ regarding, type: "Normal", reason: "Scheduled", action: "Binding", note: `${name} is where it should be` });
  };
  return { clock, recorder, sent, tell };
}

test("the same again is counted on the first one: at once the second time, the last time when it is over", async () => {
  const { clock, recorder, sent, tell } = begin();
  for (let i = 0; i < 5; i++) {
    tell("p");
    await clock.advance(MINUTE);
  }
  expect(sent.map((s) => [s.method, s.body.series?.count])).toEqual([
    ["POST", undefined],
    ["PATCH", 2],
  ]);
  expect(sent[1]?.path).toContain(sent[0]?.body.metadata?.name as string);
  await clock.advance(7 * MINUTE);
  expect(sent.slice(2).map((s) => [s.method, s.body.series?.count])).toEqual([["PATCH", 5]]);
  await recorder.stop();
});

test("what happened once is forgotten when nothing else happens, and no timer is left", async () => {
  const { clock, recorder, sent, tell } = begin();
  for (let i = 0; i < 100; i++) tell(`p${i}`);
  await clock.advance(8 * MINUTE);
  expect(clock.pending).toEqual([]);
  tell("p1");
  await settle();
  expect(sent.map((s) => s.method)).toEqual(Array(101).fill("POST"));
  await recorder.stop();
  expect(clock.pending).toEqual([]);
});

test("an event that was dropped starts no series", async () => {
  const { recorder, sent, tell } = begin();
  for (let i = 0; i < 2 * EVENT_QUEUE_MAX; i++) tell(`${i}`);
  tell("dropped");
  await recorder.flush();
  tell("dropped");
  await recorder.flush();
  expect(sent.filter(({ body }) => JSON.stringify(body).includes("dropped")).map(({ method }) => method)).toEqual(["POST"]);
});

test("the waiting events of a terminating namespace are dropped at its first refusal, and those of others are not", async () => {
  const { recorder, sent, tell } = begin();
  for (let i = 0; i < 300; i++) for (const namespace of ["terminating", "default"]) tell(`${namespace}-${i}`, namespace);
  await recorder.flush();
  const countIn = (namespace: string) => sent.filter(({ path }) => path.includes(`/${namespace}/`)).length;
  expect(countIn("terminating")).toBeLessThanOrEqual(EVENT_WRITES_MAX);
  expect(countIn("default")).toBe(300);
  await recorder.stop();
});
