// Tier change: it is too slow for the quick tier.
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { findProgram, runProgram } from "../../../src/lib/host/programs/index.ts";

const directory = mkdtempSync(join(tmpdir(), "trimast-path-"));
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true, force: true });
});

test.skipIf(process.platform === "win32")(
  "an administrator's program is found by an ordinary user, by name and by what that user's programs start",
  async () => {
    const [bin, sbin] = [join(directory, "usr/bin"), join(directory, "usr/sbin")];
    for (const [folder, name, text] of [
      [bin, "outer", "inner"],
      [sbin, "inner", "echo found"],
    ] as const) {
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`);
      chmodSync(join(folder, name), 0o755);
    }
    vi.stubEnv("PATH", bin);
    expect(findProgram("inner")).toBe(join(sbin, "inner"));
    expect(findProgram("neither")).toBeUndefined();
    expect((await runProgram("inner", [])).stdout).toBe("found\n");
    expect((await runProgram("outer", [])).stdout).toBe("found\n");
  },
);
