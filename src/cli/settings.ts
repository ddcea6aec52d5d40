import { resolve } from "node:path";
import type { ClusterFile } from "../cluster/directory/index.js";
import { detectClusterKind } from "../cluster/directory/index.js";
import type { Resolved } from "../cluster/settings/index.js";
import {
  CLUSTER_WIDE_SETTINGS,
  defaultClusterSpec,
  defaultConfigPath,
  formatPeerAddresses,
  GRPC_ADAPTERS,
  InvalidValue,
  isMastersCount,
  oneOf,
  type Resolution,
  readClusterConfig,
  readFlagOrEnv,
  resolveSpec,
  type SettingsLayer,
  type SpecSources,
} from "../cluster/settings/index.js";
import { CliError } from "./errors.js";
import { assertContainersSupported } from "./platform.js";
import { userFileExists } from "./terminal/index.js";

// Resolves the cluster settings for `trimast up`, `trimast master` and similar commands. They come from flags, TRIMAST_
// environment variables, the user's configuration file, the spec (the complete settings) stored in the data directory, and the default
// configuration files that are shipped with the package. A master is a control-plane process. `trimast up` starts all masters of a
// cluster on this machine, and `trimast master` runs a single one.

/** Lists the flags that override a key of the configuration file. Each has an example value, which error messages suggest. */
const SETTING_FLAG_EXAMPLES = {
  roles: "store,apiserver",
  schedulerConfig: "FILE",
  grpcServer: "wire",
  nodes: "3",
  runtime: "containers",
  // This counts the nodes that run real containers, whereas `nodes` counts simulated ones.
  containerNodes: "3",
  images: "FILE",
  // This flag takes no value.
  dualStack: "",
  tlsSan: "k8s.example.com",
} as const;
type FlagKey = keyof typeof SETTING_FLAG_EXAMPLES;
const ALL_FLAGS = Object.keys(SETTING_FLAG_EXAMPLES) as readonly FlagKey[];
/** `trimast master` accepts only these flags from the list above. */
const MASTER_FLAGS: readonly FlagKey[] = ["roles", "schedulerConfig", "grpcServer"];
const FLAGS_WITHOUT_ENV_VARIABLE: readonly FlagKey[] = ["images", "dualStack", "tlsSan"];

export interface ClusterFlags {
  readonly masters?: string;
  readonly config?: string;
}
export type SettingFlags = ClusterFlags & Readonly<Partial<Record<FlagKey, string | boolean | readonly string[]>>>;

export const flagName = (key: string): string => key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/**
 * Parses the flags named in `keys`, or their environment variables. The result has only the settings that were given, which override
 * those of the configuration file.
 */
export function readSettingFlags(flags: SettingFlags, keys = ALL_FLAGS, env = process.env): SettingsLayer {
  const entries = keys.flatMap((key) => {
    const name = flagName(key);
    const variable = flags[key] !== undefined || FLAGS_WITHOUT_ENV_VARIABLE.includes(key) ? undefined : readFlagOrEnv(undefined, name, env);
    const rawValue = flags[key] ?? variable?.value;
    // `grpcServer` is set per master, so its value type is not in the table of cluster-wide settings.
    const type = key === "grpcServer" ? oneOf(...GRPC_ADAPTERS) : CLUSTER_WIDE_SETTINGS[key].type;
    // A type either describes a single value, which its `read` method parses, or a nested section of the configuration file.
    if (rawValue === undefined || !("read" in type)) return [];
    // `read` expects the path of the configuration file, and resolves relative paths against that file's directory. A path in a flag is
    // relative to the working directory, so pass any path in that directory. It does not have to exist.
    const pathInWorkingDirectory = resolve(name);
    const value = type.read(rawValue, pathInWorkingDirectory);
    if (value instanceof InvalidValue)
      throw new CliError("TE0002", `${variable?.from ?? `--${name}`} ${value.why}`, {
        fix: `leave it out, or --${name} ${SETTING_FLAG_EXAMPLES[key]}`,
      });
    return [[key, value]];
  });
  const layer: SettingsLayer = Object.fromEntries(entries);
  // A container runtime was requested, so throw unless this is Linux.
  if (layer.runtime !== undefined) assertContainersSupported();
  const missing = layer.images?.find((file) => !userFileExists(file));
  if (missing !== undefined)
    throw new CliError("TE0002", `--images ${missing}: there is no such file`, { fix: "docker save IMAGE -o FILE" });
  return layer;
}

/** Returns true for `--ports auto`, which chooses free ports. `ports.from` is the name of the flag or variable that was set. */
export function isAutoPorts(ports: Pick<Resolved<string>, "value" | "from"> | undefined): boolean {
  if (ports === undefined) return false;
  if (ports.value === "auto") return true;
  throw new CliError("TE0002", `${ports.from} ${ports.value}: the only valid value is auto`, { fix: "leave it out, or --ports auto" });
}

