import type { KubeObject } from "../../../kube/meta/index.ts";
import { indexByKind } from "../../../kube/schema/index.ts";
import type { ResourceRow, ServedVersion } from "../resources/index.ts";
import { AUTOSCALING } from "./autoscaling.ts";
import { CLUSTER, EVENT } from "./cluster.ts";
import { DEFAULT } from "./columns.ts";
import { CONTROL } from "./control.ts";
import { customPrinter } from "./custom.ts";
import { NETWORK } from "./network.ts";
import { POD } from "./pods.ts";
import type { Printer } from "./types.ts";
import { WORKLOADS } from "./workloads.ts";

export { SCALE } from "./control.ts";
export { humanDuration } from "./duration.ts";
export type { Printer } from "./types.ts";

/** All versions of a kind have the same columns. */
const PRINTERS = indexByKind<Printer | undefined>({
  pods: POD,
  groupEvents: EVENT,
  ...WORKLOADS,
  ...NETWORK,
  ...CLUSTER,
  ...CONTROL,
  ...AUTOSCALING,
  limitRanges: DEFAULT,
  clusterRoles: DEFAULT,
  roles: DEFAULT,
  csiStorageCapacities: DEFAULT,
  // These are never stored, so there is nothing to list.
  bindings: undefined,
  selfSubjectReviews: undefined,
  tokenReviews: undefined,
  localSubjectAccessReviews: undefined,
  selfSubjectAccessReviews: undefined,
  selfSubjectRulesReviews: undefined,
  subjectAccessReviews: undefined,
});

/** undefined: the kind cannot be shown as a table. Kinds without columns of their own have a name and a date. */
export function printerOf(row: ResourceRow, version: ServedVersion): Printer | undefined {
  if (version.columns !== undefined) return customPrinter(version.columns);
  if (row.stored === undefined && row.kind !== "ComponentStatus") return undefined;
  const printer = PRINTERS.get(`${row.group}/${row.kind}`) ?? DEFAULT;
  return version.conversion === undefined ? printer : asStored(printer, version.conversion);
}

/** Cells are made of the stored version, whatever version was asked for. */
function asStored(printer: Printer, conversion: NonNullable<ServedVersion["conversion"]>): Printer {
  const stored = (object: KubeObject): KubeObject => {
    const made = conversion.toStored([object]);
    // Only custom kinds convert later; their columns are paths into the version that they are asked for.
    return Array.isArray(made) ? ((made as readonly KubeObject[])[0] ?? object) : object;
  };
  return { ...printer, cells: (object, nowMs) => printer.cells(stored(object), nowMs) };
}
