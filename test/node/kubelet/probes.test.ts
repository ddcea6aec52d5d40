import http from "node:http";
import net, { type AddressInfo } from "node:net";
import { PassThrough } from "node:stream";
import * as grpc from "@grpc/grpc-js";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Container } from "../../../src/kube/api/index.ts";
import { HealthService } from "../../../src/lib/wire/gen/grpc-health.ts";
import { type CriApi, CriError } from "../../../src/node/cri/api/index.ts";
import { type Handler, runHandler } from "../../../src/node/kubelet/probes/index.ts";
import { MemoryCri } from "../../kit/memory-cri.ts";
import { until } from "../../kit/until.ts";

const WAYS: Readonly<Record<string, string>> = { "/near": "/fine", "/wrong": "/none", "/far": "http://192.0.2.1/", "/round": "/round" };
let lastHeaders: http.IncomingHttpHeaders = {};
const web = http.createServer((request, response) => {
  lastHeaders = request.headers;
  const location = WAYS[request.url ?? ""];
  if (location === undefined) response.writeHead(request.url === "/fine" ? 200 : 404).end();
  else response.writeHead(302, { location }).end("elsewhere");
});
const health = new grpc.Server();
let webPort = 0;
let grpcPort = 0;
let closedPort = 0;
const portOf = (server: net.Server): number => (server.address() as AddressInfo).port;

beforeAll(async () => {
  await new Promise<void>((resolve) => web.listen(0, "127.0.0.1", resolve));
  webPort = portOf(web);
  const { path, request, response } = HealthService.check;
  const check = {
    path,
    requestStream: false,
    responseStream: false,
    requestSerialize: (bytes: Buffer) => bytes,
    requestDeserialize: (bytes: Buffer) => request.from(bytes),
    responseSerialize: (status: number) => Buffer.from(response.bytes({ status })),
    responseDeserialize: (bytes: Buffer) => bytes,
  };
  health.addService(
    { check },
    {
      check: (call: { request: { service: string } }, done: (e: null, status: number) => void) =>
        done(null, call.request.service === "bad" ? 2 : 1),
    },
  );
  grpcPort = await new Promise((resolve, reject) =>
    health.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (error, port) => (error ? reject(error) : resolve(port))),
  );
  // A port that was free a moment ago.
  const closed = net.createServer();
  await new Promise<void>((resolve) => closed.listen(0, "127.0.0.1", resolve));
  closedPort = portOf(closed);
  await new Promise((resolve) => closed.close(resolve));
});
afterAll(() => {
  web.close();
  health.forceShutdown();
});

const probe = async (handler: object): Promise<string> => {
  const container = { name: "c", ports: [{ name: "web", containerPort: webPort }] } as unknown as Container;
  const target = { cri: new MemoryCri(() => 0), container, containerId: "c", ip: "127.0.0.1" };
  const outcome = await runHandler(handler as Handler, target, 5);
  if (!outcome.isFine) return outcome.output;
  return outcome.warning === undefined ? "fine" : `fine, but ${outcome.warning}`;
};

