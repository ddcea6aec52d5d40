import { createServer } from "node:net";
import * as grpc from "@grpc/grpc-js";
import { afterEach, expect, test } from "vitest";
import { requestInfo, userOf } from "../../../../src/control-plane/apiserver/chain/index.ts";
import type { Answered } from "../../../../src/control-plane/apiserver/metrics/index.ts";
import { parseTracing, Tracer, type TracingConfig } from "../../../../src/control-plane/apiserver/tracing/index.ts";
import type { Clock } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { ExportTraceServiceRequest, type Span } from "../../../../src/lib/wire/gen/otlp-trace.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { until } from "../../../kit/until.ts";

const HEAD = "apiVersion: apiserver.config.k8s.io/v1\nkind: TracingConfiguration\n";
const TRACE = "0af7651916cd43dd8448eb211c80319c";
const SPAN = "b7ad6b7169203331";
const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

test.each([
  ["", { collector: { host: "localhost", port: 4317 }, perMillion: 0 }],
  [
    "endpoint: collector.tracing:4000\nsamplingRatePerMillion: 100\n",
    { collector: { host: "collector.tracing", port: 4000 }, perMillion: 100 },
  ],
  ['endpoint: "[::1]:4317"\n', { collector: { host: "::1", port: 4317 }, perMillion: 0 }],
])("a configuration may say %j", (text, config) => expect(parseTracing(HEAD + text, "t.yaml")).toEqual(config));

test.each([
  ["kind: Tracing\n", "t.yaml: write apiVersion: apiserver.config.k8s.io/v1 and kind: TracingConfiguration"],
  [`${HEAD}samplingRate: 1\n`, "t.yaml: samplingRate: there is no such field"],
  [`${HEAD}samplingRatePerMillion: 1000001\n`, "t.yaml: samplingRatePerMillion: write a whole number from 0 to 1000000"],
  [`${HEAD}endpoint: https://collector\n`, 't.yaml: endpoint: "https://collector" is no address of a collector; write host:port'],
])("a wrong one is refused: %j", (text, why) => expect(() => parseTracing(text, "t.yaml")).toThrow(why));

interface Collector {
  readonly port: number;
  readonly spans: Span[];
  readonly services: string[];
  stop(): void;
}
const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});
async function startCollector(): Promise<Collector> {
  const server = new grpc.Server();
  const [spans, services]: [Span[], string[]] = [[], []];
  const identity = (bytes: Buffer): Buffer => bytes;
  const path = "/opentelemetry.proto.collector.trace.v1.TraceService/Export";
  const codec = { requestSerialize: identity, requestDeserialize: identity, responseSerialize: identity, responseDeserialize: identity };
  server.addService(
    { export: { path, requestStream: false, responseStream: false, ...codec } },
    {
      export: ({ request }: { request: Buffer }, answer: (error: null, bytes: Buffer) => void) => {
        for (const { resource, scopeSpans } of ExportTraceServiceRequest.from(request).resourceSpans) {
          services.push(resource?.attributes[0]?.value?.stringValue ?? "");
          spans.push(...scopeSpans.flatMap((scope) => scope.spans));
        }
        answer(null, Buffer.alloc(0));
      },
    },
  );
  const port = await new Promise<number>((resolve, reject) =>
    server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (error, bound) => (error ? reject(error) : resolve(bound))),
  );
  const stop = (): void => server.forceShutdown();
  ends.push(stop);
  return { port, spans, services, stop };
}
function startTracer(config: TracingConfig, clock: Clock = createNodeClock()) {
  const warnings: string[] = [];
  const log = { debug() {}, info() {}, error() {}, warn: (text: string) => void warnings.push(text) };
  const tracer = new Tracer({ config, instance: "apiserver-1", clock, log: log as never });
  return { tracer, warnings };
}
function answeredOf(url: string, headers: Readonly<Record<string, string>> = {}, groups: readonly string[] = []): Answered {
  const request = { method: "GET", url, header: (name: string) => headers[name] };
  const info = requestInfo("GET", url);
  return { request, info, user: userOf("ada", groups), code: 200, why: "", tookMs: 5, auditId: "a1" } as unknown as Answered;
}
const parent = (flags: string) => ({ traceparent: `00-${TRACE}-${SPAN}-${flags}` });

