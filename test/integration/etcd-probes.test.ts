// What an operator sees of a learner, and of peers that a proxy keeps apart.
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { resolve } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { freePorts } from "../../src/cluster/processes/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { clusterFlag, type EtcdMember, launchEtcd } from "../kit/etcd-member.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";

let at: Workshop;
const children: ChildProcess[] = [];
beforeEach(() => {
  at = new Workshop();
});
afterEach(async () => {
  await Promise.all(children.splice(0).map((child) => stopProcess(child)));
  await at.close();
});

async function describeMember(name: string): Promise<EtcdMember> {
  const [endpoint = "", peerUrl = ""] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  return { name, endpoint, peerUrl, dataDir: at.path(name) };
}
function launch(member: EtcdMember, flags: readonly string[]): void {
  const command = [process.execPath, resolve("dist/trimast.js"), "etcd"];
  children.push(launchEtcd(command, member, flags, { logFile: at.path(`${member.name}.log`) }));
}

test("as in etcd 3.7, a learner is healthy, and not ready only because it is a learner", async () => {
  const [voter, learner] = [await describeMember("voter"), await describeMember("learner")];
  launch(voter, clusterFlag([voter]));
  const body = JSON.stringify({ peerURLs: [learner.peerUrl], isLearner: true });
  await until("the learner is added", async () => (await fetch(`${voter.endpoint}/v3/cluster/member/add`, { method: "POST", body })).ok);
  launch(learner, [...clusterFlag([voter, learner]), "--initial-cluster-state", "existing"]);
  await until("the learner is healthy", async () => (await fetch(`${learner.endpoint}/health`)).ok);
  const ready = await fetch(`${learner.endpoint}/readyz`);
  expect([ready.status, (await ready.text()).match(/\[-\]\w+/g)]).toEqual([503, ["[-]non_learner"]]);
  const read = await fetch(`${learner.endpoint}/v3/kv/range`, { method: "POST", body: '{"key":"YQ=="}' });
  expect(await read.text()).toContain("not supported for learner");
});

test("both sides of a proxy that speaks HTTP/1.1 log what peers need", async () => {
  const [member, hidden] = [await describeMember("member"), await describeMember("hidden")];
  const proxy = createServer().listen(Number(new URL(hidden.peerUrl).port), "127.0.0.1");
  proxy.on("request", (_request, response) => response.writeHead(502).end());
  await once(proxy, "listening");
  try {
    launch(member, clusterFlag([member, hidden]));
    await until("the dial is explained", () => /cannot connect to a peer.*TCP or HTTP\/2 end to end/.test(at.read("member.log")));
    await fetch(`${member.peerUrl}/trimast.peer.v1.Peer/Stream`, { method: "POST" });
    await until("the request is explained", () => /refused a request.*TCP or HTTP\/2 end to end/.test(at.read("member.log")));
    expect(at.read("member.log")).not.toContain("tried to connect");
  } finally {
    proxy.close();
  }
});
