import { majority } from "../../../lib/base/index.ts";
import type { CallContext, Member } from "../../../store/etcd/api/index.ts";
import { RemoteEtcd, type RemoteOptions } from "../../../store/etcd/rpc/client/index.ts";

/** After a request has failed, each member gets this long to report whether it has a leader. */
const DIAGNOSIS_TIMEOUT_MS = 1_000;

type BuildClientOptions = (endpoints: readonly string[]) => RemoteOptions;
interface ProbeOptions {
  readonly buildClientOptions: BuildClientOptions;
  readonly timeoutMs: number;
}
type ProbeResult = "hasLeader" | "noLeader" | "down" | "unknown";

/**
 * Determines whether a request failed because quorum is lost, before a command suggests forcing a new cluster. Returns
 * true only if so many voters report no leader, or refuse connections, that the rest cannot be a majority. A member
 * that times out might still have a leader.
 */
export async function isQuorumLost(
  endpoints: readonly string[],
  buildClientOptions: BuildClientOptions,
  timeoutMs = DIAGNOSIS_TIMEOUT_MS,
): Promise<boolean> {
  const probeOptions = { buildClientOptions, timeoutMs: Math.max(timeoutMs, DIAGNOSIS_TIMEOUT_MS) };
  const lists = endpoints.map((url) => callMember([url], probeOptions, (api, context) => api.memberList(context, { linearizable: false })));
  const list = await Promise.any(lists).catch(() => undefined);
  if (list === undefined) return false;
  const results = await Promise.all(list.members.filter((m) => !m.isLearner).map((m) => probeMember(m, probeOptions)));

  if (results.includes("hasLeader")) return false;
  // Failed connections alone prove nothing, because the problem may be on this machine.
  if (!results.includes("noLeader")) return false;
  // Only the members whose state is unknown could still have a leader, and only if there are enough of them for a majority.
  return results.filter((result) => result === "unknown").length < majority(results.length);
}

async function probeMember({ id, clientUrls }: Member, probeOptions: ProbeOptions): Promise<ProbeResult> {
  if (clientUrls.length === 0) return "unknown";
  try {
    const { header, leader } = await callMember(clientUrls.slice(0, 1), probeOptions, (api, context) => api.status(context));
    if (header.memberId !== id) return "unknown";
    return leader === 0n ? "noLeader" : "hasLeader";
  } catch (error) {
    return String(error).includes("ECONNREFUSED") ? "down" : "unknown";
  }
}

async function callMember<T>(
  urls: readonly string[],
  { buildClientOptions, timeoutMs }: ProbeOptions,
  call: (api: RemoteEtcd, context: CallContext) => Promise<T>,
): Promise<T> {
  const api = new RemoteEtcd(buildClientOptions(urls));
  try {
    return await call(api, { deadlineMonotonicMs: performance.now() + timeoutMs });
  } finally {
    api.close();
  }
}
