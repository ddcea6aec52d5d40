import { ApiLinks } from "./api-link.js";
import type { RelayConfig, Route } from "./messages.js";
import { RelayPort } from "./port.js";
import type { Recorder } from "./recorder.js";
import { createStoreLinks } from "./store-link.js";

export interface OpenRelay {
  /** Makes all ports follow their masters at once. The store's ports of the `leaving` masters refuse connections in any case. */
  sync(leaving?: readonly string[]): Promise<unknown>;
  close(): void;
}

export async function openRelay({ dataDir, routes }: RelayConfig, recorder: Recorder): Promise<OpenRelay> {
  const ports: (readonly [Route, RelayPort])[] = [];
  for (const route of routes) {
    const port = new RelayPort(route, ({ message }) => recorder.notSeen.add(`a port of the relay could not be opened again: ${message}`));
    if (route.side === "store") await port.open(createStoreLinks(route, { port, recorder }));
    else {
      const links = new ApiLinks(route, { dataDir, port, recorder });
      await port.open((client) => links.accept(client));
    }
    ports.push([route, port]);
  }
  return {
    sync: (leaving = []) =>
      Promise.all(ports.map(([route, port]) => port.noteChange(route.side === "store" && leaving.includes(route.master)))),
    close: () => {
      for (const [, port] of ports) port.close();
    },
  };
}
