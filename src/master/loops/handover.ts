import { RESOURCES } from "../../kube/api/index.ts";
import {
  InformerFactory,
  isConflict,
  isNotFound,
  type Lease,
  pickContext,
  type RestClient,
  releasedLease,
  retryOnUnknownOutcome,
} from "../../kube/client/index.ts";
import type { Host } from "../../lib/host/index.ts";

// The scheduler and the controllers run on whichever master holds their leader election Leases. These functions make
// failover fast: an unhealthy master releases its Leases, and the standby masters react immediately.

const NAMESPACE = "kube-system";
export const ADDONS_LEASE = "trimast-addons";
const LEASES: readonly string[] = ["kube-scheduler", "kube-controller-manager", ADDONS_LEASE];
/** Releasing is retried, because a renewal that was in flight may still change the Lease. */
const RELEASE_TRIES_MAX = 3;

/**
 * Releases the Leases that `identity` holds. `client` is connected to another master, because the local one may be
 * unable to write. This is safe at any time, because the store rejects the writes of a former Lease holder (fencing).
 */
export async function releaseLeases(client: RestClient, identity: string): Promise<void> {
  const leases = client.resource<Lease>(RESOURCES.leases, NAMESPACE);
  const release = async (name: string, attempt: number): Promise<void> => {
    try {
      const lease = await leases.get(name);
      if (lease.spec?.holderIdentity === identity) await leases.update(releasedLease(lease, client.clock.wallMs()));
    } catch (error) {
      if (isConflict(error) && attempt < RELEASE_TRIES_MAX) return release(name, attempt + 1);
      if (!isNotFound(error)) throw error;
    }
  };
  await Promise.all(LEASES.map((name) => retryOnUnknownOutcome(() => release(name, 1))));
}

/**
 * Calls `onRelease` when a controller's or the scheduler's Lease is released. Standbys would otherwise notice only at
 * their next attempt, seconds later.
 */
export function watchLeaseReleases(
  client: RestClient,
  host: Pick<Host, "clock" | "random" | "log">,
  onRelease: () => void,
): InformerFactory {
  const informers = new InformerFactory(pickContext({ ...host, client }));
  const handleUpdate = ({ metadata, spec }: Lease): void => {
    if (LEASES.includes(metadata.name) && spec?.holderIdentity === "") onRelease();
  };
  informers.of<Lease>(RESOURCES.leases, { namespace: NAMESPACE }).addHandlers({ update: (_before, lease) => handleUpdate(lease) });
  informers.start();
  return informers;
}
