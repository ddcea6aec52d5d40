import { resolve } from "node:path";
import type { ClusterFile } from "../cluster/directory/index.ts";
import { detectClusterKind } from "../cluster/directory/index.ts";
import type { Resolved } from "../cluster/settings/index.ts";
import {
  CLUSTER_WIDE_SETTINGS,
  type ClusterSpec,
  defaultClusterSpec,
  defaultConfigPath,
  flagName,
  formatPeerAddresses,
  GRPC_ADAPTERS,
  InvalidValue,
  isMastersCount,
  oneOf,
  type Resolution,
  readClusterConfig,
  readFlagOrEnv,
  resolveConfigPath,
  resolveSpec,
  type ServingSettings,
  type SettingsLayer,
  users,
} from "../cluster/settings/index.ts";
import { LATEST_RELEASE } from "../kube/meta/release/index.ts";
import { CliError } from "./errors.ts";
import { assertContainersSupported } from "./platform.ts";
import { userFileExists } from "./terminal/index.ts";

// Resolves the cluster settings for `trimast up`, which starts all masters (control-plane processes) of a cluster on this machine, and
// for `trimast master`, which runs a single one. The complete settings are called the cluster's spec. They are resolved in three steps:
//
// 1. `readRequestedCluster` chooses the spec to start from. That is the user's configuration file (--config), a built-in file for 1, 3 or
//    5 masters (--masters), or the spec that the previous start stored in the data directory.
// 2. `readSettingFlags` parses the flags and TRIMAST_ environment variables that override single settings.
// 3. `resolveSpec` merges both with the stored settings.

/** Lists the flags that override a key of the configuration file. Each has an example value, which error messages suggest. */
const SETTING_FLAG_EXAMPLES = {
  roles: "store,apiserver",
  schedulerConfig: "FILE",
  grpcServer: "wire",
  allowedUsers: "997",
  nodes: "3",
  runtime: "containers",
  // This counts the nodes that run real containers, whereas `nodes` counts simulated ones.
  containerNodes: "3",
  images: "FILE",
  // This flag takes no value.
  dualStack: "",
  kubernetes: LATEST_RELEASE.name,
  tlsSan: "k8s.example.com",
} as const;
type FlagKey = keyof typeof SETTING_FLAG_EXAMPLES;
const ALL_FLAGS = Object.keys(SETTING_FLAG_EXAMPLES) as readonly FlagKey[];
/** `trimast master` accepts only these flags from the list above. */
const MASTER_FLAGS: readonly FlagKey[] = ["roles", "schedulerConfig", "grpcServer", "allowedUsers"];
/** TRIMAST_ALLOWED_USERS is meant for tests. As a setting it would be stored, and keep a cluster open after it was unset. */
const FLAGS_WITHOUT_ENV_VARIABLE: readonly FlagKey[] = ["images", "dualStack", "tlsSan", "allowedUsers"];
/** These are set per master, so they are not in the table of cluster-wide settings. */
const PER_MASTER_SCHEMAS = { grpcServer: oneOf(...GRPC_ADAPTERS), allowedUsers: users };
type AllowedUsers = NonNullable<ServingSettings["allowedUsers"]>;

export interface ClusterFlags {
  readonly masters?: string;
  readonly config?: string;
}
export type SettingFlags = ClusterFlags & Readonly<Partial<Record<FlagKey, string | boolean | readonly string[]>>>;

/**
 * Parses the flags named in `keys`, or their environment variables. The result has only the settings that were given, which override
 * those of the configuration file.
 */
export function readSettingFlags(flags: SettingFlags, keys = ALL_FLAGS, env = process.env): SettingsLayer {
  const layer: SettingsLayer = {};
  for (const key of keys) Object.assign(layer, readSettingFlag(key, flags[key], env));

  if (layer.runtime !== undefined) assertContainersSupported();
  const missing = layer.images?.find((file) => !userFileExists(file));
  if (missing !== undefined)
    throw new CliError("TE0002", `--images ${missing}: there is no such file`, { fix: "docker save IMAGE -o FILE" });
  return layer;
}

/** Returns an object with this one setting, or an empty one if neither the flag nor its environment variable is set. */
function readSettingFlag(key: FlagKey, flagValue: SettingFlags[FlagKey], env: NodeJS.ProcessEnv): SettingsLayer {
  const name = flagName(key);
  const fallsBackToEnv = flagValue === undefined && !FLAGS_WITHOUT_ENV_VARIABLE.includes(key);
  const variable = fallsBackToEnv ? readFlagOrEnv(/* flag */ undefined, name, env) : undefined;
  const rawValue = flagValue ?? variable?.value;
  if (rawValue === undefined) return {};

  const schema = key === "grpcServer" || key === "allowedUsers" ? PER_MASTER_SCHEMAS[key] : CLUSTER_WIDE_SETTINGS[key].type;
  // This check only narrows the type: the table also has sections that group other settings, but no flag refers to one.
  const isNestedSection = !("read" in schema);
  if (isNestedSection) return {};

  // The parser resolves relative paths from the directory of the file that it is given. A flag has no file, so make one up.
  const dummyFileInWorkingDirectory = resolve(name);
  const value = schema.read(rawValue, dummyFileInWorkingDirectory);
  if (value instanceof InvalidValue)
    throw new CliError("TE0002", `${variable?.from ?? `--${name}`} ${value.why}`, {
      fix: `leave it out, or --${name} ${SETTING_FLAG_EXAMPLES[key]}`,
    });
  return key === "allowedUsers" ? { serving: { [key]: value as AllowedUsers } } : { [key]: value };
}

