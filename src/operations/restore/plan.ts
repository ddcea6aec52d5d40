import {
  assertNotWeakened,
  type ClusterSpec,
  changedKeys,
  componentSettings,
  defaultClusterSpec,
  defaultConfigPath,
  deriveRoles,
  findWeakened,
  type Layer,
  type Provenance,
  pickSecuritySettings,
  type Resolution,
  resolveSpec,
  SettingsRefused,
} from "../../cluster/settings/index.js";
import { omitUndefined } from "../../lib/base/index.js";

// `trimast snapshot restore` has up to three sources of settings: the backup, an existing cluster in the target
// directory, and the user's options. This module merges them, and rejects a result that would accidentally drop a
// security setting such as encryption or TLS.

/** The settings stored in a data directory or a backup. */
export interface RecordedSettings {
  readonly spec: ClusterSpec;
  /** Records where the settings came from. */
  readonly provenance?: Provenance | undefined;
  /** The path of the file that they come from, for use in messages. */
  readonly origin: string;
}

/** The cluster that the user requested: their own configuration file, or a built-in default with a given number of masters. */
export interface RequestedCluster {
  readonly requested: ClusterSpec;
  readonly isFromFile: boolean;
  readonly origin: string;
}

export interface PlanInput {
  /** The existing cluster in the target directory. If it is set, the restore is in place. */
  readonly directory?: RecordedSettings | undefined;
  /** True if the directory does not have the backup's CA, so that it may hold an unrelated cluster. */
  readonly mayBeOtherCluster?: boolean;
  readonly backup?: RecordedSettings | undefined;
  readonly cluster?: RequestedCluster | undefined;
  /**
   * True if only one member is restored. It will be started by `trimast master`, which takes its settings only from its
   * configuration file.
   */
  readonly isOneMember?: boolean;
  /** True if free ports are to be chosen automatically (`--ports auto`). */
  readonly wantsAuto?: boolean;
}

export interface RestorePlan extends Resolution {
  readonly origin: string;
}

const DEFAULT_MASTER_COUNT = 3;

/**
 * Determines the settings of the restored cluster. Has no side effects. Throws SettingsRefused if a security setting
 * would be lost.
 */
export function planRestore(input: PlanInput): RestorePlan {
  const { directory, backup, cluster } = input;
  const previous = directory === undefined ? backup : withSettingsRequiredByData(directory, input);
  const plan = resolveSettings(input, previous);
  if (previous === undefined) return { ...plan, warnings: [] };
  const weakened = assertNotWeakened({
    previous: previous.spec,
    next: plan.spec,
    file: cluster?.isFromFile ? cluster.requested : undefined,
  });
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
 * For an in-place restore, compares the new settings with the backup's. Weaker settings are only a warning, because the
 * operator may have relaxed them since the backup. If the directory may hold an unrelated cluster, they must be chosen
 * explicitly.
 */
function compareWithBackup({ directory, backup, cluster, mayBeOtherCluster }: PlanInput, next: ClusterSpec): readonly string[] {
  if (directory === undefined || backup === undefined) return [];
  const file = cluster?.isFromFile ? cluster.requested : undefined;
  const weakened = findWeakened({ previous: backup.spec, next, file }).join(", ");
  if (weakened === "") return [];
  if (mayBeOtherCluster && file === undefined)
    throw new SettingsRefused(
      "file",
      `the directory's cluster may be unrelated to the backup's, and its settings would weaken the backup's ${weakened}`,
      "restore into a new --data-dir, which gets the backup's settings; or choose the settings with --config FILE",
    );
  if (mayBeOtherCluster) assertNotWeakened({ previous: backup.spec, next, file });
  return [`the backup's cluster was more restricted than this one, in ${weakened}`];
}

/**
 * Adds the settings that the backup's data depends on: its Secrets may be encrypted, and its Services may have IPv6
 * addresses.
 */
function withSettingsRequiredByData(directory: RecordedSettings, { backup, cluster }: PlanInput): RecordedSettings {
  const directoryEncryption = directory.spec.encryptionConfig;
  const backupEncryption = backup?.spec.encryptionConfig;
  const isChosenByUser =
    cluster?.requested.encryptionConfig !== undefined || cluster?.requested.unset?.includes("encryptionConfig") === true;
  if (directoryEncryption !== undefined && backupEncryption !== undefined && directoryEncryption !== backupEncryption && !isChosenByUser)
    throw new SettingsRefused(
      "file",
      `the backup was encrypted with ${backupEncryption}, and the directory's cluster uses ${directoryEncryption}, which may lack its keys`,
      "add --config FILE, with an encryptionConfig that has the backup's keys",
    );
  const required = omitUndefined({
    encryptionConfig: directoryEncryption ?? backupEncryption,
    dualStack: backup?.spec.dualStack || undefined,
  });
  return { ...directory, spec: { ...directory.spec, ...required } };
}

function resolveSettings(
  { directory, cluster, isOneMember, wantsAuto: autoPorts = false }: PlanInput,
  previous: RecordedSettings | undefined,
): RestorePlan {
  const builtInDefault: RequestedCluster = {
    requested: defaultClusterSpec(DEFAULT_MASTER_COUNT),
    isFromFile: false,
    origin: defaultConfigPath(DEFAULT_MASTER_COUNT),
  };
  const { requested: requestedSpec, isFromFile, origin } = cluster ?? builtInDefault;
  if (isOneMember) {
    const stored = cluster === undefined ? directory : undefined;
    if (stored !== undefined)
      return { ...resolveSpec({ command: "master", requested: stored.spec, isFromFile: false, stored }), origin: stored.origin };
    return { ...resolveSpec({ command: "master", requested: requestedSpec, isFromFile: true }), origin };
  }
  if (previous === undefined)
    return { ...resolveSpec({ command: "up", requested: requestedSpec, isFromFile, wantsAuto: autoPorts, inherited: {} }), origin };
  if (cluster === undefined)
    return {
      ...resolveSpec({ command: "up", requested: previous.spec, isFromFile: false, wantsAuto: autoPorts, stored: previous }),
      origin: previous.origin,
    };
  // Passing `stored` would hold the cluster to its previous masters, addresses and TLS, which a restore may change.
  const targetSpec = isFromFile ? requestedSpec : withInheritedTls(previous.spec, requestedSpec);
  return {
    ...resolveSpec({ command: "up", requested: targetSpec, isFromFile, wantsAuto: autoPorts, inherited: inheritedSettings(previous.spec) }),
    origin,
  };
}

/**
 * Returns the settings that carry over to a new set of masters, unless the user's file overrides them or lists them in
 * `unset`.
 */
const inheritedSettings = (spec: ClusterSpec): Layer => ({
  roles: deriveRoles(spec),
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
