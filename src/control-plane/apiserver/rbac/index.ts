export { RbacAuthorizer } from "./authorizer.js";
export { claimRights } from "./claim-rights.js";
export { escalationCheck } from "./escalation.js";
export { allowsPath, allowsResource, rulesIn } from "./rules.js";
