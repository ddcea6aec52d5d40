import {
  expiresDuringDowntime,
  findGrantedLeases,
  formatLeasedKeysLabel,
  type GrantedLease,
  keyPrefixOf,
} from "../../faults/search/index.ts";
import type { ClientEvent } from "../../faults/table/index.ts";
import { leaseId, utf8Text } from "../../lib/base/index.ts";
import type { Testbed } from "./testbed.ts";

/**
 * Simulates the expiry of the etcd leases of one replica of the controller that `trimast try` tests. They are revoked instead, so that
 * the test does not have to wait for their TTLs.
 */
export class ReplicaLeases {
  readonly #testbed: Testbed;
  readonly #user: string;
  /** The controller's requests in the runs without faults, which show which leases it normally renews. */
  readonly #baselineEvents: readonly ClientEvent[];
  /** The leases of killed processes that are still valid. */
  readonly #orphans: GrantedLease[] = [];
  /** For each revoked lease, the keys that were deleted with it, grouped by prefix. "locks/a" is in the group "locks/* with a lease". */
  readonly #keyGroupsByRevokedLease = new Map<string, readonly string[]>();

  constructor(testbed: Testbed, user: string, baselineEvents: readonly ClientEvent[]) {
    this.#testbed = testbed;
    this.#user = user;
    this.#baselineEvents = baselineEvents;
  }

  /** Revokes a lease as if it had expired. Returns false if it was already gone. */
  async expire({ id: hexId }: GrantedLease): Promise<boolean> {
    const { etcd } = this.#testbed.cluster;
    const id = leaseId(BigInt.asIntN(64, BigInt(`0x${hexId}`)));
    try {
      const { keys } = await etcd.leaseTimeToLive(/* context */ {}, { id, keys: true });
      await etcd.leaseRevoke(/* context */ {}, id);
      this.#keyGroupsByRevokedLease.set(hexId, keys.map(utf8Text).map(keyPrefixOf).map(formatLeasedKeysLabel));
      return true;
    } catch {
      return false;
    }
  }

  /** Expires the leases that were granted in a killed process's `events`, except those that would outlast a realistic downtime. */
  async expireAfterKill(events: readonly ClientEvent[]): Promise<void> {
    for (const lease of this.#findLeases(events)) {
      if (expiresDuringDowntime(lease)) await this.expire(lease);
      else this.#orphans.push(lease);
    }
  }

  get hasOrphans(): boolean {
    return this.#orphans.length > 0;
  }

  /** Expires the leases that `expireAfterKill` has left. */
  async expireOrphans(): Promise<void> {
    const leases = this.#orphans.splice(0);
    this.#testbed.recordDisruption(`the leases of ${this.#user}'s earlier processes expire`);
    await Promise.all(leases.map((lease) => this.expire(lease)));
  }

  /**
   * Returns the groups of keys that were deleted with a lease that the controller never renews. Such keys are probably meant to expire,
   * so the test does not blame the controller if they stay missing.
   */
  get unrenewedKeyGroups(): readonly string[] {
    return this.#findLeases(this.#testbed.events).flatMap(({ id, isRenewed }) =>
      isRenewed ? [] : (this.#keyGroupsByRevokedLease.get(id) ?? []),
    );
  }

  /**
   * Returns the leases that were granted in `events`. `isRenewed` tells whether the controller normally renews such a lease. The lease's
   * own history cannot show that, because the process may have been killed before the first renewal. So it is true if any lease with the
   * same TTL was renewed, in this run or in a run without faults.
   */
  #findLeases(events: readonly ClientEvent[]): readonly GrantedLease[] {
    const eventsToSearchForRenewals = [...this.#baselineEvents, ...this.#testbed.events];
    return findGrantedLeases(events, eventsToSearchForRenewals);
  }
}
