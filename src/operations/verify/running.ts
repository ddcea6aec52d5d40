import { setTimeout as sleep } from "node:timers/promises";
import { hexId, type MemberId } from "../../lib/base/index.js";
import {
  type CallContext,
  EtcdError,
  type HashKvResult,
  type Member,
  type StatusResult,
  type WithHeader,
} from "../../store/etcd/api/index.js";
import type { RemoteEtcd } from "../../store/etcd/rpc/client/index.js";
import { about, type Check, CLUSTER, type Finding, messageOf, sound, unknown, unsound } from "./checks.js";
import type { Replica } from "./compare.js";
import { alarmFinding } from "./findings.js";
import { nameIn } from "./stopped.js";

export interface Reach {
  /** Connects to one member at its addresses. The caller closes the client. */
  connect(urls: readonly string[]): RemoteEtcd;
  /** This limits each request, and the wait for a lagging member. */
  readonly timeoutMs: number;
}

type Status = WithHeader<StatusResult>;
interface Answering {
  readonly kind: "answering";
  readonly urls: readonly string[];
  readonly api: RemoteEtcd;
  readonly status: Status;
}
type Contact = Answering | { readonly kind: "silent"; readonly urls: readonly string[]; readonly error: unknown };
export interface RunningMember extends Answering {
  readonly name: string;
}

export interface RunningCluster {
  readonly checks: readonly Check[];
  /** The cluster's member list, or undefined if no member returned one. */
  readonly members: readonly Member[] | undefined;
  readonly clusterId: bigint | undefined;
  /** The members that have a state to compare. */
  readonly comparable: readonly RunningMember[];
}

/** Hashing reads the whole store, so it gets at least this long. */
const HASH_MS_MIN = 120_000;
const CATCH_UP_POLL_MS = 50;
const within = (ms: number): CallContext => ({ deadlineMonotonicMs: performance.now() + ms });
const byName = (a: Member, b: Member): number => a.name.localeCompare(b.name);
const isAnswering = (contact: Contact): contact is Answering => contact.kind === "answering";

async function contact(urls: readonly string[], reach: Reach): Promise<Contact> {
  try {
    const api = reach.connect(urls);
    return { kind: "answering", urls, api, status: await api.status(within(reach.timeoutMs)) };
  } catch (error) {
    return { kind: "silent", urls, error };
  }
}

/** Queries the endpoints, and then every other member of their cluster that is not known to be stopped. */
export async function inspectRunning(
  endpoints: readonly { readonly name: string; readonly url: string }[],
  reach: Reach,
  isStopped: (member: Member) => boolean,
): Promise<RunningCluster> {
  const first = await Promise.all(endpoints.map(async ({ name, url }) => ({ ...(await contact([url], reach)), name })));
  const answering = first.flatMap((one) => (one.kind === "answering" ? [one] : []));
  const silentChecks = (isListed: (url: string) => boolean): readonly Check[] =>
    first.flatMap((one) => (one.kind === "silent" && !one.urls.some(isListed) ? about(one.name, noAnswer(one.urls, one.error)) : []));
  const unlisted = (...checks: readonly Check[]): RunningCluster => ({
    checks: [...silentChecks(() => false), ...checks],
    members: undefined,
    clusterId: undefined,
    comparable: [],
  });
  const clusterId = answering[0]?.status.header.clusterId;
  if (clusterId === undefined) return unlisted();
  if (answering.some(({ status }) => status.header.clusterId !== clusterId)) return unlisted(...about(CLUSTER, severalClusters(answering)));
  const members = await listMembers(answering, reach);
  if (members instanceof Error)
    return unlisted(...about(CLUSTER, unknown("status", `no list of members: ${members.message}`, fixOf(members))));
  const asked = await Promise.all(
    members
      .filter((m) => !isStopped(m))
      .sort(byName)
      .map((m) => inspectMember(m, { first, reach })),
  );
  const comparable = asked.flatMap(({ running }) => running ?? []);
  const checks = [
    ...asked.flatMap((one) => one.checks),
    ...silentChecks((url) => members.some((m) => m.clientUrls.some((own) => isSameUrl(own, url)))),
    ...answering.flatMap(({ name, status }) => (members.some((m) => m.id === status.header.memberId) ? [] : about(name, NO_MEMBER))),
    ...(await alarmChecks(comparable, members, reach)),
  ];
  return { checks, members, clusterId, comparable };
}

