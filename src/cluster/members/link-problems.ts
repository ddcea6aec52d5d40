import { isLoopback } from "../settings/index.js";
import type { MemberView } from "./view.js";

// Each member reports the state of its peer connections. This module turns those reports into the network problems that
// `trimast status` prints. A link is one direction of the connection between two members.

export interface LinkProblem {
  readonly from: string;
  readonly to: string;
  /** "noConnection" means that `from` cannot connect, and "silent" that nothing arrives at `to`. "slow" applies to both directions. */
  readonly kind: "noConnection" | "silent" | "slow";
  readonly roundTripMs?: number;
}

const findPeerStatus = (observer: MemberView, other: MemberView) => observer.status?.peers.find((peer) => peer.name === other.name);

/** A live member has the state "running" if it is on this machine, and "connected" if it is on another machine. */
const isDownOrStarting = ({ state, status }: MemberView): boolean =>
  status?.isStarting === true || (state !== "running" && state !== "connected");

/**
 * Returns why messages sent by `from` do not reach `to`, based on the status of both. Returns undefined if either
 * member is down or starting, because that is reported separately.
 */
export function diagnoseLink(from: MemberView, to: MemberView): LinkProblem["kind"] | undefined {
  if (isDownOrStarting(from) || isDownOrStarting(to)) return undefined;
  if (findPeerStatus(from, to)?.cannotConnect) return "noConnection";
  return findPeerStatus(to, from)?.isSilent ? "silent" : undefined;
}

/** Returns each broken direction, and each slow pair once. */
export function findLinkProblems(members: readonly MemberView[]): readonly LinkProblem[] {
  return members.flatMap((from, fromIndex) =>
    members.flatMap((to, toIndex): LinkProblem[] => {
      const endpoints = { from: from.name, to: to.name };
      const kind = from === to ? undefined : diagnoseLink(from, to);
      if (kind !== undefined) return [{ ...endpoints, kind }];
      const slowPeer = fromIndex < toIndex ? [findPeerStatus(from, to), findPeerStatus(to, from)].find((peer) => peer?.isSlow) : undefined;
      return slowPeer === undefined ? [] : [{ ...endpoints, kind: "slow", roundTripMs: slowPeer.roundTripMs ?? 0 }];
    }),
  );
}

const isOnThisMachine = ({ peerUrl }: MemberView): boolean =>
  peerUrl.startsWith("unix") || (URL.canParse(peerUrl) && isLoopback(new URL(peerUrl).hostname.replace("[", "").replace("]", "")));

/** Returns one line for each member and kind of broken link, and one for each slow pair. */
export function describeLinkProblems(
  linkProblems: readonly LinkProblem[],
  members: readonly MemberView[],
): readonly { readonly what: string; readonly fix: string }[] {
  return linkProblems.flatMap((link) => {
    const sameKind = link.kind === "slow" ? [link] : linkProblems.filter(({ from, kind }) => from === link.from && kind === link.kind);
    // The first link of each group produces the line for the whole group.
    if (sameKind[0] !== link) return [];
    const names = sameKind.map(({ to }) => to);
    const to = names.join(", ");
    if (!members.filter(({ name }) => names.includes(name)).every(isOnThisMachine))
      return [{ what: describeLink({ ...link, to }), fix: "check the network and the firewalls between them" }];
    const what = link.kind === "noConnection" ? `${link.from} is still connecting to ${to}` : describeLink({ ...link, to });
    return [{ what, fix: `wait, if the machine is busy; otherwise see the log of ${link.from}` }];
  });
}

function describeLink({ from, to, kind, roundTripMs }: LinkProblem): string {
  switch (kind) {
    case "noConnection":
      return `${from} cannot connect to ${to}`;
    case "silent":
      return `nothing that ${from} sends reaches ${to}`;
    case "slow":
      return `a round trip between ${from} and ${to} takes ${roundTripMs} ms`;
  }
}
