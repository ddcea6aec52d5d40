import { type Ingress, type IngressClass, type Node, RESOURCES, type Resource, type Service } from "../../../kube/api/index.ts";
import {
  type ApiObject,
  InformerFactory,
  isConflict,
  isNotFound,
  keyOf,
  pickContext,
  type RestClient,
  runWorkers,
  timeText,
  WorkQueue,
} from "../../../kube/client/index.ts";
import type { Random } from "../../../lib/base/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { ingressStatus, isReal, serviceStatus } from "./addresses.ts";

/** The maximum backoff before a failed write is retried. The controllers use the same. */
const RETRY_MS_MAX = 30_000;

export interface HollowAddressesOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
}
const WORKERS = 2;

/**
 * Gives load balancers and Ingresses an address while all nodes are hollow, as small clusters do: installers wait for one. It leads nowhere.
 * Several processes may do so at once: they agree on what is right.
 */
export function startHollowAddresses(options: HollowAddressesOptions): { stop(): Promise<void> } {
  const { client, clock, log } = options;
  const informers = new InformerFactory(pickContext(options));
  const services = informers.of<Service>(RESOURCES.services);
  const ingresses = informers.of<Ingress>(RESOURCES.ingresses);
  const classes = informers.of<IngressClass>(RESOURCES.ingressClasses);
  const others = informers.of<Node>(RESOURCES.nodes, { labelSelector: "trimast.dev/hollow!=true" });
  const isAlone = (): boolean => !others.lister.list().some(isReal);
  const queue = new WorkQueue({ clock, maxMs: RETRY_MS_MAX });
  const each = (add: (object: ApiObject) => void) => ({ add, update: (_old: ApiObject, now: ApiObject) => add(now), delete: () => {} });
  const again = (): void => {
    for (const service of services.lister.list()) queue.add(`service ${keyOf(service)}`);
    for (const ingress of ingresses.lister.list()) queue.add(`ingress ${keyOf(ingress)}`);
  };
  let wasAlone = true;
  const nodesChanged = (): void => {
    if (wasAlone !== isAlone()) again();
    wasAlone = isAlone();
  };
  services.addHandlers(each((service) => queue.add(`service ${keyOf(service)}`)));
  ingresses.addHandlers(each((ingress) => queue.add(`ingress ${keyOf(ingress)}`)));
  classes.addHandlers(each(again));
  others.addHandlers({ add: nodesChanged, update: nodesChanged, delete: nodesChanged });
  informers.start();

  const write = async (type: Resource, { metadata }: ApiObject, status: object | undefined): Promise<void> => {
    if (status === undefined) return;
    const body = { metadata: { resourceVersion: metadata.resourceVersion }, status };
    await client.resource(type, metadata.namespace).patch(metadata.name, "merge", body, { subresource: "status" });
  };
  const work = async (key: string): Promise<void> => {
    await informers.syncedOrStopped();
    const [kind, name = ""] = key.split(" ");
    const service = kind === "service" ? services.lister.get(name) : undefined;
    const ingress = kind === "ingress" ? ingresses.lister.get(name) : undefined;
    if (service !== undefined) await write(RESOURCES.services, service, serviceStatus(service, isAlone(), timeText(clock.wallMs())));
    const isKnown = (className: string): boolean => classes.lister.get(className) !== undefined;
    if (ingress !== undefined) await write(RESOURCES.ingresses, ingress, ingressStatus(ingress, isAlone(), isKnown));
  };
  const working = runWorkers(queue, WORKERS, work, (key, error, tries) => {
    // Another client's write comes as a change, which is looked at again.
    if (!isNotFound(error) && !isConflict(error) && tries > 3) log.warn("cannot assign an address", { key, why: String(error) });
  });
  return {
    stop: async () => {
      queue.stop();
      await Promise.all([working, informers.stop()]);
    },
  };
}
