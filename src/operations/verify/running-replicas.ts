import { setTimeout as sleep } from "node:timers/promises";
import type { HashKvResult } from "../../store/etcd/api/index.ts";
import type { RemoteEtcd } from "../../store/etcd/rpc/client/index.ts";
import type { Replica } from "./compare.ts";
import { type ConnectOptions, deadlineIn, type RunningMember } from "./running.ts";

// `trimast verify` compares the KV hashes of the store's members. Running members keep applying writes, so this module first finds a
// revision that they have in common.

/** The minimum timeout for a hash request, which reads the whole store. */
const HASH_TIMEOUT_MS_MIN = 120_000;
const CATCH_UP_POLL_MS = 50;
const LATEST_REVISION = 0;

/**
 * Returns a `Replica` for each running member: a handle with which its data can be hashed at a revision that the members have in common.
 * Lagging members get time to catch up. A member that does not catch up in time is compared at its own latest revision.
 */
export async function prepareReplicas(
  running: readonly RunningMember[],
  connectOptions: ConnectOptions,
): Promise<readonly Omit<Replica, "directory">[]> {
  // Waiting for index 0 only refreshes the status.
  const current = await Promise.all(running.map((member) => waitForIndex(member, 0, connectOptions)));
  const newestIndex = Math.max(0, ...current.map(({ status }) => status.raftAppliedIndex));
  const hasCaughtUp = ({ status }: RunningMember): boolean => status.raftAppliedIndex >= newestIndex;
  const all = await Promise.all(
    current.map((member) => (hasCaughtUp(member) ? member : waitForIndex(member, newestIndex, connectOptions))),
  );
  const commonRevision = Math.min(...all.filter(hasCaughtUp).map(({ status }) => status.header.revision));
  return all.map(({ name, api, status: { header, raftAppliedIndex } }) => ({
    name,
    appliedIndex: raftAppliedIndex,
    revision: header.revision,
    compareRevision: Math.min(commonRevision, header.revision),
    hashAt: (revision) => fetchHash(api, revision, Math.max(connectOptions.timeoutMs, HASH_TIMEOUT_MS_MIN)),
  }));
}

/** Returns the member with its status once it has applied `index`, or with its last status at the timeout. */
async function waitForIndex(member: RunningMember, index: number, { timeoutMs }: ConnectOptions): Promise<RunningMember> {
  const deadlineMs = performance.now() + timeoutMs;
  for (let last = member; ; await sleep(CATCH_UP_POLL_MS)) {
    // If the member has become unreachable, the hash request will report that.
    const status = await member.api.status(deadlineIn(timeoutMs)).catch(() => undefined);
    if (status === undefined) return last;
    last = { ...member, status };
    if (status.raftAppliedIndex >= index || performance.now() > deadlineMs) return last;
  }
}

async function fetchHash(api: RemoteEtcd, revision: number, timeoutMs: number): Promise<HashKvResult> {
  const result = await api.hashKv(deadlineIn(timeoutMs), revision);
  const isAtLatestRevision = result.header.revision === revision;
  if (!isAtLatestRevision) return result;

  // An idle store may have been compacted at this very revision. A member then returns the hash that it cached before compacting, while
  // a restarted member hashes the compacted data, so equal stores would seem to differ. Asking for the latest revision bypasses the cache.
  const uncached = await api.hashKv(deadlineIn(timeoutMs), LATEST_REVISION);
  const wasWrittenMeanwhile = uncached.header.revision !== revision;
  return wasWrittenMeanwhile ? result : uncached;
}
