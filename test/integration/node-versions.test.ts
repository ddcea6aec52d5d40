import { execFile } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { PROGRAM } from "../kit/api.ts";

test.each([
  ["20.19.0", 1],
  ["25.9.0", 1],
  ["26.0.0", 0],
  ["27.1.0", 0],
])("the check before the build ends on Node.js %s with %i", async (version, code) => {
  const program = `Object.defineProperty(process.versions, "node", { value: "${version}" }); import("./scripts/check-node.mjs")`;
  const ended = await promisify(execFile)(process.execPath, ["-e", program]).catch((error) => error);
  expect([ended.code ?? 0, ended.stderr]).toEqual([code, code === 0 ? "" : expect.stringContaining("needs Node.js 26 or later")]);
});

test("the installed program refuses an old Node.js, and names it", async () => {
  const preload = 'data:text/javascript,Object.defineProperty(process.versions, "node", { value: "24.1.0" })';
  const ended = await promisify(execFile)(process.execPath, ["--import", preload, PROGRAM, "--version"]).catch((error) => error);
  expect([ended.code, ended.stderr]).toEqual([1, `Trimast needs Node.js 26 or later, but ${process.execPath} is 24.1.0.\n`]);
});

test("the manual, the workflows and the image name the version that the package requires", () => {
  const files = globSync(["README.md", "Dockerfile", "{docs,examples}/**/*.{md,yaml,yml}", ".github/**/*.yml"]);
  const named = files.flatMap((file) => readFileSync(file, "utf8").match(/(?<=node-version: |\bnode:)\d\d\b/g) ?? []);
  expect(new Set(named.map((major) => `>=${major}`))).toEqual(new Set([JSON.parse(readFileSync("package.json", "utf8")).engines.node]));
});
