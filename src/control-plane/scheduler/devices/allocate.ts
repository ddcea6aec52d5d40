import type {
  AllocationResult,
  DeviceClass,
  DeviceSubRequest,
  DeviceToleration,
  ExactDeviceRequest,
  ResourceClaim,
  Taint,
} from "../../../kube/api/index.ts";
import type { DeviceSelector } from "../../../kube/expressions/index.ts";
import type { Amounts } from "../../../kube/meta/index.ts";
import { minOf } from "../../../lib/base/index.ts";
import { isTolerated, type Selectable } from "../cycle/index.ts";
import { consumedFrom } from "./capacity.ts";
import { isMet } from "./constraints.ts";
import { Ledger, type Taken } from "./ledger.ts";
import { CHOICES_BEFORE_CHECK, RESULTS_MAX } from "./limits.ts";
import type { Patience } from "./patience.ts";
import { type Inventory, isOffered, type Offered, type Pool } from "./pools.ts";
import { resultOf } from "./result.ts";

export interface Offer {
  readonly inventory: Inventory;
  readonly taken: Taken;
  classOf(name: string): DeviceClass | undefined;
  selector(text: string): DeviceSelector;
  /** Identifies one of several allocations of a device. */
  shareId(): string;
  readonly patience: Patience;
}

/** One way to satisfy a request: as it is, or by one of its alternatives. */
export interface Way {
  /** NAME, or NAME/ALTERNATIVE. */
  readonly path: string;
  readonly asked: ExactDeviceRequest | DeviceSubRequest;
  readonly isAdmin: boolean;
  readonly deviceClass: DeviceClass;
  readonly count: number;
  /** The request is for all of these. */
  readonly all: readonly Offered[] | undefined;
}
/** A device that a claim gets. */
export interface Chosen {
  readonly path: string;
  readonly way: Way;
  readonly offered: Offered;
  readonly consumed: Amounts;
}

/** Something is wrong with the claim, its class or a driver's description: no other node will do better. */
export class AllocationProblem extends Error {
  override readonly name = "AllocationProblem";
}

/** Devices for all these claims on a node; a text: why it cannot have them. Pure: equal arguments give equal results. */
export function allocate(claims: readonly ResourceClaim[], node: Selectable, offer: Offer): readonly AllocationResult[] | string {
  const pools = offer.inventory.poolsAt(node);
  const search = new Search(claims, node, pools, offer);
  if (search.run()) return claims.map((claim, i) => resultOf(claim, search.chosen[i] ?? [], node, offer));
  return pools.some(({ state }) => state === "invalid") ? "invalid resource pools were encountered" : "cannot allocate all claims";
}

/** "tooMany": the claim would have more devices than it can, so only alternatives with fewer can help. */
type Outcome = "found" | "none" | "tooMany";
interface Step {
  /** Position of the claim, and of its request. */
  readonly claim: number;
  readonly request: number;
  readonly way: Way;
}

/** Tries claim after claim, request after request, device after device. The first solution counts. */
class Search {
  readonly #claims: readonly ResourceClaim[];
  readonly #node: Selectable;
  readonly #pools: readonly Pool[];
  readonly #offer: Offer;
  readonly #ledger: Ledger;
  readonly #devices: readonly Offered[];
  /** By claim and request. */
  readonly #ways: readonly (readonly (readonly Way[])[])[];
  /** What a way takes from a device; undefined: the device does not fit. */
  readonly #consumed = new Map<Way["asked"], Map<Offered, Amounts | undefined>>();
  readonly #mayGoOn: (choices: number) => boolean;
  #choices = 0;
  #isHopeless = false;
  /** By claim. */
  readonly chosen: Chosen[][] = [];
  constructor(claims: readonly ResourceClaim[], node: Selectable, pools: readonly Pool[], offer: Offer) {
    this.#claims = claims;
    this.#node = node;
    this.#pools = pools;
    this.#offer = offer;
    this.#mayGoOn = offer.patience();
    this.#ledger = new Ledger(offer.taken, pools);
    this.#devices = pools.flatMap(({ devices }) => devices);
    this.#ways = claims.map((claim) => this.#waysOf(claim));
  }
  run(): boolean {
    return this.#claim(0) === "found";
  }

