// Tier quick: it is cheap for its folder.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { homedir, userInfo } from "node:os";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";

const TEST = resolve(import.meta.dirname, "..");
const FIRST = 'import "../kit/home.ts";\n';

test("tests have a home of their own: no kubeconfig of the person who runs them is changed", () => {
  expect(homedir()).not.toBe(userInfo().homedir);
  expect(process.env["KUBECONFIG"]).toBeUndefined();
});

test("so do benches and all else that starts clusters", () => {
  const mains = readdirSync(TEST).filter((folder) => existsSync(join(TEST, folder, "main.ts")));
  // The simulator starts no process, and the runner only Vitest, which makes its own home.
  const without = mains.filter((folder) => !readFileSync(join(TEST, folder, "main.ts"), "utf8").startsWith(FIRST));
  expect(without).toEqual(["runner", "sim"]);
});
