import { omitUndefined } from "../../lib/base/index.ts";
import { ControlRefused, controlPost, type DiskFault, type FaultRequest, type MasterStatus } from "../control/index.ts";
import { signal } from "../directory/index.ts";
import { RESUME_MS_MAX } from "./limits.ts";
import { pollUntil } from "./poll.ts";
import { computeQuorum, hasQuorum } from "./quorum.ts";
import type { ClusterView, MemberView } from "./view.ts";

// The commands and the dashboard inject and end the faults of masters through these functions, so both have the same rules.

/** The master applies these faults to itself, and can end them after a time. */
export type InjectedFault =
  | { readonly kind: "partition"; readonly names: readonly string[] }
  /** With `to`, only the link to that master is slow. */
  | {
      readonly kind: "slow";
      readonly names: readonly string[];
      readonly delayMs: number;
      readonly to?: string;
      readonly isOneWay?: boolean;
    }
  | { readonly kind: "cut"; readonly from: string; readonly to: string; readonly isOneWay: boolean }
  | { readonly kind: "disk"; readonly name: string; readonly disk: DiskFault }
  | { readonly kind: "clock"; readonly name: string; readonly offsetMs: number };
export type MasterFault = InjectedFault | { readonly kind: "kill" | "pause"; readonly name: string };

/** Nothing was changed. `isMalformed` is true if the fault would be impossible even if all masters ran. */
export class FaultRefused extends Error {
  override readonly name = "FaultRefused";
  readonly fix: string;
  readonly isMalformed: boolean;
  constructor(message: string, fix = "trimast status", isMalformed = false) {
    super(message);
    this.fix = fix;
    this.isMalformed = isMalformed;
  }
}

const listOthers = ({ members }: ClusterView, names: readonly string[]): readonly string[] =>
  members.filter(({ name, state }) => state !== "removed" && !names.includes(name)).map(({ name }) => name);
const listRunning = ({ members }: ClusterView, names: readonly string[]): readonly MemberView[] =>
  members.filter(({ name, state }) => state === "running" && names.includes(name));

function requireState({ members }: ClusterView, name: string, wanted: MemberView["state"] = "running"): void {
  const state = members.find((member) => member.name === name)?.state;
  if (state !== wanted) throw new FaultRefused(`${name} is ${state}, not ${wanted}`);
}

/** Throws unless this master can be sent the signal that pauses or resumes it. */
export function checkPauseOrResume(view: ClusterView, name: string, action: "pause" | "resume"): void {
  if (process.platform === "win32") throw new FaultRefused("Windows cannot pause a process", `trimast partition ${name}`);
  requireState(view, name, action === "pause" ? "running" : "paused");
}

/** Throws if the fault could have no effect. */
export function checkFault(view: ClusterView, fault: InjectedFault): void {
  switch (fault.kind) {
    case "partition":
      if (fault.names.length > 0 && listOthers(view, fault.names).length > 0) return;
      throw new FaultRefused("a partition has masters on both sides", "trimast partition m1", true);
    case "slow":
      if (listOthers(view, []).length < 2)
        throw new FaultRefused("a single master has no peers, so there is no traffic to delay", "trimast disk m1 --slow 200ms", true);
      if (fault.to !== undefined && fault.names.includes(fault.to))
        throw new FaultRefused(`a link joins two masters, and both are ${fault.to}`, "trimast slow m1 m2 200ms", true);
      for (const name of fault.names) requireState(view, name);
      return;
    case "cut": {
      const { from, to, isOneWay } = fault;
      if (from === to) throw new FaultRefused(`a link joins two masters, and both are ${from}`, "trimast cut m1 m2", true);
      if (isOneWay) return requireState(view, from);
      if (listRunning(view, [from, to]).length === 0) throw new FaultRefused(`neither ${from} nor ${to} runs on this machine`);
      return;
    }
    default:
      return requireState(view, fault.name);
  }
}

