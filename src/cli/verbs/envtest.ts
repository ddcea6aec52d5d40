import { writeLaunchers } from "../../compat/envtest/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";

/**
 * Implements `trimast envtest`. It creates a directory for KUBEBUILDER_ASSETS whose `etcd` and `kube-apiserver` start
 * Trimast, so that controller-runtime's envtest uses it. Only the directory's path goes to standard output.
 */
export function envtest(flags: { readonly dir?: string; readonly kubernetes?: string }, out: Out): ExitCode {
  const options = { directory: flags.dir, kubernetes: flags.kubernetes, script: process.argv[1] as string, env: process.env };
  const directory = writeLaunchers(options, ({ text }) => out.complain(text));
  out.print(directory);
  return EXIT.done;
}
