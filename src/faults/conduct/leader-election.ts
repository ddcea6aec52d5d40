import { concernsLeaseOrEvent, LEASES, toRequestKey } from "../table/index.js";
import { type EventOf, formatObjectPath, type MisconductDetails } from "./misconduct.js";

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
  /** The `holderIdentity` that this client wrote into each Lease that it has acquired and not released. */
  readonly #ownIdentityByLease = new Map<string, string>();
  /** The writes that the client has attempted without being the leader, such as creating its namespace. */
  readonly #standbyWrites = new Set<string>();

  constructor(leases: Map<string, LeaseState>) {
    this.#leases = leases;
  }

  /** A failed write counts too, because it could have succeeded. */
  check(write: EventOf<"write">): MisconductDetails | undefined {
    if (this.#ownIdentityByLease.size === 0 || this.#isAllowedForNonLeader(write)) return undefined;

    // A client with several Leases, one for each shard, may write as long as it holds any of them.
    const names = [...this.#ownIdentityByLease.keys()];
    if (!names.every((name) => this.#hadLostLease(name, write))) return undefined;

    const [name = ""] = names;
    const action = write.outcome === "stored" ? "wrote" : "tried to write";
    const text = `${action} ${formatObjectPath(write)} while ${this.#leases.get(name)?.holder} held its Lease ${name}`;
    return { rule: "wrote without its Lease", text };
  }

  /** Tracks the holder of each Lease. Only a successful write of a Lease has a `holder`. */
  record(write: EventOf<"write">): void {
    const { resource, holder, user, atMs } = write;
    if (this.#ownIdentityByLease.size === 0) this.#standbyWrites.add(toRequestKey(write));
    if (resource !== LEASES || holder === undefined) return;

    const name = write.changed[0]?.name ?? write.name;
    const existing = this.#leases.get(name);
    this.#leases.set(name, { holder, user, sinceMs: existing?.holder === holder ? existing.sinceMs : atMs });
    if (holder === NO_HOLDER) this.#ownIdentityByLease.delete(name);
    else this.#ownIdentityByLease.set(name, holder);
  }

  #isAllowedForNonLeader(write: EventOf<"write">): boolean {
    if (concernsLeaseOrEvent(write) || write.isDryRun) return true;
    // For example, every replica tries to create the namespace at startup. Repeating that is harmless as long as nothing is stored.
    return write.outcome !== "stored" && this.#standbyWrites.has(toRequestKey(write));
  }

  #hadLostLease(name: string, write: EventOf<"write">): boolean {
    const lease = this.#leases.get(name);
    if (lease === undefined || lease.holder === NO_HOLDER) return false;
    // Writes are attributed by user, so replicas that share a user cannot be told apart and are never reported.
    const isHeldByThisClient = lease.holder === this.#ownIdentityByLease.get(name) || lease.user === write.user;
    if (isHeldByThisClient) return false;
    if (write.outcome === "stored") return true;

    // A write that stored nothing counts only if it was sent after the takeover, however late its response is.
    const sentAtMs = write.atMs - (write.tookMs ?? 0);
    return sentAtMs >= lease.sinceMs;
  }
}
