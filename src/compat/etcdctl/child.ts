import { findCommand, startProgram, waitForEnd } from "../../lib/host/programs/index.ts";
import type { Invocation } from "./invocation.ts";
import { type ByteString, decodeText } from "./syntax/byte-string.ts";

/** Go reports -1 for a program that a signal has ended. */
const SIGNALLED = 255;

/** Runs the command of `lock` or `watch` without standard input, and returns its exit code. */
export async function runChild({ out, environment }: Invocation, words: readonly ByteString[], env: NodeJS.ProcessEnv): Promise<number> {
  const command = words.map(decodeText);
  const [program = "", ...args] = environment.ignoresHangup ? withNohup(command) : command;
  out.flush();
  const child = await startProgram(program, args, { stdio: ["ignore", "inherit", "inherit"], env });
  await waitForEnd(child);
  return child.exitCode ?? SIGNALLED;
}

/**
 * Node.js resets every signal in a child, so `nohup` sets SIGHUP to be ignored again. It redirects nothing, because no stream is a terminal.
 * A command that cannot be found is left as it is, so that it fails with etcdctl's exit code instead of nohup's.
 */
function withNohup(command: readonly string[]): readonly string[] {
  const [program = "", ...args] = command;
  const [nohup, path] = [findCommand("nohup") ?? findCommand("/usr/bin/nohup"), findCommand(program)];
  return nohup === undefined || path === undefined ? command : [nohup, path, ...args];
}
