import type { ApiAddresses } from "./bootstrap/index.js";
import type { Listener } from "./listener/index.js";
import type { StepAsideGate } from "./step-aside-gate.js";

/**
 * Makes an API server step aside, which means that it stops serving so that its clients move to another API server. The
 * process that hosts the server does this while its store member is unhealthy.
 */
export interface StepAsideControl {
  /** Closes connections and watches, rejects requests, and removes this server from the `kubernetes` Service's endpoints. */
  stepAside(reason: string): void;
  /** Undoes `stepAside`, so that the server serves clients again. */
  comeBack(): void;
  /**
   * Sends the current clients away by asking them to reconnect (with GOAWAY on HTTP/2), but keeps serving. If `endsWatches` is true,
   * it also ends the open watches.
   */
  sendAway(options: { readonly endsWatches: boolean }): void;
}

/** Returns the part of a listener that drains its connections, which means that it closes them once their requests have finished. */
const getDrainer = (listener: Listener): Listener["leaving"] => listener.leaving;

/** While draining is lasting rather than one-time, the listener closes every connection, even a new one, after its next request. */
function setLastingDraining(listener: Listener, isLasting: boolean): void {
  getDrainer(listener).isLasting = isLasting;
}

/** Keeps a network listener in `listeners` until it is closed, so that it steps aside together with the server's other listeners. */
export function registerListener(listener: Listener, listeners: Listener[], gate: StepAsideGate): Listener {
  setLastingDraining(listener, gate.hasSteppedAside);
  listeners.push(listener);
  const close = (): Promise<void> => {
    if (listeners.includes(listener)) listeners.splice(listeners.indexOf(listener), 1);
    return listener.close();
  };
  return { ...listener, close };
}

/**
 * `gate` is the request filter that rejects requests and ends watches while the server has stepped aside. `addresses` maintains
 * the endpoints of the `kubernetes` Service.
 */
export function createStepAsideControl(gate: StepAsideGate, listeners: readonly Listener[], addresses: ApiAddresses): StepAsideControl {
  const setSteppedAside = (hasSteppedAside: boolean): void => {
    for (const listener of listeners) setLastingDraining(listener, hasSteppedAside);
    // Remove this server's address from the `kubernetes` Service's endpoints, or add it again.
    addresses.setAside(hasSteppedAside);
  };
  // Drains the current connections once. This must precede the ending of watches, or clients would resume them on the same connections.
  const askClientsToReconnect = (): void => {
    for (const listener of listeners) getDrainer(listener).sendAway();
  };
  return {
    stepAside: (reason) => {
      setSteppedAside(true);
      askClientsToReconnect();
      gate.stepAside(reason);
    },
    comeBack: () => {
      setSteppedAside(false);
      gate.comeBack();
    },
    sendAway: ({ endsWatches }) => {
      askClientsToReconnect();
      if (endsWatches) gate.endWatches();
    },
  };
}
