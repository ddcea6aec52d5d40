import { resolve } from "node:path";
import type { ClusterFile } from "../cluster/directory/index.js";
import { detectClusterKind } from "../cluster/directory/index.js";
import type { Resolved } from "../cluster/settings/index.js";
import {
  CLUSTER_WIDE,
  defaultClusterSpec,
  defaultConfigPath,
  formatPeerAddresses,
  GRPC_ADAPTERS,
  isMastersCount,
  type Layer,
  oneOf,
  Refusal,
  type Resolution,
  readClusterConfig,
  readFlagOrEnv,
  resolveSpec,
  type SpecSources,
} from "../cluster/settings/index.js";
import { CliError } from "./errors.js";
import { assertContainersSupported } from "./platform.js";
import { userFileExists } from "./terminal/index.js";

// Resolves the cluster settings for `trimast up`, `trimast master` and similar commands. They come from flags, TRIMAST_
// environment variables, a configuration file, the spec stored in the data directory, and the defaults bundled with the
// package.

/** Maps each flag that is also a key of the configuration file to an example value for error messages. */
const EXAMPLES = {
  roles: "store,apiserver",
  schedulerConfig: "FILE",
  grpcServer: "wire",
  nodes: "3",
  runtime: "containers",
  // This counts the nodes that run real containers, whereas `nodes` counts simulated ones.
  containerNodes: "3",
  images: "FILE",
  dualStack: "",
  tlsSan: "k8s.example.com",
} as const;
type FlagKey = keyof typeof EXAMPLES;
const ALL_FLAGS = Object.keys(EXAMPLES) as readonly FlagKey[];
const MASTER_FLAGS: readonly FlagKey[] = ["roles", "schedulerConfig", "grpcServer"];
const FLAGS_WITHOUT_ENV_VARIABLE: readonly FlagKey[] = ["images", "dualStack", "tlsSan"];

export interface ClusterFlags {
  readonly masters?: string;
  readonly config?: string;
}
export type SettingFlags = ClusterFlags & Readonly<Partial<Record<FlagKey, string | boolean | readonly string[]>>>;

export const flagName = (key: string): string => key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/**
 * Parses the given flags, or their environment variables, into a layer of settings that overrides the configuration
 * file.
 */
export function readSettingFlags(flags: SettingFlags, keys = ALL_FLAGS, env = process.env): Layer {
  const entries = keys.flatMap((key) => {
    const name = flagName(key);
    const variable = flags[key] !== undefined || FLAGS_WITHOUT_ENV_VARIABLE.includes(key) ? undefined : readFlagOrEnv(undefined, name, env);
    const rawValue = flags[key] ?? variable?.value;
    // `CLUSTER_WIDE` defines the settings that all masters share. `grpcServer` is set for each master, so it is not
    // there.
    const type = key === "grpcServer" ? oneOf(...GRPC_ADAPTERS) : CLUSTER_WIDE[key].type;
    // Only the type of a single value has a `read` method, which parses it. A nested section has none.
    if (rawValue === undefined || !("read" in type)) return [];
    // `read` resolves relative paths against the directory of the given file. Pass a dummy file in the working
    // directory.
    const value = type.read(rawValue, resolve(name));
    // `read` returns a Refusal for an invalid value.
    if (value instanceof Refusal)
      throw new CliError("TE0002", `${variable?.from ?? `--${name}`} ${value.why}`, { fix: `leave it out, or --${name} ${EXAMPLES[key]}` });
    return [[key, value]];
  });
  const layer: Layer = Object.fromEntries(entries);
  // A container runtime was requested, so throw unless this is Linux.
  if (layer.runtime !== undefined) assertContainersSupported();
  const missing = layer.images?.find((file) => !userFileExists(file));
  if (missing !== undefined)
    throw new CliError("TE0002", `--images ${missing}: there is no such file`, { fix: "docker save IMAGE -o FILE" });
  return layer;
}

export function isAutoPorts(ports: Pick<Resolved<string>, "value" | "from"> | undefined): boolean {
  if (ports === undefined) return false;
  if (ports.value === "auto") return true;
  throw new CliError("TE0002", `${ports.from} ${ports.value}: the only valid value is auto`, { fix: "leave it out, or --ports auto" });
}

