import { utf8 } from "../../../lib/base/index.ts";
import type { Permission } from "../api/index.ts";
import type { AuthState } from "./auth-state.ts";
import { GRANT_OVERHEAD_BYTES, GRANTS_BYTES_MAX, NAME_BYTES_MAX } from "./limits.ts";
import type { AuthCommand } from "./types.ts";

// Checks commands of the etcd auth API against the size limits for names and grants.

/** Returns the number of bytes that the command adds to the record of an existing user or role. */
export function grantedBytes(command: AuthCommand): number {
  if (command.kind === "userGrantRole") return roleBytes(command.role);
  return command.kind === "roleGrantPermission" && command.permission !== undefined ? permissionBytes(command.permission) : 0;
}

/**
 * Returns an error message if the command exceeds a limit. The check runs before proposing and not at apply time,
 * because members on older versions do not have it and would diverge. `pendingBytes` is the size of the grants that are
 * proposed but not yet applied.
 */
export function checkSizeLimits(state: AuthState, command: AuthCommand, pendingBytes: number): string | undefined {
  const wouldExceedLimit = (storedBytes: number): boolean => storedBytes + pendingBytes + grantedBytes(command) > GRANTS_BYTES_MAX;
  switch (command.kind) {
    case "userAdd":
      return checkNameLength("user", command.name);
    case "roleAdd":
      return checkNameLength("role", command.role);
    case "userGrantRole":
      if (!wouldExceedLimit(sum(state.user(command.user)?.roles, roleBytes))) return undefined;
      return `the role names of a user must not exceed ${GRANTS_BYTES_MAX} bytes in total: revoke some`;
    case "roleGrantPermission":
      if (!wouldExceedLimit(sum(state.permissions(command.role), permissionBytes))) return undefined;
      return `a role's permissions must not exceed ${GRANTS_BYTES_MAX} bytes in total: grant ranges, or use several roles`;
    default:
      return undefined;
  }
}

const checkNameLength = (kind: "user" | "role", name: string): string | undefined =>
  utf8(name).length > NAME_BYTES_MAX ? `the name of a ${kind} must not exceed ${NAME_BYTES_MAX} bytes` : undefined;
const roleBytes = (role: string): number => GRANT_OVERHEAD_BYTES + utf8(role).length;
const permissionBytes = ({ key, rangeEnd }: Permission): number => GRANT_OVERHEAD_BYTES + key.length + rangeEnd.length;
const sum = <T>(items: readonly T[] | undefined, bytesOf: (item: T) => number): number =>
  (items ?? []).reduce((total, item) => total + bytesOf(item), 0);
