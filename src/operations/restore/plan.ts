import {
  CLUSTER_WIDE_SETTINGS,
  type ClusterSpec,
  changedKeys,
  checkWeakenedSettings,
  componentSettings,
  DEFAULT_STORE,
  defaultClusterSpec,
  defaultConfigPath,
  deriveRoles,
  findWeakened,
  isMastersCount,
  nameInFile,
  type Provenance,
  pickSecuritySettings,
  type Resolution,
  resolveSpec,
  type SettingsLayer,
  SettingsRefused,
} from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";

// Determines the settings (the spec) of the cluster that `trimast snapshot restore` creates. There are up to three sources: the `backup`,
// an `existing` cluster in the target directory, and what the user has `requested`. They are combined in three steps:
//
// 1. Choose the `previous` settings, from which the restored cluster continues. These are the existing cluster's settings, plus any that
//    the backup's data requires. Without an existing cluster, they are the backup's settings.
// 2. Merge them with the user's request, which gives the `next` settings.
// 3. Compare `next` with `previous`, so that no security setting, such as encryption or TLS, is dropped by accident.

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
  readonly spec: ClusterSpec;
  /** True if the spec is from the user's own file (`--config`). Only such a file may weaken a security setting. */
  readonly isFromFile: boolean;
  /** The path of the user's file or of the built-in default, for use in messages. */
  readonly origin: string;
}

export interface PlanInput {
  /** The settings of the cluster that already exists in the target directory. If they are set, the restore is in place. */
  readonly existing?: RecordedSettings | undefined;
  /** True if the directory does not have the backup's CA, so that it may hold an unrelated cluster. */
  readonly mayBeOtherCluster?: boolean;
  /** The settings that were saved with the backup, if any. */
  readonly backup?: RecordedSettings | undefined;
  /** The cluster that the user requested, with `--config` or by choosing a number of masters. It is undefined without a request. */
  readonly requested?: RequestedCluster | undefined;
  /**
   * True if only one member is restored. It will be started by `trimast master`, which takes its settings only from its
   * configuration file.
   */
  readonly isOneMember?: boolean;
  /** True if free ports are to be chosen automatically (`--ports auto`). */
  readonly wantsAutoPorts?: boolean;
}

/** The restored cluster's `spec`, with `warnings` to print. `origin` is the path of the file that the spec is based on. */
export interface RestorePlan extends Resolution {
  readonly origin: string;
}

const DEFAULT_MASTER_COUNT = 3;
/** The `reason` of a SettingsRefused error that the user can resolve with a configuration file. */
const NEEDS_CONFIG_FILE = "file";

/** Returns the spec in the user's own configuration file, or undefined if the user gave no file. */
const specFromUserFile = (requested: RequestedCluster | undefined): ClusterSpec | undefined =>
  requested?.isFromFile ? requested.spec : undefined;

/**
 * Determines the settings of the restored cluster. Has no side effects. Throws SettingsRefused if a security setting
 * would be lost.
 */
export function planRestore(input: PlanInput): RestorePlan {
  const { existing, backup, requested } = input;
  const previous = existing === undefined ? backup : withSettingsRequiredByData(existing, input);
  const plan = input.isOneMember ? resolveMemberSettings(input) : resolveClusterSettings(input, previous);
  if (previous === undefined) return { ...plan, warnings: [] };

  // This throws if a security setting is weakened without the user's consent, and returns the weakened keys that only need a warning.
  const weakenedKeys = checkWeakenedSettings({ previous: previous.spec, next: plan.spec, file: specFromUserFile(requested) });
  const warnings = [...describeChanges(input, previous.spec, plan.spec, weakenedKeys), ...compareWithBackup(input, plan.spec)];
  return { ...plan, warnings };
}

