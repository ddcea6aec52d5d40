import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { chooseProgram } from "../../../src/node/containers/programs.ts";
import { lacks } from "../../kit/needs.ts";
import { missingForContainers, TestMachine } from "./machine.ts";
import { CONTAINER, POD } from "./samples.ts";

test.skipIf(lacks(missingForContainers()))("the timeout of a command does not count the time that runc needs to start it", async () => {
  const folder = mkdtempSync(join(tmpdir(), "trimast-slow-runc-"));
  const program = join(folder, "runc");
  // The first two arguments are `--root DIRECTORY`.
  writeFileSync(program, `#!/bin/sh\nif [ "$3" = exec ]; then sleep 2.5; fi\nexec ${await chooseProgram()} "$@"\n`, { mode: 0o755 });
  const machine = await TestMachine.start({ program });
  onTestFinished(() => machine.stop().finally(() => rmSync(folder, { recursive: true })));
  const { runtime } = machine;
  const id = await runtime.createContainer(await runtime.runPodSandbox(POD, ""), { ...CONTAINER, command: ["sleep", "1000"] }, POD);
  await runtime.startContainer(id);

  const outcomes = await Promise.allSettled([runtime.execSync(id, ["sh", "-c", "exit 7"], 2), runtime.execSync(id, ["sleep", "2000"], 1)]);
  expect(outcomes).toMatchObject([{ value: { exitCode: 7 } }, { reason: { code: "deadline" } }]);
});