describe("a probe", () => {
  const page = (path: string, port: number | string) => ({ httpGet: { path, port, scheme: "HTTP" } });
  test("gets a page, by the port's number or its name", async () => {
    expect(await probe(page("/fine", webPort))).toBe("fine");
    expect(await probe(page("/fine", "web"))).toBe("fine");
    expect(await probe(page("/none", webPort))).toBe("HTTP probe failed with statuscode: 404");
  });
  test("sends its own headers, and asks another host where it names one", async () => {
    const httpHeaders = [
      { name: "Host", value: "site.example" },
      { name: "X-Probe", value: "yes" },
    ];
    expect(await probe({ httpGet: { ...page("/fine", webPort).httpGet, httpHeaders } })).toBe("fine");
    expect(lastHeaders).toMatchObject({ host: "site.example", "x-probe": "yes" });
  });
  // All of 127/8 is this machine, except on macOS, and nothing listens there.
  test.skipIf(process.platform === "darwin")("goes to the host that it names", async () => {
    expect(await probe({ httpGet: { ...page("/fine", webPort).httpGet, host: "127.0.0.2" } })).toContain("connection refused");
    expect(await probe({ tcpSocket: { port: webPort, host: "127.0.0.2" } })).toContain("connection refused");
  });
  test("follows redirects within the pod, and is content with others", async () => {
    expect(await probe(page("/near", webPort))).toBe("fine");
    expect(await probe(page("/wrong", webPort))).toBe("HTTP probe failed with statuscode: 404");
    expect(await probe(page("/far", webPort))).toBe("fine, but Probe terminated redirects, Response body: elsewhere");
    expect(await probe(page("/round", webPort))).toMatch(/stopped after 10 redirects$/);
  });
  test("connects to a port", async () => {
    expect(await probe({ tcpSocket: { port: webPort } })).toBe("fine");
    expect(await probe({ tcpSocket: { port: closedPort } })).toBe(`dial tcp 127.0.0.1:${closedPort}: connect: connection refused`);
  });
  test("asks a gRPC server for its health", async () => {
    expect(await probe({ grpc: { port: grpcPort } })).toBe("fine");
    expect(await probe({ grpc: { port: grpcPort, service: "bad" } })).toBe('service unhealthy (responded with "NOT_SERVING")');
  });
  // Each of them passes the API's validation.
  test.each([
    ["a port without that name", page("/", "nope"), 'strconv.Atoi: parsing "nope": invalid syntax'],
    ["a port without that name, by TCP", { tcpSocket: { port: "nope" } }, 'strconv.Atoi: parsing "nope": invalid syntax'],
    ["no port", page("/", "0"), "invalid port number: 0"],
    ["a host that is no name", { httpGet: { ...page("/", 80).httpGet, host: "a b" } }, "Invalid URL"],
    ["a line in a header", { httpGet: { ...page("/", 80).httpGet, httpHeaders: [{ name: "a", value: "b\nc" }] } }, /Invalid character/],
    ["a pod without an address", page("/", 80), "the pod has no address", ""],
    ["a pod without an address, by gRPC", { grpc: { port: 80 } }, "the pod has no address", ""],
  ])("that cannot ask, for %s, says nothing of the container", async (_, handler, output, ip = "127.0.0.1") => {
    const target = { cri: new MemoryCri(() => 0), container: { name: "c" } as Container, containerId: "c", ip };
    const outcome = await runHandler(handler as Handler, target, 5);
    expect(outcome).toEqual({
      isFine: false,
      isUnknown: true,
      output: typeof output === "string" ? output : expect.stringMatching(output),
    });
  });
  test("ends in its time where the runtime connects to the pod, and closes a connection that stands later", async () => {
    const cri = new MemoryCri(() => 0) as CriApi & MemoryCri;
    const late = new PassThrough();
    const connect = () => new Promise<PassThrough>((resolve) => setTimeout(resolve, 300, late));
    const target = { cri: Object.assign(cri, { connect }), container: { name: "c" } as Container, containerId: "c", ip: "10.0.0.1" };
    const [tcp, http] = await Promise.all(
      [{ tcpSocket: { port: 80 } }, page("/", 80)].map((handler) => runHandler(handler as Handler, target, 0.1)),
    );
    expect(tcp).toMatchObject({ isFine: false, output: "dial tcp 10.0.0.1:80: i/o timeout" });
    expect(http).toMatchObject({ isFine: false, output: expect.stringContaining("context deadline exceeded") });
    await until("the late connection is closed", () => late.destroyed);
  });
  test("says in the same words why the runtime cannot connect to the pod", async () => {
    const refused = Object.assign(new Error("connect ECONNREFUSED"), { code: "ECONNREFUSED" });
    const cri = Object.assign(new MemoryCri(() => 0), {
      connect: () => Promise.reject(new CriError("unknown", refused.message, { cause: refused })),
    });
    const target = { cri, container: { name: "c" } as Container, containerId: "c", ip: "10.0.0.1" };
    const output = "dial tcp 10.0.0.1:80: connect: connection refused";
    expect(await runHandler({ tcpSocket: { port: 80 } }, target, 1)).toEqual({ isFine: false, output });
    expect(await runHandler(page("/", 80) as Handler, target, 1)).toEqual({
      isFine: false,
      output: `Get "http://10.0.0.1:80/": ${output}`,
    });
  });
});
