// A member that is given ETCD_ROOT_PASSWORD serves no client before authentication is enabled.
import type { ChildProcess } from "node:child_process";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { clusterFlag, type EtcdMember, launchEtcd } from "../kit/etcd-member.ts";
import { folderFor } from "../kit/folder.ts";
import { freePorts } from "../kit/ports.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

const COMMAND = [process.execPath, resolve("dist/trimast.js"), "etcd"];
const PASSWORD = "marker-of-the-root-password";
const PUT = { key: "YQ==", value: "Yg==" };

async function planMembers(count: number): Promise<readonly EtcdMember[]> {
  const [root, ports] = [folderFor("trimast-password-"), await freePorts(2 * count)];
  const urlAt = (index: number): string => `http://127.0.0.1:${ports[index]}`;
  return Array.from({ length: count }, (_, i) => ({
    name: `m${i}`,
    dataDir: join(root, `m${i}`),
    endpoint: urlAt(i),
    peerUrl: urlAt(count + i),
  }));
}

function start(member: EtcdMember, all: readonly EtcdMember[], password?: string): ChildProcess {
  const env = { ...process.env, ETCD_ROOT_PASSWORD: password };
  const child = launchEtcd(COMMAND, member, clusterFlag(all), { env, logFile: `${member.dataDir}.log` });
  onTestFinished(() => stopProcess(child));
  return child;
}

/** Waits for the member's first response, so that a port which opens too early is noticed. */
function post(
  { endpoint }: EtcdMember,
  path: string,
  body: object,
  headers = {},
): Promise<{ token?: string; message?: string; header?: object }> {
  const send = () => fetch(`${endpoint}/v3/${path}`, { method: "POST", body: JSON.stringify(body), headers });
  const attempt = () =>
    send()
      .then((response) => response.json() as Promise<object>)
      .catch(() => undefined);
  return until(`${endpoint} responds`, attempt, { everyMs: 5 });
}

async function expectProtected(member: EtcdMember): Promise<void> {
  expect((await post(member, "kv/put", PUT)).message, violation("an anonymous client wrote")).toContain("user name is empty");
  const { token } = await post(member, "auth/authenticate", { name: "root", password: PASSWORD });
  expect(await post(member, "kv/put", PUT, { authorization: token })).toHaveProperty("header");
  expect(readFileSync(`${member.dataDir}.log`, "utf8")).not.toContain(PASSWORD);
}

test("three members that start together all require the password", async () => {
  const members = await planMembers(3);
  for (const member of members) start(member, members, PASSWORD);
  await Promise.all(members.map(expectProtected));
});

test("an open store gets the password at its next start, and keeps it when the variable changes", async () => {
  const [member = expect.unreachable()] = await planMembers(1);
  const open = start(member, [member]);
  expect(await post(member, "auth/user/add", { name: "root", password: "earlier" })).toHaveProperty("header");
  await stopProcess(open, "SIGTERM");
  for (const password of [PASSWORD, "later"]) {
    const child = start(member, [member], password);
    await expectProtected(member);
    await stopProcess(child);
  }
});
