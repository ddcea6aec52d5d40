// The same questions about the same cluster, asked of our name server and of a real CoreDNS (`coredns` on the path, root).
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { HEADER_BYTES, read16, readName, readRecords, TYPE, writeQuery } from "../../../src/networking/dns/message/index.ts";
import { missingProgram } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { missingForNodeCluster, NodeCluster, pod, WEB } from "../../kit/node-cluster.ts";
import { until } from "../../kit/until.ts";

const missing = missingForNodeCluster() ?? missingProgram("coredns");
const PORT = 5_353;
const NO_SUCH_NAME = "code 3";
const ZONE = "cluster.local";
const TYPES = ["A", "AAAA", "SRV", "TXT", "CNAME", "NS", "SOA", "PTR"] as const;
/** Questions that the specification leaves open. */
const DIFFERS: readonly { readonly question: RegExp; readonly why: string }[] = [
  { question: / SOA$/, why: "CoreDNS lets every name of the zone exist for this type" },
  { question: /^((default\.)?(svc|pod)\.)?cluster\.local TXT$/, why: "CoreDNS denies names that have others below them" },
  { question: /^_tcp\.web\./, why: "the same" },
  { question: /^cluster\.local NS$/, why: "the name of a server" },
  { question: /^dns-version\./, why: "a name with one record exists for all types" },
  { question: /\.in-addr\.arpa (?!PTR)/, why: "the same" },
  { question: /^(alias|far)\./, why: "CoreDNS leaves an alias out that leads to no such record, and asks nobody else here" },
  { question: /^_.* A$/, why: "ports are no hosts" },
  { question: /\.pod\.cluster\.local SRV$/, why: "addresses have no ports" },
  { question: /\.244\.10\.in-addr\.arpa PTR$/, why: "CoreDNS adds names that it does not know itself" },
];

const corefile = (kubeconfig: string): string => `.:${PORT} {
  kubernetes ${ZONE} in-addr.arpa {
    kubeconfig ${kubeconfig}
    pods insecure
    ttl 5
  }
}
`;
const service = (name: string, spec: object): object => ({ apiVersion: "v1", kind: "Service", metadata: { name }, spec });
const http = { name: "http", port: 80, targetPort: 8080 };

/** Asks two servers, and prints their answers as pairs in hexadecimal. */
const ASK = `const { createSocket } = require("node:dgram"); const [, ours, theirs, ...queries] = process.argv;
const ask = (server, query) => new Promise((done) => { const [address, port] = server.split(":"); const s = createSocket("udp4");
  const end = (text) => { clearTimeout(timer); s.close(); done(text); }; const timer = setTimeout(end, 3000, ""); s.on("message", (m) => end(m.toString("hex")));
  s.send(Buffer.from(query, "hex"), Number(port), address); });
(async () => { const out = []; for (const q of queries) out.push(await Promise.all([ask(ours, q), ask(theirs, q)])); console.log(JSON.stringify(out)); })();`;

/** What an answer says, without the order of its records and how long they live. */
function said(hex: string): string {
  const bytes = Buffer.from(hex, "hex");
  if (bytes.length === 0) return "nothing";
  const question = readName(bytes, HEADER_BYTES);
  const records = readRecords(bytes, (question?.end ?? 0) + 4) ?? [];
  const count = read16(bytes, 6);
  const nameAt = (at: number): string => (readName(bytes, at)?.text ?? "").toLowerCase();
  const data = (type: number, at: number, size: number): string => {
    if (type === TYPE.SRV) return `${read16(bytes, at)} ${read16(bytes, at + 2)} ${read16(bytes, at + 4)} ${nameAt(at + 6)}`;
    if (type === TYPE.CNAME || type === TYPE.PTR || type === TYPE.NS) return nameAt(at);
    return type === TYPE.SOA ? "soa" : bytes.subarray(at, at + size).toString("hex");
  };
  const texts = records
    .slice(0, count)
    .map(({ name, type, dataAt, dataBytes }) => `${name.toLowerCase()} ${type} ${data(type, dataAt, dataBytes)}`);
  return [`code ${read16(bytes, 2) & 0x0f}`, ...texts.sort()].join(", ");
}

