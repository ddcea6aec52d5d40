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
import {
  type Check,
  CLUSTER_SUBJECT,
  checksFor,
  errorMessage,
  type Finding,
  soundFinding,
  unknownFinding,
  unsoundFinding,
} from "./checks.js";
import type { Replica } from "./compare.js";
import { alarmFinding } from "./findings.js";
import { memberNameById } from "./stopped.js";

// This is the part of `trimast verify` that checks running members through the etcd API: their status, their membership and their alarms.
// It also prepares the comparison of their KV hashes.
//
// A `Finding` is the result of examining one aspect, such as "status". `checksFor` attaches it to a subject (a member's name, or the whole
// cluster), which makes it a `Check`: one line of the report.

export interface ConnectOptions {
  /** Connects to one member at the given URLs. The caller closes the client. */
  connect(urls: readonly string[]): RemoteEtcd;
  /** The timeout for each request, and for waiting on a lagging member. */
  readonly timeoutMs: number;
}

type Status = WithHeader<StatusResult>;
interface SuccessfulProbe {
  readonly kind: "responding";
  readonly urls: readonly string[];
  readonly api: RemoteEtcd;
  readonly status: Status;
}
/** The result of requesting the status from an endpoint. */
type ProbeResult = SuccessfulProbe | { readonly kind: "unreachable"; readonly urls: readonly string[]; readonly error: unknown };
export interface RunningMember extends SuccessfulProbe {
  readonly name: string;
}

export interface RunningCluster {
  readonly checks: readonly Check[];
  /** The cluster's member list, or undefined if no member returned one. */
  readonly members: readonly Member[] | undefined;
  readonly clusterId: bigint | undefined;
  /** The members whose data can be compared. This excludes members that are still fetching lost or damaged data from their peers. */
  readonly comparable: readonly RunningMember[];
}

/** The minimum timeout for a hash request, which reads the whole store. */
const HASH_TIMEOUT_MS_MIN = 120_000;
const CATCH_UP_POLL_MS = 50;
const deadlineIn = (ms: number): CallContext => ({ deadlineMonotonicMs: performance.now() + ms });
const byName = (a: Member, b: Member): number => a.name.localeCompare(b.name);
const isResponding = (probe: ProbeResult): probe is SuccessfulProbe => probe.kind === "responding";

async function probeStatus(urls: readonly string[], connectOptions: ConnectOptions): Promise<ProbeResult> {
  try {
    const api = connectOptions.connect(urls);
    return { kind: "responding", urls, api, status: await api.status(deadlineIn(connectOptions.timeoutMs)) };
  } catch (error) {
    return { kind: "unreachable", urls, error };
  }
}

