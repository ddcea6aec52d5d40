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

// This is the part of `trimast verify` that checks running members through the etcd API: their status, their membership
// and their alarms. It also prepares their hashes for comparison.

export interface ConnectOptions {
  /** Connects to one member at its addresses. The caller closes the client. */
  connect(urls: readonly string[]): RemoteEtcd;
  /** This limits each request, and the wait for a lagging member. */
  readonly timeoutMs: number;
}

type Status = WithHeader<StatusResult>;
interface RespondingContact {
  readonly kind: "answering";
  readonly urls: readonly string[];
  readonly api: RemoteEtcd;
  readonly status: Status;
}
/** The result of requesting the status from an endpoint. */
type Contact = RespondingContact | { readonly kind: "silent"; readonly urls: readonly string[]; readonly error: unknown };
export interface RunningMember extends RespondingContact {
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
const deadlineIn = (ms: number): CallContext => ({ deadlineMonotonicMs: performance.now() + ms });
const byName = (a: Member, b: Member): number => a.name.localeCompare(b.name);
const isAnswering = (contact: Contact): contact is RespondingContact => contact.kind === "answering";

async function contact(urls: readonly string[], connectOptions: ConnectOptions): Promise<Contact> {
  try {
    const api = connectOptions.connect(urls);
    return { kind: "answering", urls, api, status: await api.status(deadlineIn(connectOptions.timeoutMs)) };
  } catch (error) {
    return { kind: "silent", urls, error };
  }
}

/** Queries the endpoints, and then every other member of their cluster that is not known to be stopped. */
export async function inspectRunning(
  endpoints: readonly { readonly name: string; readonly url: string }[],
  connectOptions: ConnectOptions,
  isStopped: (member: Member) => boolean,
): Promise<RunningCluster> {
  const initialContacts = await Promise.all(endpoints.map(async ({ name, url }) => ({ ...(await contact([url], connectOptions)), name })));
  const answering = initialContacts.flatMap((one) => (one.kind === "answering" ? [one] : []));
  const silentChecks = (isListed: (url: string) => boolean): readonly Check[] =>
    initialContacts.flatMap((one) =>
      one.kind === "silent" && !one.urls.some(isListed) ? about(one.name, noAnswer(one.urls, one.error)) : [],
    );
  const withoutMemberList = (...checks: readonly Check[]): RunningCluster => ({
    checks: [...silentChecks(() => false), ...checks],
    members: undefined,
    clusterId: undefined,
    comparable: [],
  });
  const clusterId = answering[0]?.status.header.clusterId;
  if (clusterId === undefined) return withoutMemberList();
  if (answering.some(({ status }) => status.header.clusterId !== clusterId))
    return withoutMemberList(...about(CLUSTER, severalClusters(answering)));
  const members = await listMembers(answering, connectOptions);
  if (members instanceof Error)
    return withoutMemberList(...about(CLUSTER, unknown("status", `no list of members: ${members.message}`, fixOf(members))));
  const inspected = await Promise.all(
    members
      .filter((m) => !isStopped(m))
      .sort(byName)
      .map((m) => inspectMember(m, { initialContacts, connectOptions })),
  );
  const comparable = inspected.flatMap(({ running }) => running ?? []);
  const checks = [
    ...inspected.flatMap((one) => one.checks),
    ...silentChecks((url) => members.some((m) => m.clientUrls.some((own) => isSameUrl(own, url)))),
    ...answering.flatMap(({ name, status }) => (members.some((m) => m.id === status.header.memberId) ? [] : about(name, NO_MEMBER))),
    ...(await alarmChecks(comparable, members, connectOptions)),
  ];
  return { checks, members, clusterId, comparable };
}

const NO_MEMBER = unsound("status", "answers, but is not in the cluster's list of members", "stop it; add it again if it should be one");
const isSameUrl = (url: string, endpoint: string): boolean => url === endpoint || url.replace(/^\w+:\/\//, "") === endpoint;

function severalClusters(answering: readonly (RespondingContact & { readonly name: string })[]): Finding {
  const ids = answering.map(({ name, status }) => `${name} belongs to ${hexId(status.header.clusterId)}`);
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
async function listMembers(answering: readonly RespondingContact[], { timeoutMs }: ConnectOptions): Promise<readonly Member[] | Error> {
  let failure = new Error("no member has a state");
  for (const { api } of answering.toSorted((a, b) => b.status.raftAppliedIndex - a.status.raftAppliedIndex)) {
    try {
      const { members } = await api.memberList(deadlineIn(timeoutMs), { linearizable: false });
      if (members.length > 0) return members;
    } catch (error) {
      failure = error instanceof Error ? error : new Error(String(error));
    }
  }
  return failure;
}

async function inspectMember(
  member: Member,
  { initialContacts, connectOptions }: { readonly initialContacts: readonly Contact[]; readonly connectOptions: ConnectOptions },
): Promise<{ readonly checks: readonly Check[]; readonly running?: RunningMember }> {
  const name = member.name || hexId(member.id);
  const only = (finding: Finding) => ({ checks: about(name, finding) });
  // The endpoints that were given may work where the advertised ones do not.
  const contactById = initialContacts.find((one) => isAnswering(one) && one.status.header.memberId === member.id);
  if (contactById === undefined && member.clientUrls.length === 0)
    return only(unknown("status", "has published no client address", "start it, or remove it from the cluster"));
  const contactByUrl = initialContacts.find((one) => member.clientUrls.every((own) => one.urls.some((url) => isSameUrl(own, url))));
  const found = contactById ?? contactByUrl ?? (await contact(member.clientUrls, connectOptions));
  if (found.kind === "silent") return only(noAnswer(found.urls, found.error));
  if (found.status.header.memberId !== member.id) return only(otherMember(found.urls, found.status.header.memberId));
  const problems = found.status.errors.filter((error) => !error.includes("alarm:"));
  const checks = about(name, statusFinding(found.status, problems));
  const isRepairing = problems.some((error) => error.includes("repairing"));
  return isRepairing ? { checks } : { checks, running: { ...found, name } };
}

const otherMember = (urls: readonly string[], id: MemberId): Finding =>
  unknown("status", `member ${hexId(id)} answers at its address ${urls.join(", ")}`, "name its real address with --endpoints");

function statusFinding({ header, leader, isLearner, raftAppliedIndex }: Status, problems: readonly string[]): Finding {
  if (problems.length > 0) return unsound("status", problems.join("; "), "bring all members up, wait for them, and verify again");
  const voterRole = leader === header.memberId ? "leader" : "follower";
  const role = isLearner ? "learner" : voterRole;
  return sound("status", `runs as ${role}: revision ${header.revision}, index ${raftAppliedIndex}`);
}

async function alarmChecks(
  running: readonly RunningMember[],
  members: readonly Member[],
  connectOptions: ConnectOptions,
): Promise<readonly Check[]> {
  const request = { action: "get", memberId: 0n as MemberId, alarm: "none" } as const;
  const fetchAlarms = ({ name, api }: RunningMember): Promise<readonly Check[]> =>
    api.alarm(deadlineIn(connectOptions.timeoutMs), request).then(
      ({ alarms }) => alarms.flatMap(({ alarm, memberId }) => about(CLUSTER, alarmFinding(alarm, nameIn(members, memberId)))),
      (error: unknown) => about(name, unknown("alarm", `no list of alarms: ${messageOf(error)}`, fixOf(error))),
    );
  const all = (await Promise.all(running.filter(({ status }) => !status.isLearner).map(fetchAlarms))).flat();
  return all.filter((check, at) => all.findIndex((other) => other.subject === check.subject && other.detail === check.detail) === at);
}

/** Returns the running members' data at one common revision. A member that does not catch up in time is compared at the revision that it has. */
export async function replicasOf(
  running: readonly RunningMember[],
  connectOptions: ConnectOptions,
): Promise<readonly Omit<Replica, "directory">[]> {
  const now = await Promise.all(running.map((member) => waitForIndex(member, 0, connectOptions)));
  const newest = Math.max(0, ...now.map(({ status }) => status.raftAppliedIndex));
  const hasCaughtUp = ({ status }: RunningMember): boolean => status.raftAppliedIndex >= newest;
  const all = await Promise.all(now.map((member) => (hasCaughtUp(member) ? member : waitForIndex(member, newest, connectOptions))));
  const common = Math.min(...all.filter(hasCaughtUp).map(({ status }) => status.header.revision));
  return all.map(({ name, api, status: { header, raftAppliedIndex } }) => ({
    name,
    appliedIndex: raftAppliedIndex,
    revision: header.revision,
    upTo: Math.min(common, header.revision),
    hashAt: (revision) => hashOf(api, revision, Math.max(connectOptions.timeoutMs, HASH_MS_MIN)),
  }));
}

/** Returns the member with its status once it has applied `index`, or with its last status at the timeout. */
async function waitForIndex(member: RunningMember, index: number, { timeoutMs }: ConnectOptions): Promise<RunningMember> {
  const deadlineMs = performance.now() + timeoutMs;
  for (let last = member; ; await sleep(CATCH_UP_POLL_MS)) {
    // If it is gone, the request for its hash will report that.
    const status = await member.api.status(deadlineIn(timeoutMs)).catch(() => undefined);
    if (status === undefined) return last;
    last = { ...member, status };
    if (status.raftAppliedIndex >= index || performance.now() > deadlineMs) return last;
  }
}

async function hashOf(api: RemoteEtcd, revision: number, timeoutMs: number): Promise<HashKvResult> {
  const result = await api.hashKv(deadlineIn(timeoutMs), revision);
  if (result.header.revision !== revision) return result;
  // At the revision of a compaction, a member may return a cached hash from before it, which a restarted member no longer has. Revision 0 is
  // never cached.
  const current = await api.hashKv(deadlineIn(timeoutMs), 0);
  return current.header.revision === revision ? current : result;
}
