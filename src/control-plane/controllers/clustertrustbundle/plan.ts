import type { ClusterTrustBundle } from "../../../kube/api/index.ts";
import { bundleHash } from "../../../lib/pki/index.ts";

export const SIGNER_NAME = "kubernetes.io/kube-apiserver-serving";
/** Kubernetes puts this many hex digits of the bundle's hash into its name. */
const HASH_DIGITS = 24;

type Action =
  | { readonly kind: "create"; readonly object: Pick<ClusterTrustBundle, "spec"> & { readonly metadata: { readonly name: string } } }
  | { readonly kind: "update" | "delete"; readonly object: ClusterTrustBundle };

/** Leaves the signer exactly one bundle. The current one is written first, so that pods which mount the signer's bundles always find one. */
export function plan(bundles: readonly ClusterTrustBundle[], rootCa: string): readonly Action[] {
  const name = `${SIGNER_NAME.replace("/", ":")}:${bundleHash(rootCa).slice(0, HASH_DIGITS)}`;
  const spec = { signerName: SIGNER_NAME, trustBundle: rootCa };
  const existing = bundles.find(({ metadata }) => metadata.name === name);
  const deletions = bundles.filter((bundle) => bundle !== existing).map((object): Action => ({ kind: "delete", object }));
  if (existing === undefined) return [{ kind: "create", object: { metadata: { name }, spec } }, ...deletions];
  return existing.spec.trustBundle === rootCa ? deletions : [{ kind: "update", object: { ...existing, spec } }, ...deletions];
}
