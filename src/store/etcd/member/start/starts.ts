import type { MemberId } from "../../../../lib/base/index.js";
import type { Start } from "../../../../lib/wire/gen/trimast-peer.js";
import { compareWithRecordedStart, directoryTag } from "../../decision/index.js";
import type { StartsPort } from "../../peer/index.js";
import type { ClusterMembers } from "../membership/membership.js";
import { PEER_STARTS_MAX, type PromiseFile } from "./promise.js";
import { hasOtherVoters } from "./survey.js";

/**
 * Records the latest boot of each peer, to detect a peer whose data directory was wiped or replaced by an old copy. A
 * boot (`Start` in the protocol) is a counter and a random nonce, which the peer sends in its handshake. The records
 * are persisted next to the Raft term and vote.
 */
export class PeerStarts implements StartsPort {
  readonly #promise: PromiseFile;
  readonly #fatal: (error: unknown) => void;

  constructor(promise: PromiseFile, fatal: (error: unknown) => void) {
    this.#promise = promise;
    this.#fatal = fatal;
  }

  /** This member's current boot, as it is sent to peers. */
  get own(): Start {
    const { starts, nonces, hasOneTag = false } = this.#promise.record;
    return { count: starts, nonce: nonces[0] ?? 0, earlierNonces: nonces.slice(1), hasOneTag };
  }

  /** Returns the part of the peer's recorded nonce that identifies its data directory. */
  seenTag(id: MemberId): number | undefined {
    const seen = this.#promise.record.peers.get(id);
    return seen && directoryTag(seen.nonce);
  }

  /** False if `boot` contradicts the peer's recorded boot. If the recorded one is too old to compare, the peer is trusted. */
  isCurrent(id: MemberId, start: Start): boolean {
    return compareWithRecordedStart(this.#promise.record.peers.get(id), start) !== "contradicts";
  }

  record(id: MemberId, { count, nonce }: Start): void {
    const { peers } = this.#promise.record;
    const recorded = peers.get(id);
    if (recorded === undefined && peers.size >= PEER_STARTS_MAX) return;
    if (recorded !== undefined && count <= recorded.count) return;
    this.#promise.update({ peers: new Map(peers).set(id, { count, nonce }) }).catch(this.#fatal);
  }

  /** Forgets removed peers, and records whether the cluster has other voters. */
  membersChanged(members: ClusterMembers, self: MemberId): void {
    const { record } = this.#promise;
    const hasPeers = hasOtherVoters(members, self);
    const peers = new Map([...record.peers].filter(([id]) => !members.wasRemoved(id)));
    if (hasPeers !== record.hasPeers || peers.size < record.peers.size) this.#promise.update({ hasPeers, peers }).catch(this.#fatal);
  }
}
