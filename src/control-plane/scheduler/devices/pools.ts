import type { Device, NodeSelector, ResourceSlice } from "../../../kube/api/index.ts";
import { type Amounts, parseQuantity, type Quantity } from "../../../kube/meta/index.ts";
import { type Selectable, termsMatch } from "../cycle/index.ts";

/** A device that a driver offers. */
export interface Offered {
  /** DRIVER/POOL/DEVICE. */
  readonly id: string;
  readonly device: Device;
  readonly slice: ResourceSlice;
  readonly pool: string;
  /** What it uses of the pool's counters. */
  readonly counters: readonly (readonly [name: string, amount: Quantity])[];
}
/** The devices of one pool, as one node sees them. */
export interface Pool {
  /** DRIVER/POOL. */
  readonly id: string;
  /** "incomplete": its driver is changing it, and not all slices are there. "invalid": names repeat, or counters are missing. */
  readonly state: "ready" | "incomplete" | "invalid";
  /** In the order in which they are tried. */
  readonly devices: readonly Offered[];
  /** Devices of other nodes, which may use the same counters. */
  readonly elsewhere: readonly Offered[];
  /** What several devices share, by SET/COUNTER. */
  readonly counters: Amounts;
}

interface Named {
  readonly driver: string;
  readonly pool: string;
  readonly device: string;
}
export const idOf = ({ driver, pool, device }: Named): string => `${driver}/${pool}/${device}`;
const poolOf = ({ spec }: ResourceSlice): string => `${spec.driver}/${spec.pool.name}`;

const countersOf = ({ consumesCounters = [] }: Device): Offered["counters"] =>
  consumesCounters.flatMap(({ counterSet, counters }) =>
    Object.entries(counters).map(([name, { value }]) => [`${counterSet}/${name}`, parseQuantity(value)] as const),
  );

export const isAt = (nodes: NodeSelector | undefined, node: Selectable): boolean =>
  nodes === undefined || termsMatch(nodes.nodeSelectorTerms, node);
/** Where a slice or a device can be used. Nothing of these: nowhere. */
export function isOffered(at: Pick<Device, "nodeName" | "nodeSelector" | "allNodes">, node: Selectable): boolean {
  if (at.nodeName) return at.nodeName === node.name;
  return at.allNodes === true || (at.nodeSelector !== undefined && isAt(at.nodeSelector, node));
}
function concerns({ spec }: ResourceSlice, node: Selectable): boolean {
  return spec.perDeviceNodeSelection ? (spec.devices ?? []).some((device) => isOffered(device, node)) : isOffered(spec, node);
}

