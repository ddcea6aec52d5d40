import "../kit/home.ts";

import { cpus } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { BENCHES, runBench } from "./run.ts";
import { versionOf, whereIs } from "./systems.ts";
import { summarise, tableText } from "./table.ts";

const HELP = `npm run bench -- NAME [NAME...] [--pairs 5] [--seconds 4 | --requests N] [--kills 20] [--settle 60] [--idle 20] [--keys 1000000] [--watchers 10000]
                     [--changes 2000] [--nodes 1000] [--heartbeat-factor 1] [--peers FOLDER] [--members 3] [--only PATTERN] [--size 50000x1024] [--scale 1]
                     [--peer PATH-OF-ETCD] [--api-peer PATH-OF-KUBE-APISERVER] [--node-peer KUBECONFIG] [--proxy-peer PATH-OF-KUBE-PROXY]
                     [--dns-peer PATH-OF-COREDNS] [--previous BUILT-CHECKOUT] [--tls] [--grpc-server wire|grpc-js] [--json] [--short]

${Object.entries(BENCHES)
  .map(([name, b]) => `  ${name.padEnd(20)}${b.what}`)
  .join("\n")}

Both systems are up at once, three members each, and are loaded in turn; the ratio is trimast over etcd, pair by pair, its median and its
spread. h2load is in Debian's nghttp2-client, etcd in etcd-server. The folder of --peers has etcd, etcdctl, etcdutl, its benchmark, kube-apiserver,
kube-controller-manager, kube-scheduler and kwok.`;

const text = { type: "string" } as const;
const flag = { type: "boolean" } as const;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    pairs: text,
    seconds: text,
    requests: text,
    members: text,
    only: text,
    size: text,
    scale: text,
    kills: text,
    settle: text,
    idle: text,
    keys: text,
    watchers: text,
    nodes: text,
    changes: text,
    "heartbeat-factor": text,
    peers: text,
    peer: text,
    previous: text,
    "api-peer": text,
    "node-peer": text,
    "proxy-peer": text,
    "dns-peer": text,
    json: flag,
    tls: flag,
    "grpc-server": text,
    short: flag,
    help: flag,
  },
});
const number = (value: string | undefined, usual: number, short: number): number => Number(value ?? (values.short ? short : usual));
const findPeer = (name: string): string | undefined => (values.peers === undefined ? whereIs(name) : join(values.peers, name));

async function main(): Promise<number> {
  if (values.help || positionals.length === 0) {
    process.stdout.write(`${HELP}\n`);
    return values.help ? 0 : 2;
  }
  const peerBinary = values.peer ?? findPeer("etcd");
  if (peerBinary === undefined) process.stderr.write("etcd is not installed (Debian: etcd-server): measuring trimast alone\n");
  const h2load = whereIs("h2load") !== undefined;
  const options = {
    pairs: number(values.pairs, 5, 1),
    seconds: number(values.seconds, 4, 1),
    requests: values.requests === undefined ? undefined : Number(values.requests),
    warmRunsMax: values.requests === undefined ? number(undefined, 16, 1) : 0,
    members: values.members === undefined ? undefined : Number(values.members),
    only: values.only === undefined ? undefined : new RegExp(values.only),
    size: values.size,
    scale: number(values.scale, 1, 0.01),
    kills: number(values.kills, 20, 1),
    settleSeconds: number(values.settle, 60, 1),
    idleSeconds: number(values.idle, 20, 1),
    keys: number(values.keys, 1_000_000, 2_000),
    watchers: number(values.watchers, 10_000, 50),
    nodes: number(values.nodes, 1_000, 3),
    heartbeatFactor: number(values["heartbeat-factor"], 1, 2),
    changes: number(values.changes, 2_000, 50),
    peers: values.peers,
    peerBinary,
    previous: values.previous,
    apiPeerBinary: values["api-peer"] ?? findPeer("kube-apiserver"),
    nodePeer: values["node-peer"],
    proxyPeer: values["proxy-peer"],
    dnsPeer: values["dns-peer"],
    h2load,
    tls: values.tls === true,
    grpcServer: values["grpc-server"] === "grpc-js" ? ("grpc-js" as const) : ("wire" as const),
    progress: (line: string) => void process.stderr.write(`  ${line}\n`),
  };
  const peer = peerBinary === undefined ? "none" : `etcd ${versionOf(peerBinary)}`;
  const machine = { node: process.version, cpus: cpus().length, cpu: cpus()[0]?.model ?? "unknown", peer };
  const results = [];
  for (const name of positionals) results.push({ bench: name, rows: (await runBench(name, options)).map(summarise) });
  const peers: Readonly<Record<string, readonly [string, string]>> = {
    api: ["kube", "kube-apiserver"],
    lists: ["kube", "kube-apiserver"],
    applies: ["kube", "kube-apiserver"],
    "test-clusters": ["envtest", "etcd and kube-apiserver as envtest starts them"],
    controller: ["controller-runtime", "controller-runtime"],
    "kv-calls": ["etcd3", "npm's etcd3 on the same store"],
    "shared-address": ["previous", "an earlier release"],
    elections: ["previous", "an earlier release"],
    rollout: ["kube", "Kubernetes with kwok"],
    containers: ["kubelet", "kubelet"],
    dashboard: ["no page", "itself without a page"],
    services: ["kube-proxy", "kube-proxy"],
    etcdctl: ["etcdctl", "etcdctl"],
    names: ["CoreDNS", "CoreDNS"],
    ingress: ["nginx", "nginx"],
  };
  if (values.json)
    process.stdout.write(`${JSON.stringify({ machine, options: { ...options, progress: undefined }, results }, undefined, 2)}\n`);
  else
    for (const r of results)
      process.stdout.write(
        `\n${tableText(r.rows, `${r.bench}${options.tls ? " within TLS" : ""}${options.grpcServer === "grpc-js" ? " by grpc-js" : ""}: ${BENCHES[r.bench]?.what}; ${machine.cpus} cores, node ${machine.node}, ${peers[r.bench]?.[1] ?? peer}, ${options.pairs} pairs`, peers[r.bench]?.[0] ?? "etcd")}\n`,
      );
  return 0;
}

for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => process.exit(130));
try {
  process.exitCode = await main();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
