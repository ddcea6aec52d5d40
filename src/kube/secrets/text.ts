import {
  type FoundSecret,
  findInArguments,
  findInCommand,
  findLoginPassword,
  isCredentialName,
  isPasswordName,
  replaceFound,
  SECRET_CHARS_MIN,
} from "./arguments.ts";
import { HIDDEN } from "./objects.ts";

/** A value that may be a mere setting, such as `1` or `true`, is not searched for. A password is, whatever it looks like. */
const SETTING = /^(?:.{0,3}|true|false|none|null)$/is;
type Environment = Readonly<Record<string, string | undefined>>;
/** These keys of a Secret hold names that also appear in harmless places, so they are not searched for in other text. */
const PUBLIC_KEY =
  /^(?:namespace|ca\.crt|tls\.crt|user(?:name)?|host(?:name)?|port|database|dbname|type|provider|(?:ssl)?mode|env|region)$/i;

/** Recognizes credentials by their surroundings. The first group of each pattern stays. */
const CREDENTIAL_PATTERNS = [
  /(USER=["']?[\w.@-]*:)[^\s"']+/g,
  /(\bBearer |\bAuthorization: Basic )[\w.~+/=-]{8,}/g,
  /((?:password|token)\\?": ?\\?")[^"\\]+/gi,
  /(:\/\/[^\s/:@]{0,200}:)[^\s/@]{1,200}(?=@)/g,
  /((?:password|passwd|token)=)[^\s"'&]+/gi,
];
/** Matches a line in which kubectl or the API quotes a Secret, as JSON or in Go's notation. */
const QUOTED_SECRET = /\bkind\W{1,8}Secret\b|\bstringData\b/;
const OBJECT_START = /\{|\bmap\[/;
const LITERAL = /(--from-literal[= ]["']?[\w.-]{1,253}=)(?:"[^"]*"?|'[^']*'?|\S+)/g;

/** A refused Secret was never stored, so its values are unknown. The line is therefore cut where the quoted object begins. */
function redactLine(line: string): string {
  if (line.includes("create secret")) return line.replace(LITERAL, `$1${HIDDEN}`);
  const start = QUOTED_SECRET.test(line) ? line.search(OBJECT_START) : -1;
  return start < 0 ? line : `${line.slice(0, start)}${HIDDEN}`;
}

const escapeJson = (text: string): string => JSON.stringify(text).slice(1, -1);
const toBinary = (text: string): string => Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");

function fromBase64(encoded: string): string | undefined {
  try {
    return new TextDecoder().decode(Uint8Array.from(atob(encoded), (character) => character.charCodeAt(0)));
  } catch {
    return undefined;
  }
}

/** Inside a longer base64 text, a value can start at three alignments. The characters at its edges also depend on its neighbors. */
function listSpellings(value: string): readonly string[] {
  const binary = toBinary(value);
  const embedded = [0, 1, 2].map((offset) => btoa(binary.slice(offset, binary.length - ((binary.length - offset) % 3))));
  return [value, escapeJson(value), escapeJson(escapeJson(value)), btoa(binary), ...embedded];
}

/** Hyphens and slashes continue a word, so that a password such as "test" leaves the names of objects readable. */
const WORD_CHARACTER = /[\w/-]/;

function hideWord(text: string, word: string): string {
  return text.replaceAll(word, (_, at: number) => {
    const followsEscapedLineBreak = text.endsWith("\\n", at);
    const isWordStart = followsEscapedLineBreak || !WORD_CHARACTER.test(text.charAt(at - 1));
    return isWordStart && !WORD_CHARACTER.test(text.charAt(at + word.length)) ? HIDDEN : word;
  });
}

/** Collects secret values, and removes them from text that will be shared, such as a program's output in a report. */
export class SecretValues {
  readonly #values = new Set<string>();
  readonly #spellings = new Set<string>();
  readonly #words = new Set<string>();

  add(untrimmed: string, { isPassword = false } = {}): this {
    const value = untrimmed.trim();
    if (value === "" || (!isPassword && SETTING.test(value)) || this.#values.has(value)) return this;
    this.#values.add(value);
    if (value.length < SECRET_CHARS_MIN) {
      for (const spelling of [value, escapeJson(value), btoa(toBinary(value))]) this.#words.add(spelling);
      return this;
    }
    for (const spelling of listSpellings(value)) this.#spellings.add(spelling);
    // A log puts a prefix before each line, so a value with several lines, such as a private key, does not appear there whole.
    for (const line of value.split("\n").map((part) => part.trim()))
      if (line.length >= SECRET_CHARS_MIN && !line.startsWith("-----")) this.#spellings.add(line);
    return this;
  }

  addEnvironment(env: Environment): this {
    for (const [name, value = ""] of Object.entries(env)) {
      if (isCredentialName(name)) this.add(value, { isPassword: isPasswordName(name) });
      this.#addFound(findLoginPassword(name, value), env);
    }
    return this;
  }

  /** `env` has the values of the variables that a shell command passes as secrets, such as `--password "$PW"`. */
  addArguments(args: readonly string[], env: Environment): this {
    return this.#addFound(findInArguments(args).flat(), env);
  }

  addShellCommands(commands: readonly string[], env: Environment): this {
    return this.#addFound(
      commands.flatMap((command) => findInCommand(command)),
      env,
    );
  }

  #addFound(found: readonly FoundSecret[], env: Environment): this {
    for (const { value, variable } of found) this.add(variable === undefined ? value : (env[variable] ?? ""), { isPassword: true });
    return this;
  }

  /** Adds the values in a Secret's `data`. With `isSecretKey`, the caller can narrow the choice of keys. */
  addSecretData(data: Readonly<Record<string, string>> = {}, isSecretKey = (key: string): boolean => !PUBLIC_KEY.test(key)): this {
    for (const [key, encoded] of Object.entries(data)) {
      const value = isSecretKey(key) ? (fromBase64(encoded) ?? "") : "";
      this.add(value, { isPassword: isPasswordName(key) });
      // Bytes that are not UTF-8 cannot be encoded again from their text.
      if (value.length >= SECRET_CHARS_MIN) this.#spellings.add(encoded);
    }
    return this;
  }

  occursIn(text: string): boolean {
    return (
      [...this.#spellings].some((spelling) => text.includes(spelling)) || [...this.#words].some((word) => hideWord(text, word) !== text)
    );
  }

  /**
   * Removes the secrets from a shell command that is meant to run again. So the variables that it expands stay, and so do short values
   * that it does not pass as secrets: a password "test" in the environment must not turn `npm test` into something else.
   */
  redactShellCommand(command: string): string {
    const withoutValues = this.#removeLongValues(replaceFound(command, findInCommand(command), HIDDEN));
    const unlessExpansion = (whole: string, start: string): string => (/^"?\$/.test(whole.slice(start.length)) ? whole : start + HIDDEN);
    return [LITERAL, ...CREDENTIAL_PATTERNS].reduce((result, pattern) => result.replace(pattern, unlessExpansion), withoutValues);
  }

  /** Removes the known values, quoted Secrets, and whatever looks like a credential. */
  redact(text: string): string {
    const withoutValues = [...this.#words].reduce(hideWord, this.#removeLongValues(text));
    const lines = withoutValues.split("\n").map(redactLine).join("\n");
    return CREDENTIAL_PATTERNS.reduce((result, pattern) => result.replace(pattern, `$1${HIDDEN}`), lines);
  }

  #removeLongValues(text: string): string {
    // The longest goes first, so that no rest of it remains around a shorter value that it contains.
    const present = [...this.#spellings].filter((spelling) => text.includes(spelling)).sort((a, b) => b.length - a.length);
    return present.reduce((result, spelling) => result.replaceAll(spelling, HIDDEN), text);
  }
}
