import { existsSync } from "node:fs";
import {
  type ClusterSpec,
  GRPC_ADAPTERS,
  isMachineDirectory,
  isMastersCount,
  MACHINE_DIRECTORY,
  type MastersCount,
  nearest,
  readClusterConfig,
  shippedCluster,
  shippedPath,
} from "../cluster/index.js";
import { CliError } from "./errors.js";
import { directoryOf } from "./which-cluster.js";

export type Origin = "flag" | "environment" | "file" | "default";
export interface Resolved<T> {
  readonly value: T;
  readonly origin: Origin;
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

/** All masters with the gRPC server of the flag or the environment. */
export function withGrpcServer(spec: ClusterSpec, flag: string | undefined, env: Env): ClusterSpec {
  const requested = pick(flag, "grpc-server", env);
  if (requested === undefined) return spec;
  const grpcServer = GRPC_ADAPTERS.find((adapter) => adapter === requested.value);
  if (grpcServer === undefined)
    throw new CliError("TE0002", `${requested.from} ${requested.value}: it is ${GRPC_ADAPTERS.join(" or ")}`, {
      fix: "leave it out: wire is the usual one",
    });
  return { ...spec, masters: spec.masters.map((m) => ({ ...m, serving: { ...m.serving, grpcServer } })) };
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

export interface ClusterFlags {
  readonly masters?: string;
  readonly config?: string;
}
export interface WantedCluster {
  readonly spec: ClusterSpec;
  readonly origin: Origin;
  readonly from: string;
  /** No flag or variable selected this cluster: the data directory's own may replace it. */
  readonly byDefault: boolean;
}

export async function wantedCluster(flags: ClusterFlags, env: Env): Promise<WantedCluster> {
  const config = pick(flags.config, "config", env);
  const masters = pick(flags.masters, "masters", env);
  const count = masters === undefined ? undefined : countOf(masters);
  if (config) {
    if (!existsSync(config.value))
      throw new CliError("TE0101", `${config.from}: there is no file ${config.value}`, { fix: `ls cluster-configs` });
    const spec = await readClusterConfig(config.value);
    if (count !== undefined && spec.masters.length !== count) {
      throw new CliError("TE0002", `${masters?.from} says ${count} masters, ${config.value} has ${spec.masters.length}`, {
        fix: `leave ${masters?.from} out`,
      });
    }
    return { spec, origin: config.origin, from: config.value, byDefault: false };
  }
  const origin = masters?.origin ?? "default";
  return { spec: shippedCluster(count ?? 3), origin, from: shippedPath(count ?? 3), byDefault: masters === undefined };
}

function countOf(masters: Resolved<string>): MastersCount {
  const n = Number(masters.value);
  if (isMastersCount(n)) return n;
  throw new CliError("TE0002", `${masters.from} ${masters.value}: a quorum has 1, 3 or 5 masters`, { fix: "trimast up --masters 3" });
}

/** "leader" or a master's name; a wrong one names the nearest. `nodes`: names that would do too. */
export function masterName(spec: ClusterSpec, name: string, nodes: readonly string[] = []): string {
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
