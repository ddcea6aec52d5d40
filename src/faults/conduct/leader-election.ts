import { LEASES } from "../table/index.ts";
import { FencingJudge } from "./fencing.ts";
import { type EventOf, formatObjectPath, type MisconductDetails } from "./misconduct.ts";

/** The current `holderIdentity` of a Lease, the user that last wrote it, and when that holder acquired it. */
export interface LeaseState {
  readonly holder: string;
  readonly user: string;
  readonly sinceMs: number;
}

/** The holder of a Lease that has been released. */
const NO_HOLDER = "";

/** Follows one client's writes, and detects those that it makes after another replica has taken over its leader-election Lease. */
export class LeaderElectionCheck {
  /** The checks of all clients share and update this map, which is keyed by the Lease's name. */
  readonly #leases: Map<string, LeaseState>;
  /** Each of its locks is the `holderIdentity` that this client wrote into a Lease. */
  readonly #fencing = new FencingJudge<string>();

  constructor(leases: Map<string, LeaseState>) {
    this.#leases = leases;
  }

  /** A failed write counts too, because it could have succeeded. */
  check(write: EventOf<"write">): MisconductDetails | undefined {
    const findLoss = (identity: string, lease: string) => (this.#hadLostLease(lease, identity, write) ? "taken" : undefined);
    const name = this.#fencing.judge({ ...write, isStored: write.outcome === "stored" }, findLoss);
    if (name === undefined) return undefined;

    const action = write.outcome === "stored" ? "wrote" : "tried to write";
    const text = `${action} ${formatObjectPath(write)} while ${this.#leases.get(name)?.holder} held its Lease ${name}`;
    return { rule: "wrote without its Lease", text };
  }

  /** Tracks the holder of each Lease. Only a successful write of a Lease has a `holder`. */
  record(write: EventOf<"write">): void {
    const { resource, holder, user, atMs } = write;
    if (resource !== LEASES || holder === undefined) return;

    const name = write.changed[0]?.name ?? write.name;
    const existing = this.#leases.get(name);
    this.#leases.set(name, { holder, user, sinceMs: existing?.holder === holder ? existing.sinceMs : atMs });
    if (holder === NO_HOLDER) this.#fencing.locks.delete(name);
    else this.#fencing.locks.set(name, holder);
  }

  #hadLostLease(name: string, ownIdentity: string, write: EventOf<"write">): boolean {
    const lease = this.#leases.get(name);
    if (lease === undefined || lease.holder === NO_HOLDER) return false;
    // Writes are attributed by user, so replicas that share a user cannot be told apart and are never reported.
    const isHeldByThisClient = lease.holder === ownIdentity || lease.user === write.user;
    if (isHeldByThisClient) return false;
    if (write.outcome === "stored") return true;

    // A write that stored nothing counts only if it was sent after the takeover, however late its response is.
    const sentAtMs = write.atMs - (write.tookMs ?? 0);
    return sentAtMs >= lease.sinceMs;
  }
}
