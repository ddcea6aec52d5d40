// Configures three replicas while it leads. Bug: it checks its Lease when a piece of work begins, and finishes that work whatever happens.
import { call, isFixed, putSecret, sleep, untilDone } from "./kit.mjs";
import { getOrCreate, operate } from "./kit-operator.mjs";

const LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
const [LEASE_SECONDS, RENEW_MS] = [8, 500];
const self = `copy-${process.pid}`;
const claim = () => ({
  holderIdentity: self,
  leaseDurationSeconds: LEASE_SECONDS,
  renewTime: new Date().toISOString().replace("Z", "000Z"),
});
const remainingMs = ({ spec }) => Date.parse(spec.renewTime) + LEASE_SECONDS * 1000 - Date.now();

async function campaign() {
  const lease = await getOrCreate(LEASES, { metadata: { name: "finisher" }, spec: claim() });
  const isFree = [self, "", undefined].includes(lease.spec.holderIdentity) || remainingMs(lease) < 0;
  if (isFree) await call("PUT", `${LEASES}/finisher`, { ...lease, spec: claim() });
}

/** Half of the Lease must be left, so that the next write arrives in time. */
async function assertLeading() {
  const lease = await call("GET", `${LEASES}/finisher`);
  if (lease?.spec.holderIdentity !== self || remainingMs(lease) < LEASE_SECONDS * 500) throw new Error("not the leader");
}

await untilDone(campaign);
operate(async ({ metadata, spec }) => {
  await assertLeading();
  for (const replica of [0, 1, 2]) await putSecret(`${metadata.name}-${replica}`, spec.size, isFixed ? assertLeading : undefined);
});
for (; ; await sleep(RENEW_MS)) await untilDone(campaign);
