import { SET_CLOCK_ADVICE } from "../pki/index.js";
import type { ClusterProblem, ClusterView, MemberView } from "./view.js";

const COMPARE_CLOCKS_FIX = `compare the dates of both machines, and ${SET_CLOCK_ADVICE}`;

/**
 * Returns the clock problems that `trimast status` prints: a clock outside the validity of a certificate, or drift
 * between two members. If two clocks differ, it is unknown which one is wrong.
 */
export function findClockProblems(view: ClusterView): readonly ClusterProblem[] {
  // `futureNotBefore` is set only if a certificate of this machine is not valid yet.
  const { members, certificatesBegin: futureNotBefore, untimelyUrls: urlsWithInvalidCertificate = [] } = view;
  if (futureNotBefore !== undefined)
    return [
      { what: `the clock of this machine is behind its certificates, which are valid from ${futureNotBefore}`, fix: SET_CLOCK_ADVICE },
    ];
  const certificateProblems = members
    .filter(({ clientUrl }) => urlsWithInvalidCertificate.includes(clientUrl))
    .map(({ name }) => `the certificate of ${name} has expired or is not valid yet, according to this machine's clock`);
  // Skip members whose clock was shifted by fault injection (`ownFaults`), because injected faults are reported separately.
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
