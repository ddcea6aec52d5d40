// The server with Node.js' own resolver, and with packets where that cannot say what is tested.
// Tier change: it is too slow for the quick tier.
import { createSocket } from "node:dgram";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { createServer } from "node:net";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import type { EndpointSlice, Service } from "../../../src/kube/api/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { DnsServer, type ServerAddress, type ZoneData } from "../../../src/networking/dns/index.ts";
import { CODE, read16, readAddresses, readQuery, TYPE, writeAnswer, writeQuery } from "../../../src/networking/dns/message/index.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { freePorts } from "../../kit/ports.ts";
import { until } from "../../kit/until.ts";

const LOOPBACK = "127.0.0.1";
const ENDPOINTS = 200;
const heads = { metadata: { namespace: "ns", name: "heads" }, spec: { type: "ClusterIP", clusterIP: "None" } } as unknown as Service;
const far = { metadata: { namespace: "ns", name: "far" }, spec: { type: "ExternalName", externalName: "a.example" } } as unknown as Service;
const long = {
  metadata: { namespace: "ns", name: "long" },
  spec: { type: "ExternalName", externalName: "long.example" },
} as unknown as Service;
const endpoints = Array.from({ length: ENDPOINTS }, (_, i) => ({ addresses: [`10.244.0.${i + 1}`], conditions: {} }));
const slice = { metadata: { namespace: "ns" }, addressType: "IPv4", endpoints, ports: [] } as unknown as EndpointSlice;
let revision = 0;
const SEARCHES = ["ns.svc.cluster.local", "svc.cluster.local", "cluster.local", "corp.example"];
const ZONE: ZoneData = {
  domain: "cluster.local",
  hasNamespace: () => true,
  service: (_, name) => [heads, far, long].find(({ metadata }) => metadata.name === name),
  slices: () => [slice],
  at: () => ({ services: [], slices: [] }),
  revision: () => revision,
  isHollow: () => false,
  isOwn: () => false,
};
const EMPTY = { isAuthoritative: false, authority: [], additional: [] } as const;

