import type { MasterStatus } from "../../cluster/control/index.ts";

// `trimast recover` forces a new cluster from one master's data or from a backup, like etcd's --force-new-cluster, and
// may lose writes. This module queries the surviving masters first, and rejects a recovery that is unnecessary or would
// use the wrong master. A master is a control-plane process, and each master runs one member of the store.

/**
 * The status of a master that still responds. Three fields are set only if its member has a problem:
 * - `sickness` is the reason why the member is unhealthy, such as a stalled disk.
 * - `repairing` is the lost data that the member must fetch from its peers: the end of its WAL ("log"), or its database ("state").
 * - `outOfService` is the reason why the member has stopped serving, such as corruption.
 */
type SurvivorStatus = Pick<
  MasterStatus,
  "name" | "role" | "leader" | "raftIndex" | "lastTerm" | "members" | "sickness" | "repairing" | "outOfService"
>;

/** Fetches the status from these client URLs, and then from any other members that appear in the responses. */
export async function fetchMemberStatuses(
  urls: readonly string[],
  fetchStatus: (clientUrl: string) => Promise<MasterStatus | undefined>,
): Promise<readonly MasterStatus[]> {
  const fetchAll = async (clientUrls: Iterable<string>) =>
    (await Promise.all([...clientUrls].map(fetchStatus))).filter((status) => status !== undefined);
  const initialStatuses = await fetchAll(urls);
  const listedUrls = initialStatuses.flatMap(({ members = [] }) => members.flatMap(({ clientUrls = [] }) => clientUrls.slice(0, 1)));
  const all = [...initialStatuses, ...(await fetchAll(new Set(listedUrls.filter((url) => !urls.includes(url)))))];
  return all.filter((status, index) => all.findIndex(({ name }) => name === status.name) === index);
}

export interface RecoveryCheckInput {
  /** The name of the master from which the cluster is recovered. */
  readonly name: string;
  /** False if the cluster is recovered from a backup. */
  readonly usesOwnData: boolean;
  /** The masters' responses, including this master's own if it is running. */
  readonly statuses: readonly SurvivorStatus[];
}

interface RecoveryObjection {
  readonly why: string;
  readonly fix: string;
}

/** Returns the reason why the recovery should not proceed, or undefined if it may proceed. */
export function checkRecoveryIsSafe(input: RecoveryCheckInput): RecoveryObjection | undefined {
  const { usesOwnData, statuses } = input;
  const quorumEvidence = findEvidenceOfQuorum(statuses);
  if (quorumEvidence !== undefined)
    return { why: quorumEvidence, fix: usesOwnData ? "trimast status" : "to restore the backup, stop the service on all masters first" };

  if (!usesOwnData) return undefined;
  return rejectIfStartRestoresQuorum(input) ?? rejectIfPeerHasNewerLog(input);
}

function findEvidenceOfQuorum(statuses: readonly SurvivorStatus[]): string | undefined {
  const intactNames = listIntactMembers(statuses);
  if (isMajority(intactNames, statuses)) return `a majority of the masters is responding: ${intactNames.join(", ")}`;

  const healthyMembers = statuses.filter(({ sickness }) => sickness === undefined);
  const memberWithLeader = healthyMembers.find(({ leader }) => leader !== "");
  return memberWithLeader && `${memberWithLeader.name} has a leader: ${memberWithLeader.leader}`;
}

/** Returns the names of the members that count toward a majority. */
const listIntactMembers = (statuses: readonly SurvivorStatus[]): readonly string[] =>
  statuses.filter(({ repairing, outOfService }) => repairing === undefined && outOfService === undefined).map(({ name }) => name);

/** The survivors may have different member lists. A majority of the voters in any one of those lists counts. */
function isMajority(names: readonly string[], statuses: readonly SurvivorStatus[]): boolean {
  return statuses.some(({ members = [] }) => {
    const voters = members.filter((m) => !m.isLearner);
    const namedVoters = voters.filter((m) => names.includes(m.name));
    return namedVoters.length > voters.length / 2;
  });
}

function rejectIfStartRestoresQuorum({ name, statuses }: RecoveryCheckInput): RecoveryObjection | undefined {
  const isAlreadyRunning = statuses.some((survivor) => survivor.name === name);
  const intactNames = listIntactMembers(statuses);
  if (isAlreadyRunning || !isMajority([...intactNames, name], statuses)) return undefined;
  return {
    why: `${name} and ${intactNames.join(", ")} are a majority, so starting ${name} would restore the quorum`,
    fix: `systemctl start trimast; if ${name} cannot start, recover on ${intactNames[0]}`,
  };
}

function rejectIfPeerHasNewerLog({ name, statuses }: RecoveryCheckInput): RecoveryObjection | undefined {
  const localStatus = statuses.find((survivor) => survivor.name === name);
  // This master is put first, so that it wins if the logs are equal.
  const candidates = localStatus === undefined ? statuses : [localStatus, ...statuses];
  const [mostUpToDate] = newestFirst(candidates.filter(canRecoverFrom));
  if (mostUpToDate === undefined || mostUpToDate.name === name) return undefined;
  if (localStatus !== undefined)
    return { why: `${mostUpToDate.name} has a more recent log than ${name}`, fix: `run trimast recover on ${mostUpToDate.name}` };
  return {
    why: `${mostUpToDate.name} is running, and may have a more recent log than ${name}`,
    fix: `start this master's service to compare the logs, or recover on ${mostUpToDate.name}`,
  };
}

/** A member that has lost only the end of its WAL qualifies, because the remaining log is valid and may still be the longest. */
function canRecoverFrom({ repairing, outOfService }: SurvivorStatus): boolean {
  const hasLostDatabase = repairing === "state";
  return !hasLostDatabase && outOfService === undefined;
}

/** Sorts by term and then index, as Raft does, because a deposed leader may have a long uncommitted tail. */
function newestFirst(statuses: readonly SurvivorStatus[]): readonly SurvivorStatus[] {
  return statuses.toSorted((a, b) => (b.lastTerm ?? 0) - (a.lastTerm ?? 0) || b.raftIndex - a.raftIndex);
}
