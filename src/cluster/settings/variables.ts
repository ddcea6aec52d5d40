/** A setting's value, with the command-line flag or environment variable that supplied it. */
export interface Resolved<T> {
  readonly value: T;
  readonly origin: "flag" | "environment";
  /** The name of the flag or variable, for error messages. Examples are "--data-dir" and "TRIMAST_DATA_DIR". */
  readonly from: string;
}
export type Env = Readonly<Record<string, string | undefined>>;

/**
 * Returns the flag's value, or else that of the matching TRIMAST_ variable. If neither is set, it returns undefined, and callers fall back
 * to the configuration file or the default.
 */
export function readFlagOrEnv(flagValue: string | undefined, name: string, env: Env): Resolved<string> | undefined {
  if (flagValue !== undefined) return { value: flagValue, origin: "flag", from: `--${name}` };
  const variable = `TRIMAST_${name.toUpperCase().replaceAll("-", "_")}`;
  const value = env[variable];
  return value === undefined || value === "" ? undefined : { value, origin: "environment", from: variable };
}
