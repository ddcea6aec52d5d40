/** One reconcile lists and rewrites this many objects, and then reports its progress. */
export const PAGE_OBJECTS = 500;
/** A migration rewrites this many objects at a time, so that it leaves the store to other writers. */
export const REWRITES_MAX = 4;
/** A migration may be created together with its CRD, so it fails for an unknown resource only at this age, as in Kubernetes. */
export const DISCOVERY_GRACE_MS = 60_000;
/** Until then, discovery is read this often. */
export const DISCOVERY_RETRY_MS = 2_000;
/** This many resources are migrated at a time, as in Kubernetes. */
export const WORKERS = 5;
