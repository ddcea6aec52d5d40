import type { ApiAddresses } from "./bootstrap/index.ts";
import type { Listener } from "./listener/index.ts";
import type { StepAsideGate } from "./step-aside-gate.ts";

/**
 * Drains an API server: the server steps aside, which means that it stops serving so that its clients move to another API server. The
 * process that hosts the server does this while its store member is unhealthy.
 */
export interface StepAsideControl {
  /** Closes connections and watches, rejects requests, and removes this server from the `kubernetes` Service's endpoints. */
  stepAside(reason: string): void;
  /** Undoes `stepAside`, so that the server serves clients again. */
  comeBack(): void;
  /** Asks the current clients to reconnect (with GOAWAY on HTTP/2) and optionally ends their watches, but keeps serving. */
  sendAway(options: { readonly endsWatches: boolean }): void;
}

/** Sets whether the listener closes every connection, even a new one, after its next request. */
function setClosesAfterRequest(listener: Listener, shouldClose: boolean): void {
  listener.leaving.isLasting = shouldClose;
}

/** Keeps a network listener in `listeners` until it is closed, so that it steps aside together with the server's other listeners. */
export function registerListener(listener: Listener, listeners: Listener[], gate: StepAsideGate): Listener {
  setClosesAfterRequest(listener, gate.hasSteppedAside);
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
    for (const listener of listeners) setClosesAfterRequest(listener, hasSteppedAside);
    addresses.setSteppedAside(hasSteppedAside);
  };
  // Clients must be sent away before their watches are ended, or they would resume the watches on the same connections.
  const sendClientsAway = (): void => {
    for (const listener of listeners) listener.leaving.sendAway();
  };

  return {
    stepAside: (reason) => {
      setSteppedAside(true);
      sendClientsAway();
      gate.stepAside(reason);
    },
    comeBack: () => {
      setSteppedAside(false);
      gate.comeBack();
    },
    sendAway: ({ endsWatches }) => {
      sendClientsAway();
      if (endsWatches) gate.endWatches();
    },
  };
}
