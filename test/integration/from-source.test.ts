// Needs Unix: the copy of the source links to the checkout's libraries.
import { execFile } from "node:child_process";
import { cpSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { folderFor } from "../kit/folder.ts";

/** A password starts the thread that hashes it, and the node has a process of its own. */
const CLIENT = `
const store = process.env.ETCD_ENDPOINTS.split(",")[0];
const added = await fetch(store + "/v3/auth/user/add", { method: "POST", body: '{"name":"ann","password":"secret"}' });
console.log("user added:", added.status);`;

test("a cluster with a node starts from source that was never built", async ({ signal }) => {
  const copy = folderFor("trimast-source-");
  for (const name of ["src", "cluster-configs", "package.json"]) cpSync(name, join(copy, name), { recursive: true });
  symlinkSync(resolve("node_modules"), join(copy, "node_modules"));
  writeFileSync(join(copy, "client.mjs"), CLIENT);
  const args = ["src/cli/main.ts", "run", "--masters", "1", "--nodes", "1", "--no-recording", "--", process.execPath, "client.mjs"];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: copy, signal });
  expect(stdout).toContain("user added: 200");
});
