import { FEED_LIMITS } from "../feed/index.ts";
import type { Source } from "./sources.ts";

export interface Follower<T> {
  frame(data: T): void;
  failed(error: Error): void;
}

/** One reader for all pages that follow a state. It stops with the last of them. */
export class Shared<T> {
  readonly #source: Source<T>;
  readonly #followers = new Set<Follower<T>>();
  #timer: NodeJS.Timeout | undefined;

  constructor(source: Source<T>) {
    this.#source = source;
  }
  follow(follower: Follower<T>): { stop(): void } {
    this.#followers.add(follower);
    if (this.#followers.size === 1) void this.#turn();
    return {
      stop: () => {
        this.#followers.delete(follower);
        if (this.#followers.size === 0) clearTimeout(this.#timer);
      },
    };
  }

  async #turn(): Promise<void> {
    clearTimeout(this.#timer);
    const began = performance.now();
    try {
      const data = await this.#source.read();
      for (const follower of this.#followers) follower.frame(data);
    } catch (error) {
      for (const follower of this.#followers) follower.failed(error as Error);
    }
    if (this.#followers.size === 0) return;
    // A slow read does not make the next one come at once.
    const { frameMs = FEED_LIMITS.FRAME_MS } = this.#source;
    this.#timer = setTimeout(() => void this.#turn(), Math.max(frameMs / 2, frameMs - (performance.now() - began)));
  }
}
