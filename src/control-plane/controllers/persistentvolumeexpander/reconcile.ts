import { type PersistentVolumeClaim, RESOURCES } from "../../../kube/api/index.ts";
import { keyOf } from "../../../kube/client/index.ts";
import { asWhole, parseQuantity } from "../../../kube/meta/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";

/** Writes an event for each claim that grows: only the volume's driver can enlarge it. */
export const persistentVolumeExpanderRow: ControllerDefinition = {
  name: "persistentvolume-expander",
  account: "expand-controller",
  component: "volume_expand",
  workers: 1,
  reads: [RESOURCES.persistentVolumeClaims],
  create,
};

const bytesOf = (amounts: Readonly<Record<string, string>> | undefined): bigint => asWhole(parseQuantity(amounts?.["storage"] ?? "0"));
/** Whether its volume is smaller than its request. */
export const isGrowing = ({ spec, status }: PersistentVolumeClaim): boolean =>
  status?.phase === "Bound" && bytesOf(spec.resources?.requests) > bytesOf(status.capacity);

function create({ informers, events }: ControllerContext): RunningController {
  const claims = informers.of<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims);
  return {
    watches: [
      watching(claims, (claim, { kind, old }) => {
        const isNew = old === undefined || bytesOf(old.spec.resources?.requests) !== bytesOf(claim.spec.resources?.requests);
        return kind !== "delete" && isNew && isGrowing(claim) ? [keyOf(claim)] : undefined;
      }),
    ],
    reconcile: async (key) => {
      const claim = claims.lister.get(key);
      if (claim !== undefined && isGrowing(claim))
        events.event(claim, "Normal", "ExternalExpanding", "waiting for an external controller to expand this PVC");
      return undefined;
    },
  };
}
