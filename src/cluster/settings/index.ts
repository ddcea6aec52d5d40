export { shellQuote } from "../../lib/base/words/index.js";
export { formatPeerAddresses, stripHttpScheme, throwIfPeerTlsAdded } from "./addresses.js";
export type { Fix } from "./advice.js";
export { advise, type ClusterKind, fixFor, type Problem, resolveFix } from "./advice.js";
export type { AuditWebhookSettings } from "./audit-webhook.js";
export { type BackupSettings, DEFAULT_BACKUPS } from "./backups.js";
export {
  isEverywhere,
  toApiBindUrl,
  toClientBindUrls,
  toOpenStoreUrl,
  toStoreBindUrl,
  withBindUrls,
  withHost,
  withoutBindHosts,
} from "./bind.js";
export { choosesCluster, TEMPORARY_CLUSTER_VARIABLE } from "./cluster-variables.js";
export { nameClusterInHint, rewriteOwnWords } from "./command-hints.js";
export { AUTO_COMPACTION } from "./compaction.js";
export {
  type ChildProcessComponent,
  COMPONENTS,
  type Component,
  LOOPS,
  type Loop,
  OWN_PROCESSES,
  processName,
  ROLES,
} from "./components.js";
export { parseDuration, parseGoDuration } from "./duration.js";
export { changedKeys, effectiveKeys, formatEffectiveValue } from "./effective.js";
export { ConfigError, SettingsRefused } from "./error.js";
export { flagName } from "./flag-forms.js";
export { type FlagKind, InvalidValue, type Keys, type Settings } from "./key.js";
export {
  CLUSTER_WIDE_SETTINGS,
  DEFAULT_STORE,
  listReferencedFiles,
  MASTERS_MAX,
  nameInFile,
  SERVING,
  STORE,
  type StoreSettings,
  TLS,
  TLS_CLIENT,
  TLS_PEER,
} from "./keys.js";
export { kubeconfigExportCommand } from "./kubeconfig-export.js";
export { buildProvenance, type Provenance, type SettingsLayer, storedSpecToLayer } from "./layers.js";
export { isLoopback } from "./loopback.js";
export {
  checkWeakenedSettings,
  findWeakened,
  mergeSecuritySettings,
  PROTECTIONS,
  pickSecuritySettings,
  type SettingsChange,
} from "./protections.js";
export { type Resolution, resolveSpec } from "./resolve.js";
export {
  CLUSTER_NAMES,
  defaultClusterSpec,
  defaultConfigPath,
  isMastersCount,
  type MastersCount,
  readClusterConfig,
  readSettingsFile,
  resolveConfigPath,
} from "./shipped.js";
export { longestShutdownDelayMs } from "./shutdown-delay.js";
export type { SpecSources } from "./sources.js";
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
} from "./spec.js";
export { forMaster } from "./tls.js";
export { tlsFiles } from "./tls-files.js";
export { listCertificateWarnings, throwIfTlsRestrictionsDiffer } from "./tls-restrictions.js";
export { oneOf, users } from "./values.js";
export type { Resolved } from "./variables.js";
export { readFlagOrEnv } from "./variables.js";
export { VERSION } from "./version.js";
