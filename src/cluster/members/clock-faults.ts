import { SET_CLOCK } from "../pki/index.js";
import type { Broken, ClusterView, MemberView } from "./view.js";

const COMPARE = `compare the dates of both machines, and ${SET_CLOCK}`;

/** Reports clocks that disagree with certificates or with each other. It cannot tell which of two is right. */
export function clockFaults({ members, certificatesBegin, untimelyUrls = [] }: ClusterView): readonly Broken[] {
  if (certificatesBegin !== undefined)
    return [{ what: `the clock of this machine is behind its certificates, which begin at ${certificatesBegin}`, fix: SET_CLOCK }];
  const untimely = members
    .filter(({ clientUrl }) => untimelyUrls.includes(clientUrl))
    .map(({ name }) => `the certificate of ${name} is not valid by the clock of this machine`);
  // An injected clock fault is reported separately.
  const real = members.filter(({ status }) => status?.ownFaults?.clockOffsetMs === undefined);
  const drifts = real.flatMap((one, at) =>
    real.slice(at + 1).flatMap((other) => describeDrift(one, other) ?? describeDrift(other, one) ?? []),
  );
  return [...untimely, ...drifts].map((what) => ({ what, fix: COMPARE }));
}

function describeDrift(witness: MemberView, { name }: MemberView): string | undefined {
  const ms = witness.status?.peers.find((peer) => peer.name === name)?.clockAheadMs;
  if (ms === undefined) return undefined;
  return `the clock of ${name} is ${Math.round(Math.abs(ms) / 1_000)} s ${ms > 0 ? "ahead of" : "behind"} that of ${witness.name}`;
}
