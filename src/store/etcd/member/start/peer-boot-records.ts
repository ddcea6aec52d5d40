import type { MemberId } from "../../../../lib/base/index.js";
import type { Start } from "../../../../lib/wire/gen/trimast-peer.js";
import { compareWithRecordedBoot, directoryTag } from "../../decision/index.js";
import type { BootRecords } from "../../peer/index.js";
import type { ClusterMembers } from "../membership/membership.js";
import { type HardStateFile, PEER_BOOTS_MAX } from "./hard-state-file.js";
import { hasOtherVoters } from "./scan.js";

/**
 * Records the latest boot of each peer, to detect a peer whose data directory was wiped or replaced by an old copy. A
 * boot (`Start` in the protocol) is a counter and a random nonce, which the peer sends in its handshake. The records
 * are persisted next to the Raft term and vote.
 */
export class PeerBootRecords implements BootRecords {
  readonly #hardStateFile: HardStateFile;
  readonly #fatal: (error: unknown) => void;

  constructor(hardStateFile: HardStateFile, fatal: (error: unknown) => void) {
    this.#hardStateFile = hardStateFile;
    this.#fatal = fatal;
  }

  /**
   * This member's current boot, as it is sent to peers. The upper bits of a nonce are a tag that identifies the data directory.
   * `hasOneTag` is true if all boots from this directory have used the same tag, which older versions did not guarantee.
   */
  get own(): Start {
    const { starts, nonces, hasOneTag = false } = this.#hardStateFile.record;
    return { count: starts, nonce: nonces[0] ?? 0, earlierNonces: nonces.slice(1), hasOneTag };
  }

  /** Returns the tag of the data directory that the peer used at its recorded boot. */
  seenTag(id: MemberId): number | undefined {
    const recordedBoot = this.#hardStateFile.record.peers.get(id);
    return recordedBoot && directoryTag(recordedBoot.nonce);
  }

  /**
   * Returns false if `boot` contradicts the peer's recorded boot. A peer sends only its most recent nonces, so if the recorded
   * boot is older than all of them, the nonces cannot be compared and the peer is trusted.
   */
  isCurrent(id: MemberId, boot: Start): boolean {
    return compareWithRecordedBoot(this.#hardStateFile.record.peers.get(id), boot) !== "contradicts";
  }

  record(id: MemberId, { count, nonce }: Start): void {
    const { peers } = this.#hardStateFile.record;
    const recorded = peers.get(id);
    if (recorded === undefined && peers.size >= PEER_BOOTS_MAX) return;
    if (recorded !== undefined && count <= recorded.count) return;
    this.#hardStateFile.update({ peers: new Map(peers).set(id, { count, nonce }) }).catch(this.#fatal);
  }

  /** Forgets removed peers, and records whether the cluster has other voters. */
  membersChanged(members: ClusterMembers, self: MemberId): void {
    const { record } = this.#hardStateFile;
    const hasPeers = hasOtherVoters(members, self);
    const peers = new Map([...record.peers].filter(([id]) => !members.wasRemoved(id)));
    if (hasPeers !== record.hasPeers || peers.size < record.peers.size) this.#hardStateFile.update({ hasPeers, peers }).catch(this.#fatal);
  }
}
