import { portsOfCluster } from "../../../cluster/processes/index.ts";
import type { AuditWebhookSettings, ClusterSpec, MasterSpec } from "../../../cluster/settings/index.ts";
import { Auditor, type AuditWebhook, parsePolicy, parseTracing } from "../../../control-plane/apiserver/index.ts";
import { readKubeconfig } from "../../../kube/client/index.ts";
import { findRelease } from "../../../kube/meta/release/index.ts";
import type { Host } from "../../../lib/host/index.ts";
import { readText } from "../../../lib/host/text/index.ts";
import type { ApiConfig } from "../api-assembly/index.ts";
import { readAdmissionConfig } from "./admission.ts";
import { readFiles } from "./api-files.ts";

// This module turns a cluster's settings into the API server's configuration, by reading the files that they refer to
// (authentication, authorization, encryption, audit, admission and tracing).

/**
 * The cluster's settings are passed as a whole, so that a new key in `cluster/settings/keys.ts` needs no plumbing.
 * `serving` adds the settings of this master's listeners, such as the allowed hosts and origins.
 */
export type ApiSettings = Partial<ClusterSpec> & Pick<MasterSpec, "serving">;
export type ApiHost = Pick<Host, "clock" | "log" | "random">;

/** Reads the configuration files that the settings refer to, and throws if one is invalid. */
export function readSettingFiles(settings: ApiSettings) {
  const { auditPolicy, auditWebhook, tracingConfig, tokenWebhook } = settings;
  const reloadableFiles = readFiles({
    authentication: settings.authenticationConfig,
    authorization: settings.authorizationConfig,
    encryption: settings.encryptionConfig,
  });
  const policy = auditPolicy === undefined ? undefined : parsePolicy(readText(auditPolicy), auditPolicy);
  return {
    files: reloadableFiles,
    tracing: tracingConfig === undefined ? undefined : parseTracing(readText(tracingConfig), tracingConfig),
    tokenReviewer: tokenWebhook === undefined ? undefined : readKubeconfig(tokenWebhook),
    admission: readAdmissionConfig(settings),
    audit: policy && { policy, webhook: auditWebhook && toAuditWebhook(auditWebhook) },
  };
}

export function buildApiConfig(settings: ApiSettings, host: ApiHost, auditLog: string | undefined) {
  const { audit, ...fromFiles } = readSettingFiles(settings);
  return {
    ...fromFiles,
    // `followsEncryption` reloads the encryption configuration when its file changes.
    followsEncryption: settings.encryptionReload ?? false,
    // `historyMs` is how long past revisions are kept before compaction.
    historyMs: settings.historyMs,
    eventTtlMs: settings.eventTtlMs,
    masterPorts: portsOfCluster({ masters: [], ...settings }),
    release: settings.kubernetes === undefined ? undefined : findRelease(settings.kubernetes),
    dualStack: settings.dualStack ?? false,
    audit: audit && new Auditor({ ...host, ...audit, file: auditLog }),
  } satisfies Partial<ApiConfig>;
}

const toAuditWebhook = (webhook: AuditWebhookSettings): AuditWebhook => ({
  // The kubeconfig gives the webhook's address and the credentials for it.
  at: readKubeconfig(webhook.config),
  mode: webhook.mode,
  backoffMs: webhook.initialBackoffMs,
  batches: {
    bufferSize: webhook.batchBufferSize,
    sizeMax: webhook.batchMaxSize,
    waitMs: webhook.batchMaxWaitMs,
    rate: webhook.batchThrottleEnable ? { perSecond: webhook.batchThrottleQps, burst: webhook.batchThrottleBurst } : undefined,
  },
});
