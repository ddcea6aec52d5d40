// Sets this process's title. Passwords and tokens are hidden, because `ps` shows command lines to every user of the machine.

import { writeFileSync } from "node:fs";
import { basename } from "node:path";
import { withoutSecrets } from "../../kube/secrets/index.ts";

/** When the command runs itself again, the child's arguments are redacted, and this variable has the real ones as JSON. */
export const ARGUMENTS_VARIABLE = "TRIMAST_RERUN_ARGUMENTS";

/** Redacts the process title. Call it at the start of a command. It cannot remove secrets from the shell's history. */
export function hideSecrets(): void {
  const realArguments = process.env[ARGUMENTS_VARIABLE];
  if (realArguments !== undefined) {
    delete process.env[ARGUMENTS_VARIABLE];
    process.argv.splice(2, process.argv.length, ...(JSON.parse(realArguments) as string[]));
    return;
  }
  const redacted = withoutSecrets(process.argv);
  // The title overwrites the original command line, which is longer.
  if (redacted.some((arg, i) => arg !== process.argv[i])) process.title = redacted.join(" ");
}

/** Returns true if the program was started through a link with the name `etcd`. */
export const isNamedEtcd = (): boolean => basename(process.argv[1] ?? "") === "etcd";

/** Start scripts find etcd by its command line (`pgrep -f "^etcd"`) or by its name (`pgrep -x etcd`, `pidof etcd`). */
export function showAsEtcd(): void {
  process.title = ["etcd", ...withoutSecrets(process.argv.slice(2))].join(" ");
  try {
    // Setting the title has made its first 15 characters the name.
    if (process.platform === "linux") writeFileSync("/proc/self/comm", "etcd");
  } catch {
    // Without /proc no program can list processes either.
  }
}
