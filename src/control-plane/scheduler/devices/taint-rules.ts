import type { DeviceTaintRule, ResourceSlice } from "../../../kube/api/index.ts";
import { selectsDevice } from "../../../kube/meta/index.ts";

/** Returns the slice as if its driver had set the taints of the rules that select its devices. */
export function applyTaintRules(slice: ResourceSlice, rules: readonly DeviceTaintRule[]): ResourceSlice {
  const { driver, pool, devices = [] } = slice.spec;
  const tainted = devices.map((device) => {
    const selecting = rules.filter(({ spec }) => selectsDevice(spec.deviceSelector, { driver, pool: pool.name, device: device.name }));
    return selecting.length === 0 ? device : { ...device, taints: [...(device.taints ?? []), ...selecting.map(({ spec }) => spec.taint)] };
  });
  return tainted.every((device, i) => device === devices[i]) ? slice : { ...slice, spec: { ...slice.spec, devices: tainted } };
}
