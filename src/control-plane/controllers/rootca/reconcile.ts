import { type ConfigMap, type Namespace, RESOURCES } from "../../../kube/api/index.ts";
import { isAlreadyExists, isNamespaceTerminating, isNotFound } from "../../../kube/client/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching, watchingRootCa } from "../framework/types.ts";
import { NAME, plan } from "./plan.ts";

const OWN_MAPS = { fieldSelector: `metadata.name=${NAME}` };

/** Publishes the cluster's CA to every namespace, where pods find it. */
export const rootCaRow: ControllerDefinition = {
  name: "root-ca-certificate-publisher",
  account: "root-ca-cert-publisher",
  workers: 1,
  reads: [RESOURCES.namespaces, { of: RESOURCES.configMaps, scope: OWN_MAPS }],
  create,
};

function create({ informers, client, options }: ControllerContext): RunningController {
  const namespaces = informers.of<Namespace>(RESOURCES.namespaces);
  const maps = informers.of<ConfigMap>(RESOURCES.configMaps, OWN_MAPS);
  return {
    watches: [
      watchingRootCa(options, () => namespaces.lister.list().map(({ metadata }) => metadata.name)),
      watching(namespaces, (ns, { kind }) => (kind === "delete" ? undefined : [ns.metadata.name])),
      watching(maps, (map, { kind }) => (kind === "add" ? undefined : [map.metadata.namespace ?? ""])),
    ],
    reconcile: async (key) => {
      if (options.rootCa === undefined) return undefined;
      const action = plan(namespaces.lister.get(key), maps.lister.named(key, NAME), options.rootCa);
      const target = client.resource<ConfigMap>(RESOURCES.configMaps, key);
      if (action?.kind === "update") await target.update(action.object);
      if (action?.kind === "create") {
        await target.create(action.object).catch((error: unknown) => {
          if (!isNotFound(error) && !isNamespaceTerminating(error) && !isAlreadyExists(error)) throw error;
        });
      }
      return undefined;
    },
  };
}
