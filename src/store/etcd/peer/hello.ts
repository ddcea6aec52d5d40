import { type Bytes, type ClusterId, type MemberId, memberId } from "../../../lib/base/index.ts";
import type { Limits } from "../../../lib/wire/gen/trimast-command.ts";
import {
  type Start as Boot,
  Frame,
  type Hello,
  type HelloInit,
  type Lineage,
  type LineageInit,
} from "../../../lib/wire/gen/trimast-peer.ts";

// Builds and checks the handshake (`Hello`) that members exchange when a peer connection opens. The checks return the reason for
// rejecting the peer, or ACCEPTED. Besides comparing IDs and versions, they guard against two dangers:
//
// - A member whose data directory was wiped or replaced by an old copy, and which may have forgotten its Raft votes. To detect this,
//   each boot (process start) of a member has a counter and a nonce, which it sends in `Hello.start` and its peers record.
//   For example, if m2 has recorded boot 7 of m1, and m1 later announces boot 5, then m1 runs on an old copy and m2 rejects it.
//   Half of the nonce is random for each boot. The other half, the tag, stays the same and identifies the data directory.
// - A member that was left behind by --force-new-cluster. Each use of that flag begins a new incarnation of the cluster, which keeps
//   the cluster ID. `Hello.lineage` lists the incarnations that the sender's cluster has gone through.

/** Version of the peer protocol, whose frames are defined in proto/trimast/peer.proto. */
export const PEER_PROTOCOL = 1;

/** In a handshake, an empty reason means that the peer is accepted. It is falsy, so `a || b` yields the first rejection. */
const ACCEPTED = "";

/**
 * These are the reasons for rejecting a peer. Members that run other versions of Trimast compare REMOVED and OLD_COPY literally, so
 * those two texts must not change. REMOVED is etcd's own error message.
 */
export const REMOVED = "the member has been permanently removed from the cluster";
export const OLD_COPY = "a later start of this member was seen: its data directory is empty or an old copy";
export const SECOND_PROCESS = "another process is connected as this member: if this one runs on a copy of its data directory, stop it";
export const OTHER_DIRECTORY = "the member at this address is using a different data directory than before";
export const OTHER_CLUSTER = "cluster ID mismatch";
export const OTHER_MEMBER = "member ID mismatch";
const TOO_OLD = "the cluster has been upgraded: run a newer release";
const OTHER_INCARNATION = "the two members are no longer in the same cluster: --force-new-cluster removed one of them";
const EARLY_RELEASE = "release 0.4.0 and earlier ones cannot be peers of this release: stop all masters and upgrade them together";

export interface BootRecords {
  /** Identifies this member's current boot. */
  readonly own: Readonly<Boot>;
  /** False if the boot conflicts with the one that is recorded for that member. */
  isConsistent(id: MemberId, boot: Boot): boolean;
  record(id: MemberId, boot: Boot): void;
  /** Returns the tag of that member's recorded boot. */
  recordedDirectoryTag(id: MemberId): number | undefined;
}

export interface IncarnationChecker {
  /** Returns the `lineage` field for a handshake to that member. */
  describeTo(id: MemberId): LineageInit;
  /** False if that member belongs to another incarnation of the cluster. As a side effect, this member learns of a newer incarnation. */
  admit(id: MemberId, lineage: Lineage): boolean;
}

export interface HelloOptions {
  readonly self: MemberId;
  readonly clusterId: ClusterId;
  /** The release of Trimast that this member runs. */
  readonly release?: string | undefined;
  /** The newest cluster version that this member supports. */
  readonly maxClusterVersion: number;
  /** The cluster's version. A peer that supports only older versions is rejected. */
  readonly clusterVersion: () => number;
  /** This member's configured limits, such as its storage quota. */
  readonly limits: Readonly<Limits>;
  /** This member's current boot, and the recorded boots of its peers. */
  readonly boots: BootRecords;
  readonly incarnation: IncarnationChecker;
  /**
   * Whether to accept peers that have the right cluster ID but are not in the member list. This is true while this member knows no
   * leader, because its list may then be outdated.
   */
  readonly acceptsNonMembers: () => boolean;
  /**
   * A removed member learns of its removal from the handshake, because it may have been offline and no longer receives
   * the log.
   */
  readonly wasRemoved: (id: MemberId) => boolean;
}

export function encodeHelloFrame(
  { self, clusterId, release = "", maxClusterVersion, limits, boots, incarnation }: HelloOptions,
  toId: MemberId,
  extraFields: HelloInit,
): Bytes {
  const ownFields = { protocol: PEER_PROTOCOL, clusterId, memberId: self, speaks: maxClusterVersion, limits, start: boots.own };
  return Frame.bytes({ hello: { ...ownFields, release, toId, lineage: incarnation.describeTo(toId), ...extraFields } });
}

export const areDifferentBoots = (a: Boot, b: Boot): boolean => a.count !== b.count || a.nonce !== b.nonce;

/** The handshakes of 0.5.0 to 0.10.0 have the same fields and no release number, so only earlier ones can be refused here. */
export type CompleteHello = Hello & { readonly start: Boot; readonly lineage: Lineage };

