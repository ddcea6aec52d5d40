/** Object identifiers of names, attributes and extensions (RFC 5280, RFC 2985). */
export const OBJECT_IDS = {
  commonName: "2.5.4.3",
  organization: "2.5.4.10",
  subjectKeyId: "2.5.29.14",
  keyUsage: "2.5.29.15",
  alternativeNames: "2.5.29.17",
  basicConstraints: "2.5.29.19",
  nameConstraints: "2.5.29.30",
  crlDistributionPoints: "2.5.29.31",
  policies: "2.5.29.32",
  policyMappings: "2.5.29.33",
  authorityKeyId: "2.5.29.35",
  policyConstraints: "2.5.29.36",
  extendedUsage: "2.5.29.37",
  inhibitAnyPolicy: "2.5.29.54",
  netscapeType: "2.16.840.1.113730.1.1",
  /** The attribute of a certificate request that contains extensions. */
  extensionRequest: "1.2.840.113549.1.9.14",
  ecdsaWithSha256: "1.2.840.10045.4.3.2",
} as const;
