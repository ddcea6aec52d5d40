import type { ObjectRef, ReferenceGrant } from "./types.ts";

export const GATEWAY_GROUP = "gateway.networking.k8s.io";

/** The referring object: a kind of the Gateway API in a namespace. */
export interface Referrer {
  readonly kind: "Gateway" | "HTTPRoute";
  readonly namespace: string;
}
/** An object of the core group in another namespace may only be named if a grant there allows it. */
export function isAllowed(grants: readonly ReferenceGrant[], from: Referrer, to: Required<Omit<ObjectRef, "group">>): boolean {
  return (
    from.namespace === to.namespace ||
    grants.some(
      ({ metadata, spec }) =>
        metadata.namespace === to.namespace &&
        spec.from.some((one) => one.group === GATEWAY_GROUP && one.kind === from.kind && one.namespace === from.namespace) &&
        spec.to.some((one) => one.group === "" && one.kind === to.kind && (one.name ?? to.name) === to.name),
    )
  );
}
