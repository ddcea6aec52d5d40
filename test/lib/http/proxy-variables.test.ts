import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { networkInterfaces } from "node:os";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildNoProxyVariables, proxyFor } from "../../../src/lib/host/proxy/index.ts";
import { dialWithProxyFromEnv, HttpClient } from "../../../src/lib/http/index.ts";

const PROXY = { HTTPS_PROXY: "http://proxy:3128", http_proxy: "other:80" };
describe("which proxy leads to a server", () => {
  test.each([
    ["registry.example", 443, "", "http://proxy:3128"],
    ["localhost", 443, "", undefined],
    ["127.1.2.3", 443, "", undefined],
    ["::1", 443, "", undefined],
    ["::ffff:127.0.0.1", 443, "", undefined],
    ["0.0.0.0", 443, "", undefined],
    ["app.localhost", 443, "", undefined],
    ["notlocalhost", 443, "", "http://proxy:3128"],
    ["registry.example", 443, "*", undefined],
    ["registry.example", 443, "other, example", undefined],
    ["registry.example", 443, ".example", undefined],
    ["registry.example", 443, "*.example", undefined],
    ["example", 443, ".example", "http://proxy:3128"],
    ["badexample", 443, "example", "http://proxy:3128"],
    ["registry.example", 443, "registry.example:5000", "http://proxy:3128"],
    ["registry.example", 5000, "registry.example:5000", undefined],
    ["10.1.2.3", 443, "10.0.0.0/8", undefined],
    ["11.1.2.3", 443, "10.0.0.0/8,10.1.2.3", "http://proxy:3128"],
    ["10.1.2.3", 443, "10.1.2.3", undefined],
    ["fd00::1", 443, "fd00::/8", undefined],
    ["fd00::1", 443, "[fd00::1]:443", undefined],
  ])("%s:%i beside NO_PROXY=%j: %s", (host, port, NO_PROXY, proxy) =>
    expect(proxyFor({ host, port, protocol: "https" }, { ...PROXY, NO_PROXY })).toBe(proxy),
  );

  test("each protocol has its own, in letters of either case, and none is set without a variable", () => {
    const target = { host: "a.example", port: 80, protocol: "http" } as const;
    expect(proxyFor(target, PROXY)).toBe("http://other:80");
    expect([proxyFor(target, {}), proxyFor({ ...target, protocol: "https" }, { HTTPS_PROXY: "" })]).toEqual([undefined, undefined]);
  });

  test("gRPC takes the proxy of HTTPS as etcdctl does, or that of grpc-js", () => {
    const store = { host: "a.example", port: 2379, protocol: "grpc" } as const;
    const variables = [PROXY, { http_proxy: "other:80" }, { ...PROXY, grpc_proxy: "own:1" }, { ...PROXY, no_grpc_proxy: "example" }];
    expect(variables.map((each) => proxyFor(store, each))).toEqual(["http://proxy:3128", undefined, "http://own:1", undefined]);
  });

  test("no address of this machine has one", () => {
    const hosts = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
    expect(hosts.filter((host) => proxyFor({ host, port: 443, protocol: "https" }, PROXY))).toEqual([]);
  });
});

describe("a machine behind a proxy", () => {
  const asked: string[] = [];
  const registry = createServer((_, response) => response.end("hello"));
  /** Knows every name as that server. */
  const proxy = createServer().on("connect", (request, socket) => {
    asked.push(request.url ?? "");
    const to = connect(portOf(registry), "127.0.0.1", () => {
      socket.write("HTTP/1.1 200 OK\r\n\r\n");
      to.pipe(socket).pipe(to);
    });
  });
  const portOf = (server: Server): number => (server.address() as AddressInfo).port;
  beforeAll(async () => {
    for (const server of [registry, proxy]) await once(server.listen(0, "127.0.0.1"), "listening");
  });
  afterAll(() => {
    for (const server of [registry, proxy]) {
      server.close();
      server.closeAllConnections();
    }
  });
  const ask = async (HTTP_PROXY: string): Promise<string> => {
    const client = new HttpClient({ dial: dialWithProxyFromEnv({ HTTP_PROXY }) });
    const { response } = await client.send({ target: { host: "registry.example", port: 80 }, method: "GET", path: "/", headers: [] });
    return (await response.toArray()).join("");
  };

  test("reaches others through it", async () => {
    expect(await ask(`127.0.0.1:${portOf(proxy)}`)).toBe("hello");
    expect(asked).toEqual(["registry.example:80"]);
  });
  test("hears why it cannot be used", async () => {
    await expect(ask("socks5://127.0.0.1:1")).rejects.toThrow("socks5 proxies are not supported; use http or https");
  });
});

test.each([
  [{}, {}],
  [{ http_proxy: "p" }, { NO_PROXY: "h", no_proxy: "h", no_grpc_proxy: "h" }],
  [
    { HTTPS_PROXY: "p", no_proxy: "a,b" },
    { NO_PROXY: "a,b,h", no_proxy: "a,b,h", no_grpc_proxy: "a,b,h" },
  ],
  [
    { https_proxy: "p", NO_PROXY: "*" },
    { NO_PROXY: "*", no_proxy: "*", no_grpc_proxy: "*,h" },
  ],
])("with %j another program gets the exceptions %j", (variables, expected) => {
  expect(buildNoProxyVariables(["h"], variables)).toEqual(expected);
});