/** Returns warnings about the settings that the restore drops, weakens or adds. */
function describeChanges(
  { existing }: PlanInput,
  previous: ClusterSpec,
  next: ClusterSpec,
  weakenedKeys: readonly string[],
): readonly string[] {
  const warnings: string[] = [];

  // A setting that has changed back to its default was not carried over.
  const droppedKeys = changedKeys(previous, next).flatMap(({ key, isDefault }) => (isDefault ? [key] : []));
  const { apiBindHost, storeBindHost } = previous;
  if (apiBindHost !== next.apiBindHost) droppedKeys.push(`--listen ${apiBindHost}`);
  if (storeBindHost !== next.storeBindHost) droppedKeys.push(`--open-store ${storeBindHost}`);
  const source = existing === undefined ? "backup" : "directory";
  if (droppedKeys.length > 0) warnings.push(`settings of the ${source}'s cluster that are not carried over: ${droppedKeys.join(", ")}`);

  for (const key of weakenedKeys)
    if (!droppedKeys.includes(key)) warnings.push(`the file changes ${key}: the cluster is less restricted than before`);

  // In an in-place restore, `previous` consists of the existing settings plus additions from the backup.
  const isEncryptionAddedByBackup = existing !== undefined && existing.spec.encryptionConfig !== previous.encryptionConfig;
  if (isEncryptionAddedByBackup && next.encryptionConfig !== undefined)
    warnings.push(`the backup's data is encrypted, so the cluster gets an encryptionConfig: ${next.encryptionConfig}`);
  return warnings;
}

/**
 * An in-place restore keeps the existing cluster's settings, which may protect the backup's data less than the backup's own settings did.
 * In that case, this returns a warning or throws SettingsRefused.
 */
function compareWithBackup({ existing, backup, requested, mayBeOtherCluster }: PlanInput, next: ClusterSpec): readonly string[] {
  if (existing === undefined || backup === undefined) return [];
  const userSpec = specFromUserFile(requested);
  const change = { previous: backup.spec, next, file: userSpec };
  const weakenedKeys = findWeakened(change).join(", ");
  if (weakenedKeys === "") return [];

  // If it is the same cluster, a warning is enough, because the operator may have relaxed the settings since the backup.
  const warning = `the backup's cluster was more restricted than this one, in ${weakenedKeys}`;
  if (!mayBeOtherCluster) return [warning];

  // Otherwise the user must choose the weaker settings in a configuration file.
  if (userSpec === undefined)
    throw new SettingsRefused(
      NEEDS_CONFIG_FILE,
      `the directory's cluster may be unrelated to the backup's, and its settings would weaken the backup's ${weakenedKeys}`,
      "restore into a new --data-dir, which gets the backup's settings; or choose the settings with --config FILE",
    );
  // Even with a file, this throws if encryption or TLS is dropped, unless the file confirms the removal by listing it in `spec.unset`.
  checkWeakenedSettings(change);
  return [warning];
}

/**
 * Returns the existing settings plus those that the backup's data depends on: its Secrets may be encrypted, and its Services
 * may have IPv6 addresses.
 */
function withSettingsRequiredByData(existing: RecordedSettings, { backup, requested }: PlanInput): RecordedSettings {
  const existingEncryption = existing.spec.encryptionConfig;
  const backupEncryption = backup?.spec.encryptionConfig;
  const isConflict = existingEncryption !== undefined && backupEncryption !== undefined && existingEncryption !== backupEncryption;
  const isChosenByUser = requested?.spec.encryptionConfig !== undefined || requested?.spec.unset?.includes("encryptionConfig");
  if (isConflict && !isChosenByUser)
    throw new SettingsRefused(
      NEEDS_CONFIG_FILE,
      `the backup was encrypted with ${backupEncryption}, and the directory's cluster uses ${existingEncryption}, which may lack its keys`,
      "add --config FILE, with an encryptionConfig that has the backup's keys",
    );
  const required = omitUndefined({
    encryptionConfig: existingEncryption ?? backupEncryption,
    dualStack: backup?.spec.dualStack || undefined,
  });
  return { ...existing, spec: { ...existing.spec, ...required } };
}

const defaultRequest = (masterCount: Parameters<typeof defaultClusterSpec>[0] = DEFAULT_MASTER_COUNT): RequestedCluster => ({
  spec: defaultClusterSpec(masterCount),
  isFromFile: false,
  origin: defaultConfigPath(masterCount),
});

/**
 * A copy takes only the settings that its data needs. Others could make it act for the saved cluster: it would send events to its audit
 * webhook, write into its backup folder, or run its pods.
 */
const COPIED_SETTINGS: readonly string[] = [
  "nodes",
  "nodeGroups",
  "schedulerConfig",
  "dualStack",
  "encryptionConfig",
  "seccompDefault",
] satisfies readonly (keyof ClusterSpec)[];

