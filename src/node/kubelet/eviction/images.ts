import type { Clock, Log } from "../../../lib/host/index.ts";
import type { CriApi, Image } from "../../cri/api/index.ts";
import type { PullRecords } from "../pulls/index.ts";
import type { DiskState } from "../usage/index.ts";
import { IMAGE_AGE_MS_MIN, IMAGES_SHARE_HIGH, IMAGES_SHARE_LOW } from "./limits.ts";

export interface ImageCollectorOptions {
  readonly cri: CriApi;
  readonly clock: Clock;
  readonly log: Log;
  readonly pulls: Pick<PullRecords, "forgetGone">;
}
interface Seen {
  readonly firstMs: number;
  usedMs: number;
}

/** Removes images that no container uses, those first that were not used for the longest time. */
export class ImageCollector {
  readonly #o: ImageCollectorOptions;
  #seen = new Map<string, Seen>();
  constructor(options: ImageCollectorOptions) {
    this.#o = options;
  }
  /** When their disk is full. */
  async collect(disk: DiskState): Promise<void> {
    await this.#o.pulls.forgetGone(() => this.#o.cri.listImages());
    const unused = await this.#unused();
    const used = disk.capacityBytes - disk.availableBytes;
    if (used <= disk.capacityBytes * IMAGES_SHARE_HIGH) return;
    await this.#remove(unused, used - disk.capacityBytes * IMAGES_SHARE_LOW);
  }
  /** All that can be spared. */
  async collectAll(): Promise<void> {
    await this.#remove(await this.#unused(), Number.POSITIVE_INFINITY);
  }

  async #unused(): Promise<readonly Image[]> {
    const { cri, clock } = this.#o;
    const [images, containers] = await Promise.all([cri.listImages(), cri.listContainers()]);
    const nowMs = clock.monotonicMs();
    const used = new Set(containers.flatMap(({ imageRef, imageId }) => [imageRef, imageId]));
    const isUsed = ({ id, tags, digests }: Image): boolean => [id, ...tags, ...digests].some((name) => used.has(name));
    const seen = new Map<string, Seen>();
    for (const image of images) {
      const before = this.#seen.get(image.id) ?? { firstMs: nowMs, usedMs: 0 };
      seen.set(image.id, isUsed(image) ? { ...before, usedMs: nowMs } : before);
    }
    this.#seen = seen;
    const usedMsOf = ({ id }: Image): number => seen.get(id)?.usedMs ?? 0;
    return images
      .filter((image) => !image.isPinned && !isUsed(image) && nowMs - (seen.get(image.id)?.firstMs ?? nowMs) >= IMAGE_AGE_MS_MIN)
      .sort((a, b) => usedMsOf(a) - usedMsOf(b));
  }
  async #remove(images: readonly Image[], bytes: number): Promise<void> {
    let left = bytes;
    for (const { id, tags, sizeBytes } of images) {
      if (left <= 0) return;
      const image = tags[0] ?? id;
      try {
        await this.#o.cri.removeImage(id);
        this.#o.log.info("image removed to free disk space", { image, bytes: sizeBytes });
        left -= sizeBytes;
      } catch (error) {
        // A container may use it by now. The others can go.
        this.#o.log.warn("cannot remove an image", { image, why: (error as Error).message });
      }
    }
  }
}
