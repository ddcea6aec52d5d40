import { existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { clusterFolder, listUnrelatedFiles } from "../../src/cluster/directory/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { freePorts } from "../kit/ports.ts";

let at: Workshop;
beforeEach(() => {
  at = new Workshop();
});
afterEach(() => at.close());

const ONE = ["--detach", "--masters", "1", "--nodes", "0", "--ports", "auto"] as const;
const up = (dataDir: string, ...more: readonly string[]) => at.run(["up", ...ONE, "--data-dir", dataDir, ...more]);
const kv = (dataDir: string, ...args: readonly string[]) => at.done("kv", ...args, "--timeout", "60s", "--data-dir", dataDir);

describe("a directory that holds somebody's files", () => {
  test.each([
    { name: "a text", path: "thesis/chapter1.txt", says: "chapter1.txt" },
    { name: "a project", path: "thesis/src/main.ts", says: "src/" },
    { name: "another program's cluster.json", path: "thesis/cluster.json", text: '{"region":"north"}', says: "cluster.json" },
    { name: "a kubeconfig of another cluster", path: "thesis/kubeconfig", says: "kubeconfig" },
    { name: "folders with names of ours", path: "thesis/backend/server.go", says: "backend/" },
    { name: "a folder that is called as a master is", path: "thesis/m1/notes.txt", says: "m1/" },
    { name: "logs of another program", path: "thesis/logs/nginx.log", says: "logs/" },
  ])("$name: every way to start refuses, and nothing is written", async ({ path, text = "mine\n", says }) => {
    at.write(path, text);
    // Like etcd, `trimast etcd` starts beside the other files.
    const etcd = ["cluster.json", "backend/"].includes(says) ? [["etcd"]] : [];
    for (const args of [["up", ...ONE], ["master", "--name", "m1"], ["snapshot", "restore", "b.db"], ...etcd]) {
      const { code, stderr } = await at.run([...args, "--data-dir", "thesis"]);
      expect([args[0], code, stderr]).toEqual([args[0], 2, expect.stringContaining("TE0110")]);
      expect(stderr).toContain(says);
      expect(stderr).toMatch(/fix: .*--data-dir thesis\/trimast/);
    }
    expect(await at.done("reset", "--yes", "--data-dir", "thesis")).toContain("no Trimast data");
    expect(readdirSync(at.path("thesis"), { recursive: true, encoding: "utf8" }).join("/")).toBe(
      [path.split("/").slice(1, -1).join("/"), path.split("/").slice(1).join("/")].filter((p) => p !== "").join("/"),
    );
    expect(at.read(path)).toBe(text);
  });

  test("what file systems and version control leave in an empty directory is no obstacle, nor is the file that takes our output", async () => {
    at.write("d/.gitkeep", "");
    mkdirSync(at.path("d", "lost+found"));
    const { code } = await up("d", "--roles", "store");
    expect(code).toBe(0);
    expect(await at.done("reset", "--yes", "--data-dir", "d")).toContain("deleted");
    expect(readdirSync(at.path("d")).sort()).toEqual([".gitkeep", "lost+found"]);
  });

  test("what the command line or the configuration names may lie there", async () => {
    const [client, peer] = await freePorts(2);
    const masters = [{ name: "m1", client: `127.0.0.1:${client}`, peer: `127.0.0.1:${peer}` }];
    at.write("d/conf/c.yaml", JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec: { masters } }));
    const args = ["up", "--detach", "--roles", "store", "--config", "d/conf/c.yaml", "--data-dir", "d"];
    at.write("d/conf/other.txt", "mine\n");
    expect((await at.run(args)).stderr).toContain("TE0110 d holds files that are not Trimast's: conf/other.txt");
    rmSync(at.path("d/conf/other.txt"));
    expect((await at.run(args)).code).toBe(0);
  });

  test("a cluster that is there already starts, whatever lies beside it; reset takes only its own", async () => {
    await up("d");
    await kv("d", "put", "a", "1");
    await at.done("down", "--data-dir", "d");
    at.write("d/notes.txt", "mine\n");
    at.write("d/m1/notes.txt", "mine too\n");
    at.write("d/pki/other.pem", "mine three\n");
    expect((await at.run(["up", "--detach", "--data-dir", "d"])).code).toBe(0);
    expect(await kv("d", "get", "a", "-o", "value")).toBe("1\n");
    const said = await at.done("reset", "--yes", "--data-dir", "d");
    expect(said).toContain("kept what is not Trimast's: m1/notes.txt, notes.txt, pki/other.pem");
    expect(readdirSync(at.path("d"), { recursive: true }).sort()).toEqual(["m1", "m1/notes.txt", "notes.txt", "pki", "pki/other.pem"]);
  });

  test("the working directory can be the data directory: reset empties it and leaves it", async () => {
    mkdirSync(at.path("here"));
    const run = (...args: readonly string[]) => at.run([...args, "--data-dir", "."], { cwd: "here" });
    expect((await run("up", ...ONE)).code).toBe(0);
    expect((await run("reset", "--yes")).stdout).toContain("deleted");
    expect(readdirSync(at.path("here"))).toEqual([]);
  });
});

test("the table of owned files names everything that a cluster with nodes writes, and only the owner may read it", async () => {
  expect((await up("d")).code).toBe(0);
  await at.done("node", "add", "--hollow", "1", "--data-dir", "d");
  expect(listUnrelatedFiles(at.path("d"), clusterFolder(["m1"]))).toEqual([]);
  await at.done("down", "--data-dir", "d");
  // As a kubectl leaves it that was killed.
  writeFileSync(at.path("d", "kubeconfig.lock"), "", { mode: 0 });
  expect(listUnrelatedFiles(at.path("d"), clusterFolder(["m1"]))).toEqual([]);
  const open = readdirSync(at.path("d")).filter((name) => (statSync(at.path("d", name)).mode & 0o077) !== 0);
  expect(open).toEqual([]);
  rmSync(at.path("d", "backups"), { recursive: true, force: true });
  for (const suffix of ["", ".cluster"]) at.write(`d/backups/m1_2026-01-31T120000.000Z_scheduled_0.10.0.db${suffix}`, "");
  expect((await at.run(["reset", "--data-dir", "d"])).stderr).toContain("everything in d, with 1 automatic backup\n");
  expect(await at.done("reset", "--yes", "--data-dir", "d")).toMatch(/deleted d\n.*deleted 1 automatic backup\n/);
  expect(existsSync(at.path("d"))).toBe(false);
});

describe("a real etcd's data directory", () => {
  test("is refused by every way to start, and import is named", async () => {
    // As etcd 3 lays it out.
    at.write("re/member/snap/db", "bolt");
    at.write("re/member/wal/0000000000000000-0000000000000000.wal", "log");
    for (const args of [["etcd"], ["up", ...ONE], ["master", "--name", "m1"]]) {
      const { code, stderr } = await at.run([...args, "--data-dir", "re"]);
      expect([args[0], code, stderr]).toEqual([args[0], 2, expect.stringContaining("TE0111")]);
      expect(stderr).toContain("trimast import re");
    }
    expect(readdirSync(at.path("re"))).toEqual(["member"]);
  });
});
