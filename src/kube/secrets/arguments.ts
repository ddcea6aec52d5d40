import { splitShellWords } from "./shell-words.ts";

const CREDENTIAL_NAME = /pass|secret|token|key|credential/i;
/** With such an ending, the value only says where the credential is. */
const REFERENCE_NAME = /(?:file|path|dir|name|namespace)$/i;

/** Returns whether an environment variable, a flag or a Secret's key with this name probably holds a credential. */
export const isCredentialName = (name: string): boolean => CREDENTIAL_NAME.test(name) && !REFERENCE_NAME.test(name);

/** Matches flags, variables and keys whose values are certainly secret, in Trimast's commands and in users' programs. */
const PASSWORD_NAME =
  /^(?!--no-)-{0,2}(?:creds|secret|(?:[\w.-]{0,40}[-_.])?(?:pass|passwd|token|(?:api|secret|secret[-_]access)[-_]?key|client[-_]secret)|[\w.-]{0,40}password)$/i;
export const isPasswordName = (name: string): boolean => PASSWORD_NAME.test(name);
/** Matches flags and variables whose values have the form NAME:PASSWORD, or are only a name. curl's `-u` may end a group of short flags. */
const LOGIN_NAME = /^(?:-[a-zA-Z]{0,8}u|--?user|\w{0,60}USER)$/;
/** Other programs use these flags for UID:GID, or before the format of a date. */
const NO_LOGIN = /^(?:\d+:\d+$|\+)/;
/** Shorter values would match parts of ordinary words by chance. */
export const SECRET_CHARS_MIN = 8;
const VARIABLE_NAME = /^[A-Z][A-Z0-9_]*$/;
/** Matches a join token, which `join` takes as an argument. */
const JOIN_TOKEN = /^[a-z0-9]{6}\.[a-z0-9]{16}:/;
const URL_PASSWORD = /^([^:]*:\/\/[^/:@]*:)([^/@]+)@/;
/** Matches the expansion of a variable, whose name is in a group, or of a command. */
const EXPANSION = /^\$(?:(\w+)|\{(\w+)(?::?\?.*)?\}|\(.*\))?$/s;
/** Shell commands are searched inside each other to this depth, as in `--service 'a=sh -c "..."'`. */
const NESTING_MAX = 8;
/** It is short, because a process title cannot be longer than the command line that it replaces. */
const OMITTED = "...";

/** Locates a secret in a text. */
export interface FoundSecret {
  readonly from: number;
  readonly to: number;
  /** This is the secret without the quotes and escapes of the shell. */
  readonly value: string;
  /** If this is set, the text only expands a variable of this name, or a command (""), and need not be hidden. */
  readonly variable?: string;
}

const findRest = (text: string, from: number): readonly FoundSecret[] =>
  from < text.length ? [{ from, to: text.length, value: text.slice(from) }] : [];
const findAfterColon = (text: string): readonly FoundSecret[] => (text.includes(":") ? findRest(text, text.indexOf(":") + 1) : []);

/** Returns the password in the value of a flag or variable that has the form NAME:PASSWORD. */
export const findLoginPassword = (name: string, value: string): readonly FoundSecret[] =>
  LOGIN_NAME.test(name) && !NO_LOGIN.test(value) ? findAfterColon(value) : [];

function findInValue(name: string, value: string, depth: number): readonly FoundSecret[] {
  const mayBeCredential = VARIABLE_NAME.test(name) && isCredentialName(name) && value.length >= SECRET_CHARS_MIN;
  if (isPasswordName(name) || mayBeCredential) return findRest(value, 0);
  const login = findLoginPassword(name, value);
  return login.length > 0 ? login : findInWord(value, depth);
}

function findInWord(word: string, depth: number): readonly FoundSecret[] {
  if (JOIN_TOKEN.test(word)) return findRest(word, 0);
  if (/^-u\w+:/.test(word)) return findAfterColon(word);
  if (depth >= NESTING_MAX) return [];
  const [assignment, name = ""] = /^([\w.-]+)=/.exec(word) ?? [];
  // A whole argument such as `NAME=value more` is a command with a variable. Inside a command, only quotes can have joined those words.
  if (assignment !== undefined && (name.startsWith("-") || !/\s/.test(word) || (depth > 0 && isPasswordName(name)))) {
    const found = findInValue(name, word.slice(assignment.length), depth + 1);
    return found.map((secret) => ({ ...secret, from: secret.from + assignment.length, to: secret.to + assignment.length }));
  }
  if (/\s/.test(word)) return findInCommand(word, depth + 1);
  const [, start = "", value] = URL_PASSWORD.exec(word) ?? [];
  return value === undefined ? [] : [{ from: start.length, to: start.length + value.length, value }];
}

/** Returns the secrets of each argument. */
export function findInArguments(args: readonly string[], depth = 0): readonly (readonly FoundSecret[])[] {
  const userAddedAt = args.findIndex((arg, i) => arg === "add" && args[i - 1] === "user");
  return args.map((arg, i) => {
    const previous = args[i - 1] ?? "";
    // etcdctl takes a new user as NAME:PASSWORD.
    const mayBeLogin = userAddedAt >= 0 && i > userAddedAt && !arg.startsWith("-") && previous !== "--endpoints";
    if (mayBeLogin && !isPasswordName(previous)) return findAfterColon(arg);
    // The value of a secret flag may contain "=" itself, so the preceding argument decides first.
    return findInValue(previous.startsWith("-") ? previous : "", arg, depth);
  });
}

/** Searches the words of a shell command as arguments. */
export function findInCommand(command: string, depth = 0): readonly FoundSecret[] {
  return splitShellWords(command).flatMap((words) => {
    const texts = words.map(({ text }) => text);
    const found = findInArguments(texts, depth);
    return words.flatMap(({ positions, hasLiterals }, i) =>
      (found[i] ?? []).map((secret): FoundSecret => {
        const expansion = hasLiterals ? null : EXPANSION.exec(secret.value);
        const place = { from: positions[secret.from] ?? 0, to: (positions[secret.to - 1] ?? command.length) + 1 };
        return { ...secret, ...place, ...(expansion && { variable: expansion[1] ?? expansion[2] ?? "" }) };
      }),
    );
  });
}

/** Replaces the secrets that were found in a text, which must be in the order of their positions. */
export const replaceFound = (text: string, found: readonly FoundSecret[], substitute: string): string =>
  found.reduceRight(
    (rest, { from, to, variable }) => (variable === undefined ? rest.slice(0, from) + substitute + rest.slice(to) : rest),
    text,
  );

/** Redacts secrets in a command line, also inside the shell commands among its arguments. `--user NAME:PASSWORD` keeps its name. */
export function withoutSecrets(args: readonly string[]): readonly string[] {
  const found = findInArguments(args);
  return args.map((arg, i) => replaceFound(arg, found[i] ?? [], OMITTED));
}
