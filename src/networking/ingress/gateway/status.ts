import { encodeJson } from "../../../kube/meta/index.ts";
import { type ConditionResult, conditionsAfter, falseCondition, trueCondition } from "./conditions.ts";
import { buildInternalCondition, INVALID_EXPOSURE, readRequestedExposure } from "./exposure.ts";
import { ROUTE_KIND } from "./listeners.ts";
import type { PlannedGateway, PlannedRoute } from "./plan.ts";
import type { Gateway, GatewayClass, HttpRoute } from "./types.ts";

export const CONTROLLER = "trimast.dev/gateway";
/** The CRD allows at most this many addresses in a status. */
const ADDRESSES_MAX = 16;

/** `now`: as conditions write times. */
export function classStatus({ metadata, status }: GatewayClass, now: string): GatewayClass["status"] {
  return {
    ...status,
    conditions: conditionsAfter(status?.conditions, [trueCondition("Accepted")], { generation: metadata.generation, now }),
  };
}

export interface GatewayPlace {
  readonly address: string | undefined;
  /** Lists the addresses of other machines that serve the Gateway. */
  readonly others?: readonly string[];
  /** The address is a cluster IP, and nothing listens on the machine. */
  readonly isInternal: boolean;
  /** Maps each listener's port to the port that is open on the machine. They differ on a rootless node. */
  readonly machinePorts?: ReadonlyMap<number, number>;
  /** Why a port could not be opened, by port. */
  readonly problems: ReadonlyMap<number, string>;
}
export function gatewayStatus({ gateway, listeners }: PlannedGateway, place: GatewayPlace, now: string): Gateway["status"] {
  const { metadata, status } = gateway;
  const at = { generation: metadata.generation, now };
  const { address, others = [], problems, isInternal } = place;
  const addresses = address === undefined ? [] : [...new Set([address, ...others])];
  const told = listeners.map(({ listener, takesRoutes, isUsable, attachedRoutes, said }) => {
    const problem = problems.get(listener.port);
    const programmed = !isUsable
      ? falseCondition("Programmed", "Invalid", "see the other conditions")
      : problem !== undefined
        ? falseCondition("Programmed", "Pending", problem)
        : trueCondition("Programmed", "Programmed", describeShiftedPorts([listener.port], place));
    const before = status?.listeners?.find(({ name }) => name === listener.name)?.conditions;
    return {
      isProgrammed: programmed.status === "True",
      isAccepted: said.some(({ type, status: is }) => type === "Accepted" && is === "True"),
      status: {
        name: listener.name,
        supportedKinds: takesRoutes ? [ROUTE_KIND] : [],
        attachedRoutes,
        conditions: conditionsAfter(before, [...said, programmed], at),
      },
    };
  });
  const isProgrammed = address !== undefined && told.some((one) => one.isProgrammed);
  const ports = listeners.filter(({ isUsable }) => isUsable).map(({ listener }) => listener.port);
  const accepted = acceptedOf(gateway, told.filter(({ isAccepted }) => isAccepted).length, addresses);
  const programmed =
    accepted.status === "True" && isProgrammed
      ? trueCondition("Programmed", "Programmed", describeShiftedPorts(ports, place))
      : address === undefined
        ? falseCondition("Programmed", "AddressNotAssigned", "there is no address yet")
        : falseCondition("Programmed", "Invalid", "no listener can be served");
  return {
    addresses: addresses.slice(0, ADDRESSES_MAX).map((value) => ({ type: "IPAddress", value })),
    conditions: conditionsAfter(status?.conditions, [accepted, programmed, buildInternalCondition(gateway, isInternal)], at),
    listeners: told.map((one) => one.status),
  };
}
/** The API has no field for the port that is really open, so the condition's message names it. */
function describeShiftedPorts(ports: readonly number[], { machinePorts }: GatewayPlace): string {
  const shifted = [...new Set(ports)].filter((port) => (machinePorts?.get(port) ?? port) !== port);
  return shifted.map((port) => `port ${port} needs root, so clients outside the cluster use port ${machinePorts?.get(port)}`).join("; ");
}
function acceptedOf(gateway: Gateway, accepted: number, addresses: readonly string[]): ConditionResult {
  const { spec } = gateway;
  if (readRequestedExposure(gateway) === "invalid") return falseCondition("Accepted", "InvalidParameters", INVALID_EXPOSURE);
  if (spec.infrastructure?.parametersRef !== undefined)
    return falseCondition("Accepted", "InvalidParameters", "infrastructure.parametersRef: this class has no parameters");
  const other = (spec.addresses ?? []).find(({ value }) => value !== undefined && value !== "" && !addresses.includes(value));
  if (other !== undefined)
    return falseCondition("Accepted", "UnsupportedAddress", `the address ${other.value} is not this Gateway's: leave it out`);
  if (accepted === spec.listeners?.length) return trueCondition("Accepted");
  const some = "see the conditions of the listeners";
  return accepted > 0 ? trueCondition("Accepted", "ListenersNotValid", some) : falseCondition("Accepted", "ListenersNotValid", some);
}

/** undefined: the route has never had to do with us. */
export function routeStatus({ route, parents }: PlannedRoute, now: string): HttpRoute["status"] {
  const before = route.status?.parents ?? [];
  const others = before.filter(({ controllerName }) => controllerName !== CONTROLLER);
  if (parents.length === 0 && others.length === before.length) return undefined;
  const own = parents.map(({ ref, said }) => {
    const existing = before.find((one) => one.controllerName === CONTROLLER && sameRef(one.parentRef, ref));
    const at = { generation: route.metadata.generation, now };
    return { parentRef: ref, controllerName: CONTROLLER, conditions: conditionsAfter(existing?.conditions, said, at) };
  });
  return { parents: [...others, ...own] };
}
const sameRef = (a: object, b: object): boolean => encodeJson(Object.entries(a).sort()) === encodeJson(Object.entries(b).sort());
