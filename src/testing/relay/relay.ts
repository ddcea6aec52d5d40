import type { Socket } from "node:net";
import { ApiLinks } from "./api-link.ts";
import { Disturbance, type LinkFault } from "./disturbance.ts";
import type { RelayConfig, Route } from "./messages.ts";
import { RelayPort } from "./port.ts";
import type { Recorder } from "./recorder.ts";
import { createStoreLinks } from "./store-link.ts";

export interface OpenRelay {
  /** Makes all ports follow their masters at once. The store's ports of the `leaving` masters refuse connections in any case. */
  sync(leaving?: readonly string[]): Promise<unknown>;
  disturb(instance: string, fault: LinkFault | undefined): void;
  close(): void;
}

function createLinks(route: Route, parts: ConstructorParameters<typeof ApiLinks>[1]): (client: Socket) => Promise<void> {
  if (route.side === "store") return createStoreLinks(route, parts);
  const links = new ApiLinks(route, parts);
  return (client) => links.accept(client);
}

export async function openRelay({ dataDir, routes }: RelayConfig, recorder: Recorder): Promise<OpenRelay> {
  const ports: (readonly [Route, RelayPort])[] = [];
  const disturbances = new Map<string, Disturbance>();
  for (const route of routes) {
    const port = new RelayPort(route, ({ message }) => recorder.notSeen.add(`a port of the relay could not be opened again: ${message}`));
    const disturbance = disturbances.get(route.instance) ?? new Disturbance();
    disturbances.set(route.instance, disturbance);
    const accept = createLinks(route, { dataDir, port, recorder, disturbance });
    await port.open(async (client) => (disturbance.isCut ? disturbance.swallow(client) : accept(client)));
    ports.push([route, port]);
  }
  return {
    sync: (leaving = []) =>
      Promise.all(ports.map(([route, port]) => port.noteChange(route.side === "store" && leaving.includes(route.master)))),
    disturb: (instance, fault) => disturbances.get(instance)?.set(fault),
    close: () => {
      for (const [, port] of ports) port.close();
    },
  };
}
