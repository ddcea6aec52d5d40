import type { MemberId } from "../../../../lib/base/index.js";
import type { Start as Boot } from "../../../../lib/wire/gen/trimast-peer.js";
import { compareWithRecordedBoot, directoryTag } from "../../decision/index.js";
import type { BootRecords } from "../../peer/index.js";
import type { ClusterMembers } from "../membership/membership.js";
import { type HardStateFile, PEER_BOOTS_MAX } from "./hard-state-file.js";
import { hasOtherVoters } from "./scan.js";

/**
 * Records the latest boot of each peer, to detect a peer whose data directory was wiped or replaced by an old copy. A
 * boot is identified by a counter and a random nonce, which the peer sends in its handshake. The upper bits of the nonce are a tag that
 * identifies the data directory. The records are persisted next to the Raft term and vote.
 */
export class PeerBootRecords implements BootRecords {
  readonly #hardStateFile: HardStateFile;
  readonly #fatal: (error: unknown) => void;

  constructor(hardStateFile: HardStateFile, fatal: (error: unknown) => void) {
    this.#hardStateFile = hardStateFile;
    this.#fatal = fatal;
  }

  /** This member's current boot, as it is sent to peers. */
  get own(): Boot {
    // `nonces` has the newest first. `hasOneTag` is false for a directory from an older release, whose nonces were entirely random.
    const { bootCount, nonces, hasOneTag = false } = this.#hardStateFile.record;
    return { count: bootCount, nonce: nonces[0] ?? 0, earlierNonces: nonces.slice(1), hasOneTag };
  }

  recordedDirectoryTag(id: MemberId): number | undefined {
    const recordedBoot = this.#hardStateFile.record.peerBoots.get(id);
    return recordedBoot && directoryTag(recordedBoot.nonce);
  }

  /**
   * Returns false if `boot` contradicts the peer's recorded boot. A peer sends only its most recent nonces, so if the recorded
   * boot is older than all of them, the nonces cannot be compared and the peer is trusted.
   */
  isConsistent(id: MemberId, boot: Boot): boolean {
    return compareWithRecordedBoot(this.#hardStateFile.record.peerBoots.get(id), boot) !== "contradicts";
  }

  record(id: MemberId, { count, nonce }: Boot): void {
    const { peerBoots } = this.#hardStateFile.record;
    const recorded = peerBoots.get(id);
    if (recorded === undefined && peerBoots.size >= PEER_BOOTS_MAX) return;
    if (recorded !== undefined && count <= recorded.count) return;
    this.#hardStateFile.update({ peerBoots: new Map(peerBoots).set(id, { count, nonce }) }).catch(this.#fatal);
  }

  /** Forgets removed peers. It also records whether there are other voters, from which this member could fetch lost data. */
  membersChanged(members: ClusterMembers, self: MemberId): void {
    const { record } = this.#hardStateFile;
    const hasPeers = hasOtherVoters(members, self);
    const peerBoots = new Map([...record.peerBoots].filter(([id]) => !members.wasRemoved(id)));
    if (hasPeers !== record.hasPeers || peerBoots.size < record.peerBoots.size)
      this.#hardStateFile.update({ hasPeers, peerBoots }).catch(this.#fatal);
  }
}