/** Queries the endpoints, and then every other member of their cluster that is not known to be stopped. */
export async function inspectRunning(
  endpoints: readonly { readonly name: string; readonly url: string }[],
  connectOptions: ConnectOptions,
  isStopped: (member: Member) => boolean,
): Promise<RunningCluster> {
  const initialProbes = await Promise.all(
    endpoints.map(async ({ name, url }) => ({ ...(await probeStatus([url], connectOptions)), name })),
  );
  const responding = initialProbes.flatMap((entry) => (entry.kind === "responding" ? [entry] : []));
  // Reports the endpoints that did not respond. Those that belong to a known member are skipped, because `inspectMember` reports them.
  const unreachableChecks = (isMemberUrl: (url: string) => boolean): readonly Check[] =>
    initialProbes.flatMap((entry) =>
      entry.kind === "unreachable" && !entry.urls.some(isMemberUrl)
        ? checksFor(entry.name, noResponseFinding(entry.urls, entry.error))
        : [],
    );
  // Builds the result for the cases in which the member list is unavailable, so that no individual member can be inspected.
  const resultWithoutMembers = (...checks: readonly Check[]): RunningCluster => ({
    checks: [...unreachableChecks(() => false), ...checks],
    members: undefined,
    clusterId: undefined,
    comparable: [],
  });
  const clusterId = responding[0]?.status.header.clusterId;
  if (clusterId === undefined) return resultWithoutMembers();
  if (responding.some(({ status }) => status.header.clusterId !== clusterId))
    return resultWithoutMembers(...checksFor(CLUSTER_SUBJECT, severalClustersFinding(responding)));
  const members = await listMembers(responding, connectOptions);
  if (members instanceof Error)
    return resultWithoutMembers(
      ...checksFor(CLUSTER_SUBJECT, unknownFinding("status", `cannot list the members: ${members.message}`, adviceForError(members))),
    );
  const inspected = await Promise.all(
    members
      .filter((m) => !isStopped(m))
      .sort(byName)
      .map((m) => inspectMember(m, initialProbes, connectOptions)),
  );
  const comparable = inspected.flatMap(({ running }) => running ?? []);
  const checks = [
    ...inspected.flatMap((entry) => entry.checks),
    ...unreachableChecks((url) => members.some((m) => m.clientUrls.some((clientUrl) => isSameUrl(clientUrl, url)))),
    ...responding.flatMap(({ name, status }) =>
      members.some((m) => m.id === status.header.memberId) ? [] : checksFor(name, NOT_A_MEMBER_FINDING),
    ),
    ...(await alarmChecks(comparable, members, connectOptions)),
  ];
  return { checks, members, clusterId, comparable };
}

