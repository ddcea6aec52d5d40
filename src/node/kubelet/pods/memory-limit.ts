/** A limit of undefined or 0 means unlimited. */
export const isLowered = (before: number | undefined, limit: number | undefined): limit is number =>
  Boolean(limit) && (limit ?? 0) < (before || Number.POSITIVE_INFINITY);

/**
 * With cgroup v2 the kernel accepts any limit, and kills processes to enforce it. A kubelet counts all cached files as usage. Here only
 * the active ones count, since the kernel reclaims the others.
 */
export function checkUsage(subject: string, limitBytes: number, usedBytes: number | undefined): void {
  if (usedBytes !== undefined && usedBytes < limitBytes) return;
  const why =
    usedBytes === undefined
      ? `missing ${subject} memory usage`
      : `attempting to set ${subject} memory limit (${limitBytes}) below current usage (${usedBytes})`;
  throw new Error(`cannot decrease memory limits: ${why}`);
}
