import type { X509Certificate } from "node:crypto";
import { type Extension, extensionsOf, isVersion1 } from "./certificate.ts";
import { elementsIn, OBJECT_IDS, TAG } from "./codec/index.ts";

/** The constraints in a certificate's extensions that limit what it may sign. node:crypto does not expose them. */
export interface Constraints {
  /**
   * "old root" is a legacy certificate without a basic constraints extension, such as an X.509 v1 certificate. It may be the root of a
   * chain, but not an intermediate.
   */
  readonly role: "CA" | "old root" | "leaf";
  /** How many intermediates may be below it. */
  readonly pathLengthMax: number;
  readonly hasUnknownCritical: boolean;
}

/** Extensions that may be marked critical: those that Go's parser handles, and the Netscape certificate type, which OpenSSL accepts. */
const KNOWN_EXTENSIONS: ReadonlySet<string> = new Set([
  OBJECT_IDS.keyUsage,
  OBJECT_IDS.alternativeNames,
  OBJECT_IDS.basicConstraints,
  OBJECT_IDS.extendedUsage,
  OBJECT_IDS.nameConstraints,
  OBJECT_IDS.crlDistributionPoints,
  OBJECT_IDS.policies,
  OBJECT_IDS.policyMappings,
  OBJECT_IDS.policyConstraints,
  OBJECT_IDS.inhibitAnyPolicy,
  OBJECT_IDS.netscapeType,
]);

export function readConstraints(certificate: X509Certificate): Constraints {
  const extensions = extensionsOf(certificate);
  const findExtension = (objectId: string): Extension | undefined => extensions.find(({ id }) => id === objectId);
  const hasUnknownCritical = extensions.some(({ id, isCritical }) => isCritical && !KNOWN_EXTENSIONS.has(id));
  const basic = findExtension(OBJECT_IDS.basicConstraints);
  if (basic === undefined) {
    // Go accepts only X.509 v1 roots here. For compatibility, also accept a root with a key usage extension, as OpenSSL does.
    const isOldRoot = isVersion1(certificate) || findExtension(OBJECT_IDS.keyUsage) !== undefined;
    return { role: isOldRoot ? "old root" : "leaf", pathLengthMax: Number.POSITIVE_INFINITY, hasUnknownCritical };
  }
  const pathLengthElement = elementsIn(basic.value).find(({ tag }) => tag === TAG.integer);
  const pathLengthMax = pathLengthElement?.content.reduce((sum, byte) => sum * 256 + byte, 0) ?? Number.POSITIVE_INFINITY;
  return { role: certificate.ca ? "CA" : "leaf", pathLengthMax, hasUnknownCritical };
}
