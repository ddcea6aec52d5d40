import { LEASE_RENEW_MS, LEASE_SECONDS, PODS_MAX, STATUS_MS } from "./agent/limits.ts";
import { LOG_BYTES_MAX, LOG_FILES_MAX } from "./logs/index.ts";
import type { NodeContext } from "./pods/context.ts";

/** What is in force on a node, in the words of a KubeletConfiguration. */
export const configurationOf = ({ dns, hostIp, logs, hasLogQuery }: NodeContext, port: number): object => ({
  address: hostIp,
  port,
  maxPods: PODS_MAX,
  clusterDomain: dns.domain,
  clusterDNS: dns.servers,
  nodeLeaseDurationSeconds: LEASE_SECONDS,
  nodeStatusUpdateFrequency: `${LEASE_RENEW_MS / 1_000}s`,
  nodeStatusReportFrequency: `${STATUS_MS / 60_000}m0s`,
  podLogsDir: logs.podLogsDir,
  containerLogMaxSize: `${LOG_BYTES_MAX / 1_048_576}Mi`,
  containerLogMaxFiles: LOG_FILES_MAX,
  imagePullCredentialsVerificationPolicy: "NeverVerifyPreloadedImages",
  enableSystemLogHandler: true,
  enableSystemLogQuery: hasLogQuery,
  authentication: { anonymous: { enabled: false }, webhook: { enabled: true } },
  authorization: { mode: "Webhook" },
});