describe.skipIf(lacks(missing))("answers beside CoreDNS", () => {
  let cluster: NodeCluster;
  let peer: ChildProcess;
  beforeAll(async () => {
    cluster = await NodeCluster.start({});
    const file = join(cluster.directory, "Corefile");
    writeFileSync(file, corefile(cluster.kubeconfig));
    const [program = "", ...args] = cluster.inside("coredns", "-conf", file);
    peer = spawn(program, args, { stdio: "ignore" });
    await cluster.apply(
      pod("web", WEB, { labels: { app: "web" }, spec: { hostname: "alpha", subdomain: "heads" } }),
      pod("other", WEB, { labels: { app: "web" } }),
      service("web", { selector: { app: "web" }, ports: [http, { name: "q", port: 53, protocol: "UDP" }] }),
      service("heads", { clusterIP: "None", selector: { app: "web" }, ports: [http] }),
      service("empty", { clusterIP: "None", selector: { app: "none" }, ports: [http] }),
      service("none", { selector: { app: "none" }, ports: [http] }),
      service("alias", { type: "ExternalName", externalName: `web.default.svc.${ZONE}` }),
      service("far", { type: "ExternalName", externalName: "example.com" }),
    );
    await cluster.kubectl("wait", "--for=condition=Ready", "pod", "--all", "--timeout=50s");
  });
  afterAll(async () => {
    peer?.kill();
    await cluster?.stop();
  });

  test("are the same, question by question", async () => {
    const value = (...args: readonly string[]): Promise<string> => cluster.kubectl("get", ...args);
    const ip = await value("service", "web", "-o", "jsonpath={.spec.clusterIP}");
    const podIp = await value("pod", "web", "-o", "jsonpath={.status.podIP}");
    const otherIp = await value("pod", "other", "-o", "jsonpath={.status.podIP}");
    const place = "jsonpath={.items[0].endpoints[0].addresses[0]}:{.items[0].ports[?(@.name=='dns')].port}";
    const ours = await value("endpointslices", "-n", "kube-system", "-o", place);
    const dashed = (address: string): string => address.replaceAll(".", "-");
    const reverse = (address: string): string => `${address.split(".").reverse().join(".")}.in-addr.arpa`;
    const inDefault = [
      "web",
      "heads",
      "empty",
      "none",
      "alias",
      "far",
      "nothing",
      "a.web",
      "alpha.heads",
      "beta.heads",
      `${dashed(otherIp)}.heads`,
    ].map((name) => `${name}.default.svc.${ZONE}`);
    const ports = ["_http._tcp.web", "_http._udp.web", "_q._udp.web", "_x._tcp.web", "_http._tcp.heads", "_tcp.web"].map(
      (name) => `${name}.default.svc.${ZONE}`,
    );
    const others = [
      ...[ZONE, `svc.${ZONE}`, `default.svc.${ZONE}`, `nowhere.svc.${ZONE}`, `web.nowhere.svc.${ZONE}`, `dns-version.${ZONE}`, `x.${ZONE}`],
      ...[
        `pod.${ZONE}`,
        `default.pod.${ZONE}`,
        `${dashed(podIp)}.default.pod.${ZONE}`,
        `1-2-3-4.default.pod.${ZONE}`,
        `x.default.pod.${ZONE}`,
      ],
      ...[reverse(ip), reverse(podIp), reverse(otherIp), `WEB.Default.SVC.${ZONE}`],
    ];
    const questions = [...inDefault, ...ports, ...others].flatMap((name) => TYPES.map((type) => ({ name, type })));
    const queries = questions.map(({ name, type }, i) => Buffer.from(writeQuery(i + 1, { name, type: TYPE[type] })).toString("hex"));
    const theirs = `127.0.0.1:${PORT}`;
    await until("CoreDNS knows the services", async () => {
      const [[, answer] = []] = JSON.parse(
        await cluster.on("node", process.execPath, "-e", ASK, ours, theirs, queries[0] ?? ""),
      ) as string[][];
      return said(answer ?? "").startsWith("code 0, ");
    });
    const answers = JSON.parse(await cluster.on("node", process.execPath, "-e", ASK, ours, theirs, ...queries)) as readonly [
      string,
      string,
    ][];
    // CoreDNS 1.8 lets every name exist for TXT. Its answer for the name's address tells whether it does.
    const isOld = /CoreDNS-1\.8\./.test(execFileSync("coredns", ["-version"], { encoding: "utf8" }));
    const forAddress = (name: string): string => said(answers[questions.findIndex((q) => q.name === name && q.type === "A")]?.[1] ?? "");
    const different = answers.flatMap(([own, other], i) => {
      const { name, type } = questions[i] as (typeof questions)[number];
      const isInvented = isOld && type === "TXT" && said(other) === "code 0" && forAddress(name) === NO_SUCH_NAME;
      const [a, b] = [said(own), isInvented ? NO_SUCH_NAME : said(other)];
      const isKnown = DIFFERS.some(({ question }) => question.test(`${name} ${type}`));
      return a === b || isKnown ? [] : [`${name} ${type}: ${a}; CoreDNS: ${b}`];
    });
    expect(different).toEqual([]);
  });
});