/** Returns whether a flag or variable selects the cluster, by its file or its number of masters. */
export const selectsCluster = (flags: ClusterFlags): boolean =>
  (readFlagOrEnv(flags.config, "config", process.env) ?? readFlagOrEnv(flags.masters, "masters", process.env)) !== undefined;

/** `requested` is the requested cluster spec, and `isFromFile` is true if it came from the user's configuration file. */
interface RequestedCluster extends Pick<SpecSources, "requested" | "isFromFile"> {
  /** The path of the configuration, for error messages. */
  readonly origin: string;
}

/**
 * Reads the configuration file given by `--config` or its variable. Without one, returns the spec stored in the data
 * directory, or a bundled default.
 */
export async function readRequestedCluster(flags: ClusterFlags, stored?: Pick<ClusterFile, "spec" | "origin">): Promise<RequestedCluster> {
  if (stored !== undefined && !selectsCluster(flags)) return { requested: stored.spec, isFromFile: false, origin: stored.origin };
  const config = readFlagOrEnv(flags.config, "config", process.env);
  const masters = readFlagOrEnv(flags.masters, "masters", process.env);
  const count = Number(masters?.value ?? 3);
  if (!isMastersCount(count))
    throw new CliError("TE0002", `${masters?.from} ${masters?.value}: a quorum has 1, 3 or 5 masters`, { fix: "--masters 3" });
  if (config === undefined)
    return { requested: defaultClusterSpec(count), isFromFile: false, origin: stored?.origin ?? defaultConfigPath(count) };
  if (!userFileExists(config.value))
    throw new CliError("TE0101", `${config.from}: there is no file ${config.value}`, { fix: "ls cluster-configs" });
  const requestedSpec = await readClusterConfig(config.value);
  if (masters !== undefined && requestedSpec.masters.length !== count)
    throw new CliError("TE0002", `${masters.from} says ${count} masters, ${config.value} has ${requestedSpec.masters.length}`, {
      fix: `leave ${masters.from} out`,
    });
  return { requested: requestedSpec, isFromFile: true, origin: config.value };
}

export type ResolvedSettings = Resolution & Pick<RequestedCluster, "origin">;

export async function resolveUpSettings(
  flags: SettingFlags & { readonly ports?: string },
  stored: ClusterFile | undefined,
): Promise<ResolvedSettings> {
  const { origin, ...cluster } = await readRequestedCluster(flags, stored);
  const useAutoPorts = isAutoPorts(readFlagOrEnv(flags.ports, "ports", process.env));
  return { origin, ...resolveSpec({ command: "up", ...cluster, flags: readSettingFlags(flags), wantsAuto: useAutoPorts, stored }) };
}

type Stored = Pick<ClusterFile, "spec" | "origin" | "provenance" | "startedBy">;

/** Fills in which command started the cluster. Versions before 0.5.0 did not store that, and a rolling upgrade does not add it. */
export const withStartedBy = (dataDir: string, stored: Stored): Stored => ({
  ...stored,
  startedBy: detectClusterKind(dataDir) === "up" ? "up" : "master",
});

/**
 * Resolves the settings of `trimast master`. Without a configuration file it uses the bundled defaults, unless the
 * stored cluster was created by `trimast up` or has different peers than the default. In those cases it keeps the stored
 * spec.
 */
export async function resolveMasterSettings(flags: SettingFlags, stored?: Stored): Promise<ResolvedSettings> {
  const useStoredSpec =
    stored !== undefined && (stored.startedBy === "up" || formatPeerAddresses(stored.spec) !== formatPeerAddresses(defaultClusterSpec(3)));
  const { origin, requested: spec, isFromFile: isUserConfig } = await readRequestedCluster(flags, useStoredSpec ? stored : undefined);
  // Here bundled defaults count as a file too (`isShipped` marks them). Only the stored spec does not.
  const isStoredSpec = spec === stored?.spec;
  const sources = {
    requested: spec,
    isFromFile: !isStoredSpec,
    isShipped: !isUserConfig,
    flags: readSettingFlags(flags, MASTER_FLAGS),
    stored,
  };
  return { origin, ...resolveSpec({ command: "master", ...sources }) };
}
