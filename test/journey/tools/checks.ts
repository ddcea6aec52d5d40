import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { listPrograms } from "./programs.ts";

const COMMAND_MS_MAX = 280_000;

export interface Check {
  /** A shell command for a project that has installed the package. */
  readonly command: string;
  readonly output: RegExp;
  readonly mustFail?: true;
}

const WITH_STORE = "trimast run --masters 1 --roles store --no-recording --";
const JEST = "jest --runInBand --testTimeout=120000";
/** grpc-js needs this in any bundle that is an ES module. */
const BANNER = `--banner:js='import { createRequire } from "node:module"; const require = createRequire(import.meta.url);'`;
const bundle = (flags: string, file: string): Check => ({
  command: `esbuild only-connects.mjs --bundle --platform=node ${flags} --outfile=${file} && ${WITH_STORE} node --no-addons ${file}`,
  output: /stored/,
});

export const CHECKS = {
  "node:test": { command: "node --test failover.test.mjs timers.test.mjs", output: /pass 2/ },
  "the other faults": { command: "node --test pause.test.mjs partition.test.mjs", output: /pass 2/ },
  "a faulty client": { command: "node --test one-endpoint.test.mjs", output: /not within/, mustFail: true },
  "timers faked before the import": { command: "node faked-before-import.cjs", output: /import it before/, mustFail: true },
  "sockets under fake timers": { command: "node sockets.mjs", output: /Use real timers/ },
  vitest: { command: "vitest run --dir vitest --maxWorkers=1 --testTimeout=120000", output: /Tests +2 passed/ },
  "the CommonJS copy": { command: "node --no-experimental-require-module commonjs.test.cjs", output: /pass 1/ },
  Jest: { command: `${JEST} --roots jest`, output: /Tests: +2 passed/ },
  "Jest with global fake timers": {
    command: `${JEST} timers --roots jest --fakeTimers='{"enableGlobally":true}'`,
    output: /Tests: +1 passed/,
  },
  "Jest with modules": {
    command: `NODE_OPTIONS="$NODE_OPTIONS --experimental-vm-modules" ${JEST} --roots jest-modules`,
    output: /Tests: +1 passed/,
  },
  "a CommonJS bundle": bundle("--format=cjs", "bundle.cjs"),
  "a module bundle": bundle(`--format=esm ${BANNER}`, "bundle.mjs"),
  "plain gRPC": { command: `${WITH_STORE} node put.mjs`, output: /stored at revision 2/ },
  pytest: {
    command: [
      "python3 -m venv .venv",
      ".venv/bin/pip install ./node_modules/trimast/bindings/python -r node_modules/trimast/examples/requirements.txt",
      ".venv/bin/pytest -p no:cacheprovider --rootdir . node_modules/trimast/examples/test_failover.py",
    ].join(" && "),
    output: /1 passed/,
  },
  Bun: { command: "bun test --timeout 120000 ./failover.test.mjs", output: /1 pass/ },
  Deno: { command: "deno test --allow-all --no-check failover.test.mjs", output: /1 passed/ },
} as const satisfies Record<string, Check>;
export type CheckName = keyof typeof CHECKS;

export function writePrograms(root: string, project: string): void {
  for (const [name, code] of Object.entries(listPrograms(root))) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), code);
  }
}

export interface Place {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** The command with which a package manager runs a line of shell among the project's dependencies. By default, `sh` runs it. */
  readonly shell?: readonly string[] | undefined;
}

/** Resolves to undefined if the command ends as it must, and otherwise to its output. */
export function runCheck({ command, output, mustFail }: Check, { cwd, env, shell = ["sh", "-c"] }: Place): Promise<string | undefined> {
  const [program = "", ...args] = [...shell, command];
  return new Promise((resolve) => {
    execFile(program, args, { cwd, env: { ...env, NO_COLOR: "1" }, timeout: COMMAND_MS_MAX }, (error, stdout, stderr) => {
      const hasRightExit = mustFail ? error?.code === 1 && !error.killed : error === null;
      resolve(hasRightExit && output.test(stdout + stderr) ? undefined : `${command}\n${stdout}${stderr}`);
    });
  });
}
