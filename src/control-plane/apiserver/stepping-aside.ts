import type { DrainGate } from "./aside-gate.js";
import type { ApiAddresses } from "./bootstrap/index.js";
import type { Listener } from "./listener/index.js";

/**
 * Drains an API server while its store member is unhealthy, so that its clients move to another API server. The process
 * that hosts the server decides when.
 */
export interface DrainControl {
  /**
   * Starts draining: closes connections and watches, rejects requests, and removes this server from the `kubernetes`
   * Service's endpoints.
   */
  stepAside(reason: string): void;
  /** Stops draining, and serves clients again. */
  comeBack(): void;
  /** Asks clients to reconnect, but keeps serving. */
  sendAway(options: { readonly endsWatches: boolean }): void;
}

/** Adds a listener that was opened later to `listeners`, until it is closed. */
export function registerListener(listener: Listener, listeners: Listener[], gate: DrainGate): Listener {
  // While the server is draining, every connection is closed after its next request.
  listener.leaving.isLasting = gate.isDraining;
  listeners.push(listener);
  const close = (): Promise<void> => {
    if (listeners.includes(listener)) listeners.splice(listeners.indexOf(listener), 1);
    return listener.close();
  };
  return { ...listener, close };
}

export function createDrainControl(gate: DrainGate, listeners: readonly Listener[], addresses: ApiAddresses): DrainControl {
  const setDraining = (isDraining: boolean): void => {
    for (const { leaving: connectionDrainer } of listeners) connectionDrainer.isLasting = isDraining;
    addresses.setAside(isDraining);
  };
  // Send GOAWAY before ending a watch, or the client would resume on the same connection.
  const askClientsToReconnect = (): void => {
    for (const { leaving: connectionDrainer } of listeners) connectionDrainer.sendAway();
  };
  return {
    stepAside: (reason) => {
      setDraining(true);
      askClientsToReconnect();
      gate.stepAside(reason);
    },
    comeBack: () => {
      setDraining(false);
      gate.comeBack();
    },
    sendAway: ({ endsWatches }) => {
      askClientsToReconnect();
      if (endsWatches) gate.endWatches();
    },
  };
}
