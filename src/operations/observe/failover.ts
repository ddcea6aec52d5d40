// Measures what the surviving masters do after a kill.
import { controlPost, type MasterStatus, type ProbeAnswer, type ProbeRequest } from "../../cluster/control/index.ts";
import { type MemberView, pause, pollUntil, statusOf } from "../../cluster/members/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { requireLocalProcess } from "./view.ts";

const FAILOVER_MS_MAX = 30_000;
const PROBE_AGAIN_MS = 20;
/** A master that has not applied the first write after this time is not credited with it. */
const APPLY_MS_MAX = 2_000;

export interface Failover {
  readonly elected?: { readonly name: string; readonly term: number; readonly ms: number };
  readonly acknowledged?: {
    /** The masters on this machine that have applied the write, which they do only once it is on their disks. */
    readonly by: readonly string[];
    readonly ms: number;
    /** Whether the log still has what was committed before the kill, up to `checkedRevision`. It is undefined if that cannot be checked. */
    readonly kept: boolean | undefined;
    readonly checkedRevision?: number;
  };
}

const statusesOf = async (masters: readonly MemberView[]): Promise<readonly MasterStatus[]> =>
  (await Promise.all(masters.map((master) => statusOf(requireLocalProcess(master))))).flatMap((status) => status ?? []);

/** The views are from just before the kill, which happened at `killedMs`. */
export async function measureFailover(
  victims: readonly MemberView[],
  survivors: readonly MemberView[],
  killedMs: number,
): Promise<Failover> {
  const newest = findNewestCommit([...victims, ...survivors]);
  const deposed = victims.find(({ status }) => status?.role === "leader")?.status;
  const timed = <T>(result: T | undefined) => result && { ...result, ms: performance.now() - killedMs };
  const [elected, write] = await Promise.all([
    deposed && waitForNextLeader(deposed.term, survivors).then(timed),
    writeThroughAny(survivors, omitUndefined({ termOf: newest?.commitIndex })).then(timed),
  ]);
  if (write === undefined) return omitUndefined({ elected });
  const by = await waitUntilApplied(survivors, write.appliedIndex);
  const witness = findNewestCommit(survivors.filter(({ name }) => by.includes(name)));
  return {
    // The poll can see the new leader after the write, which proves that the election was over by then.
    ...(elected && { elected: { ...elected, ms: Math.min(elected.ms, write.ms) } }),
    acknowledged: { by, ms: write.ms, ...checkCommitKept(write, newest, witness) },
  };
}

const findNewestCommit = (masters: readonly MemberView[]): MasterStatus | undefined =>
  masters.flatMap(({ status }) => status ?? []).sort((a, b) => b.commitIndex - a.commitIndex)[0];

/** Both statuses are from before the kill. `witness` is that of a survivor that has applied the write since. */
function checkCommitKept(write: ProbeAnswer, newest: MasterStatus | undefined, witness: MasterStatus | undefined) {
  if (newest === undefined) return { kept: undefined };
  // By Raft's log matching, two logs with the same term at one index are equal up to it.
  if (newest.commitTerm !== undefined && write.termAt !== undefined)
    return { kept: write.termAt === newest.commitTerm, checkedRevision: newest.revision };
  // A compacted entry has no known term. A write at an index that was already committed has replaced an entry.
  if (write.appliedIndex <= newest.commitIndex) return { kept: false, checkedRevision: newest.revision };
  // A running member never replaces an entry that it has committed. Its revision may be behind the newest, so less is checked.
  return witness === undefined ? { kept: undefined, checkedRevision: newest.revision } : { kept: true, checkedRevision: witness.revision };
}

const waitForNextLeader = (oldTerm: number, survivors: readonly MemberView[]) =>
  pollUntil(FAILOVER_MS_MAX, async () => {
    const status = (await statusesOf(survivors)).find(({ leader, term }) => leader !== "" && term > oldTerm);
    return status && { name: status.leader, term: status.term };
  });

/** Sends an entry that changes nothing through the log, at each survivor, and returns the first acknowledgement. */
async function writeThroughAny(survivors: readonly MemberView[], request: ProbeRequest): Promise<ProbeAnswer | undefined> {
  let deadlineMs = performance.now() + FAILOVER_MS_MAX;
  const attempts = survivors.map(async (master) => {
    for (; performance.now() < deadlineMs; await pause(PROBE_AGAIN_MS)) {
      const { socket } = requireLocalProcess(master);
      const answer = await controlPost<ProbeAnswer>(socket, "/probe", request, { timeoutMs: FAILOVER_MS_MAX }).catch(() => undefined);
      if (answer !== undefined) return answer;
    }
    throw new Error("no write was acknowledged");
  });
  const first = await Promise.any(attempts).catch(() => undefined);
  deadlineMs = 0;
  return first;
}

async function waitUntilApplied(survivors: readonly MemberView[], index: number): Promise<readonly string[]> {
  const holders = new Set<string>();
  await pollUntil(APPLY_MS_MAX, async () => {
    for (const { name, appliedIndex } of await statusesOf(survivors)) if (appliedIndex >= index) holders.add(name);
    return holders.size === survivors.length || undefined;
  });
  return survivors.map(({ name }) => name).filter((name) => holders.has(name));
}
