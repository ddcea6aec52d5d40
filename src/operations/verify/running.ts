import { hexId, type MemberId } from "../../lib/base/index.ts";
import { type CallContext, EtcdError, type Member, type StatusResult, type WithHeader } from "../../store/etcd/api/index.ts";
import type { RemoteEtcd } from "../../store/etcd/rpc/client/index.ts";
import {
  type Check,
  CLUSTER_SUBJECT,
  checksFor,
  errorMessage,
  type Finding,
  soundFinding,
  unknownFinding,
  unsoundFinding,
} from "./checks.ts";
import { alarmFinding } from "./findings.ts";
import { memberNameById } from "./stopped.ts";

// This is the part of `trimast verify` that checks running members through the etcd API: their status, their membership and their alarms.
// A `Finding` says that something is sound, unsound or unknown. `checksFor` adds whom it concerns, which makes it a report line (`Check`).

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

interface FailedProbe {
  readonly kind: "unreachable";
  readonly urls: readonly string[];
  readonly error: unknown;
}

/** The result of requesting the status from an endpoint. */
type ProbeResult = SuccessfulProbe | FailedProbe;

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

export const deadlineIn = (ms: number): CallContext => ({ deadlineMonotonicMs: performance.now() + ms });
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
  const responding = initialProbes.filter((probe) => probe.kind === "responding");
  const unreachable = initialProbes.filter((probe) => probe.kind === "unreachable");

  // Without a member list, no individual member can be inspected.
  const resultWithoutMembers = (...clusterFindings: readonly Finding[]): RunningCluster => ({
    checks: [...unreachable.flatMap(unreachableChecks), ...checksFor(CLUSTER_SUBJECT, ...clusterFindings)],
    members: undefined,
    clusterId: undefined,
    comparable: [],
  });
  const clusterId = responding[0]?.status.header.clusterId;
  if (clusterId === undefined) return resultWithoutMembers();
  if (responding.some(({ status }) => status.header.clusterId !== clusterId))
    return resultWithoutMembers(severalClustersFinding(responding));
  const members = await listMembers(responding, connectOptions);
  if (members instanceof Error)
    return resultWithoutMembers(unknownFinding("status", `cannot list the members: ${members.message}`, adviceForError(members)));

  const membersToInspect = members.filter((m) => !isStopped(m)).sort(byName);
  const inspected = await Promise.all(membersToInspect.map((m) => inspectMember(m, initialProbes, connectOptions)));
  const comparable = inspected.flatMap((entry) => entry.comparable ?? []);

  // The endpoints that belong to no member have not been reported yet.
  const isMemberUrl = (url: string): boolean => members.some((m) => m.clientUrls.some((clientUrl) => isSameUrl(clientUrl, url)));
  const unreachableNonMembers = unreachable.filter(({ urls }) => !urls.some(isMemberUrl));
  const respondingNonMembers = responding.filter(({ status }) => !members.some((m) => m.id === status.header.memberId));
  const checks = [
    ...inspected.flatMap((entry) => entry.checks),
    ...unreachableNonMembers.flatMap(unreachableChecks),
    ...respondingNonMembers.flatMap(({ name }) => checksFor(name, NOT_A_MEMBER_FINDING)),
    ...(await alarmChecks(comparable, members, connectOptions)),
  ];
  return { checks, members, clusterId, comparable };
}

const unreachableChecks = ({ name, urls, error }: FailedProbe & { readonly name: string }): readonly Check[] =>
  checksFor(name, noResponseFinding(urls, error));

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

const noResponseFinding = (urls: readonly string[], error: unknown): Finding =>
  unknownFinding("status", `no status from ${urls.join(", ")}: ${errorMessage(error)}`, adviceForError(error));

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

/** Checks one member's status, and also returns the member if its data can be compared with that of the others. */
async function inspectMember(
  member: Member,
  initialProbes: readonly ProbeResult[],
  connectOptions: ConnectOptions,
): Promise<{ readonly checks: readonly Check[]; readonly comparable?: RunningMember }> {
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
  return isRepairing ? { checks } : { checks, comparable: { ...memberProbe, name } };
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