  #waysOf(claim: ResourceClaim): readonly (readonly Way[])[] {
    const ways = (claim.spec.devices.requests ?? []).map(({ name, exactly, firstAvailable = [] }) =>
      exactly === undefined
        ? firstAvailable.map((one) => this.#way(claim, `${name}/${one.name}`, one))
        : [this.#way(claim, name, exactly, exactly.adminAccess)],
    );
    const least = ways.reduce((sum, some) => sum + minOf(some.map(({ count }) => count)), 0);
    if (least <= RESULTS_MAX) return ways;
    throw new AllocationProblem(`claim ${nameOf(claim)}: number of requested devices ${least} exceeds the claim limit of ${RESULTS_MAX}`);
  }
  #way(claim: ResourceClaim, path: string, asked: Way["asked"], isAdmin = false): Way {
    const deviceClass = this.#offer.classOf(asked.deviceClassName);
    const name = path.split("/").at(-1);
    if (deviceClass === undefined)
      throw new AllocationProblem(
        `claim ${nameOf(claim)}, request ${name}: could not retrieve device class ${asked.deviceClassName}: deviceclass.resource.k8s.io "${asked.deviceClassName}" not found`,
      );
    const way: Way = { path, asked, isAdmin, deviceClass, count: Number(asked.count ?? 1), all: undefined };
    if (asked.allocationMode !== "All") return way;
    const all = this.#pools.flatMap(({ id, state, devices }) => {
      const why = `asks for all devices, but resource pool ${id} is currently ${state === "invalid" ? "invalid" : "being updated"}`;
      if (state !== "ready") throw new AllocationProblem(`claim ${nameOf(claim)}, request ${name}: ${why}`);
      // A device whose capacity others have used up stays in the list, so that the request fails instead of getting fewer than all.
      return devices.filter((offered) => this.#consumption(claim, way, offered) !== undefined);
    });
    return { ...way, count: all.length, all };
  }

  #claim(at: number): Outcome {
    if (at === this.#claims.length) return "found";
    this.chosen[at] = [];
    return this.#request(at, 0);
  }
  #request(claim: number, request: number): Outcome {
    const ways = this.#ways[claim]?.[request];
    // Another choice for an earlier claim may leave this one an alternative that needs fewer devices.
    if (ways === undefined) return this.#claim(claim + 1) === "found" ? "found" : "none";
    let isTooMany = true;
    for (const way of ways) {
      const outcome = this.#device({ claim, request, way }, 0, 0);
      if (outcome === "found") return "found";
      if (outcome === "none") isTooMany = false;
    }
    return isTooMany ? "tooMany" : "none";
  }
  /** `from`: devices before it were tried already, in another order. */
  #device(step: Step, taken: number, from: number): Outcome {
    const { claim, request, way } = step;
    if (way.count === 0) return "none";
    if (taken === way.count) return this.#request(claim, request + 1);
    if ((this.chosen[claim] as Chosen[]).length + way.count - taken > RESULTS_MAX) return "tooMany";
    if (way.all !== undefined) return this.#with(step, way.all[taken] as Offered, () => this.#device(step, taken + 1, 0));
    for (let i = from; i < this.#devices.length; i++) {
      const outcome = this.#with(step, this.#devices[i] as Offered, () => this.#device(step, taken + 1, i + 1));
      if (outcome !== "none") return outcome;
    }
    return "none";
  }

  /** Goes on as if the claim had this device, and takes it back if that leads nowhere. */
  #with(step: Step, offered: Offered, goOn: () => Outcome): Outcome {
    const { way } = step;
    if (this.#isOver()) return "none";
    if (!this.#ledger.isFree(offered.id, step.claim, way.isAdmin)) return "none";
    const consumed = this.#consumption(this.#claims[step.claim] as ResourceClaim, way, offered);
    if (consumed === undefined || !this.#ledger.hasRoom(offered, consumed) || isTainted(offered, way)) return "none";
    const takeBack = this.#ledger.take(offered, step.claim, consumed);
    if (takeBack === undefined) return "none";
    const chosen = this.chosen[step.claim] as Chosen[];
    chosen.push({ path: way.path, way, offered, consumed });
    const outcome = this.#meetsConstraints(step, chosen) ? goOn() : "none";
    if (outcome === "found") return outcome;
    chosen.pop();
    takeBack();
    return outcome;
  }
  /** A long search is mostly one for something that the node has not at all. */
  #isOver(): boolean {
    this.#choices++;
    if (this.#choices === CHOICES_BEFORE_CHECK) this.#isHopeless = this.#lacksDevices();
    if (this.#isHopeless || this.#mayGoOn(this.#choices)) return this.#isHopeless;
    throw new AllocationProblem(`node ${this.#node.name}: timed out trying to allocate devices`);
  }
  #lacksDevices(): boolean {
    const ledger = new Ledger(this.#offer.taken, this.#pools);
    const isUsable = (at: number, way: Way, offered: Offered): boolean => {
      const claim = this.#claims[at] as ResourceClaim;
      const consumed = this.#consumption(claim, way, offered);
      if (consumed === undefined || !ledger.isFree(offered.id, at, way.isAdmin) || !ledger.hasRoom(offered, consumed)) return false;
      if (isTainted(offered, way)) return false;
      const alone = [{ path: way.path, offered }];
      return way.all !== undefined || (claim.spec.devices.constraints ?? []).every((constraint) => isMet(constraint, alone));
    };
    return this.#ways.some((requests, at) =>
      requests.some((ways) => ways.every((way) => this.#devices.filter((offered) => isUsable(at, way, offered)).length < way.count)),
    );
  }
  #meetsConstraints({ claim: at, way }: Step, chosen: readonly Chosen[]): boolean {
    const claim = this.#claims[at] as ResourceClaim;
    if ((claim.spec.devices.constraints ?? []).every((constraint) => isMet(constraint, chosen))) return true;
    if (way.all === undefined) return false;
    const [name, id] = [way.path.split("/").at(-1), chosen.at(-1)?.offered.id];
    throw new AllocationProblem(
      `claim ${nameOf(claim)}, request ${name}: cannot add device ${id} because a claim constraint would not be satisfied`,
    );
  }

  #consumption(claim: ResourceClaim, way: Way, offered: Offered): Amounts | undefined {
    const { asked } = way;
    const known = this.#consumed.get(asked) ?? new Map<Offered, Amounts | undefined>();
    this.#consumed.set(asked, known);
    if (!known.has(offered)) {
      const isSuited = this.#isSelected(claim, way, offered);
      const consumed = isSuited ? consumedFrom(offered.device, asked.capacity?.requests) : undefined;
      if (typeof consumed === "string") {
        const [request, device] = [way.path.split("/").at(-1), asked.allocationMode === "All" ? offered.device.name : offered.id];
        throw new AllocationProblem(`claim ${nameOf(claim)}, request ${request}: checking capacity for device ${device}: ${consumed}`);
      }
      known.set(offered, consumed);
    }
    return known.get(offered);
  }
  #isSelected(claim: ResourceClaim, { deviceClass, asked }: Way, { id, device, slice }: Offered): boolean {
    const facts = {
      driver: slice.spec.driver,
      allowMultipleAllocations: device.allowMultipleAllocations === true,
      attributes: device.attributes ?? {},
      capacity: device.capacity ?? {},
    };
    const matches = (of: string, selectors: Way["asked"]["selectors"] = []): boolean =>
      selectors.every(({ cel }, i) => {
        const said = this.#offer.selector(cel?.expression ?? "true")(facts);
        if (typeof said === "boolean") return said;
        const hint = said.failed.includes("no such key:") ? MISSING_KEY_HINT : "";
        throw new AllocationProblem(`${of}: selector #${i} on device ${id}: CEL runtime error: ${said.failed}${hint}`);
      });
    return (
      matches(`class ${deviceClass.metadata.name}`, deviceClass.spec.selectors) &&
      matches(`claim ${nameOf(claim)}`, asked.selectors) &&
      (slice.spec.perDeviceNodeSelection !== true || isOffered(device, this.#node))
    );
  }
}
const MISSING_KEY_HINT =
  ". consider using CEL optional chaining (.? followed by orValue()) or guarding the check with has() for optional fields";
const nameOf = ({ metadata: { namespace, name } }: ResourceClaim): string => (namespace ? `${namespace}/${name}` : name);

const KEEPS_AWAY: ReadonlySet<string> = new Set(["NoSchedule", "NoExecute"]);
function isTainted({ device: { taints = [] } }: Offered, { asked: { tolerations = [] } }: Way): boolean {
  const tolerated = tolerations as readonly DeviceToleration[] as Parameters<typeof isTolerated>[1];
  return taints.some((taint) => KEEPS_AWAY.has(taint.effect) && !isTolerated(taint as Taint, tolerated));
}
