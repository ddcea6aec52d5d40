// The annotations through which `trimast rotate` coordinates the rotation of the cluster's CA or token signing key with the nodes.
// The command publishes a request for each phase that involves the nodes, and waits until they confirm it on their Node objects.

/** The ConfigMap whose CA bundle nodes watch. Every node may read it, and only administrators write in its namespace. */
export const CA_BUNDLE_CONFIG_MAP = { namespace: "kube-system", name: "kube-root-ca.crt" } as const;

/** On the CA bundle's ConfigMap, this holds a `RotationRequest` as JSON. On a Node, it holds the `step` of the last confirmed request. */
export const ROTATION_ANNOTATION = "trimast.dev/rotation";
/** On a Node, this holds the reason why the node cannot confirm the request. */
export const ROTATION_PROBLEM_ANNOTATION = "trimast.dev/rotation-problem";
/**
 * On a token Secret, this holds the `tokenFingerprint` of a token that is due for replacement. That token stays valid
 * while its key is trusted.
 */
export const OUTDATED_TOKEN_ANNOTATION = "trimast.dev/former-token";
const FINGERPRINT_CHARACTERS = 24;
/** The end of a token's signature: enough to tell tokens apart, and too little to use one. */
export const tokenFingerprint = (token: string): string => token.slice(-FINGERPRINT_CHARACTERS);

/** The request that `trimast rotate` publishes for nodes. */
export interface RotationRequest {
  /** Identifies the request as "ROTATION-ID/PHASE". A node confirms the request by copying this into its own ROTATION_ANNOTATION. */
  readonly step: string;
  /** In "trust" the new key is accepted too, in "sign" it is used for signing, and in "drop" the old key is removed. */
  readonly phase: "trust" | "sign" | "drop";
  /** Identifies the new certificate authority by the hash of its public key. It is absent if the token signing key is being rotated. */
  readonly authority?: string;
}
