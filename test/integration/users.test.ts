// Loopback is everybody's on a machine with several users: the store's plain-text ports answer their owner. Needs root, to be somebody else.
// Tier change: it is cheap for its folder.
import { execFile, execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { SILENT } from "../../src/lib/host/index.ts";
import { createLocalUserFilter, SocketOwners } from "../../src/lib/host/node/socket-owner.ts";
import { readSocketTable } from "../../src/lib/host/node/socket-table.ts";
import { TestCluster } from "../kit/masters.ts";
import { missingLinux, missingProgram, missingRoot } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

const STRANGER = 54_321;

describe.skipIf(lacks(missingRoot()))("somebody else on this machine", () => {
  let cluster: TestCluster;
  let directory: string;
  let url: URL;
  beforeAll(async () => {
    cluster = await TestCluster.start(1);
    url = new URL(cluster.masters[0]?.endpoint as string);
    directory = mkdtempSync(join(tmpdir(), "trimast-users-"));
    // The other user may be unable to reach this Node.js. A copy does not always work either, because some builds have libraries beside them.
    const isReachable = spawnSync(process.execPath, ["--version"], { uid: STRANGER, gid: STRANGER, cwd: "/" }).status === 0;
    (isReachable ? symlinkSync : cpSync)(process.execPath, join(directory, "node"));
    execFileSync("chmod", ["-R", "a+rX", directory]);
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(directory, { recursive: true, force: true });
  });

  const run = (program: string, args: readonly string[], uid: number): Promise<string> =>
    new Promise((resolve) => {
      const options = { uid, gid: uid, cwd: "/", env: { ETCDCTL_API: "3", PATH: process.env["PATH"] } };
      execFile(program, args, options, (_error, stdout, stderr) => resolve(`${stdout}${stderr}`));
    });
  const script = (): string => `fetch("${url.origin}/health").then(async (r) => console.log(r.status, await r.text()))`;

  test("is told over HTTP that the port is not theirs, and what would open it", async () => {
    const answer = await run(join(directory, "node"), ["-e", script()], STRANGER);
    expect(answer).toContain(`403 this port answers user 0 and root, not user ${STRANGER}`);
    expect(answer).toContain("spec.allowedUsers");
    expect(await run(join(directory, "node"), ["-e", script()], 0)).toContain('200 {"health":"true"');
  });

  test.skipIf(lacks(missingProgram("etcdctl")))("is told the same over gRPC", async () => {
    const put = ["--endpoints", url.host, "put", "a", "b"];
    expect(await run("/usr/bin/etcdctl", put, STRANGER)).toContain(`not user ${STRANGER}`);
    expect(await run("/usr/bin/etcdctl", put, 0)).toContain("OK");
  });

  test("cannot write by closing the connection before anybody looks at its user", async () => {
    const request = (name: string): string => {
      const body = JSON.stringify({ key: Buffer.from(name).toString("base64"), value: "eA==" });
      return `POST /v3/kv/put HTTP/1.1\\r\\nHost: ${url.host}\\r\\nContent-Type: application/json\\r\\nContent-Length: ${body.length}\\r\\n\\r\\n${body}`;
    };
    const dial = Array.from(
      { length: 10 },
      (_, i) => `exec 3<>/dev/tcp/127.0.0.1/${url.port}; printf '${request(`early${i}`)}' >&3; exec 3>&-`,
    );
    await run("bash", ["-c", dial.join("\n")], STRANGER);
    const body = JSON.stringify({ key: Buffer.from("early").toString("base64"), range_end: Buffer.from("earlz").toString("base64") });
    const found = await fetch(`${url.origin}/v3/kv/range`, { method: "POST", body });
    expect(await found.json()).not.toHaveProperty("kvs");
  });

  // Root by its number: as a pod in the machine's network is.
  test.each([
    ["a container of root", ["--mount", "--pid", "--fork"], "403 this port answers no containers without credentials, as user 0 neither"],
    ["a service of root with mounts of its own", ["--mount"], '200 {"health":"true"'],
  ])("%s", async (_, spaces, answer) => {
    expect(await run("unshare", [...spaces, join(directory, "node"), "-e", script()], 0)).toContain(answer);
  });

  test("is refused whichever address of the machine the connection comes from", async () => {
    const addresses = "ip link set lo up; ip addr add 192.0.2.10/32 dev lo; ip addr add 2001:db8::10/128 dev lo nodad 2>/dev/null";
    const program = [resolve(import.meta.dirname, "source-addresses.mjs"), join(directory, "node"), String(STRANGER)];
    const output = await run("unshare", ["--net", "sh", "-c", `${addresses}; exec "$@"`, "sh", process.execPath, ...program], 0);
    const lines = output.trim().split("\n");
    expect(lines.length, output).toBeGreaterThanOrEqual(2);
    for (const line of lines) expect(line).toMatch(new RegExp(`: owner 200, stranger 403 .* not user ${STRANGER}`));
  });

  test("cannot speak to members as if it were one", async () => {
    const { port } = new URL(cluster.masters[0]?.peerUrl as string);
    const dial = `require("node:net").connect(${port}, "127.0.0.1").on("close", () => console.log("closed")).on("data", (d) => console.log("heard", d.length))`;
    expect(await run(join(directory, "node"), ["-e", dial], STRANGER)).toBe("closed\n");
  });
});

test.skipIf(lacks(missingLinux()))("connections that come together share readings of the system's table", async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as { port: number };
  let readings = 0;
  const owners = new SocketOwners((table) => {
    readings++;
    return readSocketTable(table);
  });
  const accepted: Promise<{ readonly user: number } | undefined>[] = [];
  const done = new Promise<void>((resolve) => {
    server.on("connection", (socket) => {
      accepted.push(owners.ownerOf(socket));
      if (accepted.length === 50) resolve();
    });
  });
  const clients = Array.from({ length: 50 }, () => connect(port, "127.0.0.1"));
  await done;
  expect(new Set((await Promise.all(accepted)).map((owner) => owner?.user))).toEqual(new Set([process.getuid?.()]));
  expect(readings).toBeLessThan(50);
  for (const client of clients) client.destroy();
  await new Promise((resolve) => server.close(resolve));
});

test.skipIf(lacks(missingLinux()))("a client that leaves while processes are looked at is nobody's", async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [accepted] = (await once(server, "connection")) as [Socket];
  const owners = new SocketOwners(undefined, async () => {
    client.destroy();
    await once(client, "close");
    return new Set();
  });
  expect(await owners.ownerOf(accepted)).toBeUndefined();
  accepted.destroy();
  await new Promise((resolve) => server.close(resolve));
});

test.skipIf(lacks(missingLinux())).each([
  ["its client reset it", (client: Socket) => client.resetAndDestroy(), undefined],
  ["processes cannot be listed", () => {}, () => Promise.reject(new Error("EMFILE"))],
])("a connection is refused if %s", async (_, leave, readContained) => {
  const server = createServer({ pauseOnConnect: true });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  const [[accepted]] = (await Promise.all([once(server, "connection"), once(client, "connect")])) as [[Socket], unknown];
  leave(client);
  if (client.destroyed) await once(client, "close");
  expect(await createLocalUserFilter([], SILENT, new SocketOwners(undefined, readContained))?.(accepted)).toContain(
    "its user cannot be told",
  );
  for (const socket of [client, accepted]) socket.destroy();
  await new Promise((resolve) => server.close(resolve));
});
