import { serveDriver } from "../../testing/driver/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { listenForInterrupt } from "../signals.ts";

/** Implements `trimast driver`, which hosts clusters in memory for a test runner in another language. */
export async function driver(out: Out): Promise<ExitCode> {
  const signal = listenForInterrupt();
  // A cluster reports a fault that it could not carry out in this way. That must not end the clusters of other tests.
  process.on("unhandledRejection", (error) => out.complain(`trimast driver: ${error instanceof Error ? error.stack : String(error)}`));
  if (process.stdin.isTTY) out.complain("This command reads JSON-RPC from standard input: see docs/libraries/driver.md. Ctrl-D ends it.");
  await serveDriver({
    input: process.stdin,
    write: (text) => new Promise((resolve) => process.stdout.write(text, () => resolve())),
    interrupted: new Promise((resolve) => signal.addEventListener("abort", resolve)),
  });
  return EXIT.done;
}
