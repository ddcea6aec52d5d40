import type { ApiObject } from "../../../kube/client/index.ts";
import type { OwnerReference } from "../../../kube/meta/index.ts";
import { FOREGROUND, ORPHAN } from "./graph.ts";

type Reference = Readonly<OwnerReference>;
/** The state of an owner according to the server. */
export type OwnerState = "solid" | "dangling" | "waiting";
interface Observed {
  /** As the server has it now. */
  readonly object: ApiObject;
  readonly owners: readonly { readonly reference: Reference; readonly state: OwnerState }[];
  readonly hasDependents: boolean;
  /** A dependent waits for its own dependents: without this check a cycle would wait for itself. */
  readonly dependentWaits: boolean;
}
type Action =
  | { readonly kind: "none" }
  /** The object still has a live owner: only the references to deleted owners, and to those being deleted, are removed. */
  | { readonly kind: "setOwners"; readonly owners: readonly Reference[] }
  | {
      readonly kind: "delete";
      readonly policy: "Foreground" | "Background" | "Orphan";
      readonly unblock: readonly Reference[] | undefined;
    };

/** What becomes of an object by what became of its owners. */
export function plan({ object, owners, hasDependents, dependentWaits }: Observed): Action {
  if (owners.length === 0) return { kind: "none" };
  const solid = owners.filter((o) => o.state === "solid").map((o) => o.reference);
  if (solid.length > 0) return solid.length === owners.length ? { kind: "none" } : { kind: "setOwners", owners: solid };
  if (owners.some((o) => o.state === "waiting") && hasDependents)
    return { kind: "delete", policy: "Foreground", unblock: dependentWaits ? unblocked(owners.map((o) => o.reference)) : undefined };
  return { kind: "delete", policy: policyOf(object), unblock: undefined };
}
function unblocked(owners: readonly Reference[]): readonly Reference[] | undefined {
  if (!owners.some((o) => o.blockOwnerDeletion)) return undefined;
  return owners.map((o) => ({ ...o, blockOwnerDeletion: false }));
}
/** The propagation policy of its deletion request. */
function policyOf(object: ApiObject): "Foreground" | "Background" | "Orphan" {
  const finalizers = object.metadata.finalizers ?? [];
  if (finalizers.includes(ORPHAN)) return "Orphan";
  return finalizers.includes(FOREGROUND) ? "Foreground" : "Background";
}
