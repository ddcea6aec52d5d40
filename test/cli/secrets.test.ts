import { spawn } from "node:child_process";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { resolve } from "node:path";
import { afterEach, expect, test } from "vitest";
import { readSecretFlag } from "../../src/cli/secrets.ts";
import { hideSecrets, rerunInNamespaces } from "../../src/cli/terminal/index.ts";
import { ARGUMENTS_VARIABLE } from "../../src/cli/terminal/process-title.ts";
import { withoutSecrets } from "../../src/kube/secrets/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { IS_WINDOWS } from "../kit/systems.ts";

let at: Workshop | undefined;
afterEach(() => at?.close());

const SHOWN = [
  ["node --server https://a --token id.secret:pin --name b", "node --server https://a --token ... --name b"],
  ["node --token=id.secret", "node --token=..."],
  ["image pull --creds ann:word a/b", "image pull --creds ... a/b"],
  ["kv get a --user ann:word --prefix", "kv get a --user ann:... --prefix"],
  ["kv get a --user=ann:word", "kv get a --user=ann:..."],
  ["kv get a --user ann --password word", "kv get a --user ann --password ..."],
  ["kv get a --password a=b --user ann:c=d", "kv get a --password ... --user ann:..."],
  ["node --token=abc== --creds ann:abc==", "node --token=... --creds ..."],
  ["kv put token a=b", "kv put token a=b"],
  ["kv get a --password-file f", "kv get a --password-file f"],
] as const;

test.each(SHOWN)("%s is shown as %s", (typed, shown) => {
  expect(withoutSecrets(typed.split(" ")).join(" ")).toBe(shown);
});

test.runIf(process.platform === "linux")("a running command shows other users no password", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await new Promise((listening) => server.once("listening", listening));
  const asked = new Promise((connected) => server.once("connection", connected));
  const address = server.address();
  const port = typeof address === "object" ? address?.port : undefined;
  const program = resolve(import.meta.dirname, "../../dist/trimast.js");
  const args = ["kv", "get", "a", "--endpoints", `http://127.0.0.1:${port}`, "--user", "ann:hunter2", "--timeout", "60s"];
  const child = spawn(process.execPath, [program, ...args], { stdio: "ignore" });
  const ended = new Promise((exited) => child.once("exit", exited));
  try {
    await Promise.race([asked, ended]);
    const line = readFileSync(`/proc/${child.pid}/cmdline`, "utf8");
    expect(line).toContain("--user ann:...");
    expect(line).not.toContain("hunter2");
  } finally {
    child.kill("SIGKILL");
    await ended;
    server.close();
  }
});

test("a secret comes from a file, once, and is something", () => {
  at = new Workshop();
  at.write("word", "hunter2\n");
  at.write("empty", "\n");
  expect(readSecretFlag("--password", undefined, at.path("word"))).toBe("hunter2");
  writeFileSync(at.path("wide"), Buffer.from("\ufeffhunter2\r\n", "utf16le"));
  expect(readSecretFlag("--password", undefined, at.path("wide"))).toBe("hunter2");
  at.write("spaces", " hunter2 \r\n\n");
  expect(readSecretFlag("--password", undefined, at.path("spaces"))).toBe(" hunter2 ");
  expect(readSecretFlag("--password", "typed", undefined)).toBe("typed");
  expect(readSecretFlag("--password", undefined, undefined)).toBeUndefined();
  const directory = at.directory;
  expect(() => readSecretFlag("--password", "typed", directory)).toThrow("--password and --password-file are both there");
  expect(() => readSecretFlag("--password", undefined, `${directory}/empty`)).toThrow("names an empty file");
  expect(() => readSecretFlag("--password", undefined, `${directory}/none`)).toThrow(/--password-file .*ENOENT/);
});

test.skipIf(IS_WINDOWS)("a command that runs itself again in a namespace passes its secrets outside of the arguments", async () => {
  at = new Workshop();
  at.write("bin/unshare", `#!/bin/sh\necho "$*" >${at.path("arguments")}\nprintf %s "$${ARGUMENTS_VARIABLE}" >${at.path("variable")}\n`);
  chmodSync(at.path("bin/unshare"), 0o755);
  const { argv } = process;
  const typed = ["node", "trimast", "image", "pull", "--creds", "me:hunter2", "shop"];
  try {
    process.argv = [...typed];
    expect(await rerunInNamespaces(["--mount"], { PATH: at.path("bin") })).toBe(0);
    expect(at.read("arguments")).toMatch(/ trimast image pull --creds \.\.\. shop\n$/);

    // The child restores what was typed.
    process.argv = [...withoutSecrets(typed)];
    process.env[ARGUMENTS_VARIABLE] = at.read("variable");
    hideSecrets();
    expect([process.argv, process.env[ARGUMENTS_VARIABLE]]).toEqual([typed, undefined]);
  } finally {
    process.argv = argv;
  }
});
