// Node's own lookup lets one slow name delay all others, so every lookup must go through lib/host/lookup.
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { PROGRAMS } from "../../src/cluster/processes/programs.ts";
import { slashed } from "../kit/systems.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const read = (file: string): string => readFileSync(join(ROOT, file), "utf8");
const SOURCES = readdirSync(join(ROOT, "src"), { recursive: true, encoding: "utf8" })
  .map((name) => `src/${slashed(name)}`)
  .filter((name) => name.endsWith(".ts") && !name.startsWith("src/lib/host/lookup/"))
  .sort();

test("other rooms import from node:dns only queries that need no thread", () => {
  const lines = SOURCES.flatMap((file) => read(file).match(/^.*"(node:)?dns(\/promises)?"[;)].*$/gm) ?? []);
  expect([...new Set(lines.filter((line) => /\b(import|from|require)\b/.test(line)))]).toEqual([
    'import { resolveSrv } from "node:dns/promises";',
    'import { reverse } from "node:dns/promises";',
  ]);
});

test("every program replaces Node's lookup", () => {
  // The thread that hashes passwords opens no connection.
  const programs = Object.values(PROGRAMS).flatMap((file) => (file === PROGRAMS["bcrypt-thread"] ? [] : [`src/${file}`]));
  expect(programs).toContain("src/cli/main.ts");
  expect(programs.filter((file) => !read(file).includes("replaceNodeLookup();"))).toEqual([]);
});

test("the connections of embedded masters pass the lookup themselves", () => {
  const dialling = ["lib/host/node/wire-net.ts", "lib/host/node/tls/secure.ts", "lib/http/connect.ts", "lib/wire/socket/tunnel.ts"];
  expect(dialling.filter((file) => !/(, lookup \}|^ +lookup,$)/m.test(read(`src/${file}`)))).toEqual([]);
});
