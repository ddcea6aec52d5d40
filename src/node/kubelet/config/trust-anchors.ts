import type { ClusterTrustBundle, ClusterTrustBundleProjection } from "../../../kube/api/index.ts";
import { fromLabelSelector, type JsonObject, matchesLabels } from "../../../kube/meta/index.ts";
import { pemBlocks, writePem } from "../../../lib/pki/codec/index.ts";
import { ConfigError } from "./config-error.ts";

/** Rewrites each PEM block in one form, without the text between blocks. */
export const normalizeCertificates = (pem: string): readonly string[] => pemBlocks(pem).map(({ bytes }) => writePem("CERTIFICATE", bytes));

/** An informer replaces an object when it changes, so an entry is never stale. */
const anchorsByBundle = new WeakMap<ClusterTrustBundle, readonly string[]>();
const anchorsOf = (bundle: ClusterTrustBundle): readonly string[] =>
  anchorsByBundle.getOrInsertComputed(bundle, () => normalizeCertificates(bundle.spec.trustBundle));

export function selectsBundle(
  { name, signerName, labelSelector }: ClusterTrustBundleProjection,
  { metadata, spec }: ClusterTrustBundle,
): boolean {
  if (name !== undefined) return metadata.name === name;
  if (spec.signerName !== signerName) return false;
  // An absent selector matches nothing, and an empty one everything.
  const selector = fromLabelSelector(labelSelector as JsonObject | undefined);
  return selector !== undefined && matchesLabels(selector, metadata.labels);
}

/** Returns a projection's file, with each certificate once. They are sorted, so that the file changes only when the set does. */
export function joinTrustAnchors(projection: ClusterTrustBundleProjection, all: readonly ClusterTrustBundle[]): string {
  const { name, optional = false } = projection;
  const bundles = all.filter((bundle) => selectsBundle(projection, bundle));
  if (bundles.length > 0 || optional) return [...new Set(bundles.flatMap(anchorsOf))].sort().join("");
  throw new ConfigError(
    name === undefined
      ? "combination of signerName and labelSelector matched zero ClusterTrustBundles"
      : `while getting ClusterTrustBundle: clustertrustbundle.certificates.k8s.io "${name}" not found`,
  );
}
