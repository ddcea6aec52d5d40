import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { assertContainersSupported, kubeconfigExportCommand } from "../../src/cli/platform.ts";
import { replaceFile, withPatience } from "../../src/cluster/directory/durable-file.ts";
import { isDetached } from "../../src/cluster/processes/spawn.ts";

test.each([
  ["linux", "/data/a b", "export KUBECONFIG='/data/a b'"],
  ["darwin", "/data/a", "export KUBECONFIG=/data/a"],
  ["win32", "C:\\me's\\a", "$env:KUBECONFIG = 'C:\\me''s\\a'"],
])("on %s a printed line makes kubectl use a file", (platform, file, line) => expect(kubeconfigExportCommand(file, platform)).toBe(line));

test("containers are refused where there are none, before anything is written", () => {
  expect(() => assertContainersSupported("linux")).not.toThrow();
  for (const platform of ["darwin", "win32"]) expect(() => assertContainersSupported(platform)).toThrow("containers run on Linux alone");
});

test("masters outlive the command that started them, but for those that belong to it on Windows", () => {
  const all = ["linux", "darwin", "win32"].flatMap((platform) => [isDetached(false, platform), isDetached(true, platform)]);
  expect(all).toEqual([true, true, true, true, true, false]);
});

test("a small file that a scanner has open on Windows is replaced a moment later; elsewhere the error is one", () => {
  const attempts: Record<string, number> = {};
  const replaceOn = (platform: string): void =>
    withPatience(() => {
      attempts[platform] = (attempts[platform] ?? 0) + 1;
      if (attempts[platform] < 3) throw Object.assign(new Error("busy"), { code: "EPERM" });
    }, platform);
  replaceOn("win32");
  expect(() => replaceOn("linux")).toThrow("busy");
  expect(attempts).toEqual({ win32: 3, linux: 1 });
  const folder = mkdtempSync(join(tmpdir(), "trimast-files-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  replaceFile(join(folder, "a"), "text");
  expect(readFileSync(join(folder, "a"), "utf8")).toBe("text");
});