const NOT_A_MEMBER_FINDING = unsoundFinding(
  "status",
  "responds, but is not in the cluster's member list",
  "stop it. If it should be a member, add it to the cluster again",
);
/** The user may have given `endpoint` without a scheme, as in "10.0.0.1:2379". */
const isSameUrl = (url: string, endpoint: string): boolean => url === endpoint || url.replace(/^\w+:\/\//, "") === endpoint;

function severalClustersFinding(responding: readonly (SuccessfulProbe & { readonly name: string })[]): Finding {
  const ids = responding.map(({ name, status }) => `${name} belongs to ${hexId(status.header.clusterId)}`);
  return unsoundFinding(
    "status",
    `these are members of different clusters: ${ids.join(", ")}`,
    "stop the members that do not belong to this cluster, or omit their endpoints",
  );
}

const AUTH_ERROR_CODES: ReadonlySet<string> = new Set(["userEmpty", "permissionDenied", "authFailed", "invalidAuthToken"]);
const adviceForError = (error: unknown): string =>
  error instanceof EtcdError && AUTH_ERROR_CODES.has(error.code)
    ? "authenticate as the store's root user: --user root --password-file FILE"
    : "start the member or check its log, then verify again. A member does not open its client port while it waits for data from its peers";
/** grpc-js appends "Resolution note:" to its error messages even if the note is empty. */
const withoutEmptyNote = (message: string): string => message.replace(/\. Resolution note: $/, "");
const noResponseFinding = (urls: readonly string[], error: unknown): Finding =>
  unknownFinding("status", `no status from ${urls.join(", ")}: ${withoutEmptyNote(errorMessage(error))}`, adviceForError(error));

/** Reads the member list from the most up-to-date member. The read is not linearizable, so it works without a quorum. */
async function listMembers(responding: readonly SuccessfulProbe[], { timeoutMs }: ConnectOptions): Promise<readonly Member[] | Error> {
  let failure = new Error("no member has loaded its data yet");
  for (const { api } of responding.toSorted((a, b) => b.status.raftAppliedIndex - a.status.raftAppliedIndex)) {
    try {
      const { members } = await api.memberList(deadlineIn(timeoutMs), { linearizable: false });
      if (members.length > 0) return members;
    } catch (error) {
      failure = error instanceof Error ? error : new Error(String(error));
    }
  }
  return failure;
}

/** Checks one member's status. The result includes `running` only if the member's data can be compared with that of the others. */
async function inspectMember(
  member: Member,
  initialProbes: readonly ProbeResult[],
  connectOptions: ConnectOptions,
): Promise<{ readonly checks: readonly Check[]; readonly running?: RunningMember }> {
  const name = member.name || hexId(member.id);
  const withSingleFinding = (finding: Finding) => ({ checks: checksFor(name, finding) });
  // Prefer the endpoints that the user specified, because the advertised URLs may not be reachable from here.
  const probeById = initialProbes.find((entry) => isResponding(entry) && entry.status.header.memberId === member.id);
  if (probeById === undefined && member.clientUrls.length === 0)
    return withSingleFinding(unknownFinding("status", "has published no client address", "start it, or remove it from the cluster"));
  const probeByUrl = initialProbes.find((entry) =>
    member.clientUrls.every((clientUrl) => entry.urls.some((url) => isSameUrl(clientUrl, url))),
  );
  const memberProbe = probeById ?? probeByUrl ?? (await probeStatus(member.clientUrls, connectOptions));
  if (memberProbe.kind === "unreachable") return withSingleFinding(noResponseFinding(memberProbe.urls, memberProbe.error));
  if (memberProbe.status.header.memberId !== member.id)
    return withSingleFinding(wrongMemberFinding(memberProbe.urls, memberProbe.status.header.memberId));
  // Alarms are left out here, because `alarmChecks` reports them.
  const problems = memberProbe.status.errors.filter((error) => !error.includes("alarm:"));
  const checks = checksFor(name, statusFinding(memberProbe.status, problems));
  const isRepairing = problems.some((error) => error.includes("repairing"));
  return isRepairing ? { checks } : { checks, running: { ...memberProbe, name } };
}

const wrongMemberFinding = (urls: readonly string[], id: MemberId): Finding =>
  unknownFinding(
    "status",
    `member ${hexId(id)} responds at this member's address ${urls.join(", ")}`,
    "specify its real address with --endpoints",
  );

function statusFinding({ header, leader, isLearner, raftAppliedIndex }: Status, problems: readonly string[]): Finding {
  if (problems.length > 0) return unsoundFinding("status", problems.join("; "), "bring all members up, wait for them, and verify again");
  const voterRole = leader === header.memberId ? "leader" : "follower";
  const role = isLearner ? "learner" : voterRole;
  return soundFinding("status", `runs as ${role}: revision ${header.revision}, index ${raftAppliedIndex}`);
}

async function alarmChecks(
  running: readonly RunningMember[],
  members: readonly Member[],
  connectOptions: ConnectOptions,
): Promise<readonly Check[]> {
  const request = { action: "get", memberId: 0n as MemberId, alarm: "none" } as const;
  const fetchAlarms = ({ name, api }: RunningMember): Promise<readonly Check[]> =>
    api.alarm(deadlineIn(connectOptions.timeoutMs), request).then(
      ({ alarms }) =>
        alarms.flatMap(({ alarm, memberId }) => checksFor(CLUSTER_SUBJECT, alarmFinding(alarm, memberNameById(members, memberId)))),
      (error: unknown) => checksFor(name, unknownFinding("alarm", `cannot list the alarms: ${errorMessage(error)}`, adviceForError(error))),
    );
  const all = (await Promise.all(running.filter(({ status }) => !status.isLearner).map(fetchAlarms))).flat();
  // Every voter returns the alarms of the whole cluster, so remove the duplicates.
  return all.filter((check, index) => all.findIndex((other) => other.subject === check.subject && other.detail === check.detail) === index);
}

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
  if (result.header.revision !== revision) return result;
  // At the compaction revision, a member may return a hash that it cached before compacting, which would differ from
  // that of a restarted member. Revision 0 (the current one) bypasses the cache.
  const current = await api.hashKv(deadlineIn(timeoutMs), 0);
  return current.header.revision === revision ? current : result;
}
