// Copies ConfigMaps while it leads. Bug: it waits for a renewal for ever, and so never learns that it has lost its Lease.
import { call, isFixed, putSecret, reconcileEach, sleep, untilDone } from "./kit.mjs";

const LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
// The fixed program exits when a renewal is late, so its Lease must outlast the stalls of a busy machine.
const [LEASE_MS, RENEW_MS] = [isFixed ? 12_000 : 3_000, 500];
const self = `copy-${process.pid}`;
const spec = () => ({ holderIdentity: self, renewTime: new Date().toISOString().replace("Z", "000Z") });

async function take() {
  const lease = await call("GET", `${LEASES}/copier`);
  if (lease === undefined) return call("POST", LEASES, { metadata: { name: "copier" }, spec: spec() });
  const isFree = [self, "", undefined].includes(lease.spec.holderIdentity) || Date.now() - Date.parse(lease.spec.renewTime) > LEASE_MS;
  return isFree && call("PUT", `${LEASES}/copier`, { ...lease, spec: spec() });
}

while (!(await untilDone(take))) await sleep(RENEW_MS);
reconcileEach(({ metadata, data }) => putSecret(metadata.name, `${data.size}, by ${self}`));
for (; ; await sleep(RENEW_MS)) {
  const deadline = isFixed ? [sleep(0.75 * LEASE_MS, false)] : [];
  if (!(await Promise.race([untilDone(take), ...deadline]))) process.exit(1);
}
