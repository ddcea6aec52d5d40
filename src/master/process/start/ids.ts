import { createHash, randomBytes } from "node:crypto";
import type { ClusterSpec } from "../../../cluster/settings/index.ts";
import { type Bytes, type ClusterId, clusterId, type MemberId, memberId } from "../../../lib/base/index.ts";
import type { Member } from "../../../store/etcd/api/index.ts";

export const sha1 = (data: Bytes | string): Buffer => createHash("sha1").update(data).digest();

/** etcd's rule: first 8 bytes, big-endian, of sha1(sorted peer URLs + cluster token). Every member computes the same ids. */
export function memberIdOf(peerUrls: readonly string[], token: string): MemberId {
  return memberId(sha1([...peerUrls].sort().join("") + token).readBigUInt64BE(0));
}

/** sha1 over the sorted member ids. */
export function clusterIdOf(members: readonly MemberId[]): ClusterId {
  const sorted = [...members].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  const bytes = Buffer.alloc(sorted.length * 8);
  sorted.forEach((id, i) => {
    bytes.writeBigUInt64BE(id, i * 8);
  });
  return clusterId(sha1(bytes).readBigUInt64BE(0));
}

/** A restored cluster gets another id than the one that the backup came from, so that members with data from before are not accepted.
 *  `origin` describes what was restored, and is the same on every machine that restores it. */
export function restoredClusterId(founders: ClusterId, origin: readonly (string | number)[]): ClusterId {
  return clusterId(sha1(JSON.stringify([founders.toString(16), ...origin])).readBigUInt64BE(0));
}

const lineageOf = (id: ClusterId): Buffer => sha1(`recovered from ${id.toString(16)}`).subarray(0, 4);

/**
 * Returns the ID for a cluster that `recover` creates. Its first half is derived from the old ID, so returning members can detect that
 * they were replaced.
 */
export const successorClusterId = (old: ClusterId): ClusterId =>
  clusterId(Buffer.concat([lineageOf(old), randomBytes(4)]).readBigUInt64BE(0));
export const isDerivedByRecovery = (id: ClusterId, old: ClusterId): boolean => Number(id >> 32n) === lineageOf(old).readUInt32BE(0);

/** The members that a cluster is born with, the same list on each of them. */
export function listBootstrapMembers({ masters, store }: ClusterSpec): readonly Member[] {
  return masters.map((m) => ({
    id: memberIdOf(m.advertisePeerUrls, store.token),
    name: m.name,
    peerUrls: m.advertisePeerUrls,
    clientUrls: [],
    isLearner: false,
  }));
}
