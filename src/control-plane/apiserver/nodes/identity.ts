import type { User } from "../resources/index.ts";

const NODES_GROUP = "system:nodes";
const USER_PREFIX = "system:node:";

/** The node as which a kubelet asks: "" when its name is missing, undefined for every other user. */
export const nodeOf = ({ name, groups }: User): string | undefined =>
  name.startsWith(USER_PREFIX) && groups.includes(NODES_GROUP) ? name.slice(USER_PREFIX.length) : undefined;

/** The name in a kubelet's certificates. */
export const userNameOf = (node: string): string => `${USER_PREFIX}${node}`;
