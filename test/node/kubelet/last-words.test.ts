import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Pod } from "../../../src/kube/api/index.ts";
import { lastWords } from "../../../src/node/kubelet/pods/last-words.ts";

test("a failed container without last words has the end of its log, where its terminationMessagePolicy is FallbackToLogsOnError", async () => {
  const folder = mkdtempSync(join(tmpdir(), "trimast-words-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [file, logPath] = [join(folder, "words"), join(folder, "0.log")];
  writeFileSync(logPath, "2026-01-01T00:00:00.000000000Z stderr F it broke\n");
  const said = (terminationMessagePolicy: string, exitCode: number): Promise<string> => {
    const pod = { spec: { containers: [{ name: "c", terminationMessagePolicy }] } } as unknown as Pod;
    return lastWords(pod, { container: "c", exitCode, file, logPath });
  };
  expect(await said("FallbackToLogsOnError", 1)).toBe("it broke\n");
  expect(await said("FallbackToLogsOnError", 0)).toBe("");
  expect(await said("File", 1)).toBe("");
  writeFileSync(file, "own words");
  expect(await said("FallbackToLogsOnError", 1)).toBe("own words");
});
