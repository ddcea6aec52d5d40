import { diagnose } from "../../operations/doctor/index.js";
import { EXIT, type ExitCode } from "../errors.js";
import type { Out } from "../out.js";
import { dataDirOf } from "../resolve.js";
import { bad, ok, warn } from "../style.js";

/**
 * Implements `trimast doctor`, which prints what this machine supports. It fails only if starting a cluster would fail.
 */
export async function doctor(flags: { readonly dataDir?: string }, out: Out): Promise<ExitCode> {
  const findings = await diagnose({ dataDir: dataDirOf(flags.dataDir, process.env), env: process.env });
  const line = { ok, warn, bad };
  for (const f of findings) out.print(line[f.level](out.style, f.text));
  return findings.some((f) => f.level === "bad") ? EXIT.failed : EXIT.done;
}
