import type { RulesTable } from "../types.ts";
import { POD_CERTIFICATE_REQUEST } from "./pod-certificate-request.ts";
import { SIGNING_REQUEST } from "./signing-request.ts";
import { CLUSTER_TRUST_BUNDLE } from "./trust-bundle.ts";

export const CERTIFICATES = {
  certificateSigningRequests: SIGNING_REQUEST,
  clusterTrustBundles: CLUSTER_TRUST_BUNDLE,
  podCertificateRequests: POD_CERTIFICATE_REQUEST,
} satisfies RulesTable;
