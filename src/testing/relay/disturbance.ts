import type { Socket } from "node:net";

// Passes bytes from one socket to another, late or not at all while a fault is aimed at their client.

/** A sender is paused while this much waits for the delay or for the receiver. */
const PENDING_BYTES_MAX = 1_024 * 1_024;

export type LinkFault = { readonly kind: "cut" } | { readonly kind: "slow"; readonly delayMs: number };

/** Holds the fault of one instance, which all of its connections share. */
export class Disturbance {
  #fault: LinkFault | undefined;
  readonly #resets = new Set<() => void>();

  get isCut(): boolean {
    return this.#fault?.kind === "cut";
  }
  get delayMs(): number {
    return this.#fault?.kind === "slow" ? this.#fault.delayMs : 0;
  }

  /** A cut has dropped bytes, so its end resets all connections, as a firewall does that has forgotten them. */
  set(fault: LinkFault | undefined): void {
    const endsCut = this.isCut && fault?.kind !== "cut";
    this.#fault = fault;
    if (endsCut) for (const reset of [...this.#resets]) reset();
  }

  /** Registers an open connection, and returns the function that removes it. */
  track(reset: () => void): () => void {
    this.#resets.add(reset);
    return () => void this.#resets.delete(reset);
  }

  /** A connection that arrives during a cut gets no response, and never reaches a master. */
  swallow(client: Socket): void {
    client.once(
      "close",
      this.track(() => void (client.writableEnded ? client.destroy() : client.resetAndDestroy())),
    );
    client.once("end", () => client.destroy()).resume();
  }
}

/** Runs steps in their order, each after the delay that was in force when it came. */
function createDelayLine(disturbance: Disturbance): (step: () => void) => void {
  const queue: { readonly dueMs: number; readonly step: () => void }[] = [];
  const runDue = (): void => {
    for (let next = queue[0]; next !== undefined; next = queue[0]) {
      if (next.dueMs > performance.now()) return void setTimeout(runDue, next.dueMs - performance.now());
      queue.shift();
      if (!disturbance.isCut) next.step();
    }
  };
  return (step) => {
    if (disturbance.isCut) return;
    if (queue.length === 0 && disturbance.delayMs === 0) return step();
    if (queue.push({ dueMs: performance.now() + disturbance.delayMs, step }) === 1) runDue();
  };
}

interface Direction {
  readonly from: Socket;
  readonly to: Socket;
  readonly reset: () => void;
  /** These are called when the receiver gets the bytes, or the end of the stream. */
  readonly onBytes?: (bytes: Buffer) => void;
  readonly onEnd?: () => void;
}

/** Passes bytes on in one direction, and with them a half-close and a reset. */
export function forward({ from, to, reset, onBytes, onEnd }: Direction, disturbance: Disturbance): void {
  const pass = createDelayLine(disturbance);
  let pendingBytes = 0;
  const noteWritten = (length: number): void => {
    pendingBytes -= length;
    if (pendingBytes <= PENDING_BYTES_MAX) from.resume();
  };
  const close = (isOrderly: boolean): void => {
    onEnd?.();
    // After an orderly close, the other side must still get the bytes that wait for it.
    if (isOrderly) to.destroySoon();
    else reset();
  };
  from.on("error", () => {});
  if (from.destroyed) pass(() => close(false));
  from.setNoDelay(true).on("data", (bytes: Buffer) => {
    if (disturbance.isCut) return;
    pendingBytes += bytes.length;
    if (pendingBytes > PENDING_BYTES_MAX) from.pause();
    pass(() => {
      onBytes?.(bytes);
      to.write(bytes, () => noteWritten(bytes.length));
    });
  });
  from.once("end", () =>
    pass(() => {
      onEnd?.();
      to.end();
    }),
  );
  from.once("close", (hadError) => pass(() => close(!hadError && from.readableEnded && from.writableFinished)));
  from.resume();
}
