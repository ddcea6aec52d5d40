import { describe, expect, test } from "vitest";
import type { EndpointSlice, Service } from "../../../src/kube/api/index.ts";
import { formatIp } from "../../../src/lib/base/ip/index.ts";
import { type Answer, CODE, type ResourceRecord, TYPE } from "../../../src/networking/dns/message/index.ts";
import { answerFromZone, type ZoneData } from "../../../src/networking/dns/zone/index.ts";

const service = (name: string, spec: object): Service => ({ metadata: { namespace: "ns", name }, spec }) as unknown as Service;
const slice = (of: string, endpoints: readonly object[], ports: readonly object[], addressType = "IPv4"): EndpointSlice =>
  ({
    metadata: { namespace: "ns", name: `${of}-1`, labels: { "kubernetes.io/service-name": of } },
    addressType,
    endpoints,
    ports,
  }) as unknown as EndpointSlice;
const http = { name: "http", protocol: "TCP", port: 80 };
const SERVICES = [
  service("web", { type: "ClusterIP", clusterIP: "10.96.0.5", ports: [http, { name: "q", protocol: "UDP", port: 53 }] }),
  service("heads", { type: "ClusterIP", clusterIP: "None", ports: [http] }),
  service("empty", { type: "ClusterIP", clusterIP: "None", ports: [http] }),
  service("alias", { type: "ExternalName", externalName: "web.ns.svc.cluster.local" }),
  service("circle", { type: "ExternalName", externalName: "circle.ns.svc.cluster.local" }),
  service("both", { type: "ClusterIP", clusterIP: "10.96.0.6", clusterIPs: ["10.96.0.6", "fd00:10:96::6"], ports: [http] }),
  service("two", { type: "ClusterIP", clusterIP: "None", ports: [http] }),
  service("far", { type: "ExternalName", externalName: "example.com." }),
];
const SLICES = [
  slice("two", [{ addresses: ["10.244.0.7"], hostname: "alpha", conditions: {} }], [http]),
  slice(
    "two",
    [
      { addresses: ["fd00:10:244::7"], hostname: "alpha", conditions: {} },
      { addresses: ["fd00:10:244::8"], conditions: {} },
    ],
    [http],
    "IPv6",
  ),
  slice(
    "heads",
    [
      { addresses: ["10.244.0.2"], hostname: "alpha", conditions: { ready: true } },
      { addresses: ["10.244.0.3"], conditions: {} },
      { addresses: ["10.200.0.1"], nodeName: "hollow", conditions: {} },
      { addresses: ["10.244.0.4"], hostname: "sick", conditions: { ready: false } },
    ],
    [{ name: "http", protocol: "TCP", port: 8080 }],
  ),
  slice("web", [{ addresses: ["10.244.0.2"], hostname: "alpha", conditions: {} }], []),
];
const ZONE: ZoneData = {
  domain: "cluster.local",
  hasNamespace: (name) => name === "ns",
  service: (namespace, name) => SERVICES.find(({ metadata }) => metadata.namespace === namespace && metadata.name === name),
  slices: (_, name) => SLICES.filter(({ metadata }) => metadata.labels?.["kubernetes.io/service-name"] === name),
  at: (address) => ({
    services: SERVICES.filter(({ spec }) => (spec.clusterIPs ?? [spec.clusterIP]).includes(address)),
    slices: SLICES.filter(({ endpoints }) => endpoints?.some(({ addresses }) => addresses.includes(address))),
  }),
  revision: () => 0,
  isHollow: (node) => node === "hollow",
  isOwn: (address) => /^(?:10\.244\.|fd00:10:244:)/.test(address),
};

