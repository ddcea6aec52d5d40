import type { Random } from "../../src/lib/base/index.ts";
import { MEMBER_LIMITS, type MemberConfig } from "../../src/store/etcd/member/index.ts";

/** Constants and settings of one world. */
export interface Weather {
  readonly tuning: MEMBER_LIMITS.Tuning;
  readonly settings: Partial<MemberConfig>;
  readonly segmentBytes: number;
  /** The disk's atomic write size: a power failure keeps or loses each unit as a whole. */
  readonly diskUnitBytes: number;
  /** A process's clock runs up to this share too fast or too slow. */
  readonly clockDrift: number;
  /** Each start gets a quota of its own, and flags that may no longer name the founders. */
  readonly settingsDiffer: boolean;
  /** The one-way latency between any two members. It defaults to that of a LAN. */
  readonly latencyMs?: { readonly min: number; readonly max: number };
}

/** Tests that inject a single fault use the production constants, with a log so short that members often need snapshots. */
export const CALM: Weather = {
  tuning: MEMBER_LIMITS.TUNING,
  settings: { keepEntries: 40 },
  segmentBytes: 16 * 1024,
  diskUnitBytes: 512,
  clockDrift: 0,
  settingsDiffer: false,
};

export const pick = <T>(random: Random, items: readonly T[]): T => items[random.below(Math.max(1, items.length))] as T;

/** Draws settings small enough that checkpoints, chunked snapshots, multi-step compactions and lease checkpoints occur within a run. */
export function drawWeather(random: Random): Weather {
  return {
    tuning: {
      checkpointMs: pick(random, [50, 300, 2_000]),
      leaseCheckpointMs: pick(random, [400, 900, 300_000]),
      spotCheckMs: pick(random, [500, 5_000]),
      compactRecords: pick(random, [3, 1_000]),
      snapshotChunkBytes: pick(random, [1024, 256 * 1024]),
    },
    // The simulated operator does not wait five seconds before a change of membership.
    settings: { keepEntries: pick(random, [3, 40, 40, 5_000]), strictReconfigCheck: false },
    segmentBytes: pick(random, [8, 16, 64]) * 1024,
    diskUnitBytes: pick(random, [512, 4096]),
    clockDrift: pick(random, [0, 0.02]),
    settingsDiffer: random.chance(1, 3),
  };
}
