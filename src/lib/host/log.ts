export const LOG_LEVELS = ["debug", "info", "warn", "error"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];
export type LogFields = Readonly<Record<string, string | number | boolean | bigint | undefined>>;

/** Structured log lines. A line names the problem and its fix, not the stack. */
export interface Log {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /** The same log, with `fields` in every line. */
  with(fields: LogFields): Log;
}

export const SILENT: Log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {}, with: () => SILENT };

/** Returns the fields of a log line in the text format. A quoted value is skipped as a whole, so its content cannot pass for a field, and its escapes become question marks. */
export function parseLogFields(line: string): ReadonlyMap<string, string> {
  const fields = new Map<string, string>();
  // Without their escapes, the quotes of a line alternate between opening and closing.
  const parts = line.replaceAll(/\\./g, "?").split('"');
  for (let i = 0; i < parts.length; i += 2)
    for (const word of parts[i]?.split(" ") ?? []) {
      const at = word.indexOf("=");
      if (at > 0) fields.set(word.slice(0, at), word.slice(at + 1) || (parts[i + 1] ?? ""));
    }
  return fields;
}
