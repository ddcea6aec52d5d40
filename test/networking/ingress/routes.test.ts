import { describe, expect, test } from "vitest";
import type { Ingress } from "../../../src/kube/api/index.ts";
import { findRoute, type Port, portsOf, type Route, secretFor, sourceOf } from "../../../src/networking/ingress/routes/index.ts";

const to = (name: string) => ({ service: { name, port: { number: 80 } } });
const ingress = (name: string, spec: object, created = "2026-01-01T00:00:00Z"): Ingress =>
  ({ metadata: { namespace: "ns", name, creationTimestamp: created }, spec }) as unknown as Ingress;
const rule = (host: string | undefined, ...paths: readonly (readonly [string, string, string?])[]) => ({
  host,
  http: { paths: paths.map(([path, service, pathType = "Prefix"]) => ({ path, pathType, backend: to(service) })) },
});
const portOf = (ingresses: readonly Ingress[]): Port => {
  const port = portsOf(ingresses.map((one) => ({ port: 443, isSecure: true, source: sourceOf(one) }))).get(443);
  return port as Port;
};
const find = ({ table }: Port, host: string, path: string): Route | undefined =>
  findRoute(table, { target: { host, path, query: "" }, method: "GET", headers: {} });
const PORT = portOf([
  ingress(
    "late",
    { tls: [{ hosts: ["A.example"], secretName: "taken-over" }], rules: [rule("a.example", ["/", "taken-over"])] },
    "2026-02-01T00:00:00Z",
  ),
  ingress("first", {
    defaultBackend: to("rest"),
    tls: [
      { hosts: ["A.example"], secretName: "own" },
      { hosts: ["*.example"], secretName: "wild" },
    ],
    rules: [
      rule("a.example", ["/", "root"], ["/shop", "shop"], ["/shop/cart", "cart"], ["/shop", "door", "Exact"]),
      rule("*.example", ["/", "wild"]),
      rule(undefined, ["/health", "health", "Exact"]),
    ],
  }),
]);

test("a certificate without hosts is good for those of its Ingress, and for no others", () => {
  const tls = [{ secretName: "all" }];
  const port = portOf([ingress("one", { tls, rules: [rule("a.example", ["/", "a"]), rule("b.example", ["/", "b"])] })]);
  expect(["a.example", "b.example", "c.example"].map((host) => secretFor(port, host))).toEqual(["ns/all", "ns/all", undefined]);
  const any = portOf([ingress("any", { tls, rules: [rule(undefined, ["/", "a"])] })]);
  expect(secretFor(any, "c.example")).toBe("ns/all");
});

const REQUESTS = [
  ["a.example", "/", "root"],
  ["a.example", "/x", "root"],
  ["a.example", "/shop", "door"],
  ["a.example", "/shop/", "shop"],
  ["a.example", "/shops", "root"],
  ["a.example", "/shop/cart/1", "cart"],
  ["b.example", "/", "wild"],
  ["c.b.example", "/", "rest"],
  ["other", "/health", "health"],
  ["other", "/health/x", "rest"],
] as const;
describe("a request", () => {
  test.each(REQUESTS)("for %s%s is %s's", (host, path, service) => {
    expect(find(PORT, host, path)?.shares).toEqual([{ weight: 1, backend: { namespace: "ns", service, port: 80 } }]);
  });
  test("without a route is nobody's", () => {
    expect(find(portOf([ingress("i", { rules: [rule("a", ["/x", "s"])] })]), "a", "/")).toBeUndefined();
  });
});
test("hosts have the certificate of the secret that is named for them", () => {
  expect(["A.example.", "x.example", "x.y.example", "other"].map((host) => secretFor(PORT, host))).toEqual([
    "ns/own",
    "ns/wild",
    undefined,
    undefined,
  ]);
});
test("a request looks at the routes of its own host alone, however many others there are", () => {
  const many = Array.from({ length: 5_000 }, (_, i) => ingress(`i${i}`, { rules: [rule(`h${i}.example`, ["/", `s${i}`])] }));
  const port = portOf(many);
  let looked = 0;
  const get = (list: readonly Route[], key: string): unknown => {
    looked++;
    return Reflect.get(list, key);
  };
  const table = new Map([...port.table].map(([host, routes]) => [host, new Proxy(routes, { get } as ProxyHandler<readonly Route[]>)]));
  expect(find({ ...port, table }, "h4999.example", "/")?.shares[0]?.backend?.service).toBe("s4999");
  expect(looked).toBeLessThan(10);
});
