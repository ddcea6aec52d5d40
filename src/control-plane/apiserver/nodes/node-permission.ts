import type { Soon } from "../../../lib/host/index.ts";
import type { Attributes } from "../chain/index.ts";
import type { ObjectReader } from "../resources/index.ts";

/** With such a permission a node may request, for a service account, an audience or a signer that the pod does not name. */
export type NodePermission = Pick<Attributes, "user" | "verb" | "group" | "resource" | "namespace" | "name" | "work">;

export interface RestrictionParts {
  readonly reader: ObjectReader;
  readonly isAuthorized: (permission: NodePermission) => Soon<boolean>;
}
