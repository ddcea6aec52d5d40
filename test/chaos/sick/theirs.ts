import { spawn } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { RemoteEtcd } from "../../../src/store/etcd/rpc/client/index.ts";
import { clusterFlag, launchEtcd } from "../../kit/etcd-member.ts";
import { freePorts } from "../../kit/ports.ts";
import { until } from "../../kit/until.ts";
import { Links } from "./relays.ts";
import { type Patient, type Sickness, SLOW_LINK_MS, type Subject } from "./subject.ts";

const MEMBERS = [0, 1, 2];
const TOKEN = "administrator";
const POSSIBLE: readonly Sickness[] = ["cut off", "one link", "one way", "paused", "slow link"];

const flagsOf = (flags: Readonly<Record<string, string | number>>): string[] =>
  Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);

/** Three members of etcd and one kube-apiserver that knows them all, with their defaults. The API itself is never the sick one here. */
export async function startTheirs(programs: { readonly etcd: string; readonly apiserver: string }): Promise<Subject> {
  const directory = mkdtempSync(join(tmpdir(), "trimast-sick-peer-"));
  const ports = await freePorts(10);
  const url = (at: number): string => `http://127.0.0.1:${ports[at]}`;
  const links = new Links();
  const stores = MEMBERS.map(url);
  const members = MEMBERS.map((i) => {
    links.relay(i, ports[6 + i] as number, ports[3 + i] as number);
    return { name: `e${i}`, dataDir: join(directory, `e${i}`), endpoint: url(i), peerUrl: url(6 + i), listenPeerUrl: url(3 + i) };
  });
  // Pre-vote is the default since etcd 3.5. Without it, a returning member deposes the leader that the next fault targets.
  const children = members.map((member) => launchEtcd([programs.etcd], member, [...clusterFlag(members), "--pre-vote=true"]));
  const server = `https://127.0.0.1:${ports[9]}`;
  children.push(spawn(programs.apiserver, apiFlags(directory, stores, ports[9] as number), { stdio: "ignore" }));
  const stop = (): void => {
    for (const child of children) child.kill("SIGKILL");
    links.close();
    rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
  };
  process.once("exit", stop);
  for (const [i, endpoint] of stores.entries()) {
    const client = new RemoteEtcd({ endpoints: [endpoint] });
    const { header } = await until("etcd answers", () => client.status({})).finally(() => client.close());
    links.ids.set(header.memberId.toString(16), i);
  }
  const ca = await until("kube-apiserver has a certificate", () => readFileSync(join(directory, "certificates/apiserver.crt")));
  return {
    name: "etcd and kube-apiserver",
    kubeconfig: writeKubeconfig(join(directory, "kubeconfig"), server, ca),
    stores,
    hasLoops: false,
    apiAt: () => server,
    can: (sickness, place) => POSSIBLE.includes(sickness) && place !== "loops",
    loopsAt: async () => -1,
    sicken: async (sickness, patient) => {
      if (sickness === "paused") children[patient.sick]?.kill("SIGSTOP");
      for (const way of waysOf(sickness, patient))
        links.delays.set(way, sickness === "slow link" ? SLOW_LINK_MS : Number.POSITIVE_INFINITY);
    },
    heal: async () => {
      links.delays.clear();
      for (const child of children) child.kill("SIGCONT");
    },
    stop: async () => stop(),
  };
}

function waysOf(sickness: Sickness, { sick, partner, healthy }: Patient): readonly string[] {
  const others = sickness === "paused" ? [] : sickness === "one link" ? [partner] : [partner, healthy];
  return others.flatMap((other) => (sickness === "one way" ? [`${sick}>${other}`] : [`${sick}>${other}`, `${other}>${sick}`]));
}

function apiFlags(directory: string, stores: readonly string[], port: number): string[] {
  const key = join(directory, "sa.key");
  writeFileSync(key, generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ type: "pkcs1", format: "pem" }));
  writeFileSync(join(directory, "tokens.csv"), `${TOKEN},admin,admin,"system:masters"\n`);
  return flagsOf({
    "etcd-servers": stores.join(),
    "secure-port": port,
    "bind-address": "127.0.0.1",
    // In a namespace without a default route, it finds no address by itself.
    "advertise-address": "127.0.0.1",
    "endpoint-reconciler-type": "none",
    "cert-dir": join(directory, "certificates"),
    "service-account-issuer": "https://kubernetes.default.svc",
    "service-account-signing-key-file": key,
    "service-account-key-file": key,
    "token-auth-file": join(directory, "tokens.csv"),
    "service-cluster-ip-range": "10.96.0.0/16",
  });
}

function writeKubeconfig(path: string, server: string, ca: Buffer): string {
  const config = {
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: "peer", cluster: { server, "certificate-authority-data": ca.toString("base64") } }],
    users: [{ name: "peer", user: { token: TOKEN } }],
    contexts: [{ name: "peer", context: { cluster: "peer", user: "peer" } }],
    "current-context": "peer",
  };
  writeFileSync(path, JSON.stringify(config));
  return path;
}
