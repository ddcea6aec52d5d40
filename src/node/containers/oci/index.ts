export { CAPABILITIES, capabilityNames } from "./capabilities.ts";
export { type ContainerParts, NoCommandError, toExecProcess, toOciConfig } from "./oci-config.ts";
export { toOciResources } from "./resources.ts";
export type { OciConfig, OciDevice, OciHook, OciMount, OciProcess, OciUser } from "./types.ts";
export { resolveUser, UnknownUserError, type UserFiles } from "./user.ts";
export { mappingsOf, type OciUsers, userNamespace } from "./users.ts";
