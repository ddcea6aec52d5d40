export { RbacAuthorizer } from "./authorizer.ts";
export { claimRights } from "./claim-rights.ts";
export { escalationCheck } from "./escalation.ts";
export { allowsPath, allowsResource, rulesIn } from "./rules.ts";
