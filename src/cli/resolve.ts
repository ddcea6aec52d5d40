import { existsSync } from "node:fs";
import { isMachineDirectory, MACHINE_DIRECTORY } from "../cluster/directory/index.js";
import type { ClusterSpec } from "../cluster/settings/index.js";
import { nearest } from "../lib/base/index.js";
import { CliError } from "./errors.js";
import { directoryOf } from "./which-cluster.js";

export interface Resolved<T> {
  readonly value: T;
  readonly origin: "flag" | "environment";
  /** The flag, variable or file that has the value. */
  readonly from: string;
}
type Env = Readonly<Record<string, string | undefined>>;

/** Flag over environment over default; the file, where there is one, comes between the last two. */
export function pick(flag: string | undefined, name: string, env: Env): Resolved<string> | undefined {
  if (flag !== undefined) return { value: flag, origin: "flag", from: `--${name}` };
  const variable = `TRIMAST_${name.toUpperCase().replaceAll("-", "_")}`;
  const value = env[variable];
  return value === undefined || value === "" ? undefined : { value, origin: "environment", from: variable };
}

export const DEFAULT_DATA_DIR = ".trimast";
/** Without a flag, a variable or a cluster in the working directory: this machine's own, if `init` or `join` has made one. */
export const dataDirOf = (flag: string | undefined, env: Env): string =>
  chosenDataDir(flag, env) ??
  (!existsSync(DEFAULT_DATA_DIR) && isMachineDirectory(MACHINE_DIRECTORY) ? MACHINE_DIRECTORY : DEFAULT_DATA_DIR);

/** For commands that start, stop or delete the processes and data of a directory themselves. A service's directory is not theirs. */
export function ownDataDirOf(flag: string | undefined, env: Env): string {
  const dataDir = dataDirOf(flag, env);
  if (!isMachineDirectory(dataDir)) return dataDir;
  throw new CliError("TE1001", `${dataDir} belongs to the service of trimast init or join`, {
    fix: "systemctl start trimast, systemctl stop trimast, or trimast uninstall; for a second cluster, name another --data-dir",
  });
}

export function chosenDataDir(flag: string | undefined, env: Env): string | undefined {
  const directory = pick(flag, "data-dir", env);
  const name = pick(undefined, "name", env);
  return directory?.value ?? (name && directoryOf(name.value, name.from));
}

/** "leader" or a master's name; a wrong one names the nearest. `nodes`: names that would do too. */
export function masterName(
  spec: { readonly masters: readonly { readonly name: string }[] },
  name: string,
  nodes: readonly string[] = [],
): string {
  const masters = spec.masters.map((m) => m.name);
  if (masters.includes(name)) return name;
  const names = [...masters, ...nodes];
  const near = nearest(name, [...names, "leader"]);
  throw new CliError(
    "TE0202",
    `no master ${nodes.length > 0 ? "or node " : ""}named ${name}: there are ${names.join(", ")}${near === undefined ? "" : `. Did you mean ${near}?`}`,
  );
}
export const masterNames = (spec: ClusterSpec, list: readonly string[]): readonly string[] =>
  list
    .flatMap((part) => part.split(","))
    .filter((n) => n !== "")
    .map((n) => masterName(spec, n));
