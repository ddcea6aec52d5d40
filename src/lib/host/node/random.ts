import { randomBytes } from "node:crypto";
import { type Random, seededRandom } from "../../base/index.ts";

/** Seeded by the operating system, for jitter, ids and salts. Never for secrets. */
export function createNodeRandom(): Random {
  return seededRandom(randomBytes(4).readUInt32LE(0));
}
