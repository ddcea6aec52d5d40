import {
  type ClusterSpec,
  changedKeys,
  checkWeakenedSettings,
  componentSettings,
  defaultClusterSpec,
  defaultConfigPath,
  deriveRoles,
  findWeakened,
  type Provenance,
  pickSecuritySettings,
  type Resolution,
  resolveSpec,
  type SettingsLayer,
  SettingsRefused,
} from "../../cluster/settings/index.js";
import { omitUndefined } from "../../lib/base/index.js";

// `trimast snapshot restore` has up to three sources of settings: the backup, an existing cluster in the target
// directory, and the user's options. This module merges them, and rejects a result that would accidentally drop a
// security setting such as encryption or TLS.

/** The settings stored in a data directory or a backup. */
export interface RecordedSettings {
  readonly spec: ClusterSpec;
  /** Records how each setting was originally given, for example by a flag or in a file. */
  readonly provenance?: Provenance | undefined;
  /** The path of the file that this record was read from, for use in messages. */
  readonly origin: string;
}

/**
 * The settings that the user requested: their own configuration file, or a built-in default with a given number of masters
 * (control-plane processes).
 */
export interface RequestedCluster {
  readonly requested: ClusterSpec;
  /** True if `requested` is from the user's own file (`--config`). Only such a file may weaken a security setting. */
  readonly isFromFile: boolean;
  /** The path of the user's file or of the built-in default, for use in messages. */
  readonly origin: string;
}

export interface PlanInput {
  /** The settings of the cluster that already exists in the target directory. If they are set, the restore is in place. */
  readonly directory?: RecordedSettings | undefined;
  /** True if the directory does not have the backup's CA, so that it may hold an unrelated cluster. */
  readonly mayBeOtherCluster?: boolean;
  /** The settings that were saved with the backup, if any. */
  readonly backup?: RecordedSettings | undefined;
  /** The cluster that the user requested, with `--config` or by choosing a number of masters. It is undefined without a request. */
  readonly cluster?: RequestedCluster | undefined;
  /**
   * True if only one member is restored. It will be started by `trimast master`, which takes its settings only from its
   * configuration file.
   */
  readonly isOneMember?: boolean;
  /** True if free ports are to be chosen automatically (`--ports auto`). */
  readonly wantsAuto?: boolean;
}

/** The restored cluster's `spec`, with `warnings` to print. `origin` is the path of the file that the spec is based on. */
export interface RestorePlan extends Resolution {
  readonly origin: string;
}

const DEFAULT_MASTER_COUNT = 3;
/** The `reason` code of a SettingsRefused error for conflicting settings, which the user can resolve with a configuration file. */
const CONFLICTING_SETTINGS = "file";

/** Returns the spec in the user's own configuration file, or undefined if the user gave no file. */
const specFromUserFile = (cluster: RequestedCluster | undefined): ClusterSpec | undefined =>
  cluster?.isFromFile ? cluster.requested : undefined;

/**
 * Determines the settings of the restored cluster. Has no side effects. Throws SettingsRefused if a security setting
 * would be lost.
 */
export function planRestore(input: PlanInput): RestorePlan {
  const { directory, backup, cluster } = input;
  // The result is compared with these settings: those of the existing cluster, or else those of the backup.
  const previous = directory === undefined ? backup : withSettingsRequiredByData(directory, input);
  const plan = resolveSettings(input, previous);
  if (previous === undefined) return { ...plan, warnings: [] };
  // This throws if a security setting is weakened, unless the user's file permits that. It returns the keys that the file weakens
  // without listing them in `spec.unset`, which is how a file declares that a setting is removed on purpose.
  const weakened = checkWeakenedSettings({
    previous: previous.spec,
    next: plan.spec,
    file: specFromUserFile(cluster),
  });
  // A setting that has changed back to its default was not carried over.
  const droppedKeys = changedKeys(previous.spec, plan.spec).flatMap(({ key, isDefault }) => (isDefault ? [key] : []));
  const settingsSource = directory === undefined ? "backup" : "directory";
  const gainsEncryption =
    directory !== undefined &&
    directory.spec.encryptionConfig !== previous.spec.encryptionConfig &&
    plan.spec.encryptionConfig !== undefined;
  const warnings = [
    ...(droppedKeys.length === 0
      ? []
      : [`settings of the ${settingsSource}'s cluster that are not carried over: ${droppedKeys.join(", ")}`]),
    ...weakened
      .filter((key) => !droppedKeys.includes(key))
      .map((key) => `the file changes ${key}: the cluster is less restricted than before`),
    ...(gainsEncryption ? [`the backup's data is encrypted, so the cluster gets an encryptionConfig: ${plan.spec.encryptionConfig}`] : []),
  ];
  return { ...plan, warnings: [...warnings, ...compareWithBackup(input, plan.spec)] };
}

/**
 * For an in-place restore, compares the new settings with the backup's, and returns warnings. Weaker settings are normally
 * allowed, because the operator may have relaxed them since the backup. If the directory may hold an unrelated cluster, this
 * throws unless the user's file chooses the weaker settings.
 */
function compareWithBackup({ directory, backup, cluster, mayBeOtherCluster }: PlanInput, next: ClusterSpec): readonly string[] {
  if (directory === undefined || backup === undefined) return [];
  const userSpec = specFromUserFile(cluster);
  const weakened = findWeakened({ previous: backup.spec, next, file: userSpec }).join(", ");
  if (weakened === "") return [];
  if (mayBeOtherCluster && userSpec === undefined)
    throw new SettingsRefused(
      CONFLICTING_SETTINGS,
      `the directory's cluster may be unrelated to the backup's, and its settings would weaken the backup's ${weakened}`,
      "restore into a new --data-dir, which gets the backup's settings; or choose the settings with --config FILE",
    );
  if (mayBeOtherCluster) checkWeakenedSettings({ previous: backup.spec, next, file: userSpec });
  return [`the backup's cluster was more restricted than this one, in ${weakened}`];
}

