import { allocate } from "../../../../src/control-plane/scheduler/devices/allocate.ts";
import { takenBy } from "../../../../src/control-plane/scheduler/devices/ledger.ts";
import { byChoices, type Patience } from "../../../../src/control-plane/scheduler/devices/patience.ts";
import { Inventory } from "../../../../src/control-plane/scheduler/devices/pools.ts";
import type { DeviceClass, ResourceClaim, ResourceSlice } from "../../../../src/kube/api/index.ts";
import { deviceSelector } from "../../../../src/kube/expressions/index.ts";

export const DRIVER = "gpu.example.com";
interface Given {
  readonly model?: string;
  readonly numa?: number;
  readonly memory?: string;
  readonly version?: string;
  readonly [field: string]: unknown;
}
export const device = (name: string, { model = "a", numa = 0, memory = "8Gi", version = "1.2.3", ...more }: Given = {}) => ({
  name,
  attributes: { model: { string: model }, numa: { int: numa }, version: { version }, "other.dev/link": { bool: true } },
  capacity: { memory: { value: memory } },
  ...more,
});
/** A device that claims share, which gives out its memory as `policy` says. */
export const shared = (name: string, memory: string, policy?: object, more: object = {}) => ({
  name,
  allowMultipleAllocations: true,
  capacity: { memory: { value: memory, ...(policy && { requestPolicy: policy }) } },
  ...more,
});
let slices = 0;
export const slice = (node: string, devices: object[], pool: object = {}, more: object = {}): ResourceSlice =>
  ({
    metadata: { name: `s${String(slices++).padStart(5, "0")}` },
    spec: { driver: DRIVER, nodeName: node, pool: { name: node, generation: 1, resourceSliceCount: 1, ...pool }, devices, ...more },
  }) as unknown as ResourceSlice;

const CLASSES: Readonly<Record<string, object>> = {
  gpu: {
    selectors: [{ cel: { expression: `device.driver == "${DRIVER}"` } }],
    config: [{ opaque: { driver: DRIVER, parameters: { a: 1 } } }],
  },
  none: { selectors: [{ cel: { expression: 'device.driver == "other"' } }] },
};
const asks = (more: object) => ({ deviceClassName: "gpu", allocationMode: "ExactCount", count: 1, ...more });
export const exactly = (name: string, more: object = {}) => ({ name, exactly: asks(more) });
export const firstOf = (name: string, ...ways: object[]) => ({
  name,
  firstAvailable: ways.map((way, i) => ({ name: `way${i}`, ...asks(way) })),
});
export const claim = (requests: object[], more: object = {}, name = "c"): ResourceClaim =>
  ({ metadata: { name, namespace: "n" }, spec: { devices: { requests, ...more } } }) as unknown as ResourceClaim;
export const cel = (expression: string) => ({ selectors: [{ cel: { expression } }] });

interface Situation {
  readonly claims: readonly ResourceClaim[];
  readonly slices: readonly ResourceSlice[];
  readonly node?: string;
  readonly labels?: Readonly<Record<string, string>>;
  /** Devices that other claims have, as results of allocations. */
  readonly taken?: readonly object[];
  readonly patience?: Patience;
}
/** What each claim gets on the node; a text: why not. */
export function found({ claims, slices: offered, node = "n1", labels = {}, taken = [], patience = byChoices }: Situation) {
  return allocate(
    claims,
    { name: node, labels },
    {
      inventory: new Inventory(offered),
      taken: takenBy([{ devices: { results: taken.map((result) => ({ driver: DRIVER, pool: "n1", ...result }) as never) } }]),
      classOf: (name) =>
        CLASSES[name] === undefined ? undefined : ({ metadata: { name }, spec: CLASSES[name] } as unknown as DeviceClass),
      selector: deviceSelector,
      shareId: () => "a-share",
      patience,
    },
  );
}
/** REQUEST=DEVICE of each claim, with what it takes of a device that is shared; or why not. */
export function summary(situation: Situation): string {
  try {
    const results = found(situation);
    if (typeof results === "string") return results;
    const texts = results.map(({ devices }) =>
      (devices.results ?? []).map(({ request, device: name, consumedCapacity: capacity }) =>
        capacity === undefined ? `${request}=${name}` : `${request}=${name}:${capacity["memory"]}`,
      ),
    );
    return texts.map((all) => all.join()).join(" ");
  } catch (error) {
    return (error as Error).message;
  }
}
