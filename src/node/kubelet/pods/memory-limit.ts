// An in-place pod resize must not lower a memory limit below the current usage. These functions check that.

/** A limit of undefined or 0 means unlimited. */
export function isLimitLowered(previousLimit: number | undefined, limit: number | undefined): limit is number {
  if (!limit) return false;
  return !previousLimit || limit < previousLimit;
}

/**
 * Throws unless the usage of `subject` (a pod or container) is below the new limit. With cgroup v2 the kernel would
 * accept any limit, and kill processes to enforce it. Upstream's kubelet counts the whole page cache as usage. Here
 * only its active part counts, since the kernel reclaims the rest.
 */
export function assertUsageBelowLimit(subject: string, limitBytes: number, usedBytes: number | undefined): void {
  if (usedBytes !== undefined && usedBytes < limitBytes) return;
  const why =
    usedBytes === undefined
      ? `missing ${subject} memory usage`
      : `attempting to set ${subject} memory limit (${limitBytes}) below current usage (${usedBytes})`;
  throw new Error(`cannot decrease memory limits: ${why}`);
}
