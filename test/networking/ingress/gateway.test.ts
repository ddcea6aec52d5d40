import { describe, expect, test } from "vitest";
import {
  type GatewayObjects,
  gatewayStatus,
  placeGateways,
  planGateways,
  routeStatus,
} from "../../../src/networking/ingress/gateway/index.ts";
import { decide, portsOf, readTarget, type Target } from "../../../src/networking/ingress/routes/index.ts";

const NOW = "2026-01-02T00:00:00Z";
let number = 0;
const object = (kind: string, name: string, spec: object, namespace = "ns") => {
  number++;
  const creationTimestamp = `2026-01-01T00:00:${String(number % 60).padStart(2, "0")}Z`;
  return {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind,
    spec,
    metadata: { name, namespace, uid: `${number}`, generation: 3, creationTimestamp },
  };
};
const HTTP = { name: "http", port: 80, protocol: "HTTP" };
const gateway = (name: string, listeners: readonly object[] = [HTTP], more: object = {}) =>
  object("Gateway", name, { gatewayClassName: "trimast", listeners, ...more });
const route = (name: string, rules: readonly object[], spec: object = {}, namespace = "ns") =>
  object("HTTPRoute", name, { parentRefs: [{ name: "g", namespace: "ns" }], rules, ...spec }, namespace);
const to = (name: string, more: object = {}) => ({ backendRefs: [{ name, port: 80, ...more }] });
const at = (value: string, type = "PathPrefix") => ({ path: { type, value } });

function plan(objects: {
  readonly gateways?: readonly object[];
  readonly routes?: readonly object[];
  readonly grants?: readonly object[];
}) {
  return planGateways({
    gateways: [gateway("g")],
    ...{ routes: [], grants: [], labels: (name: string) => ({ name }) },
    service: (_: string, name: string) =>
      name === "gone" ? undefined : { spec: { ports: [{ port: 80 }], ...(name === "away" && { type: "ExternalName" }) } },
    certificateProblem: (secret: string) => (secret.endsWith("/bad") ? "bad" : undefined),
    ...objects,
  } as unknown as GatewayObjects);
}
type Plan = ReturnType<typeof plan>;
const PLACE = { address: "192.0.2.1", isInternal: false, problems: new Map() };
type Told = readonly { readonly type: string; readonly status: string; readonly reason: string }[] | undefined;
const reasons = (conditions: Told): Record<string, string> =>
  Object.fromEntries((conditions ?? []).map(({ type, status, reason }) => [type, `${status} ${reason}`]));
const statusOf = (of: Plan, i = 0) => {
  const status = gatewayStatus(of.gateways[i] as Plan["gateways"][number], PLACE, NOW);
  return { gateway: reasons(status?.conditions), listeners: (status?.listeners ?? []).map((one) => reasons(one.conditions)), status };
};
const parentsOf = ({ routes }: Plan, i = 0) =>
  (routeStatus(routes[i] as Plan["routes"][number], NOW)?.parents ?? []).map(({ conditions }) => reasons(conditions));

/** Where a request goes: to a service, to another address, or nowhere. */
function ask(
  of: Plan,
  url: string,
  more: { readonly method?: string; readonly headers?: Record<string, string>; readonly chance?: number } = {},
) {
  const read = readTarget([], url) as { readonly target: Target };
  const port = portsOf(of.gateways.flatMap(({ sources }) => sources)).get(80);
  const request = { method: more.method ?? "GET", headers: more.headers ?? {}, target: read.target, isSecure: false };
  const decision = decide(port?.table ?? new Map(), request, { port: 80, draw: () => more.chance ?? 0 });
  if (decision.kind === "forward")
    return decision.path === read.target.path ? decision.backend.service : `${decision.backend.service} ${decision.path}`;
  return decision.kind === "redirect" ? `${decision.status} ${decision.location}` : decision.kind;
}