const textOf = (record: ResourceRecord): string => {
  if (record.kind === "A") return record.address;
  if (record.kind === "AAAA") return formatIp([...record.bytes]);
  if (record.kind === "SRV") return `${record.port} ${record.target}`;
  if (record.kind === "TXT") return record.text;
  return "target" in record ? record.target : record.kind;
};
const say = (answer: Answer | undefined): string => {
  if (answer === undefined) return "elsewhere";
  if (answer.code === CODE.noName) return "no such name";
  return answer.answers.map(textOf).join(" ") || "no record";
};
const reverseOf = (address: string): string => `${[...address.replaceAll(":", "")].reverse().join(".")}.ip6.arpa`;
const QUESTIONS: readonly (readonly [keyof typeof TYPE, string, string])[] = [
  ["A", "web.ns.svc.cluster.local", "10.96.0.5"],
  ["A", "WEB.ns.SVC.cluster.local", "10.96.0.5"],
  ["AAAA", "web.ns.svc.cluster.local", "no record"],
  ["A", "alpha.web.ns.svc.cluster.local", "no such name"],
  ["A", "heads.ns.svc.cluster.local", "10.244.0.2 10.244.0.3"],
  ["A", "alpha.heads.ns.svc.cluster.local", "10.244.0.2"],
  ["A", "10-244-0-3.heads.ns.svc.cluster.local", "10.244.0.3"],
  ["A", "sick.heads.ns.svc.cluster.local", "no such name"],
  ["A", "empty.ns.svc.cluster.local", "no such name"],
  ["A", "nothing.ns.svc.cluster.local", "no such name"],
  ["A", "web.other.svc.cluster.local", "no such name"],
  ["A", "ns.svc.cluster.local", "no record"],
  ["A", "svc.cluster.local", "no record"],
  ["A", "other.svc.cluster.local", "no such name"],
  ["A", "web.ns.cluster.local", "no such name"],
  ["SRV", "_http._tcp.web.ns.svc.cluster.local", "80 web.ns.svc.cluster.local"],
  ["SRV", "_http._udp.web.ns.svc.cluster.local", "no such name"],
  ["SRV", "web.ns.svc.cluster.local", "80 web.ns.svc.cluster.local 53 web.ns.svc.cluster.local"],
  ["SRV", "alpha.heads.ns.svc.cluster.local", "8080 alpha.heads.ns.svc.cluster.local"],
  ["SRV", "_http._tcp.heads.ns.svc.cluster.local", "8080 alpha.heads.ns.svc.cluster.local 8080 10-244-0-3.heads.ns.svc.cluster.local"],
  ["CNAME", "alias.ns.svc.cluster.local", "web.ns.svc.cluster.local"],
  ["A", "alias.ns.svc.cluster.local", "web.ns.svc.cluster.local 10.96.0.5"],
  ["A", "far.ns.svc.cluster.local", "example.com"],
  ["A", "circle.ns.svc.cluster.local", Array(8).fill("circle.ns.svc.cluster.local").join(" ")],
  ["A", "10-1-2-3.ns.pod.cluster.local", "10.1.2.3"],
  ["A", "abc.ns.pod.cluster.local", "no such name"],
  ["PTR", "5.0.96.10.in-addr.arpa", "web.ns.svc.cluster.local"],
  ["PTR", "2.0.244.10.in-addr.arpa", "alpha.heads.ns.svc.cluster.local"],
  ["PTR", "9.0.244.10.in-addr.arpa", "no such name"],
  ["PTR", "1.2.0.192.in-addr.arpa", "elsewhere"],
  ["A", "both.ns.svc.cluster.local", "10.96.0.6"],
  ["AAAA", "both.ns.svc.cluster.local", "fd00:10:96::6"],
  ["AAAA", "two.ns.svc.cluster.local", "fd00:10:244::7 fd00:10:244::8"],
  ["ANY", "alpha.two.ns.svc.cluster.local", "10.244.0.7 fd00:10:244::7"],
  ["AAAA", "fd00-10-244--8.two.ns.svc.cluster.local", "fd00:10:244::8"],
  ["SRV", "_http._tcp.both.ns.svc.cluster.local", "80 both.ns.svc.cluster.local"],
  ["SRV", "_http._tcp.two.ns.svc.cluster.local", "80 alpha.two.ns.svc.cluster.local 80 fd00-10-244--8.two.ns.svc.cluster.local"],
  ["AAAA", "fd00--7.ns.pod.cluster.local", "fd00::7"],
  ["PTR", reverseOf("fd00:0010:0096:0000:0000:0000:0000:0006"), "both.ns.svc.cluster.local"],
  ["PTR", reverseOf("fd00:0010:0244:0000:0000:0000:0000:0008"), "fd00-10-244--8.two.ns.svc.cluster.local"],
  ["PTR", reverseOf("fd00:0010:0244:0000:0000:0000:0000:0009"), "no such name"],
  ["PTR", reverseOf("2001:0db8:0000:0000:0000:0000:0000:0009"), "elsewhere"],
  ["PTR", "8.0.ip6.arpa", "elsewhere"],
  ["TXT", "dns-version.cluster.local", "1.1.0"],
  ["SOA", "cluster.local", "SOA"],
  ["A", "example.com", "elsewhere"],
  ["A", "mycluster.local", "elsewhere"],
];
describe("the cluster's names", () => {
  test.each(QUESTIONS)("%s %s is %s", (type, name, answer) => {
    expect(say(answerFromZone({ name, type: TYPE[type] }, ZONE))).toBe(answer);
  });
  test("what is not there says for how long that counts", () => {
    expect(answerFromZone({ name: "x.ns.svc.cluster.local", type: TYPE.A }, ZONE)?.authority).toMatchObject([{ kind: "SOA" }]);
  });
});
