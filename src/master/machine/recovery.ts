import type { MasterStatus } from "../../cluster/control/index.js";

// `trimast recover` forces a new cluster from one master's data or from a backup, like etcd's --force-new-cluster, and
// may lose writes. This module queries the surviving masters first, and rejects a recovery that is unnecessary or would
// use the wrong master. A master is a control-plane process, and each master runs one member of the store.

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

/**
 * A member does not count toward a majority while it is fetching lost data from its peers (`repairing`), or has stopped
 * serving, for example because its data is corrupt (`outOfService`).
 */
const hasIntactData = ({ repairing, outOfService }: SurvivorStatus): boolean => repairing === undefined && outOfService === undefined;

/**
 * A recovery cannot use a member that has lost its applied state (`repairing` is "state"). It can use one with a truncated
 * WAL, because the remaining log is valid and may still be the longest.
 */
const hasUsableLog = ({ repairing, outOfService }: SurvivorStatus): boolean => repairing !== "state" && outOfService === undefined;

/**
 * Sorts by term and then index, as Raft does, because a deposed leader may have a long uncommitted tail. Versions
 * before 0.5.0 report only the index.
 */
function newestFirst(statuses: readonly SurvivorStatus[]): readonly SurvivorStatus[] {
  const hasTerms = statuses.every(({ lastTerm }) => lastTerm !== undefined);
  return statuses.toSorted((a, b) => (hasTerms ? (b.lastTerm ?? 0) - (a.lastTerm ?? 0) : 0) || b.raftIndex - a.raftIndex);
}

/** Returns the reason why the recovery should not proceed, or undefined if it may proceed. `fix` is advice or a command to run. */
export function checkRecoveryIsSafe({
  name,
  usesOwnData,
  statuses,
}: RecoveryCheckInput): { readonly why: string; readonly fix: string } | undefined {
  const intact = statuses.filter(hasIntactData);
  const names = intact.map((survivor) => survivor.name);
  const isMajority = (memberNames: readonly string[]): boolean =>
    statuses.some(({ members = [] }) => {
      const voters = members.filter((m) => !m.isLearner);
      return voters.filter((m) => memberNames.includes(m.name)).length > voters.length / 2;
    });
  const reportsHealthy = (status: SurvivorStatus): boolean => status.sickness === undefined;
  const memberWithLeader = statuses.find((status) => status.leader !== "" && reportsHealthy(status));
  // The cluster still has a quorum, so it does not need a recovery.
  if (isMajority(names) || memberWithLeader !== undefined) {
    const why = isMajority(names)
      ? `a majority of the masters is responding: ${names.join(", ")}`
      : `${memberWithLeader?.name} has a leader: ${memberWithLeader?.leader}`;
    return { why, fix: usesOwnData ? "trimast status" : "to restore the backup, stop the service on all masters first" };
  }
  if (!usesOwnData) return undefined;
  // This master is not running, but starting it would restore the quorum.
  if (isMajority([...names, name]) && !statuses.some((survivor) => survivor.name === name))
    return {
      why: `${name} and ${names.join(", ")} are a majority, so starting ${name} would restore the quorum`,
      fix: `systemctl start trimast; if ${name} cannot start, recover on ${names[0]}`,
    };
  const localStatus = statuses.find((survivor) => survivor.name === name);
  // If logs are equal, this master's own is preferred.
  const [mostUpToDate] = newestFirst([...(localStatus === undefined ? [] : [localStatus]), ...statuses].filter(hasUsableLog));
  if (mostUpToDate === undefined || mostUpToDate.name === name) return undefined;
  if (localStatus !== undefined)
    return { why: `${mostUpToDate.name} has a more recent log than ${name}`, fix: `run trimast recover on ${mostUpToDate.name}` };
  return {
    why: `${mostUpToDate.name} is running, and may have a more recent log than ${name}`,
    fix: `start this master's service to compare the logs, or recover on ${mostUpToDate.name}`,
  };
}