/** Determines the settings of a copy, which is an independent cluster with the backup's data. It has no side effects. */
export function planCopy({ backup, requested }: Pick<PlanInput, "backup" | "requested">): RestorePlan {
  const savedCount = backup?.spec.masters.length ?? DEFAULT_MASTER_COUNT;
  const { spec, isFromFile, origin } = requested ?? defaultRequest(isMastersCount(savedCount) ? savedCount : DEFAULT_MASTER_COUNT);
  const saved = Object.entries(backup?.spec ?? {});
  const copied = Object.fromEntries(saved.filter(([key]) => COPIED_SETTINGS.includes(key)));
  // Each kind of cluster has its own default for early suspicion, and the copy may be of another kind than its original.
  const { earlySuspicion: _earlySuspicion, ...store }: ClusterSpec["store"] = backup?.spec.store ?? DEFAULT_STORE;
  const inherited: SettingsLayer = backup === undefined ? {} : { roles: deriveRoles(backup.spec), nodes: 0, ...copied, store };
  const plan = resolveSpec({ command: "up", wantsAutoPorts: true, requested: spec, isFromFile, inherited });
  const dropped = saved.flatMap(([key]) => (key in CLUSTER_WIDE_SETTINGS && !(key in plan.spec) ? [nameInFile(key)] : []));
  if (backup?.spec.masters[0]?.tls !== undefined && plan.spec.masters[0]?.tls === undefined) dropped.push("tls");
  const warnings = dropped.length === 0 ? [] : [`settings of the backup's cluster that are not carried over: ${dropped.join(", ")}`];
  return { ...plan, origin, warnings };
}

/** Resolves the settings of a single member as `trimast master` will when it starts that member. The backup's settings play no part. */
function resolveMemberSettings({ existing, requested }: PlanInput): RestorePlan {
  // Without a request, the restore is like a restart, which keeps the settings that are stored in the directory.
  if (requested === undefined && existing !== undefined) {
    const asRestart = { requested: existing.spec, isFromFile: false, stored: existing };
    return { ...resolveSpec({ command: "master", ...asRestart }), origin: existing.origin };
  }

  // `trimast master` treats even the built-in default as a configuration file, and applies every setting in it.
  const { spec, origin } = requested ?? defaultRequest();
  const asConfigFile = { requested: spec, isFromFile: true };
  return { ...resolveSpec({ command: "master", ...asConfigFile }), origin };
}

/** Resolves the settings of a whole cluster as `trimast up` will when it starts that cluster. */
function resolveClusterSettings({ requested, wantsAutoPorts = false }: PlanInput, previous: RecordedSettings | undefined): RestorePlan {
  const upOptions = { command: "up", wantsAutoPorts } as const;
  // `trimast up` applies every setting of a user's file. From a built-in default, it takes only the cluster's name and masters.
  const { spec, isFromFile, origin } = requested ?? defaultRequest();

  if (previous === undefined) {
    // A new cluster gets a default seccomp profile, which could break the restored pods. Passing inherited settings, even empty ones,
    // tells `resolveSpec` that this cluster is not new.
    return { ...resolveSpec({ ...upOptions, requested: spec, isFromFile, inherited: {} }), origin };
  }

  // Without a request, the restore is like a restart of the previous cluster, which keeps its masters, addresses and TLS settings.
  if (requested === undefined) {
    const asRestart = { requested: previous.spec, isFromFile: false, stored: previous };
    return { ...resolveSpec({ ...upOptions, ...asRestart }), origin: previous.origin };
  }

  // The user has requested a new set of masters. They inherit previous settings only where the request leaves a setting out.
  const requestedSpec = isFromFile ? spec : withInheritedTls(previous.spec, spec);
  return { ...resolveSpec({ ...upOptions, requested: requestedSpec, isFromFile, inherited: inheritedSettings(previous.spec) }), origin };
}

/** Returns the settings that carry over to a new set of masters, unless the user's file overrides or unsets them. */
const inheritedSettings = (spec: ClusterSpec): SettingsLayer => ({
  // The roles select the components that the masters run.
  roles: deriveRoles(spec),
  // A restore adds no simulated nodes. If the previous cluster had some, `componentSettings` supplies their number.
  nodes: 0,
  ...componentSettings(spec),
  ...pickSecuritySettings(spec),
  ...omitUndefined({ dualStack: spec.dualStack }),
});

/**
 * Copies the previous TLS settings to the default spec's masters, if Trimast generates the certificates. User-supplied certificate
 * files may not be valid for other masters, so they are not copied. `planRestore` then rejects the restore for dropping TLS.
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
