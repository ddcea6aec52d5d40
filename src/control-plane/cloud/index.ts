import { type ControllersOptions, type RunningControllers, runControllers } from "../controllers/index.ts";
import { cloudLifecycleRow } from "./lifecycle/reconcile.ts";
import { cloudNodeRow } from "./nodes/reconcile.ts";
import { cloudRouteRow } from "./routes/reconcile.ts";
import { cloudServiceRow } from "./services/reconcile.ts";
import type { CloudProvider } from "./types.ts";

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

export { balancerAddressController, ingressAddressController, watchNodeAddons } from "./addresses/reconcile.ts";
export { type HollowAddressesOptions, startHollowAddresses } from "./hollow/index.ts";
