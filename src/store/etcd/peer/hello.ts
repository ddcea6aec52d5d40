import { type Bytes, type ClusterId, type MemberId, memberId } from "../../../lib/base/index.js";
import type { Limits } from "../../../lib/wire/gen/trimast-command.js";
import { Frame, type Hello, type HelloInit, type Lineage, type LineageInit, type Start } from "../../../lib/wire/gen/trimast-peer.js";

// Builds and checks the handshake ("hello") that members exchange when a peer connection opens. The checks return the reason for rejecting
// the peer, or an empty string to accept it. A hello carries the member's "start", the count and nonce of its directory's current start,
// by which peers detect an emptied or copied directory. It also carries the lineage: the cluster's incarnations, one for each use of
// --force-new-cluster.

/** Version of the frames in peer.proto. */
export const PEER_PROTOCOL = 1;

/** Other releases match these two strings exactly. The first is etcd's error for a removed member's requests. */
export const REMOVED = "the member has been permanently removed from the cluster";
export const OLD_COPY = "a later start of this member was seen: its data directory is empty or an old copy";
export const SECOND_PROCESS = "another process is connected as this member: if this one runs on a copy of its data directory, stop it";
export const OTHER_DIRECTORY = "the member at this address runs on another data directory than before";
const TOO_OLD = "the cluster has been upgraded: run a newer release";
const OTHER_INCARNATION = "one of the two members belongs to a cluster that was forced to go on without the other";
const NO_INCARNATION = "the cluster was forced to go on under a newer release: run that release";

export interface StartsPort {
  /** Identifies the current start of this member's directory. */
  readonly own: Readonly<Start>;
  /** False if a later start of that member is on record. */
  isCurrent(id: MemberId, start: Start): boolean;
  record(id: MemberId, start: Start): void;
  /** Returns the tag of that member's recorded start: the part of the nonce that identifies its directory. */
  seenTag(id: MemberId): number | undefined;
}

export interface IncarnationPort {
  describeTo(id: MemberId): LineageInit;
  /** False if that member belongs to another incarnation of the cluster. */
  admit(id: MemberId, lineage: Lineage | undefined): boolean;
}

export interface HelloOptions {
  readonly self: MemberId;
  readonly clusterId: ClusterId;
  /** The newest cluster version that this member supports. */
  readonly speaks: number;
  /** The cluster's version. A peer that supports only older versions is refused. */
  readonly clusterVersion: () => number;
  /** This member's own settings. */
  readonly limits: Readonly<Limits>;
  readonly starts: StartsPort;
  readonly incarnation: IncarnationPort;
  /**
   * True while this member knows no leader. Its member list may then be outdated, so it accepts unknown members of the
   * same cluster.
   */
  readonly hearsStrangers: () => boolean;
  /**
   * A removed member learns of its removal from the handshake, because it may have been offline and no longer receives
   * the log.
   */
  readonly wasRemoved: (id: MemberId) => boolean;
}

export function encodeHelloFrame(
  { self, clusterId, speaks, limits, starts, incarnation }: HelloOptions,
  toId: MemberId,
  more: HelloInit,
): Bytes {
  const own = { protocol: PEER_PROTOCOL, clusterId, memberId: self, speaks, limits, start: starts.own };
  return Frame.bytes({ hello: { ...own, toId, lineage: incarnation.describeTo(toId), ...more } });
}

/** Releases before 0.4.0 send no start, so their processes cannot be told apart. */
export const areTwoProcesses = (a: Start | undefined, b: Start | undefined): boolean =>
  a !== undefined && b !== undefined && (a.count !== b.count || a.nonce !== b.nonce);

export interface IncomingPeer {
  readonly isMember: boolean;
  /** The start of the process that currently responds at the member's address. */
  readonly connected: Start | undefined;
}

/** Checks the hello of an incoming link, and returns the reason for refusing it. */
export function checkIncomingHello(options: HelloOptions, hello: Hello, { isMember, connected }: IncomingPeer): string {
  if (hello.protocol !== PEER_PROTOCOL) return `peer protocol ${hello.protocol} is not ${PEER_PROTOCOL}`;
  if (hello.clusterId !== options.clusterId) return "cluster ID mismatch";
  if (hello.toId !== options.self) return "not the member you look for";
  if (options.wasRemoved(memberId(hello.memberId))) return REMOVED;
  if (!isMember && !(options.hearsStrangers() && hello.peerUrls.length > 0)) return "unknown member";
  return (
    checkIncarnation(options, hello) ||
    checkVersionAndStart(options, hello) ||
    (areTwoProcesses(connected, hello.start) ? SECOND_PROCESS : "")
  );
}

/** True if the hello denies this member's current start. */
export const deniesOwnStart = ({ starts, clusterId, self, wasRemoved }: HelloOptions, hello: Hello): boolean =>
  hello.denied !== undefined &&
  !areTwoProcesses(hello.denied, starts.own) &&
  hello.clusterId === clusterId &&
  hello.toId === self &&
  !wasRemoved(memberId(hello.memberId));

/** A peer that refuses this member's start reports its own start, and the tag that it has on record for this member. */
export interface DenialReport {
  readonly start: Start | undefined;
  /** Releases before 0.6.0 do not send it. */
  readonly seenTag: number | undefined;
}

/** The tag is sent plus one, because a tag may be 0, which the wire format cannot distinguish from an absent field. */
export function seenTagField({ starts }: HelloOptions, id: MemberId): Pick<HelloInit, "seenTag"> {
  return { seenTag: (starts.seenTag(id) ?? -1) + 1 };
}
export const readDenialReport = ({ start, seenTag }: Hello): DenialReport => ({ start, seenTag: seenTag === 0 ? undefined : seenTag - 1 });

export interface HelloResponseCheck {
  readonly why: string;
  /** The peer's start, if it contradicts the one on record. Then its directory is not the one that this member knows. */
  readonly denied?: Start | undefined;
}

/** Checks the response to this member's own hello. */
export function checkHelloResponse(options: HelloOptions, hello: Hello, expected: MemberId): HelloResponseCheck {
  if (hello.clusterId !== options.clusterId) return { why: hello.refused || "cluster ID mismatch" };
  // Check this even after a refusal, because that is how a member learns that the cluster has continued without it.
  const otherIncarnation = checkIncarnation(options, hello);
  if (otherIncarnation !== "" || hello.memberId !== expected)
    return { why: hello.refused || otherIncarnation || "another member answers there" };
  const rejection = checkVersionAndStart(options, hello);
  return { why: hello.refused || rejection, denied: rejection === OLD_COPY ? hello.start : undefined };
}

function checkIncarnation({ incarnation }: HelloOptions, { memberId: id, lineage }: Hello): string {
  if (incarnation.admit(memberId(id), lineage)) return "";
  return lineage === undefined ? NO_INCARNATION : OTHER_INCARNATION;
}

function checkVersionAndStart({ clusterVersion, starts }: HelloOptions, { speaks, start, memberId: id }: Hello): string {
  if (speaks < clusterVersion()) return TOO_OLD;
  return start === undefined || starts.isCurrent(memberId(id), start) ? "" : OLD_COPY;
}
