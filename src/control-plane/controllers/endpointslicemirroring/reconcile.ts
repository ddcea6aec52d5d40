import { type EndpointSlice, type Endpoints, RESOURCES, type Service } from "../../../kube/api/index.ts";
import { isNamespaceTerminating, keyOf } from "../../../kube/client/index.ts";
import { MANAGED_BY, SERVICE_NAME } from "../endpointslice/plan.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { ownerReference } from "../shared/claim.ts";
import { createNamed, generatedName } from "../shared/create.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { annotationsOf, isMirrored, labelsOf, MIRROR, plan } from "./plan.ts";

/** Copies endpoints that people wrote themselves into slices, which is where proxies look. */
export const endpointSliceMirroringRow: ControllerDefinition = {
  name: "endpointslicemirroring",
  account: "endpointslicemirroring-controller",
  component: "endpoint-slice-mirroring-controller",
  workers: 5,
  reads: [RESOURCES.services, RESOURCES.endpoints, RESOURCES.endpointSlices],
  create,
};

const isOurs = (slice: EndpointSlice): boolean => slice.metadata.labels?.[MANAGED_BY] === MIRROR;
const serviceOf = (slice: EndpointSlice): string => `${slice.metadata.namespace}/${slice.metadata.labels?.[SERVICE_NAME]}`;

function create({ informers, client, random }: ControllerContext): RunningController {
  const services = informers.of<Service>(RESOURCES.services);
  const endpoints = informers.of<Endpoints>(RESOURCES.endpoints);
  const slices = informers.of<EndpointSlice>(RESOURCES.endpointSlices);
  return {
    watches: [
      watching(services, (service) => [keyOf(service)]),
      watching(endpoints, (written) => [keyOf(written)]),
      watching(slices, (slice) => (isOurs(slice) ? [serviceOf(slice)] : undefined)),
    ],
    reconcile: async (key) => {
      const written = endpoints.lister.get(key);
      const [namespace = ""] = key.split("/");
      const there = slices.lister.inNamespace(namespace).filter((s) => isOurs(s) && serviceOf(s) === key);
      const isWanted = written !== undefined && isMirrored(written, services.lister.get(key));
      const actions = isWanted ? plan(written, there) : { create: [], update: [], remove: there };
      const target = client.resource<EndpointSlice>(RESOURCES.endpointSlices, namespace);
      for (const slice of actions.remove) await target.delete(slice.metadata.name).catch(ignoreNotFoundError);
      for (const slice of actions.update) await target.update(slice).catch(ignoreNotFoundError);
      for (const slice of actions.create) {
        if (written === undefined || written.metadata.deletionTimestamp) continue;
        const generateName = `${written.metadata.name}-`;
        const metadata = {
          name: generatedName(generateName, random),
          generateName,
          namespace,
          labels: labelsOf(written),
          annotations: annotationsOf(written),
          ownerReferences: [ownerReference(written)],
        };
        await createNamed(target, { metadata, ...slice }, written.metadata.uid).catch((error: unknown) => {
          if (!isNamespaceTerminating(error)) throw error;
        });
      }
      return undefined;
    },
  };
}
