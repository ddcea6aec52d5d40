const CREDENTIAL_NAME = /pass|secret|token|key|credential/i;
/** With such an ending, the value only says where the credential is. */
const REFERENCE_NAME = /(?:file|path|dir|name|namespace)$/i;

/** Returns whether an environment variable, a flag or a Secret's key with this name probably holds a credential. */
export const isCredentialName = (name: string): boolean => CREDENTIAL_NAME.test(name) && !REFERENCE_NAME.test(name);

/** Matches flags whose values are secret, in Trimast's commands and in users' programs. */
const SECRET_FLAG = /^--?(?:creds|user|(?:[\w-]{0,40}[-_])?(?:password|passwd|token|api-?key|client-secret))$/i;
/** Matches a join token, which `join` takes as an argument. */
const JOIN_TOKEN = /^[a-z0-9]{6}\.[a-z0-9]{16}:/;
/** It is short, because a process title cannot be longer than the command line that it replaces. */
const OMITTED = "...";

/** Redacts secrets in a command line. `--user NAME:PASSWORD` keeps its name. */
export function withoutSecrets(args: readonly string[]): readonly string[] {
  return args.map((arg, i) => {
    if (JOIN_TOKEN.test(arg)) return OMITTED;
    // The value of a secret flag may contain "=" itself, so the preceding argument decides first.
    const previous = args[i - 1] ?? "";
    if (SECRET_FLAG.test(previous)) return redactValue(previous, arg);
    const [flag = "", ...value] = arg.split("=");
    return SECRET_FLAG.test(flag) && value.length > 0 ? `${flag}=${redactValue(flag, value.join("="))}` : arg;
  });
}

function redactValue(flag: string, value: string): string {
  if (!flag.endsWith("-user")) return OMITTED;
  return value.includes(":") ? `${value.split(":")[0]}:${OMITTED}` : value;
}

/** Returns the parts of a command line that `withoutSecrets` removes. */
export function listSecretArguments(args: readonly string[]): readonly string[] {
  return withoutSecrets(args).flatMap((shown, i) => (shown === args[i] ? [] : (args[i] ?? "").slice(shown.length - OMITTED.length)));
}