export async function injectFault(view: ClusterView, fault: InjectedFault, forMs?: number): Promise<void> {
  checkFault(view, fault);
  const post = (names: readonly string[], path: string, request: object): readonly Promise<unknown>[] =>
    listRunning(view, names).map(({ process }) => controlPost(process?.socket ?? "", path, { ...request, ...omitUndefined({ forMs }) }));
  await Promise.all(listRequests(view, fault).flatMap(({ to, path, request }) => post(to, path, request))).catch((error: unknown) => {
    throw error instanceof ControlRefused ? new FaultRefused(error.message) : error;
  });
}

interface ControlRequest {
  readonly to: readonly string[];
  readonly path: string;
  readonly request: object;
}

function listRequests(view: ClusterView, fault: InjectedFault): readonly ControlRequest[] {
  const onLinks = (to: readonly string[], request: FaultRequest): ControlRequest => ({ to, path: "/faults", request });
  const between = (some: readonly string[], others: readonly string[]): readonly ControlRequest[] => [
    onLinks(some, { peers: others, drop: true }),
    onLinks(others, { peers: some, drop: true }),
  ];
  switch (fault.kind) {
    case "partition":
      return between(fault.names, listOthers(view, fault.names));
    case "slow":
      return [
        onLinks(fault.names, {
          peers: fault.to === undefined ? "all" : [fault.to],
          delayMs: fault.delayMs,
          isDelayOneWay: fault.isOneWay === true,
        }),
      ];
    case "cut":
      return fault.isOneWay
        ? [{ to: [fault.from], path: "/faults/one-way", request: { peer: fault.to } }]
        : between([fault.from], [fault.to]);
    case "disk":
      return [{ to: [fault.name], path: "/faults/disk", request: { fault: fault.disk } }];
    case "clock":
      return [{ to: [fault.name], path: "/faults/clock", request: { offsetMs: fault.offsetMs } }];
  }
}

/** Returns whether the cluster has a quorum now, and would have none with this fault. */
export const stopsWrites = (view: ClusterView, fault: MasterFault): boolean =>
  hasQuorum(view.quorum) && !hasQuorum(computeQuorum(view.members.map((member) => applyToView(view, member, fault))));

function applyToView(view: ClusterView, member: MemberView, fault: MasterFault): MemberView {
  const { name, status } = member;
  const withStatus = (changes: Partial<MasterStatus>): MemberView => ({ ...member, status: status && { ...status, ...changes } });
  const withoutLinksTo = (peers: readonly string[]): MemberView =>
    withStatus({ faults: [...(status?.faults ?? []), ...peers.map((peer) => ({ peer, drop: true, delayMs: 0 }))] });
  switch (fault.kind) {
    case "kill":
    case "pause":
      return name === fault.name ? { ...member, state: "down", status: undefined } : member;
    case "partition":
      return withoutLinksTo(fault.names.includes(name) ? listOthers(view, fault.names) : fault.names);
    case "cut":
      return name === fault.from ? withoutLinksTo([fault.to]) : member;
    case "disk":
      return name === fault.name ? withStatus({ ownFaults: { disk: fault.disk } }) : member;
    default:
      return member;
  }
}

/** Resumes the paused masters, and ends every injected fault. Returns the local masters that have a process, but did not confirm that. */
export async function healMasters(observe: () => Promise<ClusterView>): Promise<readonly string[]> {
  const before = await observe();
  const paused = before.members.filter(({ state }) => state === "paused");
  for (const { process } of paused) if (process !== undefined) signal(process, "SIGCONT");
  const hasResumed = ({ members }: ClusterView): boolean =>
    members.every(({ name, state }) => state === "running" || state === "down" || !paused.some((master) => master.name === name));
  let view = before;
  // The others must still be healed if a master exits or stays silent.
  if (paused.length > 0)
    await pollUntil(RESUME_MS_MAX, async () => {
      view = await observe();
      return hasResumed(view) || undefined;
    });
  const local = view.members.filter(({ state, process }) => process !== undefined && state !== "removed");
  const clear: FaultRequest = { clear: true };
  const results = await Promise.allSettled(
    local.map(({ state, process }) => (state === "running" ? controlPost(process?.socket ?? "", "/faults", clear) : undefined)),
  );
  return local.filter(({ state }, i) => state !== "running" || results[i]?.status === "rejected").map(({ name }) => name);
}
