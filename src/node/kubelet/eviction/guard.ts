import type { Pod } from "../../../kube/api/index.ts";
import type { Clock, Log, Timer } from "../../../lib/host/index.ts";
import type { NodeEnd } from "../plan/index.ts";
import type { DiskState, UsageMeter } from "../usage/index.ts";
import type { ImageCollector } from "./images.ts";
import { CALM_MS, COLLECT_MS, GRACE_SECONDS, LOOK_MS, STORAGE_MS } from "./limits.ts";
import { type Pressure, type PressureType, pressuresOf, SIGNALS, victimOf, victimText } from "./pressure.ts";
import { hasStorageLimits, storageFault } from "./storage.ts";

export interface GuardOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly meter: UsageMeter;
  readonly images: ImageCollector;
  /** False on a developer's machine, whose disk may be full for other reasons. */
  readonly guardsDisk: boolean;
  pods(): readonly Pod[];
  evict(pod: Pod, end: NodeEnd, graceSeconds: number): void;
  /** A pod had to go: the kubelet's name for the reason. */
  evicted(signal: string): void;
  /** Called when the node's conditions change. */
  changed(): void;
}

/** Watches over the node's memory, disk and processes, and ends pods where they run short or where a pod writes more than it may. */
export class NodeGuard {
  readonly #o: GuardOptions;
  /** When each was seen last. */
  readonly #pressures = new Map<PressureType, number>();
  #collectedMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | undefined;
  #round: Promise<void> | undefined;
  #isStopped = false;
  constructor(options: GuardOptions) {
    this.#o = options;
  }
  get pressures(): readonly PressureType[] {
    return [...this.#pressures.keys()];
  }
  start(): void {
    if (this.#isStopped) return;
    this.#timer = this.#o.clock.after(LOOK_MS, () => {
      this.#round = this.#look()
        .catch((error: Error) => this.#o.log.warn("cannot measure the node's resources", { why: error.message }))
        .then(() => this.start());
    });
  }
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#timer?.cancel();
    await this.#round;
  }

  async #look(): Promise<void> {
    const { meter, guardsDisk } = this.#o;
    const state = await meter.readMachine();
    const found = pressuresOf(state).filter(({ type }) => guardsDisk || type !== "DiskPressure");
    this.#note(found);
    if (guardsDisk) await this.#collect(state.imagesDisk);
    if (this.#o.pods().some(hasStorageLimits) && (await this.#checkStorage())) return;
    const [worst] = found;
    if (worst !== undefined) await this.#relieve(worst);
  }
  #note(found: readonly Pressure[]): void {
    const nowMs = this.#o.clock.monotonicMs();
    const before = this.pressures.join();
    for (const { type } of found) this.#pressures.set(type, nowMs);
    for (const [type, lastMs] of this.#pressures) if (nowMs - lastMs >= CALM_MS) this.#pressures.delete(type);
    if (this.pressures.join() !== before) this.#o.changed();
  }
  async #collect(disk: DiskState): Promise<void> {
    const nowMs = this.#o.clock.monotonicMs();
    if (nowMs - this.#collectedMs < COLLECT_MS) return;
    this.#collectedMs = nowMs;
    await this.#o.images.collect(disk);
  }

  /** One pod at a time: what it leaves may be enough. */
  async #relieve(pressure: Pressure): Promise<void> {
    const { meter, images } = this.#o;
    if (pressure.type === "DiskPressure") {
      await images.collectAll();
      const isStill = pressuresOf(await meter.readMachine()).some(({ type }) => type === pressure.type);
      if (!isStill) return;
    }
    const victim = victimOf(pressure, (await meter.read()).pods);
    if (victim === undefined) return;
    this.#evict(victim.pod, { signal: SIGNALS[pressure.resource], message: victimText(pressure, victim), isDisruption: true });
  }
  /** Pods that broke a limit go first: what they leave may be enough for the node. True: there were some. */
  async #checkStorage(): Promise<boolean> {
    const { pods } = await this.#o.meter.read(STORAGE_MS);
    const greedy = pods.flatMap((load) => {
      const fault = hasStorageLimits(load.pod) ? storageFault(load) : undefined;
      return fault === undefined ? [] : [{ pod: load.pod, fault }];
    });
    for (const { pod, fault } of greedy) this.#evict(pod, { ...fault, isDisruption: false });
    return greedy.length > 0;
  }
  #evict(pod: Pod, { signal, ...why }: { readonly signal: string; readonly message: string; readonly isDisruption: boolean }): void {
    this.#o.evicted(signal);
    this.#o.evict(pod, { kind: "evicted", reason: "Evicted", ...why }, GRACE_SECONDS);
  }
}
