// Runs the failover tests of examples/go and examples/java, which must pass, and their faulty variants, which must miss an event.
import assert from "node:assert/strict";
import { attempt, run } from "./podman.ts";

const COMMANDS = { go: ["go", "test", "-count=1", "."], java: ["mvn", "--quiet", "--batch-mode", "test"] } as const;

export async function playExamples(repeats: number): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const [language, command] of Object.entries(COMMANDS)) {
    const cwd = `examples/${language}`;
    for (let round = 0; round < repeats; round++) {
      await run(command, { cwd });
      const { code, stdout, stderr } = await attempt(command, { cwd, env: { FAULTY: "1" } });
      assert.deepEqual([code, stdout.includes("the watch missed events")], [1, true], stdout + stderr);
    }
    lines.push(`${language}: the test passed ${repeats} times, and its faulty variant failed ${repeats} times`);
  }
  return lines;
}
