/** undefined or 0: no limit. */
export const isLowered = (before: number | undefined, limit: number | undefined): limit is number =>
  Boolean(limit) && (limit ?? 0) < (before || Number.POSITIVE_INFINITY);

/**
 * Under cgroup v2 the kernel takes any limit, and kills processes to keep it. A kubelet also counts cached files as usage; here only those in active use
 * count, since the kernel drops the others.
 */
export function checkUsage(whose: string, limitBytes: number, usedBytes: number | undefined): void {
  if (usedBytes !== undefined && usedBytes < limitBytes) return;
  const why =
    usedBytes === undefined
      ? `missing ${whose} memory usage`
      : `attempting to set ${whose} memory limit (${limitBytes}) below current usage (${usedBytes})`;
  throw new Error(`cannot decrease memory limits: ${why}`);
}
