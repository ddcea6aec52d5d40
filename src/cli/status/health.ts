import { findHealthProblems, HEALTH_VARIABLE, hasHealthSockets } from "../../cluster/control/index.js";
import { toOneLine } from "../../lib/base/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import type { Out } from "../out.js";
import { bad, ok } from "../style.js";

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
