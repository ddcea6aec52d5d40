import type { RulesTable } from "../types.ts";
import { RESOURCE_CLAIM, RESOURCE_CLAIM_TEMPLATE } from "./claim.ts";
import { DEVICE_CLASS } from "./device-class.ts";
import { RESOURCE_SLICE } from "./resource-slice.ts";

export const RESOURCE = {
  deviceClasses: DEVICE_CLASS,
  resourceClaims: RESOURCE_CLAIM,
  resourceClaimTemplates: RESOURCE_CLAIM_TEMPLATE,
  resourceSlices: RESOURCE_SLICE,
} satisfies RulesTable;
