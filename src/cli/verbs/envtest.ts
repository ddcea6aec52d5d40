import { writeLaunchers } from "../../compat/envtest/index.js";
import { EXIT, type ExitCode } from "../errors.js";
import type { Out } from "../out.js";

/** Makes a folder for KUBEBUILDER_ASSETS, and prints nothing but its path on standard output. */
export function envtest(flags: { readonly dir?: string }, out: Out): ExitCode {
  const options = { directory: flags.dir, script: process.argv[1] as string, env: process.env };
  out.print(writeLaunchers(options, ({ text }) => out.complain(text)));
  return EXIT.done;
}
