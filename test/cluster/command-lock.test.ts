import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { CommandLockTimeout, lockCommands } from "../../src/cluster/directory/index.ts";

test.each([process.platform, "darwin"])(
  "one command at a time holds the lock, also while it creates the directory (%s)",
  async (platform) => {
    const parent = mkdtempSync(join(tmpdir(), "trimast-lock-"));
    onTestFinished(() => rmSync(parent, { recursive: true }));
    const dataDir = join(parent, "data");
    const isRefused = () => expect(lockCommands(relative(".", dataDir), { waitMs: 50, platform })).rejects.toThrow(CommandLockTimeout);
    const unlockFirst = await lockCommands(dataDir, { platform });
    mkdirSync(dataDir);
    await isRefused();
    (await lockCommands(join(parent, "other"), { platform }))();
    // The first command ends only after the second has said that it waits.
    const second = lockCommands(dataDir, { platform, report: unlockFirst });
    const unlockSecond = await second;
    unlockFirst();
    await isRefused();
    unlockSecond();
  },
);
