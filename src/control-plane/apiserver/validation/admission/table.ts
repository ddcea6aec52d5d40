import type { RulesTable } from "../types.ts";
import { MUTATING_BINDING, MUTATING_POLICY } from "./mutating-policy.ts";
import { VALIDATING_BINDING, VALIDATING_POLICY } from "./validating-policy.ts";
import { MUTATING_WEBHOOKS, VALIDATING_WEBHOOKS } from "./webhooks.ts";

export const ADMISSION = {
  mutatingAdmissionPolicies: MUTATING_POLICY,
  mutatingAdmissionPolicyBindings: MUTATING_BINDING,
  mutatingWebhookConfigurations: MUTATING_WEBHOOKS,
  validatingAdmissionPolicies: VALIDATING_POLICY,
  validatingAdmissionPolicyBindings: VALIDATING_BINDING,
  validatingWebhookConfigurations: VALIDATING_WEBHOOKS,
} satisfies RulesTable;
