/** Flags whose values others must not see. */
const SECRET: ReadonlySet<string> = new Set(["--token", "--creds", "--password", "--user"]);
/** Matches a join token, which `join` takes as an argument. */
const JOIN_TOKEN = /^[a-z0-9]{6}\.[a-z0-9]{16}:/;
const HIDDEN = "...";

/** Command lines are shown to every user of a machine (`ps`): this one without its secrets. `--user NAME:PASSWORD` keeps its name. */
export function withoutSecrets(args: readonly string[]): readonly string[] {
  return args.map((arg, i) => {
    if (JOIN_TOKEN.test(arg)) return HIDDEN;
    const [flag = "", value] = arg.includes("=")
      ? [arg.slice(0, arg.indexOf("=")), arg.slice(arg.indexOf("=") + 1)]
      : [args[i - 1] ?? "", arg];
    if (!SECRET.has(flag) || value === undefined) return arg;
    const name = flag === "--user" ? value.split(":")[0] : undefined;
    const shown = name === value ? value : name === undefined ? HIDDEN : `${name}:${HIDDEN}`;
    return arg === value ? shown : `${flag}=${shown}`;
  });
}

/** At the start of a command: what a shell keeps in its history stays there. */
export function hideSecrets(): void {
  const shown = withoutSecrets(process.argv);
  // The system writes it over the old command line, which is longer.
  if (shown.some((arg, i) => arg !== process.argv[i])) process.title = shown.join(" ");
}
