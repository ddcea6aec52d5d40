/** The longest line of input. Manifests are the only large values. */
export const MESSAGE_BYTES_MAX = 32 * 1024 * 1024;
/** The number of requests whose responses have not been written yet. */
export const CALLS_MAX = 1_024;
/** The number of clusters that run or are starting. */
export const CLUSTERS_MAX = 256;
/** The number of faults in a cluster's life. The hits of ended faults can still be read, so their handles are kept. */
export const FAULTS_MAX = 10_000;
/** The time that the clusters get to stop after the input has ended. */
export const END_MS_MAX = 15_000;
