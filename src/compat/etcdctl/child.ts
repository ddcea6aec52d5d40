import { startProgram, waitForEnd } from "../../lib/host/programs/index.js";
import type { Invocation } from "./invocation.js";
import { type ByteString, decodeText } from "./syntax/byte-string.js";

/** Go reports -1 for a program that a signal has ended. */
const SIGNALLED = 255;

/** Runs the command of `lock` or `watch` without standard input, and returns its exit code. */
export async function runChild({ out }: Invocation, words: readonly ByteString[], env: NodeJS.ProcessEnv): Promise<number> {
  const [program = "", ...args] = words.map(decodeText);
  out.flush();
  const child = await startProgram(program, args, { stdio: ["ignore", "inherit", "inherit"], env });
  await waitForEnd(child);
  return child.exitCode ?? SIGNALLED;
}
