import { startOrUnwind } from "../../lib/host/index.ts";
import type { AdmitSocket } from "../../lib/host/node/index.ts";
import type { MasterState, Masters } from "./masters.ts";
import type { Endpoints, LoopbackServer } from "./outages.ts";
import { Relay } from "./relay.ts";

/** These imitate how the operating system treats a process's connections in each state. Each function returns one that undoes its effect. */
const EFFECTS: Readonly<Record<MasterState, (relay: Relay) => () => void>> = {
  running: () => () => {},
  paused: (relay) => relay.holdTraffic(),
  down: (relay) => {
    relay.resetConnections();
    return relay.refuseConnections();
  },
};

interface MasterPortOptions {
  readonly masters: Masters;
  readonly name: string;
  readonly findRejectionReason: AdmitSocket | undefined;
}

/**
 * Opens a port in front of `server` that behaves like the port of one master's process, and keeps its number across restarts.
 * `server` is closed with it.
 */
export const openMasterPort = (server: LoopbackServer, { masters, name, findRejectionReason }: MasterPortOptions): Promise<Endpoints> =>
  startOrUnwind(async (disposers) => {
    disposers.defer(() => server.close());
    const relay = await Relay.open({ serverPort: server.port, findRejectionReason, onActivity: () => {} });
    disposers.defer(() => relay.close());
    let undoEffect = (): void => {};
    const unsubscribe = masters.observeState(name, (state) => {
      // The new effect comes first, so that a master that is killed while paused delivers none of the held data.
      const undoPrevious = undoEffect;
      undoEffect = EFFECTS[state](relay);
      undoPrevious();
    });
    disposers.defer(unsubscribe);
    return { ports: [relay.port], close: () => disposers.dispose() };
  });