describe("a request to a Gateway", () => {
  test("goes to the rule that says most about it", () => {
    const headers = (...names: string[]) => names.map((name) => ({ name, value: "1" }));
    const of = plan({
      routes: [
        route("r", [
          { ...to("prefix"), matches: [at("/a")] },
          { ...to("header"), matches: [{ ...at("/a"), headers: headers("X") }] },
          { ...to("headers"), matches: [{ ...at("/a"), headers: headers("x", "Y") }] },
          { ...to("method"), matches: [{ ...at("/a"), method: "PUT" }] },
          { ...to("query"), matches: [{ ...at("/a"), queryParams: [{ name: "q", value: "a b" }] }] },
          { ...to("exact"), matches: [at("/a/b", "Exact")] },
          { ...to("long"), matches: [at("/a/b/")] },
        ]),
        route("later", [{ ...to("later"), matches: [at("/a"), at("/later")] }]),
      ],
    });
    expect(["/a", "/ab", "/a/b", "/a/b/", "/a/b/c", "/later", "/a?q=a%20b", "/a?q=a"].map((path) => ask(of, path))).toEqual([
      ...["prefix", "unknown", "exact", "long", "long", "later", "query", "prefix"],
    ]);
    expect(ask(of, "/a", { headers: { x: "1" } })).toBe("header");
    expect(ask(of, "/a", { headers: { x: "1", y: "1" } })).toBe("headers");
    expect(ask(of, "/a", { method: "PUT", headers: { x: "1" } })).toBe("method");
  });
  test("goes by the hosts that its listener and its route have in common", () => {
    const listeners = [
      { ...HTTP, hostname: "*.a.example" },
      { ...HTTP, name: "b", hostname: "b.example" },
    ];
    const of = plan({
      gateways: [gateway("g", listeners)],
      routes: [
        route("all", [to("all")]),
        route("wild", [to("wild")], { hostnames: ["*.example"] }),
        route("one", [to("one")], { hostnames: ["x.a.example", "other"] }),
        route("none", [to("none")], { hostnames: ["a.example", "c.example"] }),
      ],
    });
    const hosts = ["x.a.example", "y.x.a.example", "b.example", "a.example", "other"];
    expect(hosts.map((host) => ask(of, `http://${host}/`))).toEqual(["one", "all", "all", "unknown", "unknown"]);
    expect(parentsOf(of, 3)[0]).toMatchObject({ Accepted: "False NoMatchingListenerHostname" });
    expect(statusOf(of).status?.listeners?.map(({ attachedRoutes }) => attachedRoutes)).toEqual([3, 2]);
  });
  test("is shared by weight; what cannot be had is an error for its part", () => {
    const refs = [
      ["a", 1],
      ["gone", 2],
      ["never", 0],
      ["b", 1],
    ].map(([name, weight]) => ({ name, weight, port: 80 }));
    const of = plan({ routes: [route("r", [{ backendRefs: refs }, { matches: [at("/none")] }])] });
    expect([0, 0.24, 0.25, 0.74, 0.75, 0.99].map((chance) => ask(of, "/", { chance }))).toEqual(["a", "a", "broken", "broken", "b", "b"]);
    expect(ask(of, "/none")).toBe("broken");
    expect(parentsOf(of)).toEqual([{ Accepted: "True Accepted", ResolvedRefs: "False BackendNotFound" }]);
  });
  test("is redirected, or has another path at its backend", () => {
    const redirect = (requestRedirect: object) => ({ filters: [{ type: "RequestRedirect", requestRedirect }] });
    const rewrite = (path: object) => ({ ...to("s"), filters: [{ type: "URLRewrite", urlRewrite: { path } }] });
    const prefix = (replacePrefixMatch: string) => ({ type: "ReplacePrefixMatch", replacePrefixMatch });
    const of = plan({
      routes: [
        route("r", [
          { matches: [at("/tls")], ...redirect({ scheme: "https", statusCode: 301 }) },
          { matches: [at("/port")], ...redirect({ port: 8080, hostname: "b" }) },
          { matches: [at("/old")], ...redirect({ path: prefix("/new") }) },
          { matches: [at("/cut")], ...rewrite(prefix("/")) },
          { matches: [at("/swap")], ...rewrite(prefix("/x/")) },
          { matches: [at("/whole")], ...rewrite({ type: "ReplaceFullPath", replaceFullPath: "/o ne€\ud800%20" }) },
        ]),
      ],
    });
    expect(["/tls/x?y", "/port", "/old/x", "/cut", "/cut/x", "/swap/x", "/whole/x"].map((path) => ask(of, `http://a:80${path}`))).toEqual([
      ...["301 https://a/tls/x?y", "302 http://b:8080/port", "302 http://a/new/x"],
      ...["s /", "s /x", "s /x/x", "s /o%20ne%E2%82%AC%EF%BF%BD%20"],
    ]);
  });
});

