import type { Socket } from "node:net";
import { SILENT } from "../../lib/host/index.js";
import { createLocalUserFilter } from "../../lib/host/node/index.js";
import { ApiLinks } from "./api-link.js";
import { link, reset } from "./link.js";
import type { RelayConfig, StoreRoute } from "./messages.js";
import { RelayPort } from "./port.js";
import type { Recorder } from "./recorder.js";

export interface OpenRelay {
  /** Makes all ports follow their masters at once. */
  sync(): Promise<unknown>;
  close(): void;
}

export async function openRelay({ dataDir, routes }: RelayConfig, recorder: Recorder): Promise<OpenRelay> {
  const ports: RelayPort[] = [];
  for (const route of routes) {
    const port = new RelayPort(route, ({ message }) => recorder.notSeen.add(`a port of the relay could not be opened again: ${message}`));
    const links = route.side === "api" ? new ApiLinks(route, { dataDir, port, recorder }) : createStoreLinks(route, port, recorder);
    await port.open((client) => void links.accept(client));
    ports.push(port);
  }
  return {
    sync: () => Promise.all(ports.map((port) => port.noteChange())),
    close: () => {
      for (const port of ports) port.close();
    },
  };
}

function createStoreLinks(route: StoreRoute, port: RelayPort, recorder: Recorder) {
  // The master sees only the relay's Unix user, so the client's is checked here.
  const findRefusal = createLocalUserFilter(route.allowedUsers, SILENT, undefined, (reason) => recorder.refusals.add(reason));
  const accept = async (tcp: Socket): Promise<void> => {
    const client = { tcp, stream: tcp };
    if ((await findRefusal?.(tcp)) !== undefined || tcp.destroyed) return reset(client);
    const server = port.connect();
    link({ ...route, client, server: { tcp: server, stream: server }, master: () => route.master, recorder });
  };
  return { accept };
}
