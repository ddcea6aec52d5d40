/** Preparing devices may take long. Source: the kubelet's time for calls to DRA drivers. */
export const CALL_MS_MAX = 45_000;
/** Limit of an answer. Ours. */
export const ANSWER_BYTES_MAX = 4 * 1024 * 1024;
/** A driver that is updated comes back soon: so long its slices stay. Source: the kubelet's wiping delay. */
export const AWAY_MS_MAX = 30_000;
/** Claims of one pod. Source: the API's own limit of resourceClaims, with one for extended resources. */
export const CLAIMS_MAX = 33;
/** A report of a device's health counts this long unless the driver sets a timeout, as in the kubelet. */
export const HEALTH_TIMEOUT_MS = 30_000;
/** A driver's timeout is capped, so that it fits a timer. */
export const HEALTH_TIMEOUT_MS_MAX = 24 * 60 * 60_000;
/** A health stream that has ended is opened again after this time, as in the kubelet. */
export const HEALTH_RETRY_MS = 5_000;
/** The health of further devices of a driver is unknown, as in the kubelet. */
export const HEALTH_DEVICES_MAX = 16_384;
/** The API refuses a longer message in a pod's status. */
export const HEALTH_MESSAGE_BYTES_MAX = 1_024;
