import { type LeaseId, leaseId } from "../../lib/base/index.ts";
import { decodeNumber, encodeNumbers, idBytes, idOf, LEASE_BUCKET } from "./space-keys.ts";
import type { LeaseView, MvccOptions } from "./types.ts";

export interface Lease extends LeaseView {
  /** Row in the lease table, which a key's lease column refers to. */
  readonly row: number;
  remainingTtl: number;
  /** Slots of the attached keys. */
  readonly slots: Set<number>;
}

class LeaseRow implements Lease {
  readonly id: LeaseId;
  readonly ttl: number;
  readonly row: number;
  remainingTtl: number;
  readonly slots = new Set<number>();
  constructor(id: LeaseId, ttl: number, row: number, remainingTtl: number) {
    this.id = id;
    this.ttl = ttl;
    this.row = row;
    this.remainingTtl = remainingTtl;
  }
  get keyCount(): number {
    return this.slots.size;
  }
}

export type LeaseChange = { readonly kind: "granted" | "revoked" | "checkpointed"; readonly id: LeaseId };

/** Leases and the keys attached to them. This room knows no time: the member decides when a lease has expired. */
export class LeaseTable {
  readonly #space: MvccOptions["space"];
  readonly #byId = new Map<LeaseId, Lease>();
  readonly #rows: (Lease | undefined)[] = [undefined];
  readonly #freeRows: number[] = [];
  #changes: LeaseChange[] = [];

  constructor(space: MvccOptions["space"]) {
    this.#space = space;
  }

  get count(): number {
    return this.#byId.size;
  }
  get(id: LeaseId): Lease | undefined {
    return this.#byId.get(id);
  }
  /** `row` 0 is no lease. */
  atRow(row: number): Lease | undefined {
    return this.#rows[row];
  }
  all(): readonly Lease[] {
    return [...this.#byId.values()];
  }
  takeChanges(): readonly LeaseChange[] {
    if (this.#changes.length === 0) return this.#changes;
    const taken = this.#changes;
    this.#changes = [];
    return taken;
  }

  grant(id: LeaseId, ttl: number): void {
    const lease = this.#add(id, ttl, 0);
    this.#store(lease);
    this.#changes.push({ kind: "granted", id });
  }
  /** The caller must have deleted the lease's keys. */
  revoke(lease: Lease): void {
    this.#byId.delete(lease.id);
    this.#rows[lease.row] = undefined;
    this.#freeRows.push(lease.row);
    this.#space.delete(LEASE_BUCKET + idBytes(lease.id));
    this.#changes.push({ kind: "revoked", id: lease.id });
  }
  checkpoint(lease: Lease, remainingTtl: number): void {
    lease.remainingTtl = remainingTtl;
    this.#store(lease);
    this.#changes.push({ kind: "checkpointed", id: lease.id });
  }

  #add(id: LeaseId, ttl: number, remainingTtl: number): Lease {
    const row = this.#freeRows.pop() ?? this.#rows.length;
    const lease = new LeaseRow(id, ttl, row, remainingTtl);
    this.#rows[row] = lease;
    this.#byId.set(id, lease);
    return lease;
  }
  #store(lease: Lease): void {
    this.#space.put(LEASE_BUCKET + idBytes(lease.id), encodeNumbers(lease.ttl, lease.remainingTtl));
  }

  /** Loads a stored lease. It is reported as granted, so that the member starts its timer like a new lease's. */
  load(key: string, value: Uint8Array): void {
    const id = leaseId(idOf(key, 1));
    this.#add(id, decodeNumber(value, 0), decodeNumber(value, 8));
    this.#changes.push({ kind: "granted", id });
  }
}
