// Measures what the surviving masters do after a kill.
import { controlPost, type MasterStatus, type ProbeAnswer, type ProbeRequest } from "../../cluster/control/index.js";
import { type MemberView, pause, pollUntil, statusOf } from "../../cluster/members/index.js";
import { omitUndefined } from "../../lib/base/index.js";
import { requireLocalProcess } from "./view.js";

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
    /** Whether the log still has the last entry that was seen committed before the kill. It is undefined if that cannot be checked. */
    readonly kept: boolean | undefined;
    /** The store's revision when that entry was seen. */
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
  const [newest] = [...victims, ...survivors].flatMap(({ status }) => status ?? []).sort((a, b) => b.commitIndex - a.commitIndex);
  const deposed = victims.find(({ status }) => status?.role === "leader")?.status;
  const timed = <T>(result: T | undefined) => result && { ...result, ms: performance.now() - killedMs };
  const [elected, write] = await Promise.all([
    deposed && waitForNextLeader(deposed.term, survivors).then(timed),
    writeThroughAny(survivors, omitUndefined({ termOf: newest?.commitIndex })).then(timed),
  ]);
  if (write === undefined) return omitUndefined({ elected });
  // By Raft's log matching, two logs with the same term at one index are equal up to it.
  const kept = newest?.commitTerm === undefined || write.termAt === undefined ? undefined : write.termAt === newest.commitTerm;
  const by = await waitUntilApplied(survivors, write.appliedIndex);
  return {
    // The poll can see the new leader after the write, which proves that the election was over by then.
    ...(elected && { elected: { ...elected, ms: Math.min(elected.ms, write.ms) } }),
    acknowledged: { by, ms: write.ms, kept, ...omitUndefined({ checkedRevision: newest?.revision }) },
  };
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