test("a rule says how long a request may take, and who gets copies of it", () => {
  const mirror = (name: string, more: object = {}) => ({
    type: "RequestMirror",
    requestMirror: { backendRef: { name, port: 80 }, ...more },
  });
  const filters = [
    mirror("all"),
    mirror("few", { percent: 10 }),
    mirror("half", { fraction: { numerator: 1, denominator: 2 } }),
    mirror("gone"),
  ];
  const of = plan({ routes: [route("r", [{ ...to("s"), filters, timeouts: { request: "1m0s", backendRequest: "500ms" } }, to("t")])] });
  const rules = of.gateways[0]?.sources.flatMap(({ source }) => source.routes) ?? [];
  expect(rules.map(({ timeoutMs }) => timeoutMs)).toEqual([500, undefined]);
  expect(rules[0]?.changes?.mirrors?.map(({ backend, part }) => [backend.service, part])).toEqual([
    ["all", 1],
    ["few", 0.1],
    ["half", 0.5],
  ]);
  expect(parentsOf(of)[0]?.["ResolvedRefs"]).toBe("False BackendNotFound");
});

describe("references", () => {
  const grant = (kind: string, toKind: string, name?: string) =>
    object(
      "ReferenceGrant",
      "grant",
      { from: [{ group: "gateway.networking.k8s.io", kind, namespace: "ns" }], to: [{ group: "", kind: toKind, name }] },
      "other",
    );
  test("to services elsewhere need a grant", () => {
    const routes = [route("r", [to("s", { namespace: "other" })])];
    const denied = plan({
      routes,
      grants: [grant("Gateway", "Service"), grant("HTTPRoute", "Service", "t"), grant("HTTPRoute", "Secret")],
    });
    expect([ask(denied, "/"), parentsOf(denied)[0]?.["ResolvedRefs"]]).toEqual(["broken", "False RefNotPermitted"]);
    expect(ask(plan({ routes, grants: [grant("HTTPRoute", "Service", "s")] }), "/")).toBe("s");
  });
  test("to other kinds, and to names outside of the cluster, are refused", () => {
    for (const backend of [to("s", { kind: "Bucket" }), to("away")])
      expect(parentsOf(plan({ routes: [route("r", [backend])] }))[0]?.["ResolvedRefs"]).toBe("False InvalidKind");
  });
  test("of a listener lead to a certificate", () => {
    const tls = (...certificateRefs: object[]) => ({ ...HTTP, protocol: "HTTPS", tls: { certificateRefs } });
    const resolved = (listener: object, grants: readonly object[] = []): string | undefined =>
      statusOf(plan({ gateways: [gateway("g", [listener])], grants })).listeners[0]?.["ResolvedRefs"];
    expect(resolved(tls({ name: "good" }))).toBe("True ResolvedRefs");
    for (const refs of [[], [{ name: "bad" }], [{ name: "good", kind: "ConfigMap" }]])
      expect(resolved(tls(...refs))).toBe("False InvalidCertificateRef");
    expect(resolved(tls({ name: "good", namespace: "other" }))).toBe("False RefNotPermitted");
    expect(resolved(tls({ name: "good", namespace: "other" }), [grant("Gateway", "Secret")])).toBe("True ResolvedRefs");
  });
});

describe("a Gateway", () => {
  test("takes the routes that its listeners allow", () => {
    const selector = { matchLabels: { name: "b" } };
    const namespaces = (from: string) => ({ allowedRoutes: { namespaces: { from, selector } } });
    const accepted = (listener: object, namespace: string, ref: object = {}): string | undefined => {
      const parentRefs = [{ name: "g", namespace: "ns", ...ref }];
      return parentsOf(
        plan({ gateways: [gateway("g", [{ ...HTTP, ...listener }])], routes: [route("r", [], { parentRefs }, namespace)] }),
      )[0]?.["Accepted"];
    };
    expect([accepted({}, "ns"), accepted({}, "b")]).toEqual(["True Accepted", "False NotAllowedByListeners"]);
    expect([accepted(namespaces("All"), "b"), accepted(namespaces("Selector"), "b")]).toEqual(["True Accepted", "True Accepted"]);
    expect(accepted(namespaces("Selector"), "ns")).toBe("False NotAllowedByListeners");
    expect(accepted({ allowedRoutes: { kinds: [{ kind: "TCPRoute" }] } }, "ns")).toBe("False NotAllowedByListeners");
    for (const ref of [{ sectionName: "x" }, { port: 81 }]) expect(accepted({}, "ns", ref)).toBe("False NoMatchingParent");
  });
  test("says which of its listeners cannot be served", () => {
    const of = plan({ gateways: [gateway("g", [HTTP, { name: "t", port: 1, protocol: "TCP" }, { ...HTTP, name: "twin" }])] });
    const { gateway: conditions, listeners } = statusOf(of);
    expect(conditions).toEqual({
      Accepted: "False ListenersNotValid",
      Programmed: "False Invalid",
      "trimast.dev/Internal": "False OnMachine",
    });
    expect(listeners.map((one) => one["Accepted"])).toEqual([
      "False HostnameConflict",
      "False UnsupportedProtocol",
      "False HostnameConflict",
    ]);
  });
  test("keeps the times of conditions that stay, and the parents of other controllers", () => {
    const other = { controllerName: "other", parentRef: { name: "x" }, conditions: [] };
    const first = plan({ routes: [{ ...route("r", []), status: { parents: [other] } }] });
    const status = routeStatus(first.routes[0] as Plan["routes"][number], NOW);
    const second = plan({ routes: [{ ...route("r", []), status }] });
    expect(routeStatus(second.routes[0] as Plan["routes"][number], "later")).toEqual(status);
    expect(status?.parents?.[0]).toEqual(other);
    expect(routeStatus({ route: { ...route("r", []), status: { parents: [other] } } as never, parents: [] }, NOW)).toBeUndefined();
  });
  test("has the machine's address unless an older one has its host and port there", () => {
    const hosted = (hostname: string) => ({ ...HTTP, hostname });
    const secure = { ...HTTP, protocol: "HTTPS", tls: { certificateRefs: [{ name: "good" }] } };
    const { gateways } = plan({
      gateways: [gateway("1"), gateway("2"), gateway("3", [hosted("a")]), gateway("4", [hosted("a")]), gateway("5", [secure])],
    });
    const { atMachine, internal } = placeGateways(gateways, [], () => false);
    const names = (all: typeof gateways): readonly string[] => all.map((one) => one.gateway.metadata.name);
    expect([names(atMachine), names(internal)]).toEqual([
      ["1", "3"],
      ["2", "4", "5"],
    ]);
  });
});

