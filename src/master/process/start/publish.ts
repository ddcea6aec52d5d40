import { setTimeout as sleep } from "node:timers/promises";
import { requestLimitWarning } from "../../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../../cluster/limits/index.ts";
import { promote } from "../../../cluster/membership/index.ts";
import type { ClusterSpec, MasterSpec, StoreSettings } from "../../../cluster/settings/index.ts";
import type { Log } from "../../../lib/host/index.ts";
import { EtcdError, isUnavailable } from "../../../store/etcd/api/index.ts";
import { readIdentityFile } from "../../../store/etcd/guard/index.ts";
import { MemberApi, type StoreMember, SUPPORTED_CLUSTER_VERSION } from "../../../store/etcd/member/index.ts";

// Like an etcd member, a master (control-plane process) publishes its name and client URLs through Raft on every startup. This module does
// that. It also has the two startup checks that concern the size of Raft entries: the published entry must fit the size limits, and the
// configured maximum request size must fit into an entry.

/** Name and addresses are limited because every checkpoint and every member list carries them. A DNS name has up to 253 bytes. */
export const NAME_BYTES_MAX = 255;
export const CLIENT_URLS_BYTES_MAX = 16 * 1024;
/** Upper bounds for the encoding overhead of the entry, and of each address. */
const ENTRY_OVERHEAD_BYTES = 64;
const URL_OVERHEAD_BYTES = 3;
/** A proposal may be rejected immediately and repeatedly. Without a pause, the retry loop would starve the process. */
const RETRY_MS = 100;

/** Throws if the member's name and client URLs are too large to publish. */
export function checkPublishLimits({ name, advertiseClientUrls }: MasterSpec, { requestBytesMax }: StoreSettings): void {
  const nameBytes = Buffer.byteLength(name);
  const urlBytes = Buffer.byteLength(advertiseClientUrls.join(""));
  const entryBytes = nameBytes + urlBytes + advertiseClientUrls.length * URL_OVERHEAD_BYTES + ENTRY_OVERHEAD_BYTES;
  const setting = `maxRequest (--max-request-bytes) is ${requestBytesMax}`;
  if (nameBytes > NAME_BYTES_MAX) throw new RangeError(`the member's name has ${nameBytes} bytes: choose one of at most ${NAME_BYTES_MAX}`);
  if (urlBytes > CLIENT_URLS_BYTES_MAX)
    throw new RangeError(`the advertised client URLs have ${urlBytes} bytes in total: advertise at most ${CLIENT_URLS_BYTES_MAX}`);
  if (requestBytesMax < entryBytes)
    throw new RangeError(`${setting}: the member needs at least ${entryBytes} to publish its name and client URLs`);
}

/**
 * Lowers the maximum request size to what fits into a Raft entry. Configuration files and flags are validated against
 * that limit, but settings stored by older versions, or passed through the library API, may exceed it.
 */
export function capRequestSize(cluster: ClusterSpec, log: Log): ClusterSpec {
  const tooLargeWarning = requestLimitWarning(cluster.store);
  if (tooLargeWarning === undefined) return cluster;
  log.warn("maxRequest is lowered", { why: tooLargeWarning });
  return { ...cluster, store: { ...cluster.store, requestBytesMax: CLUSTER_LIMITS.REQUEST_BYTES_SETTING_MAX } };
}

/** Publishes the member's name and client URLs as soon as there is a leader. */
export async function publishWhenPossible(member: StoreMember, spec: MasterSpec): Promise<void> {
  // The entry also announces the highest cluster version that this member speaks.
  const publish = { id: member.id, name: spec.name, clientUrls: [...spec.advertiseClientUrls], speaks: SUPPORTED_CLUSTER_VERSION };
  const emptyCallContext = {};
  await retryWhileRunning(member, "cannot publish name and client URLs, retrying", () =>
    member.propose({ kind: "publish", publish }, emptyCallContext),
  );
  // A learner that has applied its own entry has caught up with the leader.
  if (member.isLearner) await promoteSelfIfRejoining(member);
}

/**
 * `trimast rejoin` adds a master that lost its data back as a learner, and notes in its identity file that it wants its vote back.
 * Other learners are left as they are.
 */
async function promoteSelfIfRejoining(member: StoreMember): Promise<void> {
  // Use the in-process API, because a learner's client port rejects most requests.
  const internalApi = new MemberApi(member, member.parts.config);
  await retryWhileRunning(member, "cannot become a voter, retrying", async () => {
    const identity = await readIdentityFile(member.parts.host.disk);
    const isAbsentOrDamaged = typeof identity !== "object";
    if (isAbsentOrDamaged) return;
    if (identity.wantsVote && member.isLearner) await promote(internalApi, { user: "root" }, ({ id }) => id === member.id);
  });
}

async function retryWhileRunning(member: StoreMember, warning: string, attempt: () => Promise<unknown>): Promise<void> {
  let isReported = false;
  while (!member.stopped) {
    try {
      await attempt();
      return;
    } catch (error) {
      const isExpected = error instanceof EtcdError && isUnavailable(error);
      if (!isExpected && !isReported) member.parts.host.log.warn(warning, { why: String(error) });
      isReported ||= !isExpected;
      if (!member.stopped) await sleep(RETRY_MS);
    }
  }
}
