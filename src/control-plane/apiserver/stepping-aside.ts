import type { AsideGate } from "./aside-gate.js";
import type { ApiAddresses } from "./bootstrap/index.js";
import type { Listener } from "./listener/index.js";

/**
 * Drains an API server while its store member is unhealthy, so that its clients move to another API server. The process
 * that hosts the server decides when.
 */
export interface SteppingAside {
  /**
   * Starts draining: closes connections and watches, rejects requests, and removes this server from the `kubernetes`
   * Service's endpoints.
   */
  stepAside(why: string): void;
  /** Stops draining, and serves clients again. */
  comeBack(): void;
  /** Asks clients to reconnect, but keeps serving. */
  sendAway(options: { readonly endsWatches: boolean }): void;
}

/** Adds a listener that was opened later to `listeners`, until it is closed. */
export function registerListener(listener: Listener, listeners: Listener[], gate: AsideGate): Listener {
  // While the server is draining, every connection is closed after its next request.
  listener.leaving.isLasting = gate.isAside;
  listeners.push(listener);
  const close = (): Promise<void> => {
    if (listeners.includes(listener)) listeners.splice(listeners.indexOf(listener), 1);
    return listener.close();
  };
  return { ...listener, close };
}

export function createSteppingAside(gate: AsideGate, listeners: readonly Listener[], addresses: ApiAddresses): SteppingAside {
  const setAside = (isAside: boolean): void => {
    for (const { leaving } of listeners) leaving.isLasting = isAside;
    addresses.setAside(isAside);
  };
  // Send GOAWAY before ending a watch, or the client would resume on the same connection.
  const endConnections = (): void => {
    for (const { leaving } of listeners) leaving.sendAway();
  };
  return {
    stepAside: (why) => {
      setAside(true);
      endConnections();
      gate.stepAside(why);
    },
    comeBack: () => {
      setAside(false);
      gate.comeBack();
    },
    sendAway: ({ endsWatches }) => {
      endConnections();
      if (endsWatches) gate.endWatches();
    },
  };
}
