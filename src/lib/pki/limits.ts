/** A certificate begins so much before it is made, or a hundredth of its life if that is less: another machine's clock may be behind, and one
 *  that ran ahead by its time zone is set right some day, while the cluster runs. */
export const BACKDATE_MS_MAX = 86_400_000;
export const BACKDATE_SHARE = 0.01;
/** Days of a CA, and of what it signs, unless told otherwise: kubeadm's. */
export const CA_DAYS = 3_650;
export const LEAF_DAYS = 365;
/** Random bytes of a serial number: at most 20 are allowed (RFC 5280 4.1.2.2). */
export const SERIAL_BYTES = 16;
/** Maximum length of a peer's chain. Real chains have up to four certificates, and each link costs a signature check. */
export const CHAIN_LENGTH_MAX = 10;
/** Maximum number of candidate issuers that are tried for one peer. Source: Go's crypto/x509. */
export const SIGNATURE_CHECKS_MAX = 100;
/** The number of intermediates from verified chains that a port caches. */
export const INTERMEDIATES_KEPT = 32;
