import { type ControllersOptions, type RunningControllers, runControllers } from "../controllers/index.js";
import { cloudLifecycleRow } from "./lifecycle/reconcile.js";
import { cloudNodeRow } from "./nodes/reconcile.js";
import { cloudRouteRow } from "./routes/reconcile.js";
import { cloudServiceRow } from "./services/reconcile.js";
import type { CloudProvider } from "./types.js";

/** Not Kubernetes' name: a cloud's own manager stands for that one, and both may lead. */
const LEASE = "trimast-cloud-controller-manager";

/** Stands for election and runs the loops of a cloud, as far as its provider has the parts for them. */
export function startCloudControllers(provider: CloudProvider, options: ControllersOptions): RunningControllers {
  const { instances, balancers, routes } = provider;
  const rows = [
    ...(instances === undefined ? [] : [cloudNodeRow(provider, instances), cloudLifecycleRow(provider, instances)]),
    ...(routes === undefined ? [] : [cloudRouteRow(provider, routes)]),
    ...(balancers === undefined ? [] : [cloudServiceRow(provider, balancers)]),
  ];
  return runControllers(rows, { ...options, election: { ...options.election, name: LEASE } });
}

export { balancerAddressController, ingressAddressController, watchNodeAddons } from "./addresses/reconcile.js";
export { type HollowAddressesOptions, startHollowAddresses } from "./hollow/index.js";
