import { CriError } from "../cri/api/index.ts";
import type { HighestIds } from "../images/index.ts";
import type { OciUser } from "./oci/index.ts";

/** A command that gives more ids to the user that runs it (not to root), for the users of images. */
export const MORE_USERS = "usermod --add-subuids 100000-165535 --add-subgids 100000-165535 $(id -un)";
const THEN = "then stop the node and start it anew: trimast down, trimast up";

/** A container's user, if this node has its ids: for others, the runtime program only says "invalid argument". */
export function availableUser(user: OciUser, highest: HighestIds): OciUser {
  const { uid, gid, additionalGids } = user;
  if (highest.uid === 0) {
    // In a user namespace with one user, the kernel refuses to set groups.
    if (uid === 0 && gid === 0) return { ...user, additionalGids: additionalGids.filter((id) => id !== 0) };
    const fix = `install uidmap, then sudo ${MORE_USERS}, ${THEN}`;
    throw new CriError("invalid", `user ${uid}:${gid} is not available to this node since its start: ${fix}`);
  }
  const group = [gid, ...additionalGids].find((id) => id > highest.gid);
  const missing = uid > highest.uid ? `user ${uid}` : group === undefined ? undefined : `group ${group}`;
  if (missing === undefined) return user;
  const last = uid > highest.uid ? highest.uid : highest.gid;
  const fix = `name a lower one in the pod's securityContext, or lengthen your ranges in /etc/subuid and /etc/subgid, ${THEN}`;
  throw new CriError("invalid", `${missing} is not available to this node, whose last one is ${last}: ${fix}`);
}
