import { defaultsOf, key, needed, type Part, type Settings } from "./key.ts";
import * as value from "./values.ts";

/** As kube-apiserver's flags --audit-webhook-*, with their defaults. */
export const AUDIT_WEBHOOK = {
  config: needed({
    type: value.file,
    about: "a kubeconfig, relative to this file, of the server that gets the events (--audit-webhook-config-file)",
    missing: "`auditWebhook` needs `config`, the kubeconfig of a server",
  }),
  mode: key({
    type: value.oneOf("batch", "blocking", "blocking-strict"),
    default: "batch",
    about: "batch: sent asynchronously; blocking: responses wait for the server; blocking-strict: requests that it cannot take are refused",
  }),
  initialBackoffMs: key({
    key: "initialBackoff",
    type: value.duration,
    default: "10s",
    about: "pause before events that failed are sent again; it grows, and after five attempts they are lost",
  }),
  batchBufferSize: key({ type: value.integer({ minimum: 1 }), default: 10_000, about: "events that may wait; those beyond are lost" }),
  batchMaxSize: key({ type: value.integer({ minimum: 1 }), default: 400, about: "events in one request" }),
  batchMaxWaitMs: key({ key: "batchMaxWait", type: value.duration, default: "30s", about: "after this time a smaller batch is sent too" }),
  batchThrottleEnable: key({ type: value.boolean, default: true, about: "limits how many batches are sent" }),
  batchThrottleQps: key({ type: value.positive, default: 10, about: "batches per second" }),
  batchThrottleBurst: key({ type: value.integer({ minimum: 1 }), default: 15, about: "burst of batches above that rate" }),
};
export type AuditWebhookSettings = Settings<typeof AUDIT_WEBHOOK>;

export const auditWebhookOf = ({ values }: Part<typeof AUDIT_WEBHOOK>): AuditWebhookSettings => ({
  ...defaultsOf(AUDIT_WEBHOOK),
  ...values,
});
