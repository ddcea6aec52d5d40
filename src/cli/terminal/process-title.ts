// Hides passwords and tokens in this process's title, because `ps` shows command lines to every user of the machine.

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
