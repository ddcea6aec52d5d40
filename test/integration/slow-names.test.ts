import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { promisify } from "node:util";
import { describe, test } from "vitest";
import { PROGRAM } from "../kit/api.ts";
import { has } from "../kit/etcd.ts";
import { folderFor } from "../kit/folder.ts";
import { missingProgram, missingRoot, missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

const exec = promisify(execFile);
/** The PID namespace ends all processes of a scenario with it. */
const NAMESPACES = ["--net", "--mount", "--pid", "--mount-proc", "--fork", "--kill-child"];
const SCENARIOS = resolve("test/integration/slow-names/main.ts");
const SCENARIO_MS_MAX = 150_000;

describe.skipIf(lacks(missingRoot(), missingProgram("unshare"), missingUnless(has("ip", ["-V"]), "ip")))("with a slow name server", () => {
  test.for([
    ["names resolve as in other programs, beside silent ones", "lookups"],
    ["a member joins beside a dead one, and a peer returns with a new address", "members"],
    ["webhooks with silent names delay neither a healthy one nor the exit", "webhooks"],
  ] as const)("%s", { timeout: SCENARIO_MS_MAX }, async ([, scenario], { signal }) => {
    const folder = folderFor("trimast-names-");
    const env = { PATH: process.env["PATH"], HOME: folder, TRIMAST_CLI: PROGRAM };
    await exec("unshare", [...NAMESPACES, process.execPath, SCENARIOS, scenario], { cwd: folder, env, signal, killSignal: "SIGKILL" });
  });
});
