// Sets this process's title. Passwords and tokens are hidden, because `ps` shows command lines to every user of the machine.
import { writeFileSync } from "node:fs";
import { basename } from "node:path";

/** The values of these flags are secret. */
const SECRET_FLAGS: ReadonlySet<string> = new Set(["--token", "--creds", "--password", "--user"]);
/** Matches a join token, which `join` takes as an argument. */
const JOIN_TOKEN = /^[a-z0-9]{6}\.[a-z0-9]{16}:/;
const HIDDEN = "...";

/** Redacts secrets in a command line. `--user NAME:PASSWORD` keeps its name. */
export function withoutSecrets(args: readonly string[]): readonly string[] {
  return args.map((arg, i) => {
    if (JOIN_TOKEN.test(arg)) return HIDDEN;
    // The value of a secret flag may contain "=" itself, so the preceding argument decides first.
    const previous = args[i - 1] ?? "";
    if (SECRET_FLAGS.has(previous)) return redactValue(previous, arg);
    const [flag = "", ...value] = arg.split("=");
    return SECRET_FLAGS.has(flag) && value.length > 0 ? `${flag}=${redactValue(flag, value.join("="))}` : arg;
  });
}

function redactValue(flag: string, value: string): string {
  if (flag !== "--user") return HIDDEN;
  return value.includes(":") ? `${value.split(":")[0]}:${HIDDEN}` : value;
}

/** Redacts the process title. Call it at the start of a command. It cannot remove secrets from the shell's history. */
export function hideSecrets(): void {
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
