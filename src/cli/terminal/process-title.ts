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
    const [flag = "", value] = arg.includes("=")
      ? [arg.slice(0, arg.indexOf("=")), arg.slice(arg.indexOf("=") + 1)]
      : [args[i - 1] ?? "", arg];
    if (!SECRET_FLAGS.has(flag) || value === undefined) return arg;
    let redacted = HIDDEN;
    if (flag === "--user") redacted = value.includes(":") ? `${value.split(":")[0]}:${HIDDEN}` : value;
    return arg === value ? redacted : `${flag}=${redacted}`;
  });
}

/** Redacts the process title. Call it at the start of a command. It cannot remove secrets from the shell's history. */
export function hideSecrets(): void {
  const redacted = withoutSecrets(process.argv);
  // The title overwrites the original command line, which is longer.
  if (redacted.some((arg, i) => arg !== process.argv[i])) process.title = redacted.join(" ");
}
