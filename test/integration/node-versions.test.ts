import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expect, test } from "vitest";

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