export const isComplete = (hello: Hello): hello is CompleteHello => hello.start !== undefined && hello.lineage !== undefined;

export interface IncomingPeer {
  readonly isMember: boolean;
  /**
   * The boot of the process that this member has reached at the peer's address. An incoming connection with a different boot must come
   * from a second process that uses the peer's member ID.
   */
  readonly connectedBoot: Boot | undefined;
}

/** Checks the handshake of an incoming connection, and returns the reason for rejecting it. */
export function checkIncomingHello(options: HelloOptions, hello: Hello, { isMember, connectedBoot }: IncomingPeer): string {
  if (hello.protocol !== PEER_PROTOCOL) return `peer protocol ${hello.protocol} is not ${PEER_PROTOCOL}`;
  if (hello.clusterId !== options.clusterId) return OTHER_CLUSTER;
  if (hello.toId !== options.self) return OTHER_MEMBER;
  if (options.wasRemoved(memberId(hello.memberId))) return REMOVED;
  if (!isComplete(hello)) return EARLY_RELEASE;
  // A peer that is not in the member list must send its URLs, or this member could not connect back to it.
  const acceptsNonMember = (): boolean => options.acceptsNonMembers() && hello.peerUrls.length > 0;
  if (!isMember && !acceptsNonMember()) return "unknown member";

  const reason = checkIncarnation(options, hello) || checkVersionAndBoot(options, hello);
  if (reason !== ACCEPTED) return reason;
  return connectedBoot !== undefined && areDifferentBoots(connectedBoot, hello.start) ? SECOND_PROCESS : ACCEPTED;
}

/**
 * True if the sender of this handshake rejects this member's current boot. A peer that has found a boot to conflict with its record
 * sends that boot back in `hello.denied`.
 */
export function rejectsOwnBoot({ boots, clusterId, self, wasRemoved }: HelloOptions, hello: Hello): boolean {
  const rejectsCurrentBoot = hello.denied !== undefined && !areDifferentBoots(hello.denied, boots.own);
  const isForThisMember = hello.clusterId === clusterId && hello.toId === self;
  return rejectsCurrentBoot && isForThisMember && !wasRemoved(memberId(hello.memberId));
}

/**
 * What a peer reports when it rejects this member's boot. The tag shows what has happened to this member's data directory: an old copy
 * still has the recorded tag, whereas a wiped directory has a new one.
 */
export interface RejectionReport {
  /** The current boot of the rejecting peer. */
  readonly start: Boot | undefined;
  /** The directory tag that the peer has recorded for this member. */
  readonly recordedDirectoryTag: number | undefined;
}

/**
 * Encodes the directory tag that is recorded for a peer. It sends the tag plus one, because a tag may be 0, which protobuf cannot
 * distinguish from an absent field.
 */
export function seenTagField({ boots }: HelloOptions, id: MemberId): Pick<HelloInit, "seenTag"> {
  const tag = boots.recordedDirectoryTag(id);
  return { seenTag: tag === undefined ? 0 : tag + 1 };
}

export const readRejectionReport = ({ start, seenTag }: Hello): RejectionReport => ({
  start,
  recordedDirectoryTag: seenTag === 0 ? undefined : seenTag - 1,
});

export interface HelloResponseCheck {
  /** The reason why either side rejects the connection, or an empty string if both accept it. */
  readonly why: string;
  /** The peer's boot, if it conflicts with the recorded one. The peer's data directory was then wiped, or is an old copy. */
  readonly rejectedBoot?: Boot | undefined;
}

/** Checks the response to this member's own handshake. If both sides reject the connection, the peer's reason is reported. */
export function checkHelloResponse(options: HelloOptions, hello: Hello, expected: MemberId): HelloResponseCheck {
  const peerReason = hello.refused;
  // Check even a peer that has rejected this member, because `incarnation.admit` is how this member learns of a newer incarnation.
  const ownCheck = checkResponder(options, hello, expected);
  return { ...ownCheck, why: peerReason || ownCheck.why };
}

function checkResponder(options: HelloOptions, hello: Hello, expected: MemberId): HelloResponseCheck {
  if (hello.clusterId !== options.clusterId) return { why: OTHER_CLUSTER };
  if (!isComplete(hello)) return { why: EARLY_RELEASE };
  const incarnationReason = checkIncarnation(options, hello);
  if (incarnationReason !== ACCEPTED) return { why: incarnationReason };
  if (hello.memberId !== expected) return { why: "a different member responded at this address" };

  const why = checkVersionAndBoot(options, hello);
  return { why, rejectedBoot: why === OLD_COPY ? hello.start : undefined };
}

function checkIncarnation({ incarnation }: HelloOptions, { memberId: id, lineage }: CompleteHello): string {
  return incarnation.admit(memberId(id), lineage) ? ACCEPTED : OTHER_INCARNATION;
}

function checkVersionAndBoot({ clusterVersion, boots }: HelloOptions, hello: CompleteHello): string {
  const { speaks: peerMaxVersion, start: boot, memberId: id } = hello;
  if (peerMaxVersion < clusterVersion()) return TOO_OLD;
  return boots.isConsistent(memberId(id), boot) ? ACCEPTED : OLD_COPY;
}
