import { win32 } from "node:path";

// Windows starts a .cmd or .bat file, such as npm, only through cmd.exe, which parses the arguments as shell syntax.
// These functions find such a file, and build a safely quoted command line for it.

type Variables = Readonly<Record<string, string | undefined>>;
export interface LookupContext {
  readonly env: Variables;
  readonly cwd: string;
  isFile(path: string): boolean;
}

const DEFAULT_PATHEXT = ".COM;.EXE;.BAT;.CMD";
const EXECUTABLE_EXTENSION = /\.(com|exe|bat|cmd)$/i;
const BATCH_EXTENSION = /\.(bat|cmd)$/i;

/** Environment variable names are case-insensitive on Windows, but the keys of a copy of `process.env` are not. */
const getEnvVariable = (env: Variables, name: string): string | undefined =>
  Object.entries(env).find(([key]) => key.toUpperCase() === name)?.[1];

/** Resolves a program name, and returns its path if it is a batch file. Windows searches the working directory before the PATH. */
export function findBatchFile(program: string, { env, cwd, isFile }: LookupContext): string | undefined {
  const extensions = EXECUTABLE_EXTENSION.test(program)
    ? [""]
    : (getEnvVariable(env, "PATHEXT") ?? DEFAULT_PATHEXT).split(";").filter((candidate) => EXECUTABLE_EXTENSION.test(candidate));
  const folders = /[\\/:]/.test(program)
    ? [cwd]
    : [cwd, ...(getEnvVariable(env, "PATH") ?? "").split(";").filter((folder) => folder !== "")];
  const path = folders
    .flatMap((folder) => extensions.map((extension) => win32.resolve(cwd, folder.replaceAll('"', ""), program + extension)))
    .find(isFile);
  return path !== undefined && BATCH_EXTENSION.test(path) ? path : undefined;
}

/** Arguments made of these characters are not special to cmd.exe. They stay unquoted, so that a batch file can compare `%1`. */
const SAFE_ARGUMENT = /^[\w#$*+./:?@\\-]+$/;
/** Expands to an empty substring of the variable `cd`. After a percent sign, it keeps cmd.exe from expanding `%NAME%`. */
const EMPTY_EXPANSION = "%cd:~,%";

/** Unlike caret escapes, this quoting also survives the second parse in a batch file that forwards `%*`. */
function quote(argument: string): string {
  if (SAFE_ARGUMENT.test(argument) && !argument.endsWith("\\")) return argument;
  // Backslashes before a quote must be doubled. That includes those at the end of the argument, which precede the closing
  // quote. A quote is escaped by doubling it, which keeps cmd.exe inside the string.
  const escaped = argument.replace(/\\+/g, (backslashes, offset: number) =>
    (argument[offset + backslashes.length] ?? '"') === '"' ? backslashes + backslashes : backslashes,
  );
  return `"${escaped.replaceAll('"', '""').replaceAll("%", `%${EMPTY_EXPANSION}`)}"`;
}

/** Returns the program and the arguments that start a batch file. They must be passed on verbatim. */
export function buildBatchCommand(file: string, args: readonly string[], env: Variables): readonly [string, readonly string[]] {
  if (args.some((argument) => /[\r\n]/.test(argument)))
    throw new Error(`${file} is a batch file, whose arguments cannot contain a line break`);
  const shell = win32.join(getEnvVariable(env, "SYSTEMROOT") ?? "C:\\Windows", "System32", "cmd.exe");
  const quotedFile = `"${file.replaceAll("%", `%${EMPTY_EXPANSION}`)}"`;
  const commandLine = [quotedFile, ...args.map(quote)].join(" ");
  // The switches enable command extensions, disable delayed expansion and AutoRun, and strip only the outer quotes.
  return [shell, ["/e:ON", "/v:OFF", "/d", "/s", "/c", `"${commandLine}"`]];
}
