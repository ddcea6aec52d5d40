import { forbidden, notFound } from "../../../kube/meta/index.js";
import type { AdmissionPlugin } from "../admission/index.js";
import { DEFINITIONS, type Definitions } from "./follower.js";

/** Rejects new objects of a kind whose CRD is terminating or deleted, because nothing would delete them. */
export const terminatingKinds = (definitions: Definitions): AdmissionPlugin => ({
  name: "CustomResourceTerminating",
  concerns: ({ row }) => row.custom !== undefined,
  admit: (request) => {
    if (request.operation !== "CREATE") return;
    const { group, resource } = request.row;
    const gone = () => notFound(DEFINITIONS, `${resource}.${group}`);
    const terminating = () =>
      forbidden({ group, resource }, request.name, "create not allowed while custom resource definition is terminating");
    const known = definitions.stateOf(group, resource);
    if (known === undefined) throw gone();
    if (known.isTerminating) throw terminating();
    // The cached CRD may be stale, so the write is made conditional on its revision. `check` runs if the CRD has
    // changed.
    request.createWithin?.({
      ...DEFINITIONS,
      name: known.name,
      revision: known.revision,
      check: (current) => {
        if (current === undefined) throw gone();
        if (current.metadata.deletionTimestamp) throw terminating();
      },
    });
  },
});
