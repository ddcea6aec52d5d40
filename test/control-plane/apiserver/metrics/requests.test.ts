import { expect, test } from "vitest";
import { textResponse } from "../../../../src/control-plane/apiserver/chain/index.ts";
import { RequestMetrics } from "../../../../src/control-plane/apiserver/metrics/index.ts";
import { builtinRows, ResourceTable } from "../../../../src/control-plane/apiserver/resources/index.ts";
import { familiesText } from "../../../../src/lib/base/index.ts";
import type { Clock } from "../../../../src/lib/host/index.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";
import { asked } from "../asked.ts";

function metrics() {
  let now = 0;
  const clock: Clock = { monotonicMs: () => now, wallMs: () => now, after: () => ({ cancel: () => {} }), soon: () => {} };
  const of = new RequestMetrics(clock, new ResourceTable(builtinRows));
  return {
    pass: (ms: number) => {
      now += ms;
    },
    begin: (url: string, method = "GET", headers = {}) => {
      const { request, info } = asked(url, headers, method);
      return of.begin(request, info);
    },
    terminated: (url: string, code: number) => {
      const { request, info } = asked(url);
      of.terminated(request, info, code);
    },
    lines: () => familiesText(of.families()).split("\n"),
  };
}
const OK = textResponse(200, "ok");
const labels = (verb: string, scope: string) =>
  `component="apiserver",group="apps",resource="deployments",scope="${scope}",subresource="",verb="${verb}",version="v1",dry_run=""`;

test("a request is counted by what it asked for, and by how long it took", () => {
  const m = metrics();
  const done = m.begin("/apis/apps/v1/namespaces/a/deployments");
  expect(m.lines()).toContain('apiserver_current_inflight_requests{request_kind="readOnly"} 1');
  m.pass(30);
  done(OK);
  expect(m.lines()).toContain('apiserver_current_inflight_requests{request_kind="readOnly"} 0');
  expect(m.lines()).toContain(`apiserver_request_total{code="200",${labels("LIST", "namespace")}} 1`);
  expect(m.lines()).toContain(`apiserver_request_duration_seconds_bucket{${labels("LIST", "namespace")},le="0.025"} 0`);
  expect(m.lines()).toContain(`apiserver_request_duration_seconds_bucket{${labels("LIST", "namespace")},le="0.05"} 1`);
  expect(m.lines()).toContain(`apiserver_request_duration_seconds_bucket{${labels("LIST", "namespace")},le="+Inf"} 1`);
  expect(m.lines()).toContain(`apiserver_request_duration_seconds_sum{${labels("LIST", "namespace")}} 0.03`);
});
test.each([
  ["/apis/apps/v1/namespaces/a/deployments", "POST", {}, "POST", "resource"],
  ["/apis/apps/v1/namespaces/a/deployments/d", "PATCH", { "content-type": "application/apply-patch+yaml" }, "APPLY", "resource"],
  ["/apis/apps/v1/namespaces/a/deployments/d", "PATCH", { "content-type": "application/merge-patch+json" }, "PATCH", "resource"],
  ["/apis/apps/v1/namespaces/a/deployments", "DELETE", {}, "DELETECOLLECTION", "namespace"],
  ["/apis/apps/v1/deployments", "GET", {}, "LIST", "cluster"],
])("%s by %s %j is a %s", (url, method, headers, verb, scope) => {
  const m = metrics();
  m.begin(url, method, headers)(OK);
  expect(m.lines()).toContain(`apiserver_request_total{code="200",${labels(verb, scope)}} 1`);
});

test("a request that the server gave up is counted apart", () => {
  const m = metrics();
  m.terminated("/apis/apps/v1/deployments", 429);
  const of = labels("LIST", "cluster").replace(',dry_run=""', "");
  expect(m.lines()).toContain(`apiserver_request_terminations_total{code="429",${of}} 1`);
});

test("a watch runs until one of the two sides ends it, and is counted once", () => {
  const m = metrics();
  const watch = m.begin("/apis/apps/v1/deployments?watch=1");
  const running = `apiserver_longrunning_requests{${labels("WATCH", "cluster").replace(',dry_run=""', "")}}`;
  expect(m.lines()).toContain(`${running} 1`);
  expect(m.lines()).toContain('apiserver_current_inflight_requests{request_kind="readOnly"} 0');
  let closed = 0;
  const response = watch({ kind: "stream", code: 200, headers: new Map(), start: () => ({ drained: () => {}, closed: () => closed++ }) });
  if (response.kind !== "stream") throw new Error("a stream stays one");
  const handlers = response.start({ write: () => true, end: () => {}, queuedBytes: 0 });
  m.pass(2_000);
  handlers.closed();
  handlers.closed();
  expect(closed).toBe(2);
  expect(m.lines()).toContain(`${running} 0`);
  expect(m.lines()).toContain(`apiserver_request_total{code="200",${labels("WATCH", "cluster")}} 1`);
});

test("what clients make up becomes no series", () => {
  const m = metrics();
  for (let i = 0; i < 100; i++) {
    m.begin(`/apis/made.up${i}/v1/things${i}/x`)(textResponse(404, ""));
    m.begin(`/nowhere${i}`, `M${i}`)(textResponse(404, ""));
    m.begin(`/apis/apps/v1/namespaces/a/deployments/d/sub${i}`)(textResponse(404, ""));
  }
  expect(m.lines().filter((l) => l.startsWith("apiserver_request_total{"))).toHaveLength(3);
});

test("a deprecated API that was asked for is named, once", () => {
  const m = metrics();
  for (const path of ["/api/v1/endpoints", "/api/v1/namespaces/a/endpoints/e", "/api/v1/pods"]) m.begin(path)(OK);
  const lines = m.lines().filter((line) => line.startsWith("apiserver_requested_deprecated_apis{"));
  expect(lines).toEqual([
    'apiserver_requested_deprecated_apis{group="",version="v1",resource="endpoints",subresource="",removed_release=""} 1',
  ]);
});

test("admission plugins and the store say how long they took", async () => {
  const at = await openSecureApi();
  const root = at.as("root", ["system:masters"]);
  const path = "/api/v1/namespaces/default/configmaps";
  await root.json({ method: "POST", path, body: { metadata: { name: "a" } } });
  await root.json({ method: "POST", path: "/api/v1/namespaces/none/configmaps", body: { metadata: { name: "a" } } }).catch(() => {});
  const lines = (await root.text({ method: "GET", path: "/metrics" })).split("\n");
  await at.stop();
  const counted = (start: string): boolean => lines.some((line) => line.startsWith(start) && Number(line.split(" ").at(-1)) > 0);
  const admission = "apiserver_admission_controller_admission_duration_seconds_count";
  expect(counted(`${admission}{name="NamespaceLifecycle",operation="CREATE",rejected="false",type="admit"}`)).toBe(true);
  expect(counted(`${admission}{name="NamespaceLifecycle",operation="CREATE",rejected="true",type="admit"}`)).toBe(true);
  expect(counted('etcd_request_duration_seconds_count{operation="create",group="",resource="configmaps"}')).toBe(true);
  expect(counted('etcd_request_duration_seconds_count{operation="create",group="",resource="services"}')).toBe(true);
});
