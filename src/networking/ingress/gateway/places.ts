import type { PortSource } from "../routes/index.ts";
import { readReportedExposure, readRequestedExposure } from "./exposure.ts";
import type { PlannedGateway } from "./plan.ts";
import type { Gateway } from "./types.ts";

export interface Places {
  readonly atMachine: readonly PlannedGateway[];
  /** These do not listen on the machine, so each needs a cluster IP. */
  readonly internal: readonly PlannedGateway[];
}
/** A port that is in use, and the hosts for which Gateways have it. */
interface Claim {
  readonly isSecure: boolean;
  readonly hosts: Set<string>;
}

/**
 * Gateways share the machine's address with Ingress, and with each other unless two have the same host and port, which would make a
 * request ambiguous. The oldest ones keep the address. `wasInternal` identifies internal Gateways whose status does not show that, because
 * it is not written yet or comes from a release without that condition.
 */
export function placeGateways(
  gateways: readonly PlannedGateway[],
  others: readonly PortSource[],
  wasInternal: (gateway: Gateway) => boolean,
): Places {
  const claims = new Map<number, Claim>(others.map(({ port, isSecure }) => [port, { isSecure, hosts: new Set() }]));
  const atMachine = gateways.filter(({ gateway, listeners }) => {
    const exposure = readRequestedExposure(gateway);
    // A Gateway's routes may rely on being private, so only an explicit annotation exposes an internal one.
    const mayBeExposed =
      exposure === "undeclared" ? readReportedExposure(gateway) !== "internal" && !wasInternal(gateway) : exposure === "machine";
    if (!mayBeExposed) return false;
    const wanted = listeners.filter(({ isUsable }) => isUsable);
    const isFree = wanted.every(({ isSecure, listener: { port, hostname = "" } }) => {
      const claim = claims.get(port);
      return claim === undefined || (claim.isSecure === isSecure && !claim.hosts.has(hostname));
    });
    if (!isFree) return false;
    for (const { isSecure, listener } of wanted) {
      const claim = claims.get(listener.port) ?? { isSecure, hosts: new Set() };
      claims.set(listener.port, claim);
      claim.hosts.add(listener.hostname ?? "");
    }
    return true;
  });
  const placed = new Set(atMachine);
  return { atMachine, internal: gateways.filter((one) => !placed.has(one)) };
}
