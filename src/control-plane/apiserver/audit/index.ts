export { Auditor, type AuditParts, type AuditWebhook } from "./auditor.ts";
export { AuditPolicyError, type Policy, parsePolicy } from "./policy.ts";
export { Trail } from "./trail.ts";
