import { existsSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { ensurePki } from "../../src/cluster/pki/index.ts";
import { TestApi } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { doneInProcess } from "../kit/in-process.ts";
import { freePorts } from "../kit/ports.ts";
import { violation } from "../kit/violation.ts";

let at: Workshop;
beforeEach(() => {
  at = new Workshop();
});
afterEach(() => at.close());

const STORE = ["--detach", "--ports", "auto", "--roles", "store", "--data-dir", "d"] as const;
const LOST = violation("an acknowledged write is lost");
const kv = (where: Workshop, ...args: readonly string[]) => doneInProcess("kv", ...args, "--timeout", "60s", "--data-dir", where.path("d"));
const again = (where = at) => where.run(["up", "--detach", "--data-dir", "d"]);

describe("cluster.json of three masters", () => {
  let three: Workshop;
  beforeAll(async () => {
    three = new Workshop();
    await three.done("up", "--masters", "3", ...STORE);
    await kv(three, "put", "a", "1");
  });
  afterAll(() => three.close());

  test.each([
    { name: "is empty", harm: () => three.write("d/cluster.json", "") },
    { name: "is cut short", harm: () => three.write("d/cluster.json", three.read("d/cluster.json").slice(0, 400)) },
    { name: "is gone", harm: () => rmSync(three.path("d/cluster.json")) },
  ])("that $name is made again, also while masters run", async ({ harm }) => {
    const { spec, masters } = three.clusterFile("d");
    harm();
    expect(await three.done("status", "-o", "name", "--data-dir", "d")).toBe("m1\nm2\nm3\n");
    expect(await three.done("down", "--data-dir", "d")).toContain("3 masters stopped");
    expect(three.clusterFile("d").spec).toEqual(spec);
    expect(masters.length).toBe(3);
    harm();
    expect((await again(three)).code).toBe(0);
    expect(await kv(three, "get", "a", "-o", "value"), LOST).toBe("1\n");
  });
});

describe("cluster.json", () => {
  test("that nothing can replace is written anew from the configuration, and a wrong one leaves no traces", async () => {
    await at.done("up", "--masters", "1", ...STORE);
    await kv(at, "put", "a", "1");
    const [m1] = at.clusterFile("d").spec.masters;
    const config = (peer: string | undefined) =>
      JSON.stringify({
        apiVersion: "trimast.dev/v1alpha1",
        kind: "Cluster",
        spec: { masters: [{ name: "m1", client: m1?.clientUrls[0], peer }] },
      });
    const [other] = await freePorts(1);
    at.write("right.yaml", config(m1?.peerUrls[0]));
    at.write("wrong.yaml", config(`127.0.0.1:${other}`));
    await at.done("down", "--data-dir", "d");
    rmSync(at.path("d/run"), { recursive: true });
    at.write("d/cluster.json", "");
    const lost = await again();
    expect([lost.code, lost.stderr]).toEqual([1, expect.stringMatching(/TE0302[\s\S]*fix: {2}trimast up --data-dir d --config FILE/)]);
    const roles = ["--roles", "store", "--data-dir", "d"];
    const wrong = await at.run(["up", "--detach", "--config", "wrong.yaml", ...roles]);
    expect([wrong.code, wrong.stderr]).toEqual([1, expect.stringContaining("TE0105")]);
    expect(existsSync(at.path("d/cluster.json"))).toBe(false);
    await at.done("up", "--detach", "--config", "right.yaml", ...roles);
    expect(await kv(at, "get", "a", "-o", "value"), LOST).toBe("1\n");
  });
});

test("a key that is damaged is named with its file; what can be made again is", async () => {
  await at.done("up", "--detach", "--masters", "1", "--ports", "auto", "--nodes", "0", "--data-dir", "d");
  await at.done("snapshot", "save", "b.db", "--data-dir", "d");
  await at.done("down", "--data-dir", "d");
  for (const file of ["ca.crt", "apiserver.crt", "admin.key"]) at.write(`d/pki/${file}`, "");
  expect((await again()).code).toBe(0);
  expect((await TestApi.of(at.path("d")).request("GET", "/api/v1/namespaces")).code).toBe(200);
  await at.done("down", "--data-dir", "d");
  at.write("d/pki/sa.key", "");
  const { code, stderr } = await again();
  expect([code, stderr]).toEqual([1, expect.stringMatching(/TE0112 .*d\/pki\/sa\.key is damaged[\s\S]*fix: .*FILE\.cluster/)]);
  const { keys } = JSON.parse(at.read("b.db.cluster")) as { readonly keys: Readonly<Record<string, string>> };
  at.write("d/pki/sa.key", keys["sa.key"] ?? "");
  expect((await again()).code).toBe(0);
});

test("a cluster that was made while the clock ran ahead starts, with its API and its nodes", async () => {
  vi.useFakeTimers({ toFake: ["Date"], now: Date.now() + 3 * 86_400_000 });
  ensurePki(at.path("d"), { server: "https://127.0.0.1:6443", ips: [] });
  vi.useRealTimers();
  await at.done("up", "--detach", "--masters", "1", "--ports", "auto", "--nodes", "1", "--data-dir", "d");
  expect((await TestApi.of(at.path("d")).request("GET", "/api/v1/nodes/node-1")).code).toBe(200);
});

test("the shared API address of another program is named, and nothing is started; --ports auto takes another", async () => {
  await at.done("up", "--detach", "--masters", "1", "--ports", "auto", "--nodes", "0", "--data-dir", "d");
  await at.done("down", "--data-dir", "d");
  const port = Number(new URL(at.clusterFile("d").spec.front ?? "").port);
  const server = createServer();
  await new Promise<void>((resolve) => server.listen({ port, host: "127.0.0.1" }, resolve));
  try {
    const { code, stderr } = await again();
    expect([code, stderr]).toEqual([1, expect.stringContaining(`TE0107 port ${port} (shared API address of all masters)`)]);
    expect(at.clusterFile("d").masters).toEqual([]);
    await at.done("up", "--detach", "--ports", "auto", "--data-dir", "d");
    expect((await TestApi.of(at.path("d")).request("GET", "/livez")).code).toBe(200);
    expect(readdirSync(at.path("d"))).toContain("kubeconfig");
  } finally {
    await new Promise((resolve) => server.close(resolve));
  }
});