const NO_MEMBER = unsound("status", "answers, but is not in the cluster's list of members", "stop it; add it again if it should be one");
const isSameUrl = (url: string, endpoint: string): boolean => url === endpoint || url.replace(/^\w+:\/\//, "") === endpoint;

function severalClusters(answering: readonly (Answering & { readonly name: string })[]): Finding {
  const ids = answering.map(({ name, status }) => `${name} is of ${hexId(status.header.clusterId)}`);
  return unsound(
    "status",
    `these are members of different clusters: ${ids.join(", ")}`,
    "stop those that do not belong, or leave them out",
  );
}

const NEEDS_ROOT: ReadonlySet<string> = new Set(["userEmpty", "permissionDenied", "authFailed", "invalidAuthToken"]);
const fixOf = (error: unknown): string =>
  error instanceof EtcdError && NEEDS_ROOT.has(error.code)
    ? "verify as root of the store: --user root --password-file FILE"
    : "start it, or see its log; then verify again. A member that waits for its state opens no client port";
/** grpc-js appends this empty note to its messages. */
const withoutEmptyNote = (message: string): string => message.replace(/\. Resolution note: $/, "");
const noAnswer = (urls: readonly string[], error: unknown): Finding =>
  unknown("status", `no status from ${urls.join(", ")}: ${withoutEmptyNote(messageOf(error))}`, fixOf(error));

/** Reads the list from the most up-to-date member. The read is not linearizable, so it works without a quorum. */
async function listMembers(answering: readonly Answering[], { timeoutMs }: Reach): Promise<readonly Member[] | Error> {
  let failure = new Error("no member has a state");
  for (const { api } of answering.toSorted((a, b) => b.status.raftAppliedIndex - a.status.raftAppliedIndex)) {
    try {
      const { members } = await api.memberList(within(timeoutMs), { linearizable: false });
      if (members.length > 0) return members;
    } catch (error) {
      failure = error instanceof Error ? error : new Error(String(error));
    }
  }
  return failure;
}

async function inspectMember(
  member: Member,
  { first, reach }: { readonly first: readonly Contact[]; readonly reach: Reach },
): Promise<{ readonly checks: readonly Check[]; readonly running?: RunningMember }> {
  const name = member.name || hexId(member.id);
  const only = (finding: Finding) => ({ checks: about(name, finding) });
  // The endpoints that were given may work where the advertised ones do not.
  const known = first.find((one) => isAnswering(one) && one.status.header.memberId === member.id);
  if (known === undefined && member.clientUrls.length === 0)
    return only(unknown("status", "has published no client address", "start it, or remove it from the cluster"));
  const tried = first.find((one) => member.clientUrls.every((own) => one.urls.some((url) => isSameUrl(own, url))));
  const found = known ?? tried ?? (await contact(member.clientUrls, reach));
  if (found.kind === "silent") return only(noAnswer(found.urls, found.error));
  if (found.status.header.memberId !== member.id) return only(otherMember(found.urls, found.status.header.memberId));
  const troubles = found.status.errors.filter((error) => !error.includes("alarm:"));
  const checks = about(name, statusFinding(found.status, troubles));
  const isRepairing = troubles.some((error) => error.includes("repairing"));
  return isRepairing ? { checks } : { checks, running: { ...found, name } };
}

const otherMember = (urls: readonly string[], id: MemberId): Finding =>
  unknown("status", `member ${hexId(id)} answers at its address ${urls.join(", ")}`, "name its real address with --endpoints");

function statusFinding({ header, leader, isLearner, raftAppliedIndex }: Status, troubles: readonly string[]): Finding {
  if (troubles.length > 0) return unsound("status", troubles.join("; "), "bring all members up, wait for them, and verify again");
  const role = isLearner ? "learner" : leader === header.memberId ? "leader" : "follower";
  return sound("status", `runs as ${role}: revision ${header.revision}, index ${raftAppliedIndex}`);
}

async function alarmChecks(running: readonly RunningMember[], members: readonly Member[], reach: Reach): Promise<readonly Check[]> {
  const request = { action: "get", memberId: 0n as MemberId, alarm: "none" } as const;
  const ask = ({ name, api }: RunningMember): Promise<readonly Check[]> =>
    api.alarm(within(reach.timeoutMs), request).then(
      ({ alarms }) => alarms.flatMap(({ alarm, memberId }) => about(CLUSTER, alarmFinding(alarm, nameIn(members, memberId)))),
      (error: unknown) => about(name, unknown("alarm", `no list of alarms: ${messageOf(error)}`, fixOf(error))),
    );
  const all = (await Promise.all(running.filter(({ status }) => !status.isLearner).map(ask))).flat();
  return all.filter((check, at) => all.findIndex((other) => other.subject === check.subject && other.detail === check.detail) === at);
}

/** Returns the running members' data at one common revision. A member that does not catch up in time is compared at the revision that it has. */
export async function replicasOf(running: readonly RunningMember[], reach: Reach): Promise<readonly Omit<Replica, "directory">[]> {
  const now = await Promise.all(running.map((member) => refreshed(member, 0, reach)));
  const newest = Math.max(0, ...now.map(({ status }) => status.raftAppliedIndex));
  const hasCaughtUp = ({ status }: RunningMember): boolean => status.raftAppliedIndex >= newest;
  const all = await Promise.all(now.map((member) => (hasCaughtUp(member) ? member : refreshed(member, newest, reach))));
  const common = Math.min(...all.filter(hasCaughtUp).map(({ status }) => status.header.revision));
  return all.map(({ name, api, status: { header, raftAppliedIndex } }) => ({
    name,
    appliedIndex: raftAppliedIndex,
    revision: header.revision,
    upTo: Math.min(common, header.revision),
    hashAt: (revision) => hashOf(api, revision, Math.max(reach.timeoutMs, HASH_MS_MIN)),
  }));
}

/** Returns the member with its status once it has applied `index`, or with its last status at the timeout. */
async function refreshed(member: RunningMember, index: number, { timeoutMs }: Reach): Promise<RunningMember> {
  const deadlineMs = performance.now() + timeoutMs;
  for (let last = member; ; await sleep(CATCH_UP_POLL_MS)) {
    // If it is gone, the request for its hash will report that.
    const status = await member.api.status(within(timeoutMs)).catch(() => undefined);
    if (status === undefined) return last;
    last = { ...member, status };
    if (status.raftAppliedIndex >= index || performance.now() > deadlineMs) return last;
  }
}

async function hashOf(api: RemoteEtcd, revision: number, timeoutMs: number): Promise<HashKvResult> {
  const result = await api.hashKv(within(timeoutMs), revision);
  if (result.header.revision !== revision) return result;
  // At the revision of a compaction, a member may return a cached hash from before it, which a restarted member no longer has. Revision 0 is
  // never cached.
  const current = await api.hashKv(within(timeoutMs), 0);
  return current.header.revision === revision ? current : result;
}
