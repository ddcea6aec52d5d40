/** What is wrong, where (1-based), and what to write instead. */
export class ConfigError extends Error {
  override readonly name = "ConfigError";
  readonly line: number;
  readonly column: number;
  constructor(file: string, at: { readonly line: number; readonly col: number }, what: string) {
    super(`${file}:${at.line}:${at.col}: ${what}`);
    this.line = at.line;
    this.column = at.col;
  }
}

/** Each source of settings is valid, but they do not fit together. `identity`: the data directory has other masters. */
export class SettingsRefused extends Error {
  override readonly name = "SettingsRefused";
  readonly reason: "identity" | "file";
  readonly fix: string | undefined;
  constructor(reason: "identity" | "file", what: string, fix?: string) {
    super(what);
    this.reason = reason;
    this.fix = fix;
  }
}
