import { type CSIDriver, RESOURCES } from "../../kube/api/index.ts";
import { isNotFound, type RestClient } from "../../kube/client/index.ts";
import { type Clock, DelayedTask, type Log } from "../../lib/host/index.ts";
import type { Driver } from "./driver.ts";
import { ROOM_LOOK_MS } from "./limits.ts";

export interface DriverRoomOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Log;
  drivers(): readonly Driver[];
  /** A driver can take another number of volumes than the API knows. */
  changed(): Promise<void>;
}

/** Asks drivers again how many volumes this node can take, as often as their CSIDriver says: other programs attach disks too. */
export class DriverRoom {
  readonly #o: DriverRoomOptions;
  readonly #askedMs = new Map<string, number>();
  readonly #looking: DelayedTask;
  constructor(options: DriverRoomOptions) {
    this.#o = options;
    const failed = (error: Error): void => options.log.warn("cannot ask a CSI driver for its limit of volumes", { why: error.message });
    this.#looking = new DelayedTask({
      clock: options.clock,
      onError: failed,
      rerunDelayMs: ROOM_LOOK_MS,
      run: () => this.#look().then(() => false),
    });
  }
  start(): void {
    this.#looking.scheduleAfter(ROOM_LOOK_MS);
  }
  stop(): void {
    this.#looking.stop();
  }

  async #look(): Promise<void> {
    const nowMs = this.#o.clock.monotonicMs();
    for (const driver of this.#o.drivers()) {
      const seconds = await this.#periodOf(driver);
      const askedMs = this.#askedMs.get(driver.name) ?? nowMs;
      this.#askedMs.set(driver.name, askedMs);
      if (seconds !== undefined && nowMs - askedMs >= seconds * 1_000) await this.ask(driver);
    }
  }
  async #periodOf({ name }: Driver): Promise<number | undefined> {
    try {
      const { spec } = await this.#o.client.resource<CSIDriver>(RESOURCES.csiDrivers).get(name);
      return spec.nodeAllocatableUpdatePeriodSeconds;
    } catch (error) {
      if (isNotFound(error)) return undefined;
      throw error;
    }
  }
  /** Now: a volume could not be attached for want of room. */
  async ask(driver: Driver): Promise<void> {
    this.#askedMs.set(driver.name, this.#o.clock.monotonicMs());
    if (await driver.measureRoom()) await this.#o.changed();
  }
}
