import type { IdRange, Namespaces } from "../../cri/api/index.ts";
import type { OciIdMapping, OciLinux, OciNamespace } from "./types.ts";

/** A user namespace, and which ids of the machine its own stand for. */
export interface OciUsers extends NonNullable<Namespaces["users"]> {
  /** Its file. */
  readonly namespace: string;
}
const toMapping = ({ containerId, hostId, length }: IdRange): OciIdMapping => ({ containerID: containerId, hostID: hostId, size: length });

/** The kernel knows them already; the runtime program needs them to give files to the right owners. */
export const mappingsOf = (users: OciUsers | undefined): Pick<OciLinux, "uidMappings" | "gidMappings"> =>
  users === undefined ? {} : { uidMappings: users.uids.map(toMapping), gidMappings: users.gids.map(toMapping) };
export const userNamespace = (users: OciUsers | undefined): readonly OciNamespace[] =>
  users === undefined ? [] : [{ type: "user", path: users.namespace }];