describe("the exposure of a Gateway", () => {
  const INTERNAL = "trimast.dev/Internal";
  const exposed = (name: string, value: string | undefined, status?: object) => {
    const one = gateway(name);
    const metadata = { ...one.metadata, creationTimestamp: NOW, annotations: { "trimast.dev/exposure": value } };
    return { ...one, metadata, status };
  };
  /** Places the Gateways, and returns the status of the last one. */
  function place(gateways: readonly object[], hasClusterIp = false) {
    const planned = plan({ gateways }).gateways;
    const last = planned.at(-1) as (typeof planned)[number];
    const { internal } = placeGateways(planned, [], (one) => hasClusterIp && one === last.gateway);
    return gatewayStatus(last, { ...PLACE, isInternal: internal.includes(last) }, NOW);
  }
  const wasInternal = place([exposed("g", "internal")]);

  test.each([
    [undefined, "is new", "False OnMachine"],
    [undefined, "finds its port taken", "True Kept"],
    [undefined, "was reported as internal", "True Kept"],
    [undefined, "has a cluster IP from an earlier release", "True Kept"],
    ["internal", "is new", "True Declared"],
    ["machine", "is new", "False OnMachine"],
    ["machine", "finds its port taken", "True PortTaken"],
    ["machine", "was reported as internal", "False OnMachine"],
    ["machine", "has a cluster IP from an earlier release", "False OnMachine"],
    ["Internal", "is new", "True InvalidAnnotation"],
    ["", "is new", "True InvalidAnnotation"],
  ])("with the annotation %j that %s is: %s", (value, situation, expected) => {
    const older = situation === "finds its port taken" ? [exposed("a", undefined)] : [];
    const own = exposed("g", value, situation === "was reported as internal" ? wasInternal : undefined);
    const conditions = reasons(place([...older, own], situation.startsWith("has a cluster IP"))?.conditions);
    expect(conditions[INTERNAL]).toBe(expected);
    expect(conditions["Accepted"]).toBe(expected.endsWith("InvalidAnnotation") ? "False InvalidParameters" : "True Accepted");
  });
  test("leaves the machine's port to a younger Gateway if it is internal", () => {
    expect(reasons(place([exposed("a", "internal"), exposed("g", undefined)])?.conditions)[INTERNAL]).toBe("False OnMachine");
  });
  test("names the machine's port if that is not the listener's", () => {
    const messages = (open: number) => {
      const [planned] = plan({}).gateways;
      const status = gatewayStatus(planned as NonNullable<typeof planned>, { ...PLACE, machinePorts: new Map([[80, open]]) }, NOW);
      return [status?.conditions, status?.listeners?.[0]?.conditions].map((all) => all?.find(({ type }) => type === "Programmed")?.message);
    };
    expect(messages(80)).toEqual(["", ""]);
    expect(messages(8080)).toEqual(Array(2).fill("port 80 needs root, so clients outside the cluster use port 8080"));
  });
});
