import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { PROGRAM } from "../kit/api.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

test.skipIf(lacks(missingProgram("mkfifo")))("run does not open a FIFO that looks like an abandoned keeper's file", () => {
  const temporary = mkdtempSync(join(tmpdir(), "fifo-"));
  onTestFinished(() => rmSync(temporary, { recursive: true }));
  const file = join(temporary, "trimast-run-x/keeper");
  mkdirSync(join(file, ".."));
  execFileSync("mkfifo", [file]);
  utimesSync(file, 0, 0);
  const options = { env: { ...process.env, TMPDIR: temporary }, timeout: 120_000, killSignal: "SIGKILL", stdio: "ignore" } as const;
  expect(spawnSync(process.execPath, [PROGRAM, "run", "--masters", "1", "--nodes", "0", "--", "true"], options).status).toBe(0);
});
