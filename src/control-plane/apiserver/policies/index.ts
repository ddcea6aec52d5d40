import type { AdmissionPlugin } from "../admission/index.ts";
import type { PolicyParts } from "./hooks.ts";
import { mutatingAdmissionPolicy } from "./mutating.ts";
import { validatingAdmissionPolicy } from "./validating.ts";

export { type Condition, compileConditions } from "./compiled.ts";
export { conditionsMet } from "./conditions.ts";
export { Decisions } from "./decisions.ts";
export { isReview, type PolicyParts, type StaticObjects } from "./hooks.ts";
export { type MatchParts, namespaceMatches, objectMatches, ruleFor, type Seen } from "./matching.ts";
export { GROUP, nameOf, objectAt, objectsAt, textAt } from "./read.ts";
export { Rounds } from "./rounds.ts";
export { inVersion, matchParts, putBack, requestVariable, schemaOf, subjectOf } from "./subject.ts";

/** Mutating policies come before mutating webhooks, validating ones before validating webhooks. */
export const policyPlugins = (parts: PolicyParts): { readonly mutating: AdmissionPlugin; readonly validating: AdmissionPlugin } => ({
  mutating: mutatingAdmissionPolicy(parts),
  validating: validatingAdmissionPolicy(parts),
});
