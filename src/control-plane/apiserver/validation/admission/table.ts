import type { RulesTable } from "../types.ts";
import { MUTATING_BINDING, MUTATING_POLICY } from "./mutating-policy.ts";
import { withReservations } from "./reserved.ts";
import { VALIDATING_BINDING, VALIDATING_POLICY } from "./validating-policy.ts";
import { MUTATING_WEBHOOKS, VALIDATING_WEBHOOKS } from "./webhooks.ts";

export const ADMISSION = {
  mutatingAdmissionPolicies: withReservations(MUTATING_POLICY),
  mutatingAdmissionPolicyBindings: withReservations(MUTATING_BINDING),
  mutatingWebhookConfigurations: withReservations(MUTATING_WEBHOOKS),
  validatingAdmissionPolicies: withReservations(VALIDATING_POLICY),
  validatingAdmissionPolicyBindings: withReservations(VALIDATING_BINDING),
  validatingWebhookConfigurations: withReservations(VALIDATING_WEBHOOKS),
} satisfies RulesTable;
