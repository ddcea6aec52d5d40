export interface Resolved<T> {
  readonly value: T;
  readonly origin: "flag" | "environment";
  /** The flag, variable or file that has the value. */
  readonly from: string;
}
export type Env = Readonly<Record<string, string | undefined>>;

/** Flag over environment over default; the file, where there is one, comes between the last two. */
export function pick(flag: string | undefined, name: string, env: Env): Resolved<string> | undefined {
  if (flag !== undefined) return { value: flag, origin: "flag", from: `--${name}` };
  const variable = `TRIMAST_${name.toUpperCase().replaceAll("-", "_")}`;
  const value = env[variable];
  return value === undefined || value === "" ? undefined : { value, origin: "environment", from: variable };
}
