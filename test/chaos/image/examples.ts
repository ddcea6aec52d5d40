// Runs the failover tests of examples/go and examples/java, which must pass, and their faulty variants, which must miss an event.
import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DRIVER_PROGRAM } from "../../kit/driver.ts";
import { attempt, run } from "./podman.ts";

const COMMANDS = { go: ["go", "test", "-count=1", "."], java: ["mvn", "--quiet", "--batch-mode", "test"] } as const;

export async function playExamples(repeats: number): Promise<readonly string[]> {
  using recordings = mkdtempDisposableSync(join(tmpdir(), "trimast-examples-"));
  const env = { TRIMAST_BIN: DRIVER_PROGRAM, TRIMAST_RECORDINGS: recordings.path };
  const lines: string[] = [];
  for (const [language, command] of Object.entries(COMMANDS)) {
    const cwd = `examples/${language}`;
    for (let round = 0; round < repeats; round++) {
      await run(command, { cwd, env });
      const { code, stdout, stderr } = await attempt(command, { cwd, env: { ...env, FAULTY: "1" } });
      assert.deepEqual([code, stdout.includes("the watch missed events")], [1, true], stdout + stderr);
    }
    lines.push(`${language}: the test passed ${repeats} times, and its faulty variant failed ${repeats} times`);
  }
  return lines;
}
