import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { PROGRAM } from "../../kit/api.ts";
import { clusterFlag, launchEtcd } from "../../kit/etcd-member.ts";
import { stopProcess } from "../../kit/processes.ts";
import { until } from "../../kit/until.ts";
import type { NameServer } from "./name-server.ts";
import { helperPids } from "./processes.ts";

const PUT_MS_MAX = 1_000;
const peerOf = (n: number) => ({ name: `m${n}`, peerUrl: `http://m${n}.test:2380` });
const endpointOf = (n: number): string => `http://127.0.0.${n}:2379`;

async function put(n: number): Promise<boolean> {
  const request = { method: "POST", body: '{"key":"YQ=="}', signal: AbortSignal.timeout(PUT_MS_MAX) };
  return (await fetch(`${endpointOf(n)}/v3/kv/put`, request)).ok;
}
const waitForPut = (n: number, when: string): Promise<boolean> => until(`m${n} takes a write ${when}`, () => put(n));

export async function members(server: NameServer): Promise<void> {
  const start = (n: number, address = `127.0.1.${n}`): ChildProcess => {
    server.names.set(`m${n}.test`, address);
    const member = { ...peerOf(n), dataDir: `m${n}`, endpoint: endpointOf(n), listenPeerUrl: `http://${address}:2380` };
    return launchEtcd([process.execPath, PROGRAM, "etcd"], member, clusterFlag([1, 2, 3].map(peerOf)));
  };
  const [first, second, third] = [start(1), start(2), start(3)];
  for (const n of [1, 2, 3]) await waitForPut(n, "at first");

  server.names.set("m3.test", "slow");
  server.queries.length = 0;
  await stopProcess(third);
  const queries = await until("the dead member's name has failed", () => server.queriesAtFirstFailure);
  assert.ok(queries.filter((name) => name === "m3.test").length <= 2, "a member has more than one lookup of the dead one pending");
  await stopProcess(second);
  const restarted = start(2);
  for (const n of [1, 2]) await waitForPut(n, "after the restart of m2");

  await stopProcess(restarted);
  const moved = start(2, "127.0.2.2");
  for (const n of [1, 2]) await waitForPut(n, "after m2 has a new address");

  await Promise.all([stopProcess(first), stopProcess(moved)]);
  await until("the helpers have ended with their killed parents", () => helperPids().length === 0);
}
