import type { MemberId } from "../../../../lib/base/index.ts";
import type { Start as Boot } from "../../../../lib/wire/gen/trimast-peer.ts";
import { compareWithRecordedBoot, directoryTag } from "../../decision/index.ts";
import type { BootRecords } from "../../peer/index.ts";
import type { ClusterMembers } from "../membership/membership.ts";
import { type HardStateFile, PEER_BOOTS_MAX } from "./hard-state-file.ts";
import { hasOtherVoters } from "./scan.ts";

/**
 * Detects a peer whose data directory was wiped or replaced by an old copy. Such a peer has forgotten votes and log entries.
 *
 * At each boot, a member increments a counter and picks a nonce, and stores both in its data directory. In every handshake, it sends
 * the counter and the nonces of its last few boots. This class records each peer's latest boot in the hard state file, next to the Raft
 * term and vote. If a later handshake contradicts that record, the peer's directory has been replaced.
 *
 * The lower bits of a nonce are random. The upper bits are the directory tag, which is chosen once for each data directory.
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
    // `nonces` has the newest first. `hasOneTag` tells peers that all of this directory's nonces carry the same directory tag. That is
    // not so if the directory was created by an older release, whose nonces were entirely random.
    const { bootCount, nonces, hasOneTag = false } = this.#hardStateFile.record;
    return { count: bootCount, nonce: nonces[0] ?? 0, earlierNonces: nonces.slice(1), hasOneTag };
  }

  recordedDirectoryTag(id: MemberId): number | undefined {
    const recordedBoot = this.#hardStateFile.record.peerBoots.get(id);
    return recordedBoot && directoryTag(recordedBoot.nonce);
  }

  /**
   * Returns false if the `boot` from a peer's handshake contradicts the record of that peer. The recorded boot may be too old to be
   * among the nonces in the handshake. That alone is no contradiction.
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

  /** Forgets removed peers. Also stores in `hasPeers` whether there are other voters, from which this member could fetch lost data. */
  membersChanged(members: ClusterMembers, self: MemberId): void {
    const { record } = this.#hardStateFile;
    const hasPeers = hasOtherVoters(members, self);
    const peerBoots = new Map([...record.peerBoots].filter(([id]) => !members.wasRemoved(id)));
    if (hasPeers !== record.hasPeers || peerBoots.size < record.peerBoots.size)
      this.#hardStateFile.update({ hasPeers, peerBoots }).catch(this.#fatal);
  }
}
