import { execFile } from "node:child_process";
import { globSync, readFileSync } from "node:fs";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { PROGRAM } from "../kit/api.ts";

test.each([
  ["20.19.0", 1],
  ["25.9.0", 1],
  ["26.2.0", 1],
  ["26.13.9", 1],
  ["26.14.0", 0],
  ["26.100.0", 0],
  ["27.1.0", 0],
])("the check before the build ends on Node.js %s with %i", async (version, code) => {
  const program = `Object.defineProperty(process.versions, "node", { value: "${version}" }); import("./scripts/check-node.mjs")`;
  const ended = await promisify(execFile)(process.execPath, ["-e", program]).catch((error) => error);
  expect([ended.code ?? 0, ended.stderr]).toEqual([code, code === 0 ? "" : expect.stringContaining("needs Node.js 26.14 or later")]);
});

test.each(["24.20.0", "26.2.0"])("the installed program refuses Node.js %s, and names it", async (version) => {
  const preload = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "${version}" })`;
  const ended = await promisify(execFile)(process.execPath, ["--import", preload, PROGRAM, "--version"]).catch((error) => error);
  expect([ended.code, ended.stderr]).toEqual([1, `Trimast needs Node.js 26.14 or later, but ${process.execPath} is ${version}.\n`]);
});

test("the manual, the workflows and the image name the version that the package requires", () => {
  const files = globSync(["README.md", "Dockerfile", "{docs,examples}/**/*.{md,yaml,yml}", ".github/**/*.yml"]);
  const named = files.flatMap((file) => readFileSync(file, "utf8").match(/(?<=node-version: |\bnode:)\d\d\b/g) ?? []);
  const least: string = JSON.parse(readFileSync("package.json", "utf8")).engines.node.replace(">=", "");
  expect(new Set(named)).toEqual(new Set([least.split(".")[0]]));
  expect(readFileSync("README.md", "utf8")).toContain(`Node.js ${least} or later`);
  expect(readFileSync(".github/workflows/tests.yml", "utf8")).toContain(`node: ["${least}.0", `);
});

test.each(["trimast", "trimast/kv", "trimast/client", "trimast/testing"])("an import of %s refuses an old Node.js", async (entry) => {
  const program = `Object.defineProperty(process.versions, "node", { value: "26.2.0" }); import("${entry}")`;
  await expect(promisify(execFile)(process.execPath, ["-e", program])).rejects.toThrow("needs Node.js 26.14 or later");
});
