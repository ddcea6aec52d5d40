import { dnsSubdomainErrors, type FieldError, invalid, type KubeObject, tooLong } from "../../../../kube/meta/index.ts";
import { latin1 } from "../../../../lib/base/index.ts";
import { type PemBlock, parseCertificate, pemBlocks } from "../../../../lib/pki/codec/index.ts";
import { byteLength } from "../formats/text.ts";
import { metaChangesOf, metaOf } from "../shared/meta-of.ts";
import { text } from "../shared/read.ts";
import { type Errors, immutable, NONE } from "../shared/rules.ts";
import { specOf } from "../shared/sections.ts";
import type { KindRules } from "../types.ts";
import { TRUST_BUNDLE_BYTES_MAX } from "./limits.ts";
import { signerNameErrors } from "./signer-name.ts";

const PATH = "spec.trustBundle";
const bundleError = (detail: string): FieldError => invalid(PATH, "<value omitted>", detail);
const signerOf = (bundle: KubeObject): string => text(specOf(bundle), "signerName");
const pemOf = (bundle: KubeObject): string => text(specOf(bundle), "trustBundle");

/** The name of a signer's bundle begins with the signer's name, so that no other signer can take it. */
export function trustBundleNameErrors(signerName: string, name: string, isPrefix: boolean): readonly string[] {
  if (signerName === "") {
    return name.includes(":")
      ? ['ClusterTrustBundle without signer name must not have ":" in its name']
      : dnsSubdomainErrors(name, isPrefix);
  }
  const prefix = `${signerName.replaceAll("/", ":")}:`;
  if (!name.startsWith(prefix)) return [`ClusterTrustBundle for signerName ${signerName} must be named with prefix ${prefix}`];
  return dnsSubdomainErrors(name.slice(prefix.length), isPrefix);
}

function findAnchorFault({ type, hasHeaders, bytes }: PemBlock): string | undefined {
  if (type !== "CERTIFICATE") return `has bad block type: ${type}`;
  if (hasHeaders) return "has PEM block headers";
  const certificate = parseCertificate(bytes);
  if (certificate === undefined) return "does not parse as X.509";
  return certificate.isCa ? undefined : "does not have the CA bit set";
}

function anchorErrors(pem: string): Errors {
  if (byteLength(pem) > TRUST_BUNDLE_BYTES_MAX) return [tooLong(PATH, TRUST_BUNDLE_BYTES_MAX)];
  const blocks = pemBlocks(pem);
  if (blocks.length === 0) return [bundleError("at least one trust anchor must be provided")];
  const malformed = blocks.map(findAnchorFault).flatMap((fault, i) => (fault === undefined ? NONE : [bundleError(`entry ${i} ${fault}`)]));
  if (malformed.length > 0) return malformed;
  const indexesByAnchor = Map.groupBy(blocks.keys(), (i) => latin1((blocks[i] as PemBlock).bytes));
  return [...indexesByAnchor.values()]
    .filter((indexes) => indexes.length > 1)
    .map((indexes) => bundleError(`duplicate trust anchor (indices [${indexes.join(" ")}])`));
}

const identityErrors = (bundle: KubeObject): Errors => [
  ...metaOf(bundle, { namespaced: false, name: (name, isPrefix) => trustBundleNameErrors(signerOf(bundle), name, isPrefix) }),
  ...(signerOf(bundle) === "" ? NONE : signerNameErrors("spec.signerName", signerOf(bundle))),
];

export const CLUSTER_TRUST_BUNDLE: KindRules = {
  ownMetadata: "all",
  create: (bundle) => [...identityErrors(bundle), ...anchorErrors(pemOf(bundle))],
  update: (bundle, old) => [
    ...identityErrors(bundle),
    // Unchanged anchors are not parsed again, so that a stricter parser cannot block other updates.
    ...(pemOf(bundle) === pemOf(old) ? NONE : anchorErrors(pemOf(bundle))),
    ...metaChangesOf(bundle, old),
    ...immutable("spec.signerName", signerOf(bundle), signerOf(old)),
  ],
};
