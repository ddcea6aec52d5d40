/** Pause before a container that ended soon after its start runs again; doubled each time. Source: the kubelet. */
export const CRASH_PAUSE_MS = 10_000;
export const CRASH_PAUSE_MS_MAX = 300_000;
/** A run that lasted this long was no crash. Source: the kubelet's back-off, which forgets after twice its maximum. */
export const HEALTHY_RUN_MS = 600_000;
/** The least that a container gets to stop. Source: the kubelet. */
export const GRACE_SECONDS_MIN = 2;
/** How long the status may still show a container that is being replaced. Source: how often a kubelet lists its containers. */
export const REPLACE_MS_MAX = 1_000;
/**
 * A StatefulSet's pod terminates for at least this long, as it usually does under a kubelet. `kubectl delete` checks the UID once and then
 * watches the name, so it would wait for ever if the successor appeared between the two requests.
 */
export const STATEFUL_TERMINATION_MS = 1_000;
