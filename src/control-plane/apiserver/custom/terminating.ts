import { forbidden, notFound } from "../../../kube/meta/index.ts";
import type { AdmissionPlugin } from "../admission/index.ts";
import { CRD_RESOURCE, type CrdTracker } from "./follower.ts";

/** An admission plugin that rejects new custom resources while their CRD is terminating or deleted, because nothing would clean them up. */
export const createTerminatingCrdPlugin = (crds: CrdTracker): AdmissionPlugin => ({
  name: "CustomResourceTerminating",
  // The plugin handles only custom resources. `row` is the requested resource's entry in the API server's resource table.
  concerns: ({ row }) => row.custom !== undefined,
  admit: (request) => {
    if (request.operation !== "CREATE") return;
    const { group, resource } = request.row;
    const notFoundError = () => notFound(CRD_RESOURCE, `${resource}.${group}`);
    const terminatingError = () =>
      forbidden({ group, resource }, request.name, "create not allowed while custom resource definition is terminating");
    const crd = crds.stateOf(group, resource);
    if (crd === undefined) throw notFoundError();
    if (crd.isTerminating) throw terminatingError();
    // The cached CRD may be stale, so register it as the new object's parent: the transaction that creates the object
    // then also compares the CRD's revision. If the CRD has changed, `check` is called with its current version.
    request.createWithin?.({
      ...CRD_RESOURCE,
      name: crd.name,
      revision: crd.revision,
      check: (current) => {
        if (current === undefined) throw notFoundError();
        if (current.metadata.deletionTimestamp) throw terminatingError();
      },
    });
  },
});
