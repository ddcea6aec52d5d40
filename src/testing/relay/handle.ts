import { programPath } from "../../cluster/processes/index.ts";
import type { RelayBatch } from "../../faults/calls/index.ts";
import { type Child, signalChild, startChild, waitForEnd } from "../../lib/host/programs/index.ts";
import type { LinkFault } from "./disturbance.ts";
import type { RelayCommand, RelayConfig, RelayEvent } from "./messages.ts";

/** Controls the relay's process, which also ends when this one does. */
export class RelayProcess {
  /** This is set if the relay ended before `stop`. Its clients then lost their connections through no fault of the run. */
  hasFailed = false;
  onBatch: (batch: RelayBatch) => void = () => {};
  readonly #child: Child;
  readonly #ended: Promise<void>;
  readonly #syncs = new Map<number, () => void>();
  #lastSerial = 0;
  #isStopping = false;

  private constructor() {
    // In a process group of its own it outlives Ctrl-C, so that the command can still use the cluster to clean up.
    this.#child = startChild(process.execPath, [programPath("relay-process")], {
      stdio: ["ignore", "ignore", "inherit", "ipc"],
      detached: true,
    });
    this.#ended = waitForEnd(this.#child).then(() => {
      this.hasFailed = !this.#isStopping;
    });
  }

  static async start(config: RelayConfig): Promise<RelayProcess> {
    const relay = new RelayProcess();
    const failure = await new Promise<string | undefined>((resolve) => {
      relay.#child.on("error", ({ message }) => resolve(message));
      relay.#child.on("message", (event: RelayEvent) => {
        if (event.kind === "batch") relay.#takeBatch(event);
        else resolve(event.kind === "failed" ? event.message : undefined);
      });
      void relay.#ended.then(() => resolve("its process ended"));
      relay.#send({ kind: "start", ...config });
    });
    if (failure === undefined) return relay;
    await relay.stop();
    throw new Error(`the relay did not start: ${failure}`);
  }

  /**
   * Resolves when each port refuses or accepts connections as its master does, and all calls so far have been reported. The ports of the
   * `leaving` masters refuse connections until the next call.
   */
  sync(leaving: readonly string[] = []): Promise<void> {
    return this.#request({ kind: "sync", serial: ++this.#lastSerial, leaving });
  }

  /** Resolves when all connections of the instance have this fault, or none. */
  disturb(instance: string, fault: LinkFault | undefined): Promise<void> {
    return this.#request({ kind: "disturb", serial: ++this.#lastSerial, instance, fault });
  }

  #request(command: Extract<RelayCommand, { readonly serial: number }>): Promise<void> {
    const done = new Promise<void>((resolve) => this.#syncs.set(command.serial, resolve));
    this.#send(command);
    return Promise.race([done, this.#ended]);
  }

  async stop(): Promise<void> {
    this.#isStopping = true;
    signalChild(this.#child, "SIGKILL");
    await this.#ended;
  }

  #takeBatch({ batch, serial = 0 }: Extract<RelayEvent, { readonly kind: "batch" }>): void {
    this.onBatch(batch);
    this.#syncs.get(serial)?.();
    this.#syncs.delete(serial);
  }

  #send(command: RelayCommand): void {
    if (this.#child.connected) this.#child.send(command, () => {});
  }
}
