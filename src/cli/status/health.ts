import { findHealthProblems, HEALTH_VARIABLE, hasHealthSockets } from "../../cluster/control/index.ts";
import { toOneLine } from "../../lib/base/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { bad, ok } from "../style.ts";

/** Implements `trimast health`, the health check of the container image. Container engines expect the exit code 0 or 1. */
export async function health(out: Out): Promise<ExitCode> {
  if (!hasHealthSockets())
    throw new CliError("TE0001", `this command works only in a Linux container that sets ${HEALTH_VARIABLE}=1, as Trimast's image does`, {
      fix: "trimast wait --for ready",
    });
  const problems = await findHealthProblems();
  out.print(problems.length === 0 ? ok(out.style, "healthy") : problems.map((problem) => bad(out.style, toOneLine(problem))).join("\n"));
  return problems.length === 0 ? EXIT.done : EXIT.failed;
}