/** Returns true for `--ports auto`, which chooses free ports. */
export function isAutoPorts(ports: Pick<Resolved<string>, "value" | "from"> | undefined): boolean {
  if (ports === undefined) return false;
  if (ports.value === "auto") return true;
  throw new CliError("TE0002", `${ports.from} ${ports.value}: the only valid value is auto`, { fix: "leave it out, or --ports auto" });
}

/** Returns true if --config or --masters is set, as a flag or as an environment variable. */
export const hasConfigOrMastersOption = (flags: ClusterFlags): boolean =>
  (readFlagOrEnv(flags.config, "config", process.env) ?? readFlagOrEnv(flags.masters, "masters", process.env)) !== undefined;

interface RequestedCluster {
  /** The spec before flags are applied. */
  readonly spec: ClusterSpec;
  readonly isFromUserFile: boolean;
  /** The path of the configuration, for error messages. */
  readonly origin: string;
}

/**
 * Reads the configuration file given by --config. With only --masters, returns the built-in one for that number of masters. With
 * neither, returns the spec stored in the data directory, or else the built-in one for three masters.
 */
export async function readRequestedCluster(flags: ClusterFlags, stored?: Pick<ClusterFile, "spec" | "origin">): Promise<RequestedCluster> {
  if (stored !== undefined && !hasConfigOrMastersOption(flags)) return { spec: stored.spec, isFromUserFile: false, origin: stored.origin };

  const config = readFlagOrEnv(flags.config, "config", process.env);
  const masters = readFlagOrEnv(flags.masters, "masters", process.env);
  const count = Number(masters?.value ?? 3);
  if (!isMastersCount(count))
    throw new CliError("TE0002", `${masters?.from} ${masters?.value}: a quorum has 1, 3 or 5 masters`, { fix: "--masters 3" });
  if (config === undefined)
    return { spec: defaultClusterSpec(count), isFromUserFile: false, origin: stored?.origin ?? defaultConfigPath(count) };

  const file = resolveConfigPath(config.value);
  if (!userFileExists(file))
    throw new CliError("TE0101", `${config.from}: there is no file ${config.value}`, {
      fix: `check the path, or start from a copy of ${defaultConfigPath(count)}`,
    });
  const requestedSpec = await readClusterConfig(file, defaultClusterSpec(count).masters);
  if (masters !== undefined && requestedSpec.masters.length !== count)
    throw new CliError("TE0002", `${masters.from} specifies ${count} masters, but ${config.value} has ${requestedSpec.masters.length}`, {
      fix: `leave ${masters.from} out`,
    });
  return { spec: requestedSpec, isFromUserFile: true, origin: file };
}

export type ResolvedSettings = Resolution & Pick<RequestedCluster, "origin">;

/** Resolves the settings of `trimast up`. `stored` is the data directory's cluster.json, if the cluster has run before. */
export async function resolveUpSettings(
  flags: SettingFlags & { readonly ports?: string },
  stored: ClusterFile | undefined,
): Promise<ResolvedSettings> {
  const { origin, spec, isFromUserFile } = await readRequestedCluster(flags, stored);
  const resolution = resolveSpec({
    command: "up",
    requested: spec,
    // Only the user's own file overrides the stored settings. A built-in file supplies just the cluster's name and masters.
    isFromFile: isFromUserFile,
    wantsAutoPorts: isAutoPorts(readFlagOrEnv(flags.ports, "ports", process.env)),
    flags: readSettingFlags(flags),
    stored,
  });
  return { origin, ...resolution };
}

type StoredSettings = Pick<ClusterFile, "spec" | "origin" | "provenance" | "startedBy">;

/** Fills in which command started the cluster. Versions before 0.5.0 did not store that, and a rolling upgrade does not add it. */
export const withStartedBy = (dataDir: string, stored: StoredSettings): StoredSettings => ({
  ...stored,
  startedBy: detectClusterKind(dataDir) === "up" ? "up" : "master",
});

/**
 * Resolves the settings of `trimast master`, which come from one of three sources:
 * - The user's file replaces all stored settings.
 * - A built-in file replaces them too, but must not weaken a security setting. The default is the file for three masters.
 * - The stored spec is the default instead, if the cluster in the data directory does not match the default file.
 */
export async function resolveMasterSettings(flags: SettingFlags, stored?: StoredSettings): Promise<ResolvedSettings> {
  const defaultsToStoredSpec = stored !== undefined && !matchesDefaultFile(stored);
  const { origin, spec, isFromUserFile } = await readRequestedCluster(flags, defaultsToStoredSpec ? stored : undefined);
  const isStoredSpec = spec === stored?.spec;
  const resolution = resolveSpec({
    command: "master",
    requested: spec,
    isFromFile: !isStoredSpec,
    // This is ignored for the stored spec.
    isBuiltInFile: !isFromUserFile,
    flags: readSettingFlags(flags, MASTER_FLAGS),
    stored,
  });
  return { origin, ...resolution };
}

/** Returns true for a cluster that `trimast master` has started with the peer addresses of the built-in file for three masters. */
const matchesDefaultFile = ({ startedBy, spec }: StoredSettings): boolean =>
  startedBy !== "up" && formatPeerAddresses(spec) === formatPeerAddresses(defaultClusterSpec(3));
