import type { DiskFault, OwnFaults } from "../../cluster/control/index.ts";
import { type MemberId, omitUndefined } from "../../lib/base/index.ts";
import type { PeerFault, Peers } from "../../store/etcd/peer/index.ts";
import { ClientFaults } from "./clients.ts";
import { DiskFaultInjector } from "./disk.ts";

type PeerLinks = Pick<Peers, "setFault" | "views">;

/**
 * Holds the faults injected into one master: a slow disk, a clock jump, broken peer links, and faults for its clients.
 * The expiry timers are here too, so that a partition heals even if the command that created it has been killed.
 */
export class MasterFaults {
  /** Wraps the master's disk, and slows down or hangs its operations while a disk fault is set. */
  readonly brake = new DiskFaultInjector();
  readonly clients = new ClientFaults();
  /** The injected offset of the wall clock. It is a one-element array in shared memory, so that the API server's thread sees it. */
  readonly clockOffsetMs = new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT));
  readonly #expiryTimers = new Map<MemberId | "disk" | "clock", NodeJS.Timeout>();

  /** The faults that affect this master itself, as opposed to its links and its clients. */
  get own(): OwnFaults {
    return omitUndefined({ disk: this.brake.fault, clockOffsetMs: this.clockOffsetMs[0] || undefined });
  }

  setDisk(fault: DiskFault | undefined, forMs?: number): void {
    this.brake.set(fault);
    this.#scheduleExpiry("disk", forMs, () => this.setDisk(undefined));
  }

  /** `offsetMs` is relative to the machine's time, not to an earlier jump. */
  setClock(offsetMs: number, forMs?: number): void {
    this.clockOffsetMs[0] = offsetMs;
    this.#scheduleExpiry("clock", forMs, () => this.setClock(0));
  }

  setLink(links: PeerLinks, peer: MemberId, fault: PeerFault | undefined, forMs?: number): void {
    links.setFault(peer, fault);
    this.#scheduleExpiry(peer, forMs, () => this.setLink(links, peer, undefined));
  }

  /** Ends the disk, clock and link faults. Client faults are not affected. */
  heal(links: PeerLinks): void {
    this.setDisk(undefined);
    this.setClock(0);
    // `views` has one entry for each peer.
    for (const { id } of links.views()) this.setLink(links, id, undefined);
  }

  #scheduleExpiry(target: MemberId | "disk" | "clock", forMs: number | undefined, end: () => void): void {
    clearTimeout(this.#expiryTimers.get(target));
    this.#expiryTimers.delete(target);
    if (forMs !== undefined) this.#expiryTimers.set(target, setTimeout(end, forMs).unref());
  }
}
