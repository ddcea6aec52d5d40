import { diagnose } from "../../operations/doctor/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { bad, ok, warn } from "../style.ts";

/**
 * Implements `trimast doctor`, which prints what this machine supports. It fails only if starting a cluster would fail.
 */
export async function doctor(flags: { readonly dataDir?: string }, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const findings = await diagnose({ dataDir, env: process.env });
  const formatters = { ok, warn, bad };
  for (const finding of findings) out.print(formatters[finding.level](out.style, addDataDirToHint(finding.text, dataDir)));
  return findings.some((finding) => finding.level === "bad") ? EXIT.failed : EXIT.done;
}
