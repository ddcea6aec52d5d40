import { withoutSecrets } from "../../kube/secrets/index.ts";
import { startProgram, waitForEnd } from "../../lib/host/programs/index.ts";
import { ARGUMENTS_VARIABLE } from "./process-title.ts";

// Runs another program in the foreground on behalf of a CLI command. The program inherits the terminal, and the command
// returns its exit code.

/** Resolves to the program's exit code, or to undefined if a signal ended it. */
type ExitCodePromise = Promise<number | undefined>;

async function runInForeground(program: string, args: readonly string[], variables: NodeJS.ProcessEnv): ExitCodePromise {
  const child = await startProgram(program, args, { stdio: "inherit", env: { ...process.env, ...variables } });
  await waitForEnd(child);
  return child.exitCode ?? undefined;
}

/** Runs the kubectl on the PATH. It rejects only if kubectl cannot be started. */
export const runKubectl = (args: readonly string[], variables: NodeJS.ProcessEnv): ExitCodePromise =>
  runInForeground("kubectl", args, variables);

/** Runs another command of this program in a process of its own. */
export const runTrimastCommand = (args: readonly string[]): ExitCodePromise =>
  runInForeground(process.execPath, [process.argv[1] ?? "", ...args], {});

/** Runs the current command again, in the namespaces that these options of `unshare` create. */
export function rerunInNamespaces(options: readonly string[], variables: NodeJS.ProcessEnv): ExitCodePromise {
  const env = { ...variables, [ARGUMENTS_VARIABLE]: JSON.stringify(process.argv.slice(2)) };
  return runInForeground("unshare", [...options, process.execPath, ...withoutSecrets(process.argv.slice(1))], env);
}
