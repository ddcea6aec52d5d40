import type { Device, DeviceClass } from "../../../kube/api/index.ts";
import type { DeviceCount, Selectable } from "../cycle/index.ts";
import type { Offer } from "./allocate.ts";
import type { Offered } from "./pools.ts";

/** Whether a device belongs to a class; undefined: a selector of the class fails on it. Kept, since thousands of nodes are compared. */
const belongs = new WeakMap<DeviceClass, WeakMap<Device, boolean | undefined>>();

/**
 * How many devices of a class a node offers, and how many of them are taken, as NodeResourcesFit counts them: also those of pools that no
 * claim gets devices from now. Source: calculateDRAResourceTotals.
 */
export function countDevices(deviceClass: DeviceClass, node: Selectable, offer: Offer): DeviceCount {
  let [offered, taken] = [0, 0];
  for (const one of offer.inventory.offeredAt(node)) {
    const isOfClass = belongsTo(deviceClass, one, offer);
    if (isOfClass === undefined) return { offered: 0, taken: 0 };
    if (!isOfClass) continue;
    offered++;
    if (offer.taken.whole.has(one.id) || offer.taken.shares.has(one.id)) taken++;
  }
  return { offered, taken };
}
function belongsTo(deviceClass: DeviceClass, { device, slice }: Offered, { selector }: Offer): boolean | undefined {
  const known = belongs.get(deviceClass) ?? new WeakMap<Device, boolean | undefined>();
  belongs.set(deviceClass, known);
  if (known.has(device)) return known.get(device);
  // kube-scheduler does not say here whether the device can be shared.
  const facts = {
    driver: slice.spec.driver,
    allowMultipleAllocations: false,
    attributes: device.attributes ?? {},
    capacity: device.capacity ?? {},
  };
  let isOfClass: boolean | undefined = true;
  for (const { cel } of deviceClass.spec.selectors ?? []) {
    const said = cel === undefined ? true : selector(cel.expression)(facts);
    isOfClass = typeof said === "boolean" ? said : undefined;
    if (isOfClass !== true) break;
  }
  known.set(device, isOfClass);
  return isOfClass;
}
