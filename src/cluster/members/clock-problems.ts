import { SET_CLOCK_ADVICE } from "../pki/index.ts";
import type { ClusterProblem, ClusterView, MemberView } from "./view.ts";

const COMPARE_CLOCKS_FIX = `compare the dates of both machines, and ${SET_CLOCK_ADVICE}`;

/**
 * Returns the clock problems that `trimast status` prints: a clock outside the validity of a certificate, or drift
 * between two members. If two clocks differ, it is unknown which one is wrong.
 */
export function findClockProblems(view: ClusterView): readonly ClusterProblem[] {
  const { members, certificatesInvalidUntil, urlsWithInvalidCertificate = [] } = view;
  if (certificatesInvalidUntil !== undefined) {
    const what = `the clock of this machine is behind its certificates, which are valid from ${certificatesInvalidUntil}`;
    return [{ what, fix: SET_CLOCK_ADVICE }];
  }

  const certificateProblems = members
    .filter(({ clientUrl }) => urlsWithInvalidCertificate.includes(clientUrl))
    .map(({ name }) => `the certificate of ${name} has expired or is not valid yet, according to this machine's clock`);
  return [...certificateProblems, ...describeDrifts(members)].map((what) => ({ what, fix: COMPARE_CLOCKS_FIX }));
}

const hasInjectedClockFault = ({ status }: MemberView): boolean => status?.ownFaults?.clockOffsetMs !== undefined;

/** Returns one line for each pair of members whose clocks differ. Injected faults are left out, because they are reported separately. */
function describeDrifts(allMembers: readonly MemberView[]): readonly string[] {
  const members = allMembers.filter((member) => !hasInjectedClockFault(member));
  const pairs = members.flatMap((a, index) => members.slice(index + 1).map((b) => [a, b] as const));
  return pairs.map(([a, b]) => describeDrift(a, b) ?? describeDrift(b, a)).filter((line) => line !== undefined);
}

function describeDrift(observer: MemberView, { name }: MemberView): string | undefined {
  const aheadMs = observer.status?.peers.find((peer) => peer.name === name)?.clockAheadMs;
  if (aheadMs === undefined) return undefined;
  return `the clock of ${name} is ${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? "ahead of" : "behind"} that of ${observer.name}`;
}
