import { isLoopback } from "../settings/index.ts";
import type { ClusterProblem, MemberView } from "./view.ts";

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
      if (from === to) return [];
      const endpoints = { from: from.name, to: to.name };
      const kind = diagnoseLink(from, to);
      if (kind !== undefined) return [{ ...endpoints, kind }];

      const isSecondVisitOfPair = fromIndex > toIndex;
      if (isSecondVisitOfPair) return [];
      const slowPeer = [findPeerStatus(from, to), findPeerStatus(to, from)].find((peer) => peer?.isSlow);
      return slowPeer === undefined ? [] : [{ ...endpoints, kind: "slow", roundTripMs: slowPeer.roundTripMs ?? 0 }];
    }),
  );
}

const isOnThisMachine = ({ peerUrl }: MemberView): boolean =>
  peerUrl.startsWith("unix") || (URL.canParse(peerUrl) && isLoopback(new URL(peerUrl).hostname.replace("[", "").replace("]", "")));

/** Links that have the same sender and the same problem. */
interface LinkGroup extends Omit<LinkProblem, "to"> {
  readonly receivers: string[];
}

/** Returns one line for each group of links, such as "m1 cannot connect to m2, m3". */
export function describeLinkProblems(linkProblems: readonly LinkProblem[], members: readonly MemberView[]): readonly ClusterProblem[] {
  return groupLinks(linkProblems).map((group) => {
    const { from, kind, receivers } = group;
    const crossesNetwork = members.some((member) => receivers.includes(member.name) && !isOnThisMachine(member));
    if (crossesNetwork) return { what: describeGroup(group), fix: "check the network and the firewalls between them" };

    const what = kind === "noConnection" ? `${from} is still connecting to ${receivers.join(", ")}` : describeGroup(group);
    return { what, fix: `wait, if the machine is busy; otherwise see the log of ${from}` };
  });
}

function groupLinks(linkProblems: readonly LinkProblem[]): readonly LinkGroup[] {
  const groups: LinkGroup[] = [];
  for (const { to, ...problem } of linkProblems) {
    const existing = groups.find(({ from, kind }) => from === problem.from && kind === problem.kind);
    // Each slow link gets a group of its own, because it has its own round-trip time.
    if (existing === undefined || problem.kind === "slow") groups.push({ ...problem, receivers: [to] });
    else existing.receivers.push(to);
  }
  return groups;
}

function describeGroup({ from, receivers, kind, roundTripMs }: LinkGroup): string {
  const to = receivers.join(", ");
  switch (kind) {
    case "noConnection":
      return `${from} cannot connect to ${to}`;
    case "silent":
      return `nothing that ${from} sends reaches ${to}`;
    case "slow":
      return `a round trip between ${from} and ${to} takes ${roundTripMs} ms`;
  }
}