/** All ResourceSlices, ordered so that a node's pools are found among thousands of nodes. */
export class Inventory {
  readonly #ofNode = new Map<string, ResourceSlice[]>();
  readonly #ofAll: ResourceSlice[] = [];
  readonly #ofPool = new Map<string, ResourceSlice[]>();
  readonly #offered = new Map<ResourceSlice, readonly Offered[]>();
  constructor(slices: Iterable<ResourceSlice>) {
    for (const slice of slices) {
      const { nodeName } = slice.spec;
      if (nodeName) addTo(this.#ofNode, nodeName, slice);
      else this.#ofAll.push(slice);
      addTo(this.#ofPool, poolOf(slice), slice);
    }
  }

  /** By driver and name. Those whose devices have binding conditions come last: others can be used at once. */
  poolsAt(node: Selectable): readonly Pool[] {
    const found = new Map<string, ResourceSlice[]>();
    for (const slice of [...(this.#ofNode.get(node.name) ?? []), ...this.#ofAll]) if (concerns(slice, node)) addNewest(found, slice);
    const pools = [...found].flatMap(([id, slices]) => this.#pool(id, slices) ?? []);
    const waits = ({ devices }: Pool): boolean => devices.some(({ device }) => device.bindingConditions !== undefined);
    pools.sort((a, b) => Number(waits(a)) - Number(waits(b)) || (keyOf(a) < keyOf(b) ? -1 : 1));
    return pools;
  }
  /** Every device that some slice offers to the node, whatever the state of its pool. */
  offeredAt(node: Selectable): readonly Offered[] {
    return [...(this.#ofNode.get(node.name) ?? []), ...this.#ofAll].flatMap((slice) => {
      const { spec } = slice;
      if (spec.perDeviceNodeSelection) return this.#devicesOf(slice).filter(({ device }) => isOffered(device, node));
      return isOffered(spec, node) ? this.#devicesOf(slice) : [];
    });
  }
  /** Undefined: a newer generation is on other nodes, so these devices are gone. */
  #pool(id: string, slices: readonly ResourceSlice[]): Pool | undefined {
    const { generation, resourceSliceCount } = (slices[0] as ResourceSlice).spec.pool;
    const all = slices.length === resourceSliceCount ? slices : (this.#ofPool.get(id) ?? []);
    if (all.some(({ spec }) => spec.pool.generation > generation)) return undefined;
    const current = all.filter(({ spec }) => spec.pool.generation === generation);
    if (current.length !== resourceSliceCount) return { id, state: "incomplete", devices: [], elsewhere: [], counters: NO_COUNTERS };
    const devices = [...slices].sort(byName).flatMap((slice) => this.#devicesOf(slice));
    const elsewhere = current.filter((slice) => !slices.includes(slice)).flatMap((slice) => this.#devicesOf(slice));
    // Devices may use counters from a slice that names other nodes.
    const counters = sharedCounters(current);
    const isValid = counters !== undefined && areUnique(devices) && [...devices, ...elsewhere].every((d) => isCounted(d, counters));
    return isValid
      ? { id, state: "ready", devices, elsewhere, counters }
      : { id, state: "invalid", devices: [], elsewhere: [], counters: NO_COUNTERS };
  }
  #devicesOf(slice: ResourceSlice): readonly Offered[] {
    const known = this.#offered.get(slice);
    if (known !== undefined) return known;
    const pool = poolOf(slice);
    const offered = (slice.spec.devices ?? []).map((device) => ({
      id: `${pool}/${device.name}`,
      device,
      slice,
      pool,
      counters: countersOf(device),
    }));
    this.#offered.set(slice, offered);
    return offered;
  }
}
/** Sorts by the driver first, whatever characters its name has. */
const keyOf = ({ id }: Pool): string => id.replace("/", "\0");
const NO_COUNTERS: Amounts = new Map();
const byName = (a: ResourceSlice, b: ResourceSlice): number => (a.metadata.name < b.metadata.name ? -1 : 1);
function addTo(map: Map<string, ResourceSlice[]>, key: string, slice: ResourceSlice): void {
  const known = map.get(key);
  if (known === undefined) map.set(key, [slice]);
  else known.push(slice);
}
function addNewest(pools: Map<string, ResourceSlice[]>, slice: ResourceSlice): void {
  const id = poolOf(slice);
  const newest = pools.get(id)?.[0]?.spec.pool.generation ?? slice.spec.pool.generation;
  if (slice.spec.pool.generation > newest) pools.set(id, [slice]);
  else if (slice.spec.pool.generation === newest) addTo(pools, id, slice);
}

const areUnique = (devices: readonly Offered[]): boolean => new Set(devices.map(({ id }) => id)).size === devices.length;
const isCounted = (offered: Offered, counters: Amounts): boolean => offered.counters.every(([name]) => counters.has(name));
/** Undefined: a set is there twice. */
function sharedCounters(slices: readonly ResourceSlice[]): Amounts | undefined {
  const sets = slices.flatMap(({ spec }) => spec.sharedCounters ?? []);
  if (new Set(sets.map(({ name }) => name)).size !== sets.length) return undefined;
  return new Map(
    sets.flatMap(({ name, counters }) =>
      Object.entries(counters).map(([counter, { value }]) => [`${name}/${counter}`, parseQuantity(value)] as const),
    ),
  );
}
