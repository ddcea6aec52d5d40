import type { MasterStatus } from "../../cluster/control/index.js";

type Answer = Pick<
  MasterStatus,
  "name" | "role" | "leader" | "raftIndex" | "lastTerm" | "members" | "sickness" | "repairing" | "outOfService"
>;

/** Asks at these client addresses, then at those that only the answers name. */
export async function askForMembers(
  urls: readonly string[],
  ask: (clientUrl: string) => Promise<MasterStatus | undefined>,
): Promise<readonly MasterStatus[]> {
  const askAll = async (some: Iterable<string>) => (await Promise.all([...some].map(ask))).filter((status) => status !== undefined);
  const first = await askAll(urls);
  const named = first.flatMap(({ members = [] }) => members.flatMap(({ clientUrls = [] }) => clientUrls.slice(0, 1)));
  const all = [...first, ...(await askAll(new Set(named.filter((url) => !urls.includes(url)))))];
  return all.filter((status, at) => all.findIndex(({ name }) => name === status.name) === at);
}

export interface Survivors {
  /** Of the master that is to go on. */
  readonly name: string;
  /** False: from a backup. */
  readonly usesOwnData: boolean;
  /** Its own is among them if it runs. */
  readonly answers: readonly Answer[];
}

/** A member whose data is in doubt helps no majority. */
const isWhole = ({ repairing, outOfService }: Answer): boolean => repairing === undefined && outOfService === undefined;

/** A log that lost its end is still right as far as it goes, and may go further than a whole one. */
const hasUsableLog = ({ repairing, outOfService }: Answer): boolean => repairing !== "state" && outOfService === undefined;

/** Raft's order: a deposed leader may have a long tail that was never committed. Releases before 0.5.0 report only the index. */
function newestFirst(answers: readonly Answer[]): readonly Answer[] {
  const hasTerms = answers.every(({ lastTerm }) => lastTerm !== undefined);
  return answers.toSorted((a, b) => (hasTerms ? (b.lastTerm ?? 0) - (a.lastTerm ?? 0) : 0) || b.raftIndex - a.raftIndex);
}

/** Why a recovery would do harm; undefined if nothing that answers speaks against it. */
export function refuseRecovery({ name, usesOwnData, answers }: Survivors): { readonly why: string; readonly fix: string } | undefined {
  const whole = answers.filter(isWhole);
  const names = whole.map((one) => one.name);
  const isMajority = (present: readonly string[]): boolean =>
    answers.some(({ members = [] }) => {
      const voters = members.filter((m) => !m.isLearner);
      return voters.filter((m) => present.includes(m.name)).length > voters.length / 2;
    });
  const led = answers.find(({ leader, sickness }) => leader !== "" && sickness === undefined);
  if (isMajority(names) || led !== undefined) {
    const why = isMajority(names) ? `a majority of the masters answers: ${names.join(", ")}` : `${led?.name} has a leader: ${led?.leader}`;
    return { why, fix: usesOwnData ? "trimast status" : "to go back to the backup, stop the service on all masters first" };
  }
  if (!usesOwnData) return undefined;
  if (isMajority([...names, name]) && !answers.some((one) => one.name === name))
    return {
      why: `${name} and ${names.join(", ")} are a majority`,
      fix: `systemctl start trimast; if ${name} cannot start, recover on ${names[0]}`,
    };
  const own = answers.find((one) => one.name === name);
  // Of equal logs, the master's own stays first.
  const [best] = newestFirst([...(own === undefined ? [] : [own]), ...answers].filter(hasUsableLog));
  if (best === undefined || best.name === name) return undefined;
  return own === undefined
    ? {
        why: `${best.name} runs, and may have more of the log than ${name}`,
        fix: `start this master's service to compare them, or recover on ${best.name}`,
      }
    : { why: `${best.name} has more of the log than ${name}`, fix: `trimast recover, on ${best.name}` };
}