/** Returns true if --config or --masters is set, as a flag or as an environment variable. */
export const hasConfigOrMastersOption = (flags: ClusterFlags): boolean =>
  (readFlagOrEnv(flags.config, "config", process.env) ?? readFlagOrEnv(flags.masters, "masters", process.env)) !== undefined;

/** `requested` is the spec before flags are applied. `isFromFile` is true if it was read from the file given by --config. */
interface RequestedCluster extends Pick<SpecSources, "requested" | "isFromFile"> {
  /** The path of the configuration, for error messages. */
  readonly origin: string;
}

/**
 * Reads the configuration file given by --config. With only --masters, returns the shipped default for that number of masters. With
 * neither, returns the spec stored in the data directory, or else the shipped default for three masters.
 */
export async function readRequestedCluster(flags: ClusterFlags, stored?: Pick<ClusterFile, "spec" | "origin">): Promise<RequestedCluster> {
  if (stored !== undefined && !hasConfigOrMastersOption(flags)) return { requested: stored.spec, isFromFile: false, origin: stored.origin };
  const config = readFlagOrEnv(flags.config, "config", process.env);
  const masters = readFlagOrEnv(flags.masters, "masters", process.env);
  const count = Number(masters?.value ?? 3);
  if (!isMastersCount(count))
    throw new CliError("TE0002", `${masters?.from} ${masters?.value}: a quorum has 1, 3 or 5 masters`, { fix: "--masters 3" });
  if (config === undefined)
    return { requested: defaultClusterSpec(count), isFromFile: false, origin: stored?.origin ?? defaultConfigPath(count) };
  // `cluster-configs`, in the advice below, is the package's directory of configuration files.
  if (!userFileExists(config.value))
    throw new CliError("TE0101", `${config.from}: there is no file ${config.value}`, { fix: "ls cluster-configs" });
  const requestedSpec = await readClusterConfig(config.value);
  if (masters !== undefined && requestedSpec.masters.length !== count)
    throw new CliError("TE0002", `${masters.from} specifies ${count} masters, but ${config.value} has ${requestedSpec.masters.length}`, {
      fix: `leave ${masters.from} out`,
    });
  return { requested: requestedSpec, isFromFile: true, origin: config.value };
}

export type ResolvedSettings = Resolution & Pick<RequestedCluster, "origin">;

/** Resolves the settings of `trimast up`. `stored` is the data directory's cluster.json, if the cluster has run before. */
export async function resolveUpSettings(
  flags: SettingFlags & { readonly ports?: string },
  stored: ClusterFile | undefined,
): Promise<ResolvedSettings> {
  const { origin, ...cluster } = await readRequestedCluster(flags, stored);
  const useAutoPorts = isAutoPorts(readFlagOrEnv(flags.ports, "ports", process.env));
  return { origin, ...resolveSpec({ command: "up", ...cluster, flags: readSettingFlags(flags), wantsAutoPorts: useAutoPorts, stored }) };
}

/** The stored spec, the path that it came from (`origin`), the source of each setting (`provenance`), and the command that stored it. */
type StoredSettings = Pick<ClusterFile, "spec" | "origin" | "provenance" | "startedBy">;

/** Fills in which command started the cluster. Versions before 0.5.0 did not store that, and a rolling upgrade does not add it. */
export const withStartedBy = (dataDir: string, stored: StoredSettings): StoredSettings => ({
  ...stored,
  startedBy: detectClusterKind(dataDir) === "up" ? "up" : "master",
});

/**
 * Resolves the settings of `trimast master`. Without a configuration file it uses the shipped default. It keeps the stored spec instead
 * if the cluster was started by `trimast up` or has other peer addresses, because the default does not describe such a cluster.
 */
export async function resolveMasterSettings(flags: SettingFlags, stored?: StoredSettings): Promise<ResolvedSettings> {
  const useStoredSpec =
    stored !== undefined && (stored.startedBy === "up" || formatPeerAddresses(stored.spec) !== formatPeerAddresses(defaultClusterSpec(3)));
  const { origin, requested: spec, isFromFile: isFromUserFile } = await readRequestedCluster(flags, useStoredSpec ? stored : undefined);
  const isFromUserOrShippedFile = spec !== stored?.spec;
  const sources = {
    requested: spec,
    // If this is false, `resolveSpec` takes only the list of masters from `requested`. `trimast master` must apply all settings of the
    // shipped default file too, so here that file counts like a file given by --config.
    isFromFile: isFromUserOrShippedFile,
    // Unlike the user's file, the shipped default file is not allowed to weaken a security setting.
    isBuiltInFile: !isFromUserFile,
    flags: readSettingFlags(flags, MASTER_FLAGS),
    stored,
  };
  return { origin, ...resolveSpec({ command: "master", ...sources }) };
}
