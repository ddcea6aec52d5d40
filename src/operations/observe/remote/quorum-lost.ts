import { majority } from "../../../cluster/members/index.js";
import type { CallContext, Member } from "../../../store/etcd/api/index.js";
import { RemoteEtcd, type RemoteOptions } from "../../../store/etcd/rpc/client/index.js";

/** After a request has failed, each member gets this long to report whether it has a leader. */
const DIAGNOSIS_TIMEOUT_MS = 1_000;

type Remotes = (endpoints: readonly string[]) => RemoteOptions;
interface Asking {
  readonly remotes: Remotes;
  readonly timeoutMs: number;
}
type Finding = "hasLeader" | "noLeader" | "down" | "unknown";

/** Returns true only if so many voters report no leader, or refuse connections, that the rest is no majority. A silent member is no evidence. */
export async function isQuorumLost(endpoints: readonly string[], remotes: Remotes, timeoutMs = DIAGNOSIS_TIMEOUT_MS): Promise<boolean> {
  const asking = { remotes, timeoutMs: Math.max(timeoutMs, DIAGNOSIS_TIMEOUT_MS) };
  const lists = endpoints.map((url) => ask([url], asking, (api, context) => api.memberList(context, { linearizable: false })));
  const list = await Promise.any(lists).catch(() => undefined);
  if (list === undefined) return false;
  const findings = await Promise.all(list.members.filter((m) => !m.isLearner).map((m) => findingOf(m, asking)));
  if (findings.includes("hasLeader") || !findings.includes("noLeader")) return false;
  return findings.filter((finding) => finding === "unknown").length < majority(findings.length);
}

async function findingOf({ id, clientUrls }: Member, asking: Asking): Promise<Finding> {
  if (clientUrls.length === 0) return "unknown";
  try {
    const { header, leader } = await ask(clientUrls.slice(0, 1), asking, (api, context) => api.status(context));
    if (header.memberId !== id) return "unknown";
    return leader === 0n ? "noLeader" : "hasLeader";
  } catch (error) {
    return String(error).includes("ECONNREFUSED") ? "down" : "unknown";
  }
}

async function ask<T>(
  urls: readonly string[],
  { remotes, timeoutMs }: Asking,
  call: (api: RemoteEtcd, context: CallContext) => Promise<T>,
): Promise<T> {
  const api = new RemoteEtcd(remotes(urls));
  try {
    return await call(api, { deadlineMonotonicMs: performance.now() + timeoutMs });
  } finally {
    api.close();
  }
}
