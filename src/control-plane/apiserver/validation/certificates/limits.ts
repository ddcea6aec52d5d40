/** These limits are those of Kubernetes' certificates API. */
export const TRUST_BUNDLE_BYTES_MAX = 1024 * 1024;
export const STUB_REQUEST_BYTES_MAX = 10 * 1024;
export const CERTIFICATE_CHAIN_BYTES_MAX = 100 * 1024;
export const UID_BYTES_MAX = 128;
export const POD_CERTIFICATE_SECONDS_MIN = 60 * 60;
export const POD_CERTIFICATE_SECONDS_MAX = 91 * 24 * 60 * 60;
/** Signers in the domain kubernetes.io have this lower limit. */
export const KUBERNETES_POD_CERTIFICATE_SECONDS_MAX = 24 * 60 * 60;
/** A pod certificate must begin this close to the moment at which it is stored. */
export const CLOCK_SKEW_MS_MAX = 5 * 60 * 1_000;
/** A renewal must begin at least this far from both ends of a certificate's lifetime. */
export const REFRESH_MARGIN_MS = 10 * 60 * 1_000;
