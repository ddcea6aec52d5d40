import type { Socket } from "node:net";
import { joinSockets } from "../../lib/host/node/index.ts";
import type { Listener } from "./node-network.ts";
import { OpenSockets } from "./open-sockets.ts";

interface Bounds {
  /** Connections at a time; further ones are closed. */
  readonly connectionsMax: number;
}
export interface Relay {
  accept(socket: Socket): void;
  close(): void;
}

/** A relay with its own listener: closing it also ends the connections that it passes on. */
export async function openRelay(relay: Relay, listen: (accept: Relay["accept"]) => Promise<Listener>): Promise<Listener> {
  const listener = await listen(relay.accept);
  return {
    port: listener.port,
    close: () => {
      listener.close();
      relay.close();
    },
  };
}

/** Passes connections on. `connect` finds the other end for each. */
export function relayTo(connect: (from: Socket) => Promise<Socket>, { connectionsMax }: Bounds): Relay {
  const open = new OpenSockets(connectionsMax);
  return {
    accept: (from) => {
      if (!open.add(from)) return;
      // Its bytes wait in the kernel until the other end is there.
      from.pause();
      connect(from).then(
        (to) => joinSockets(from, to),
        () => from.resetAndDestroy(),
      );
    },
    close: () => open.close(),
  };
}
