// Tier change: it is too slow for the quick tier.
import { once } from "node:events";
import http from "node:http";
import http2 from "node:http2";
import type { AddressInfo, Server, Socket } from "node:net";
import { text } from "node:stream/consumers";
import { describe, expect, onTestFinished, test } from "vitest";
import { type EndpointSlice, RESOURCES, type Service } from "../../../src/kube/api/index.ts";
import { Indexer, type InformerFactory } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { HttpFront } from "../../../src/networking/ingress/index.ts";
import { BackendSelector } from "../../../src/networking/ingress/services.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { until } from "../../kit/until.ts";
import { ManualClock } from "../../kube/client/manual-clock.ts";
import { opened } from "./opened.ts";

const address = "127.0.0.1";
const ROUTE = { namespace: "ns", service: "web", port: 80 };
const HERE = { name: "n1", zone: "z1", hollow: new Set(["hollow"]), machine: new Set(["n1"]) };
const TERMINATING = { ready: false, serving: true, terminating: true };

/** The Service `web`. Each of its endpoints has an EndpointSlice of its own, since they differ only by port. */
function webService(spec: object = {}, appProtocol?: string) {
  const clock = new ManualClock();
  const [serviceCache, sliceCache] = [new Indexer<Service>(), new Indexer<EndpointSlice>()];
  const ports = [{ port: 80, protocol: "TCP", appProtocol }];
  serviceCache.set({ metadata: { namespace: "ns", name: "web" }, spec: { clusterIP: "None", ports, ...spec } } as unknown as Service);
  let changed = (_old: EndpointSlice, _now: EndpointSlice): void => {};
  const slices = {
    lister: sliceCache,
    addIndex: sliceCache.addIndex.bind(sliceCache),
    addHandlers: ({ update }: { update: typeof changed }) => (changed = update),
  };
  const informers = { of: (resource: unknown) => (resource === RESOURCES.services ? { lister: serviceCache } : slices) };
  const services = new BackendSelector({
    ...{ clock, random: seededRandom(1), ownServices: new Map(), nodeTopology: () => HERE },
    informers: informers as unknown as InformerFactory,
  });
  const setEndpoint = (port: number, more: object = {}): void => {
    const metadata = { namespace: "ns", name: `web-${port}`, labels: { "kubernetes.io/service-name": "web" } };
    const slice = {
      metadata,
      addressType: "IPv4",
      ports: [{ port }],
      endpoints: [{ addresses: [address], ...more }],
    } as unknown as EndpointSlice;
    const old = sliceCache.set(slice);
    if (old !== undefined) changed(old, slice);
  };
  const portFor = (client: string): number | undefined => {
    const found = services.find(ROUTE, { method: "GET", headers: {}, address: client });
    return found.kind === "place" ? found.backend.port : undefined;
  };
  const portsFor = (client = "192.0.2.1") => [...new Set(Array.from({ length: 50 }, () => portFor(client)))].sort();
  return { clock, services, setEndpoint, portFor, portsFor };
}

describe("the endpoints that get requests", () => {
  const zone = (name: string) => ({ hints: { forZones: [{ name }] } });
  test.each([
    ["are all ready ones", {}, [{}, { conditions: { ready: true } }], [1, 2]],
    ["are those of a Service with a cluster IP, too", { clusterIP: "192.0.2.9" }, [{}, {}], [1, 2]],
    ["exclude one that is not ready", {}, [{ conditions: { ready: false } }, {}], [2]],
    ["exclude a terminating one while another is ready", {}, [{ conditions: TERMINATING }, {}], [2]],
    [
      "include a terminating one that still answers if none is ready",
      {},
      [{ conditions: TERMINATING }, { conditions: { ready: false } }],
      [1],
    ],
    ["exclude pods of hollow nodes, whose addresses do not exist", {}, [{ nodeName: "hollow" }], [undefined]],
    ["are on this node under the policy Local", { internalTrafficPolicy: "Local" }, [{ nodeName: "n1" }, { nodeName: "n2" }], [1]],
    ["are in this zone if all have hints", {}, [zone("z2"), zone("z1")], [2]],
  ])("%s", (_, spec, endpoints, expected) => {
    const { setEndpoint, portsFor } = webService(spec);
    for (const [i, endpoint] of endpoints.entries()) setEndpoint(i + 1, endpoint);
    expect(portsFor()).toEqual(expected);
  });

  test("stay the same for a client with session affinity, until it is silent or its endpoint leaves", async () => {
    const web = webService({ sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: 10 } } });
    const clients = Array.from({ length: 20 }, (_, i) => `192.0.2.${i}`);
    const chosen = () => new Set(clients.map(web.portFor));
    web.setEndpoint(1);
    expect(chosen()).toEqual(new Set([1]));
    web.setEndpoint(2);
    await web.clock.advance(9_000);
    expect(chosen()).toEqual(new Set([1]));
    await web.clock.advance(10_000);
    expect(chosen()).toEqual(new Set([1, 2]));
    web.setEndpoint(1, { conditions: { ready: false } });
    expect(chosen()).toEqual(new Set([2]));
  });
});

