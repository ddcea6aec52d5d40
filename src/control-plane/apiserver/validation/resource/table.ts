import type { RulesTable } from "../types.ts";
import { RESOURCE_CLAIM, RESOURCE_CLAIM_TEMPLATE } from "./claim.ts";
import { DEVICE_CLASS } from "./device-class.ts";
import { RESOURCE_SLICE } from "./resource-slice.ts";
import { DEVICE_TAINT_RULE } from "./taint-rule.ts";

export const RESOURCE = {
  deviceClasses: DEVICE_CLASS,
  deviceTaintRules: DEVICE_TAINT_RULE,
  resourceClaims: RESOURCE_CLAIM,
  resourceClaimTemplates: RESOURCE_CLAIM_TEMPLATE,
  resourceSlices: RESOURCE_SLICE,
} satisfies RulesTable;