/**
 * Returns the directory's settings plus those that the backup's data depends on: its Secrets may be encrypted, and its Services
 * may have IPv6 addresses.
 */
function withSettingsRequiredByData(directory: RecordedSettings, { backup, cluster }: PlanInput): RecordedSettings {
  const directoryEncryption = directory.spec.encryptionConfig;
  const backupEncryption = backup?.spec.encryptionConfig;
  const isChosenByUser =
    cluster?.requested.encryptionConfig !== undefined || cluster?.requested.unset?.includes("encryptionConfig") === true;
  if (directoryEncryption !== undefined && backupEncryption !== undefined && directoryEncryption !== backupEncryption && !isChosenByUser)
    throw new SettingsRefused(
      CONFLICTING_SETTINGS,
      `the backup was encrypted with ${backupEncryption}, and the directory's cluster uses ${directoryEncryption}, which may lack its keys`,
      "add --config FILE, with an encryptionConfig that has the backup's keys",
    );
  const required = omitUndefined({
    encryptionConfig: directoryEncryption ?? backupEncryption,
    dualStack: backup?.spec.dualStack || undefined,
  });
  return { ...directory, spec: { ...directory.spec, ...required } };
}

/**
 * Computes the settings as the command that will start the cluster would: `trimast master` for a single member, and otherwise
 * `trimast up`. `resolveSpec` accepts earlier settings in two ways:
 * - `stored` treats the restore as a restart of that cluster, which keeps its masters, addresses and TLS settings.
 * - `inherited` only supplies values for the settings that the request does not specify.
 */
function resolveSettings(
  { directory, cluster, isOneMember, wantsAuto: wantsAutoPorts = false }: PlanInput,
  previous: RecordedSettings | undefined,
): RestorePlan {
  const builtInDefault: RequestedCluster = {
    requested: defaultClusterSpec(DEFAULT_MASTER_COUNT),
    isFromFile: false,
    origin: defaultConfigPath(DEFAULT_MASTER_COUNT),
  };
  const { requested: requestedSpec, isFromFile, origin } = cluster ?? builtInDefault;
  if (isOneMember) {
    // Without a request, a single member keeps the settings in its directory. It never uses the backup's.
    const stored = cluster === undefined ? directory : undefined;
    if (stored !== undefined)
      return { ...resolveSpec({ command: "master", requested: stored.spec, isFromFile: false, stored }), origin: stored.origin };
    // `trimast master` reads all its settings from a file, so even the built-in default is passed as a file. With `isFromFile: false`,
    // `resolveSpec` would use only its list of masters.
    return { ...resolveSpec({ command: "master", requested: requestedSpec, isFromFile: true }), origin };
  }
  // There are no earlier settings, so only the request or the built-in default applies.
  if (previous === undefined)
    return { ...resolveSpec({ command: "up", requested: requestedSpec, isFromFile, wantsAuto: wantsAutoPorts, inherited: {} }), origin };
  // The user requested nothing, so the earlier settings are kept.
  if (cluster === undefined)
    return {
      ...resolveSpec({ command: "up", requested: previous.spec, isFromFile: false, wantsAuto: wantsAutoPorts, stored: previous }),
      origin: previous.origin,
    };
  // There are both earlier settings and a request. The request may change the masters, their addresses and TLS, so the earlier
  // settings are passed as `inherited`.
  const targetSpec = isFromFile ? requestedSpec : withInheritedTls(previous.spec, requestedSpec);
  return {
    ...resolveSpec({
      command: "up",
      requested: targetSpec,
      isFromFile,
      wantsAuto: wantsAutoPorts,
      inherited: inheritedSettings(previous.spec),
    }),
    origin,
  };
}

/**
 * Returns the settings that carry over to a new set of masters, unless the user's file overrides them or lists them in
 * `spec.unset`. A `SettingsLayer` is a flat, partial set of settings.
 */
const inheritedSettings = (spec: ClusterSpec): SettingsLayer => ({
  // The roles select the components that the masters run.
  roles: deriveRoles(spec),
  // The number of simulated nodes defaults to 0. `componentSettings` overrides it if `spec` has a number.
  nodes: 0,
  ...componentSettings(spec),
  ...pickSecuritySettings(spec),
  ...omitUndefined({ dualStack: spec.dualStack }),
});

/**
 * Copies TLS settings with generated certificates to the default spec's masters. User-supplied certificates may not be
 * valid for other masters, so they are not copied, and the restore is then rejected for dropping TLS.
 */
function withInheritedTls(previous: ClusterSpec, defaultSpec: ClusterSpec): ClusterSpec {
  const tls = previous.masters[0]?.tls;
  if (tls === undefined || tls.client?.kind === "files" || tls.peer?.kind === "files") return defaultSpec;
  const withTlsScheme = (urls: readonly string[], side: "client" | "peer"): readonly string[] =>
    tls[side] === undefined ? urls : urls.map((url) => url.replace(/^http:/, "https:"));
  const masters = defaultSpec.masters.map((master) => ({
    ...master,
    tls,
    clientUrls: withTlsScheme(master.clientUrls, "client"),
    advertiseClientUrls: withTlsScheme(master.advertiseClientUrls, "client"),
    peerUrls: withTlsScheme(master.peerUrls, "peer"),
    advertisePeerUrls: withTlsScheme(master.advertisePeerUrls, "peer"),
  }));
  return { ...defaultSpec, masters };
}
