/** A volume waits this long for a new watch to load. After that its mount fails and is retried. */
export const SYNC_MS_MAX = 5_000;
/** A mount waits this long for its first certificate, so that a quick signer causes no FailedMount event. */
export const FIRST_ISSUE_MS_MAX = 2_000;
/** A request that the watch does not show after this time has been deleted. The kubelet waits as long. */
export const ASSUME_DELETED_MS = 10 * 60_000;
/** A renewal is overdue this long after it should have begun, as in the kubelet. */
export const OVERDUE_MS = 10 * 60_000;
/** Renewals are delayed by up to this time, as in the kubelet, so that pods that started together do not renew together. */
export const JITTER_MS_MAX = 5 * 60_000;
