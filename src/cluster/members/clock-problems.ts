import { SET_CLOCK_ADVICE } from "../pki/index.js";
import type { ClusterProblem, ClusterView, MemberView } from "./view.js";

const COMPARE_CLOCKS_FIX = `compare the dates of both machines, and ${SET_CLOCK_ADVICE}`;

/**
 * Returns the clock problems that `trimast status` prints: a clock outside the validity of a certificate, or drift
 * between two members. If two clocks differ, it is unknown which one is wrong.
 */
export function findClockProblems({ members, certificatesBegin, untimelyUrls = [] }: ClusterView): readonly ClusterProblem[] {
  // `certificatesBegin` is set only if a local certificate's notBefore time is in the future. `untimelyUrls` lists the
  // members whose certificate has expired or is not valid yet.
  if (certificatesBegin !== undefined)
    return [{ what: `the clock of this machine is behind its certificates, which begin at ${certificatesBegin}`, fix: SET_CLOCK_ADVICE }];
  const certificateProblems = members
    .filter(({ clientUrl }) => untimelyUrls.includes(clientUrl))
    .map(({ name }) => `the certificate of ${name} is not valid by the clock of this machine`);
  // `ownFaults` lists the faults that were injected into a member. An injected clock offset is reported separately.
  const withoutClockFault = members.filter(({ status }) => status?.ownFaults?.clockOffsetMs === undefined);
  const drifts = withoutClockFault.flatMap((member, index) =>
    withoutClockFault.slice(index + 1).flatMap((other) => describeDrift(member, other) ?? describeDrift(other, member) ?? []),
  );
  return [...certificateProblems, ...drifts].map((what) => ({ what, fix: COMPARE_CLOCKS_FIX }));
}

function describeDrift(observer: MemberView, { name }: MemberView): string | undefined {
  const aheadMs = observer.status?.peers.find((peer) => peer.name === name)?.clockAheadMs;
  if (aheadMs === undefined) return undefined;
  return `the clock of ${name} is ${Math.round(Math.abs(aheadMs) / 1_000)} s ${aheadMs > 0 ? "ahead of" : "behind"} that of ${observer.name}`;
}
