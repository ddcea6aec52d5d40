/** Between attempts of a definition's loop that failed. */
export const RETRY_MS = 250;
/** Interval for checking whether the last objects of a deleted definition are gone: their finalizers are handled by others. */
export const REMAINING_POLL_MS = 500;
/** Kubernetes: how long its controller waits for the objects before it reports them in the condition. */
export const REMAINING_TELL_MS = 60_000;
/** Kubernetes: fields of a version that selectors may name. */
export const SELECTABLE_FIELDS_MAX = 8;
/** Kubernetes: bytes of a message that an expression made. */
export const MESSAGE_BYTES_MAX = 5 * 1024;
/** After this time every master knows of the definition's deletion, or has stopped: far longer than the delay of a watch. */
export const SWEEP_MS = 5_000;