describe.each([
  { protocol: "HTTP/1.1", appProtocol: undefined, headers: {}, createServer: http.createServer },
  { protocol: "HTTP/2", appProtocol: "kubernetes.io/h2c", headers: {}, createServer: http2.createServer },
  { protocol: "gRPC", appProtocol: undefined, headers: { "content-type": "application/grpc" }, createServer: http2.createServer },
])("requests to pods that speak $protocol", ({ appProtocol, headers, createServer }) => {
  /** A server that answers with its name once it has the whole request. */
  async function startPod(name: string) {
    const sockets = new Set<Socket>();
    const server = (createServer as typeof http.createServer)((request, response) => {
      request.resume().on("end", () => response.end(name));
    }) as Server;
    // The server must not close idle connections itself, because the test checks that the proxy does.
    Object.assign(server, { keepAliveTimeout: 0 });
    server.on("connection", (socket) => sockets.add(socket.on("close", () => sockets.delete(socket))));
    await once(server.listen(0, address), "listening");
    const stop = (): void => {
      server.close();
      for (const socket of sockets) socket.destroy();
    };
    onTestFinished(stop);
    return { server, sockets, stop, port: (server.address() as AddressInfo).port };
  }
  async function startProxy() {
    const { services, setEndpoint } = webService({}, appProtocol);
    const front = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
    services.onEndpointsRemoved((addresses) => front.retire(addresses));
    const ports = await opened(front, {
      certificate: () => undefined,
      route: (request) => {
        const found = services.find(ROUTE, request);
        return found.kind === "place" ? found.backend : undefined;
      },
    });
    const agent = new http.Agent({ keepAlive: true });
    onTestFinished(() => {
      agent.destroy();
      front.close();
    });
    const begin = (method = "POST") => {
      const request = http.request({ host: address, port: ports.http, method, headers, agent });
      if (method === "POST") request.write("part");
      return { end: () => request.end(), answer: once(request, "response").then(([response]) => text(response)) };
    };
    const answers = async (): Promise<ReadonlySet<string>> => {
      const all = new Set<string>();
      for (let i = 0; i < 20; i++) {
        const { end, answer } = begin();
        end();
        all.add(await answer);
      }
      return all;
    };
    return { setEndpoint, begin, answers };
  }

  test("stop going to a pod that is not ready, whose running request finishes before its connections close", async () => {
    const [proxy, old, next] = [await startProxy(), await startPod("old"), await startPod("next")];
    proxy.setEndpoint(old.port);
    expect(await proxy.answers()).toEqual(new Set(["old"]));
    const running = proxy.begin();
    await once(old.server, "request");
    expect(await proxy.answers()).toEqual(new Set(["old"]));

    proxy.setEndpoint(next.port);
    proxy.setEndpoint(old.port, { conditions: { ready: false } });

    expect(await proxy.answers()).toEqual(new Set(["next"]));
    await until("only the running request has a connection", () => old.sockets.size === 1);
    running.end();
    expect(await running.answer).toBe("old");
    await until("its connection is closed", () => old.sockets.size === 0);
  });

  if (createServer === http.createServer)
    test("are repeated at another pod if they are GETs, and theirs left while it closed their idle connection", async () => {
      const [proxy, old, next] = [await startProxy(), await startPod("old"), await startPod("next")];
      proxy.setEndpoint(old.port);
      await proxy.answers();
      old.server.prependOnceListener("request", ({ socket }) => {
        socket.destroy();
        proxy.setEndpoint(next.port);
        proxy.setEndpoint(old.port, { conditions: { ready: false } });
      });
      const { end, answer } = proxy.begin("GET");
      end();
      expect(await answer).toBe("next");
    });

  test("go to another pod if the chosen one refuses the connection", async () => {
    const [proxy, alive, ...dead] = [await startProxy(), await startPod("alive"), await startPod("dead"), await startPod("dead")];
    for (const { port } of [alive, ...dead]) proxy.setEndpoint(port);
    for (const pod of dead) pod.stop();
    expect(await proxy.answers()).toEqual(new Set(["alive"]));
  });
});
