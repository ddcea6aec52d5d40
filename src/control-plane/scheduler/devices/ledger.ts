import type { AllocationResult } from "../../../kube/api/index.ts";
import {
  type Amounts,
  addAmounts,
  addQuantities,
  amountsOf,
  type Json,
  type Quantity,
  signOf,
  subtractQuantities,
  ZERO_QUANTITY,
} from "../../../kube/meta/index.ts";
import { hasRoom } from "./capacity.ts";
import { idOf, type Offered, type Pool } from "./pools.ts";

/** What allocations have taken, by id of the device. */
export interface Taken {
  /** Devices that one claim has for itself. */
  readonly whole: ReadonlySet<string>;
  /** What is taken of devices that claims share. */
  readonly shares: ReadonlyMap<string, Amounts>;
}
export function takenBy(allocations: Iterable<AllocationResult>): Taken {
  const whole = new Set<string>();
  const shares = new Map<string, Amounts>();
  for (const { devices } of allocations)
    for (const result of devices.results ?? []) {
      // An administrator's access takes nothing from others.
      if (result.adminAccess) continue;
      const id = idOf(result);
      if (result.shareID === undefined) whole.add(id);
      else shares.set(id, addAmounts(shares.get(id) ?? new Map(), amountsOf((result.consumedCapacity ?? {}) as Json)));
    }
  return { whole, shares };
}

/** What is left of a node's devices while claims are tried on it. Each entry can be taken back, the latest first. */
export class Ledger {
  readonly #taken: Taken;
  readonly #pools: ReadonlyMap<string, Pool>;
  /** Claims that have the device for themselves, by its id. */
  readonly #whole = new Map<string, readonly number[]>();
  readonly #shares = new Map<string, readonly Amounts[]>();
  /** What is left of a pool's counters. */
  readonly #left = new Map<string, Map<string, Quantity>>();
  constructor(taken: Taken, pools: readonly Pool[]) {
    this.#taken = taken;
    this.#pools = new Map(pools.map((pool) => [pool.id, pool]));
  }

  /** An administrator gets a device that others have, but no claim gets the same one twice. */
  isFree(id: string, claim: number, isAdmin: boolean): boolean {
    const claims = this.#whole.get(id) ?? NO_CLAIMS;
    return isAdmin ? !claims.includes(claim) : claims.length === 0 && !this.#taken.whole.has(id);
  }
  hasRoom({ id, device }: Offered, consumed: Amounts): boolean {
    return device.allowMultipleAllocations !== true || hasRoom(device, consumed, this.#sharesOf(id));
  }
  #sharesOf(id: string): Amounts {
    return (this.#shares.get(id) ?? []).reduce(addAmounts, this.#taken.shares.get(id) ?? new Map());
  }

  /** Returns what takes the entry back; undefined: the counters do not suffice. */
  take(offered: Offered, claim: number, consumed: Amounts): (() => void) | undefined {
    const { id, device } = offered;
    if (!device.allowMultipleAllocations) {
      if (!this.#count(offered, 1)) return undefined;
      const claims = this.#whole.get(id) ?? NO_CLAIMS;
      this.#whole.set(id, [...claims, claim]);
      return () => {
        this.#whole.set(id, claims);
        this.#count(offered, -1);
      };
    }
    const shares = this.#shares.get(id) ?? [];
    // Counters pay for the whole device, so its first share takes them.
    const isFirst = shares.length === 0 && !this.#taken.shares.has(id);
    if (isFirst && !this.#count(offered, 1)) return undefined;
    this.#shares.set(id, [...shares, consumed]);
    return () => {
      this.#shares.set(id, shares);
      if (isFirst) this.#count(offered, -1);
    };
  }

  /** Returns false, and changes nothing, if the pool has not so much. */
  #count(offered: Offered, times: 1 | -1): boolean {
    const { pool, counters: amounts } = offered;
    if (amounts.length === 0) return true;
    const left = this.#countersOf(pool);
    const change = times === 1 ? subtractQuantities : addQuantities;
    for (const [name, amount] of amounts) left.set(name, change(left.get(name) ?? ZERO_QUANTITY, amount));
    if (times === -1 || [...left.values()].every((amount) => signOf(amount) >= 0)) return true;
    this.#count(offered, -1);
    return false;
  }
  #countersOf(id: string): Map<string, Quantity> {
    const known = this.#left.get(id);
    if (known !== undefined) return known;
    const { counters, devices, elsewhere } = this.#pools.get(id) as Pool;
    const left = new Map(counters);
    for (const other of [...devices, ...elsewhere])
      if (this.#taken.whole.has(other.id) || this.#taken.shares.has(other.id))
        for (const [name, amount] of other.counters) left.set(name, subtractQuantities(left.get(name) ?? ZERO_QUANTITY, amount));
    this.#left.set(id, left);
    return left;
  }
}
const NO_CLAIMS: readonly number[] = [];
