export { shellQuote } from "../../lib/base/words/index.ts";
export { formatPeerAddresses, stripHttpScheme, throwIfPeerTlsAdded } from "./addresses.ts";
export type { Fix } from "./advice.ts";
export { advise, type ClusterKind, fixFor, type Problem, resolveFix } from "./advice.ts";
export type { AuditWebhookSettings } from "./audit-webhook.ts";
export { type BackupSettings, DEFAULT_BACKUPS } from "./backups.ts";
export {
  isEverywhere,
  toApiBindUrl,
  toClientBindUrls,
  toOpenStoreUrl,
  toStoreBindUrl,
  withBindUrls,
  withHost,
  withoutBindHosts,
} from "./bind.ts";
export { choosesCluster, TEMPORARY_CLUSTER_VARIABLE } from "./cluster-variables.ts";
export { nameClusterInHint, rewriteOwnWords } from "./command-hints.ts";
export { AUTO_COMPACTION } from "./compaction.ts";
export {
  type ChildProcessComponent,
  COMPONENTS,
  type Component,
  LOOPS,
  type Loop,
  OWN_PROCESSES,
  processName,
  ROLES,
} from "./components.ts";
export { parseDuration, parseGoDuration } from "./duration.ts";
export { changedKeys, effectiveKeys, formatEffectiveValue } from "./effective.ts";
export { ConfigError, SettingsRefused } from "./error.ts";
export { flagName } from "./flag-forms.ts";
export { type FlagKind, InvalidValue, type Keys, type Settings } from "./key.ts";
export {
  CLUSTER_WIDE_SETTINGS,
  listReferencedFiles,
  MASTERS_MAX,
  nameInFile,
  SERVING,
  TLS,
  TLS_CLIENT,
  TLS_PEER,
} from "./keys.ts";
export { kubeconfigExportCommand } from "./kubeconfig-export.ts";
export { buildProvenance, type Provenance, type SettingsLayer, storedSpecToLayer } from "./layers.ts";
export { isLoopback } from "./loopback.ts";
export type { NodeGroupSettings } from "./node-groups.ts";
export {
  checkWeakenedSettings,
  findWeakened,
  mergeSecuritySettings,
  PROTECTIONS,
  pickSecuritySettings,
  type SettingsChange,
} from "./protections.ts";
export { type Resolution, resolveSpec } from "./resolve.ts";
export {
  CLUSTER_NAMES,
  defaultClusterSpec,
  defaultConfigPath,
  isMastersCount,
  type MastersCount,
  readClusterConfig,
  readSettingsFile,
  resolveConfigPath,
} from "./shipped.ts";
export { longestShutdownDelayMs } from "./shutdown-delay.ts";
export type { SpecSources } from "./sources.ts";
export {
  type ClusterSpec,
  componentSettings,
  deriveRoles,
  GRPC_ADAPTERS,
  type GrpcAdapter,
  isOpenToAll,
  type MasterArguments,
  type MasterSpec,
  type ServiceCommand,
  type ServingSettings,
} from "./spec.ts";
export { DEFAULT_STORE, STORE, type StoreSettings, usesEarlySuspicion } from "./store-keys.ts";
export { forMaster } from "./tls.ts";
export { tlsFiles } from "./tls-files.ts";
export { listCertificateWarnings, throwIfTlsRestrictionsDiffer } from "./tls-restrictions.ts";
export { oneOf, parsePairs, users } from "./values.ts";
export type { Resolved } from "./variables.ts";
export { readFlagOrEnv } from "./variables.ts";
export { VERSION } from "./version.ts";
