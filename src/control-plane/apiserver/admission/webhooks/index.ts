import type { Family } from "../../../../lib/base/index.ts";
import type { AdmissionPlugin } from "../types.ts";
import type { WebhookPluginParts } from "./dispatch.ts";
import { WebhookMetrics } from "./metrics.ts";
import { mutatingWebhooks } from "./mutating.ts";
import { validatingWebhooks } from "./validating.ts";

export type { WebhookPluginParts } from "./dispatch.ts";

/** Mutating webhooks come after mutating policies, validating ones after validating policies. */
export function webhookPlugins(parts: WebhookPluginParts): {
  readonly mutating: AdmissionPlugin;
  readonly validating: AdmissionPlugin;
  readonly families: () => readonly Family[];
} {
  const metrics = new WebhookMetrics();
  const x = { ...parts, metrics };
  return { mutating: mutatingWebhooks(x), validating: validatingWebhooks(x), families: () => metrics.families() };
}
