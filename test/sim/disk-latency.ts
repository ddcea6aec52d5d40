/** Injects extra latency into a node's disk. The setting survives restarts of the node. */
export class DiskLatency {
  /** Added to each sync. */
  extraMs = 0;
  #held: (() => void)[] | undefined;

  slow(ms: number): void {
    this.extraMs = ms;
  }
  /** No operation completes until `heal`. */
  hang(): void {
    this.#held ??= [];
  }
  heal(): void {
    const held = this.#held ?? [];
    this.extraMs = 0;
    this.#held = undefined;
    for (const run of held) run();
  }
  whenAnswering(run: () => void): void {
    if (this.#held === undefined) run();
    else this.#held.push(run);
  }
}
