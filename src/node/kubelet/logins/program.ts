import type { Clock } from "../../../lib/host/index.ts";
import { type ProgramOptions, runProgram } from "../../../lib/host/programs/index.ts";
import { LEFT_MS_MAX, OUTPUT_BYTES_MAX, PROGRAM_MS_MAX } from "./limits.ts";

/** What a program answers that knows logins. Rejects if it fails, or takes too long. */
export function askProgram(
  clock: Clock,
  program: string,
  args: readonly string[],
  options: Pick<ProgramOptions, "input" | "env">,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const late = (): void => reject(new Error(`${program} did not answer within ${PROGRAM_MS_MAX / 1_000} s`));
    const timer = clock.after(PROGRAM_MS_MAX + LEFT_MS_MAX, late);
    runProgram(program, args, { ...options, timeoutMs: PROGRAM_MS_MAX, outputBytesMax: OUTPUT_BYTES_MAX })
      .then(({ stdout }) => resolve(stdout), reject)
      .finally(() => timer.cancel());
  });
}