describe("the name server", () => {
  const upstream = createSocket("udp4");
  /** Has the answers that are too long for a packet. */
  const whole = createServer((socket) =>
    socket.once("data", (framed: Buffer) => {
      const read = readQuery(framed.subarray(2));
      if (read.kind !== "query") return void socket.destroy();
      const record = { kind: "A", name: read.query.question.name, address: "192.0.2.8", ttlSeconds: 60 } as const;
      const answer = writeAnswer(read.query, { ...EMPTY, code: CODE.ok, answers: [record] });
      socket.end(Buffer.concat([Buffer.from([answer.length >> 8, answer.length & 0xff]), answer]));
    }),
  );
  const asked: string[] = [];
  let domains: ReadonlyMap<string, readonly ServerAddress[]> = new Map();
  let others: readonly ServerAddress[] = [];
  const network = machineNetwork();
  const server = new DnsServer({
    clock: createNodeClock(),
    network,
    address: LOOPBACK,
    zone: ZONE,
    searches: (address) => (address === LOOPBACK ? SEARCHES : []),
    others: () => ({ servers: others, domains }),
  });
  const resolver = new Resolver({ timeout: 5_000, tries: 1 });
  let [tcpPort, metricsPort] = [0, 0];
  afterEach(() => vi.restoreAllMocks());

  beforeAll(async () => {
    // Knows one address for every name.
    upstream.on("message", (bytes, { port }) => {
      const read = readQuery(bytes);
      if (read.kind !== "query") return;
      const { name } = read.query.question;
      asked.push(name);
      if (name.endsWith(".corp.example")) {
        upstream.send(writeAnswer(read.query, { ...EMPTY, code: CODE.noName, answers: [] }), port, LOOPBACK);
        return;
      }
      if (name === "long.example") {
        const cut = Buffer.from(writeAnswer(read.query, { ...EMPTY, code: CODE.ok, answers: [] }));
        cut.writeUInt16BE(cut.readUInt16BE(2) | 0x0200, 2);
        upstream.send(cut, port, LOOPBACK);
        return;
      }
      const record = { kind: "A", name, address: "192.0.2.7", ttlSeconds: 60 } as const;
      upstream.send(writeAnswer(read.query, { ...EMPTY, code: CODE.ok, answers: [record] }), port, LOOPBACK);
    });
    const [port = 0] = await freePorts(1);
    await new Promise<void>((resolve) => upstream.bind(port, LOOPBACK, resolve));
    others = [`${LOOPBACK}:${port}`];
    whole.listen(port, LOOPBACK);
    await once(whole, "listening");
    const { udp, tcp, metrics } = await server.listen();
    [tcpPort, metricsPort] = [tcp.port, metrics.port];
    resolver.setServers([`${LOOPBACK}:${udp.port}`]);
  });
  afterAll(() => {
    server.close();
    upstream.close();
    whole.close();
  });

  test("passes other names on, and remembers the answer", async () => {
    for (let i = 0; i < 2; i++) expect(await resolver.resolve4("b.example")).toEqual(["192.0.2.7"]);
    expect(asked.filter((name) => name === "b.example")).toHaveLength(1);
  });

  test("follows an alias that leads out of the cluster", async () => {
    expect(await resolver.resolve4("far.ns.svc.cluster.local")).toEqual(["192.0.2.7"]);
  });

  test("answers with what a pod's search path leads to, in one question", async () => {
    asked.length = 0;
    expect(await resolver.resolve4("www.example.ns.svc.cluster.local")).toEqual(["192.0.2.7"]);
    expect(asked).toEqual(["www.example.corp.example", "www.example"]);
    // Another namespace's path is not this pod's, and a pod of a service is meant by its whole name.
    for (const name of ["www.example.other.svc.cluster.local", "pod-0.heads.ns.svc.cluster.local", "single.ns.svc.cluster.local"])
      await expect(resolver.resolve4(name)).rejects.toMatchObject({ code: "ENOTFOUND" });
    expect(asked).toHaveLength(2);
    domains = new Map([["lost.example", [`${LOOPBACK}:1`]]]);
    await expect(resolver.resolve4("www.lost.example.ns.svc.cluster.local")).rejects.toMatchObject({ code: "ENOTFOUND" });
  });

  test("asks again over TCP for what did not fit into a packet", async () => {
    expect(await resolver.resolve4("long.ns.svc.cluster.local")).toEqual(["192.0.2.8"]);
  });

  test("gives clients that take the first address different ones", async () => {
    const query = writeQuery(7, { name: "heads.ns.svc.cluster.local", type: TYPE.A });
    const first = async () => readAddresses((await server.answer(query, "tcp")) ?? new Uint8Array())[0];
    const found = await Promise.all(Array.from({ length: 20 }, first));
    expect(new Set(found.map((record) => JSON.stringify(record))).size).toBeGreaterThan(5);
  });

  test("keeps answers until something changes in the cluster", async () => {
    const name = "heads.other.svc.cluster.local";
    const hasNamespace = vi.spyOn(ZONE, "hasNamespace");
    for (let i = 0; i < 30; i++) await resolver.resolve4(name).catch(() => []);
    // An answer is kept in several orders.
    expect(hasNamespace.mock.calls.length).toBeLessThan(10);
    revision++;
    hasNamespace.mockReturnValue(false);
    await expect(resolver.resolve4(name)).rejects.toMatchObject({ code: "ENOTFOUND" });
  });

  test("counts questions and answers under the names that dashboards know", async () => {
    const text = await (await fetch(`http://${LOOPBACK}:${metricsPort}/metrics`)).text();
    const value = (line: RegExp): number => Number(line.exec(text)?.[1]);
    expect(value(/^coredns_dns_requests_total\{.*proto="udp".*type="A"\} (\d+)$/m)).toBeGreaterThan(5);
    expect(value(/^coredns_dns_responses_total\{.*rcode="NXDOMAIN".*\} (\d+)$/m)).toBeGreaterThan(3);
    expect(value(/^coredns_cache_hits_total\{.*\} (\d+)$/m)).toBeGreaterThan(1);
    expect(value(/^coredns_dns_request_duration_seconds_count\{.*\} (\d+)$/m)).toBeGreaterThan(8);
  });

  test("asks nobody for names without a dot, and says when nobody answers", async () => {
    await expect(resolver.resolve4("single")).rejects.toMatchObject({ code: "ENOTFOUND" });
    expect(asked).not.toContain("single");
    domains = new Map([
      ["lost.example", [`${LOOPBACK}:1`]],
      // No socket can be connected to it.
      ["none.example", ["127.255.255.255"]],
    ]);
    for (const name of ["a.lost.example", "a.none.example"])
      await expect(resolver.resolve4(name)).rejects.toMatchObject({ code: "ESERVFAIL" });
  });

  test("shortens what a client does not take over UDP, which has it all over TCP", async () => {
    const query = writeQuery(7, { name: "heads.ns.svc.cluster.local", type: TYPE.A });
    const short = (await server.answer(query, "udp")) ?? new Uint8Array();
    const TRUNCATED = 0x0200;
    expect(short.length).toBeLessThanOrEqual(512);
    expect(read16(short, 2) & TRUNCATED).toBe(TRUNCATED);
    const socket = await network.connect({ address: LOOPBACK, port: tcpPort });
    socket.end(Buffer.concat([Buffer.from([0, query.length]), query]));
    const parts: Buffer[] = [];
    for await (const part of socket) parts.push(part);
    const whole = Buffer.concat(parts);
    expect(whole.length).toBe(2 + read16(whole, 0));
    expect(readAddresses(whole.subarray(2))).toHaveLength(ENDPOINTS);
  });

  test("reads no further queries from a client that does not read its answers", async () => {
    const answer = vi.spyOn(server, "answer");
    const QUERIES = 20_000;
    const query = writeQuery(7, { name: "heads.ns.svc.cluster.local", type: TYPE.A });
    const socket = await network.connect({ address: LOOPBACK, port: tcpPort });
    socket.on("error", () => {});
    socket.write(Buffer.concat(Array(QUERIES).fill(Buffer.concat([Buffer.from([0, query.length]), query]))));
    let before = -1;
    await until("no query is answered any more", async () => {
      [before] = [answer.mock.calls.length, await new Promise((resolve) => setTimeout(resolve, 300))];
      return before > 0 && answer.mock.calls.length === before;
    });
    expect(before).toBeLessThan(QUERIES);
    socket.destroy();
  });

  test("may be closed while it begins to listen", async () => {
    const closing = new DnsServer({
      clock: createNodeClock(),
      network,
      address: LOOPBACK,
      zone: ZONE,
      searches: () => [],
      others: () => ({ servers: [], domains }),
    });
    const listening = closing.listen();
    closing.close();
    const { tcp } = await listening;
    await expect(network.connect(tcp)).rejects.toMatchObject({ code: "ECONNREFUSED" });
  });

  test("may be closed while another server is asked", async () => {
    const slow = createSocket("udp4");
    await new Promise<void>((resolve) => slow.bind(0, LOOPBACK, resolve));
    const servers = [`${LOOPBACK}:${slow.address().port}`];
    const zone = { clock: createNodeClock(), network, address: LOOPBACK, zone: ZONE, searches: () => [] };
    const closing = new DnsServer({ ...zone, others: () => ({ servers, domains: new Map() }) });
    const answer = vi.spyOn(closing, "answer");
    const { udp } = await closing.listen();
    const client = createSocket("udp4");
    client.send(writeQuery(7, { name: "slow.example", type: TYPE.A }), udp.port, LOOPBACK);
    const [query, from] = await once(slow, "message");
    closing.close();
    slow.send(Buffer.from(query).fill(0x80, 2, 3), from.port, LOOPBACK);
    // An error after it would be uncaught, and fail this run.
    expect(await answer.mock.results[0]?.value).toHaveLength(query.length);
    slow.close();
    client.close();
  });

  test("refuses what it cannot read, and never answers an answer", async () => {
    const query = writeQuery(7, { name: "x.example", type: TYPE.A });
    const changed = (at: number, value: number): Uint8Array => Uint8Array.from(query).fill(value, at, at + 1);
    const code = async (bytes: Uint8Array): Promise<number | undefined> => {
      const answer = await server.answer(bytes, "udp");
      return answer && read16(answer, 2) & 0x0f;
    };
    expect(await code(query.subarray(0, 5))).toBeUndefined();
    expect(await code(changed(2, 0x80))).toBeUndefined();
    expect(await code(changed(2, 0x10))).toBe(CODE.notImplemented);
    expect(await code(query.subarray(0, 16))).toBe(CODE.format);
    // A name that points to itself.
    expect(await code(Uint8Array.from([...query.subarray(0, 12), 0xc0, 12, 0, 1, 0, 1]))).toBe(CODE.format);
  });
});
