export { type ClaimPlace, podOfExtended, withExtended } from "./extended.ts";
export { isNeverCounted, isTerminating, type Resource } from "./objects.ts";
export { scopesMatch } from "./scopes.ts";
export { concerns, hangsFromMs, usageOf } from "./usage.ts";