test("a collector gets the spans of chosen requests, named without their objects", async () => {
  const collector = await startCollector();
  const { tracer } = startTracer({ collector: { host: "127.0.0.1", port: collector.port }, perMillion: 1_000_000 });
  tracer.answered(answeredOf("/apis/apps/v1/namespaces/shop/deployments/web/scale?dryRun=All"));
  tracer.answered(answeredOf("/api/v1/nodes"));
  tracer.answered(answeredOf("/version"));
  await tracer.close();
  expect(collector.services).toEqual(["apiserver"]);
  expect(collector.spans.map(({ name }) => name)).toEqual([
    "GET /apis/apps/v1/namespaces/{:namespace}/deployments/{:name}/scale",
    "GET /api/v1/nodes",
    "GET",
  ]);
  const [span] = collector.spans as [Span];
  expect(span.endTimeUnixNano - span.startTimeUnixNano).toBe(5_000_000n);
  expect(Math.abs(Number(span.endTimeUnixNano / 1_000_000n) - Date.now())).toBeLessThan(60_000);
  const values = span.attributes.map(({ key, value }) => [key, value?.stringValue || value?.intValue]);
  expect(Object.fromEntries(values)).toMatchObject({
    "http.target": "/apis/apps/v1/namespaces/shop/deployments/web/scale?dryRun=All",
    "http.status_code": 200,
    "audit-id": "a1",
  });
});

test("administrators' traces go on here if they are sampled; those of others only point to theirs", async () => {
  const collector = await startCollector();
  const at = { host: "127.0.0.1", port: collector.port };
  const never = startTracer({ collector: at, perMillion: 0 }).tracer;
  never.answered(answeredOf("/api/v1/pods", parent("01"), ["system:masters"]));
  never.answered(answeredOf("/api/v1/nodes", parent("00"), ["system:masters"]));
  never.answered(answeredOf("/api/v1/services", parent("01")));
  never.answered(answeredOf("/api/v1/secrets"));
  await never.close();
  expect(collector.spans.map(({ name, traceId, parentSpanId }) => [name, hex(traceId), hex(parentSpanId)])).toEqual([
    ["GET /api/v1/pods", TRACE, SPAN],
  ]);
  const always = startTracer({ collector: at, perMillion: 1_000_000 }).tracer;
  always.answered(answeredOf("/api/v1/services", parent("01")));
  always.answered(answeredOf("/api/v1/nodes", parent("00"), ["system:masters"]));
  await always.close();
  const [, other, ...more] = collector.spans;
  expect(more).toEqual([]);
  expect([hex(other?.traceId ?? new Uint8Array()) === TRACE, other?.parentSpanId.length]).toEqual([false, 0]);
  expect(other?.links.map(({ traceId, spanId }) => [hex(traceId), hex(spanId)])).toEqual([[TRACE, SPAN]]);
});

test("without a collector requests go on, and the log says that spans are lost", async () => {
  const collector = await startCollector();
  collector.stop();
  const { tracer, warnings } = startTracer({ collector: { host: "127.0.0.1", port: collector.port }, perMillion: 1_000_000 });
  for (let i = 0; i < 5_000; i++) tracer.answered(answeredOf("/api/v1/nodes"));
  await until("it is said", () => warnings.length > 0);
  await tracer.close();
  expect(warnings).toEqual(["trace spans dropped"]);
});

test("a collector that never answers does not keep a master from stopping", async () => {
  const server = createServer((socket) => void socket.on("error", () => {}));
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  ends.push(() => server.close());
  const clock = new MovableClock();
  const { port } = server.address() as { readonly port: number };
  const { tracer } = startTracer({ collector: { host: "127.0.0.1", port }, perMillion: 1_000_000 }, clock);
  tracer.answered(answeredOf("/api/v1/nodes"));
  const closed = tracer.close();
  clock.advance(5_000);
  await closed;
});
