// Tier quick: it is cheap for its folder.
import { EventEmitter } from "node:events";
import { expect, test } from "vitest";
import { startCommand } from "../../../src/testing/keeper/index.ts";

test("a signal that arrives before the keeper knows the command is passed on to the command", async () => {
  const signals = new EventEmitter();
  const { ended } = await startCommand({
    command: [process.execPath, "-e", "setTimeout(() => {}, 10_000)"],
    env: process.env,
    cleanup: { killOnExit: () => void signals.emit("SIGTERM") },
    signals,
    hasTerminal: false,
  });
  expect(await ended).toEqual({ code: 143, wasInterrupted: true });
});
